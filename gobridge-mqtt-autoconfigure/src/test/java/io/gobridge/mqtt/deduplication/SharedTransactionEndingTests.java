package io.gobridge.mqtt.deduplication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.router.inbox.SkipResult;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * A shared transaction covers the handler calls of several messages. Tests that no row is
 * lost or doubled, however such a transaction ends.
 */
@EnabledIfMosquitto
@Tag("slow")
class SharedTransactionEndingTests extends HangingCallFixture {

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	private final AtomicBoolean first = new AtomicBoolean(true);

	@AutoClose
	private @Nullable TcpTap tap;

	private void start(boolean inbox, String... settings) {
		this.application = new SharingApplication(BROKER, DatabaseKind.H2.createEmpty(), false, this.beans,
				Stream.concat(Stream.of("inbox.enabled=" + inbox, "store.path=" + this.folder), Stream.of(settings))
					.toArray(String[]::new));
	}

	private void hangOnceIn(int message) {
		this.application.script = (id, acknowledgment) -> {
			if (id == message && this.first.getAndSet(false)) {
				hang();
				Thread.interrupted();
			}
		};
	}

	private MqttSession session() {
		return this.application.context.getBean(MqttSession.class);
	}

	private void deliver(int count, int qos) {
		this.application.deliver(range(1, count).stream().map((id) -> "a {\"id\":" + id + "}").toList(), qos);
	}

	private void assertRowsBeforeNext(int next, List<Integer> rows) {
		assertRowsBeforeNext(next, 1, rows);
	}

	/**
	 * Sends the message {@code next}, waits for its row, and checks all other rows.
	 * Messages of one topic are handled in order, so all repeated calls have ended by
	 * then.
	 */
	private void assertRowsBeforeNext(int next, int qos, List<Integer> rows) {
		this.application.send("a {\"id\":" + next + "}", qos).join();
		await().until(() -> this.application.rows().contains(next));
		assertThat(this.application.rows()).filteredOn((id) -> id != next).isEqualTo(rows);
	}

	private static void afterCommit(Runnable callback) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
			@Override
			public void afterCommit() {
				callback.run();
			}
		});
	}

	@SuppressWarnings("unchecked")
	private static <T extends Throwable> void throwAsKotlinDoes(Throwable failure) throws T {
		throw (T) failure;
	}

	/** The connection then works, but the transaction and its savepoint are gone. */
	@Test
	void sharingContinuesAfterTheDriverHasReconnectedByItself() {
		assumeTrue(MariaDb.isInstalled() && !MariaDb.isMySql(), "needs MariaDB");
		MariaDb server = MariaDb.start();
		DataSource reconnecting = new DriverManagerDataSource(
				server.url().replace("mariadb://", "mariadb:sequential://"));
		this.application = new SharingApplication(BROKER, reconnecting, false, this.beans);
		this.application.script = (id, acknowledgment) -> {
			if (id == 2 && this.first.getAndSet(false)) {
				long connection = this.application.jdbc.queryForObject("select connection_id()", Long.class);
				new JdbcTemplate(server.dataSource()).execute("kill " + connection);
			}
		};

		this.application.deliver(3);

		assertRowsBeforeNext(4, range(1, 3));
		assertThat(this.application.route().transactionalHandler().sharing().suspension()).isNull();
	}

	@Test
	void sharingContinuesIfADriverReportsALostConnectionThatItHasReplaced() {
		start(false);
		this.application.script = (id, acknowledgment) -> {
			if (id == 2 && this.first.getAndSet(false)) {
				this.application.jdbc.execute("rollback");
				throw new SQLTransientConnectionException("Failed over during a transaction", "08007");
			}
		};

		this.application.deliver(3);

		assertRowsBeforeNext(4, range(1, 3));
		assertThat(this.application.route().transactionalHandler().sharing().suspension()).isNull();
	}

	@Test
	void aCheckedExceptionAfterTheCommitRepeatsNothing() {
		start(false);
		List<Integer> notified = new CopyOnWriteArrayList<>();
		this.application.script = (id, acknowledgment) -> afterCommit(() -> {
			notified.add(id);
			if (id == 2) {
				throwAsKotlinDoes(new IOException("the mail server is down"));
			}
		});

		this.application.deliver(3);

		assertRowsBeforeNext(4, range(1, 3));
		// Wait, because the row of message 4 can be visible before the after-commit
		// callbacks have run.
		await().untilAsserted(() -> assertThat(notified).isEqualTo(range(1, 4)));
	}

	@Test
	void anInterceptorThatFailsAfterTheCommitRepeatsNothing() {
		this.beans = (context) -> context.registerBean(MqttHandlerInterceptor.class, FailingCleanUp::new);
		start(false);

		this.application.deliver(11);

		assertRowsBeforeNext(12, range(1, 11));
		await().untilAsserted(() -> assertThat(this.application.replies()).isEqualTo(range(1, 12)));
	}

	@Test
	void skippingAnAfterCommitCallbackThatHangsRepeatsNothing() {
		start(true);
		this.application.script = (id, acknowledgment) -> afterCommit(() -> {
			if (id == 3) {
				hang();
			}
		});
		this.application.deliver(3);
		await().until(this.reached::tryAcquire);

		// Skips message 3. Its sequence number is 4, because deliver() sends an extra
		// message first.
		assertThat(this.application.router().skip("readings", 4).join()).isInstanceOf(SkipResult.Skipped.class);

		assertRowsBeforeNext(4, range(1, 3));
		await().untilAsserted(() -> assertThat(this.application.replies()).containsExactly(1, 2, 4));
	}

	@Test
	void rollbackOnlyFromABeforeCommitCallbackRollsBack() {
		start(false);
		TransactionTemplate joining = new TransactionTemplate(
				this.application.context.getBean(PlatformTransactionManager.class));
		this.application.script = (id, acknowledgment) -> {
			if (id == 3 && this.first.getAndSet(false)) {
				TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
					@Override
					public void beforeCommit(boolean readOnly) {
						joining.executeWithoutResult(TransactionStatus::setRollbackOnly);
					}
				});
			}
		};

		this.application.deliver(3);

		assertRowsBeforeNext(4, range(1, 3));
	}

	@Test
	void aReportedFailureRollsBackAndCostsOnlyItsMessage() {
		start(false);
		this.application.script = (id, acknowledgment) -> {
			if (id == 3) {
				acknowledgment.fail(new IllegalStateException("reported")).join();
			}
		};

		this.application.deliver(3);

		assertRowsBeforeNext(4, range(1, 2));
		await().until(() -> this.application.context.getBean(MqttDeadLetters.class).count() == 1);
	}

	@Test
	void aRejectionCountsOnlyWhenTheMessageIsAlone() {
		start(false);
		this.application.script = (id, acknowledgment) -> {
			if (id == 2 && this.first.getAndSet(false)) {
				acknowledgment.reject("an earlier call has aborted the transaction").join();
			}
		};

		this.application.deliver(3);

		assertRowsBeforeNext(4, range(1, 3));
		assertThat(this.application.context.getBean(MqttDeadLetters.class).count()).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aMessageThatIsGivenBackDoesNotTakeEarlierOnesWithIt(boolean inbox) {
		start(inbox);
		this.application.script = (id, acknowledgment) -> {
			if (id == 3) {
				acknowledgment.redeliver();
				this.reached.release();
			}
		};

		this.application.deliver(3);

		await().until(() -> this.reached.availablePermits() >= 2);
		assertThat(this.application.rows()).containsExactly(1, 2);
		assertThat(this.application.transactions()).startsWith(range(1, 3), List.of(1), List.of(2), List.of(3));
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void messagesThatTheBrokerSendsAgainAreNotAlsoRepeatedAfterARollback(int qos) {
		this.tap = TcpTap.to(BROKER.port());
		start(false, "url=" + this.tap.url(), "routes.readings.qos=" + qos);
		this.application.script = (id, acknowledgment) -> {
			if (id == 3 && this.first.getAndSet(false)) {
				hang();
				throw new SQLTransientConnectionException("the network was down", "08006");
			}
		};
		deliver(4, qos);
		await().until(this.reached::tryAcquire);

		// Cut the connection only after the extra message that deliver() sends first is
		// acknowledged, or the broker could resend that message too.
		this.tap.cutBehindAcknowledgements(1);
		await().until(() -> this.tap.connectionCount() == 2);
		await().until(() -> this.application.queued() == ((qos == 1) ? 4 : 1));
		this.proceed.release();

		assertRowsBeforeNext(5, qos, range(1, 4));
		await().untilAsserted(() -> assertThat(this.application.replies()).isEqualTo(range(1, 5)));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anOrderlyStopLosesAndDoublesNothing(boolean inbox) {
		start(inbox);
		hangOnceIn(3);
		this.application.deliver(15);
		await().until(this.reached::tryAcquire);

		CompletableFuture<?> stopped = session().stop().toCompletableFuture();
		this.proceed.release();
		stopped.join();
		session().start();

		assertRowsBeforeNext(16, range(1, 15));
	}

	@ParameterizedTest
	@CsvSource({ "false, 1", "false, 2", "true, 1" })
	void aTransactionThatOutlastsTheStopRollsBack(boolean inbox, int qos) {
		start(inbox, "shutdown.drain-timeout=100ms", "routes.readings.qos=" + qos);
		AtomicBoolean ended = new AtomicBoolean();
		this.application.script = (id, acknowledgment) -> {
			if (id == 3 && this.first.getAndSet(false)) {
				TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
					@Override
					public void afterCompletion(int status) {
						ended.set(true);
					}
				});
				hang();
				Thread.interrupted();
			}
		};
		deliver(4, qos);
		await().until(this.reached::tryAcquire);

		session().stop().toCompletableFuture().join();
		this.proceed.release();
		await().untilTrue(ended);
		session().start();

		assertRowsBeforeNext(5, qos, range(1, 4));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aRemovedRouteFinishesWhatItHasTakenEvenAfterARollback(boolean inbox) {
		start(inbox);
		this.application.script = (id, acknowledgment) -> {
			if (id == 3 && this.first.getAndSet(false)) {
				hang();
			}
			if (id == 5) {
				throw new IllegalStateException("bad");
			}
		};
		this.application.deliver(15);
		await().until(this.reached::tryAcquire);

		CompletableFuture<Void> removed = this.application.registry().unregister("readings");
		this.proceed.release();
		removed.join();

		assertThat(this.application.rows()).isEqualTo(range(1, 15).stream().filter((id) -> id != 5).toList());
		assertThat(this.application.awaitDeadLetters(1).get(0).attempts()).isEqualTo(2);
	}

	private static final class FailingCleanUp implements MqttHandlerInterceptor {

		@Override
		public void afterAttempt(MqttAttempt attempt, @Nullable Throwable failure) {
			if (attempt.deliveries()
				.stream()
				.noneMatch((delivery) -> new String(delivery.payload(), StandardCharsets.UTF_8).contains("-"))) {
				throw new IllegalStateException("the clean-up has failed");
			}
		}

	}

}
