package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.route.MqttAttempt;
import io.gobridge.mqtt.route.MqttHandler;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.inbox.SkipResult;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests transactions that several messages share, together with other features of a
 * route: replies, interceptors, pauses, outages and skips.
 */
@EnabledIfMosquitto
@Tag("slow")
class SharedTransactionFlowTests extends HangingCallFixture {

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	private DatabaseKind kind = DatabaseKind.H2;

	private void start(String... settings) {
		this.application = new SharingApplication(BROKER, this.kind.createEmpty(), false, this.beans, settings);
	}

	private void startWithInbox(String setting) {
		start("inbox.enabled=true", "store.path=" + this.folder, setting);
	}

	private static List<String> ofDevices(int count, String... devices) {
		return range(1, count).stream()
			.map((id) -> devices[(id - 1) % devices.length] + " {\"id\":" + id + "}")
			.toList();
	}

	@Test
	@Tag("smoke")
	void nothingIsSettledOrPublishedBeforeTheCommit() {
		start();
		this.application.script = (id, acknowledgment) -> {
			if (id == 3) {
				hang();
			}
		};
		this.application.deliver(3);
		await().until(this.reached::tryAcquire);

		this.application.context.getBean(MqttTemplate.class).publish("stored", "0");
		await().until(() -> !this.application.replies().isEmpty());
		assertThat(this.application.replies()).containsExactly(0);
		assertThat(this.application.rows()).isEmpty();
		await().until(() -> this.application.router().snapshot().unsettled() == 3);

		this.proceed.release();
		await().untilAsserted(() -> assertThat(this.application.replies()).isEqualTo(range(0, 3)));
		await().until(() -> this.application.router().snapshot().unsettled() == 0);
	}

	@Test
	void aFailedCommitRepeatsAllAndItsDurablePublishesLeaveOnce() {
		start();
		AtomicBoolean first = new AtomicBoolean(true);
		this.application.script = (id, acknowledgment) -> {
			this.application.context.getBean(MqttTemplate.class)
				.publishDurably("stored", String.valueOf(100 + id), PublishOptions.builder().qos(1).build());
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
				@Override
				public void beforeCommit(boolean readOnly) {
					if (first.getAndSet(false)) {
						throw new IllegalStateException("a deferred constraint");
					}
				}
			});
		};

		this.application.deliver(13);

		this.application.awaitHandled(13);
		assertThat(this.application.transactions()).hasSize(12).endsWith(range(11, 13));
		assertThat(this.application.rows()).isEqualTo(range(1, 13));
		await().untilAsserted(
				() -> assertThat(this.application.replies()).filteredOn((id) -> id > 100).isEqualTo(range(101, 113)));
	}

	@Test
	void aTransactionHoldsOneGroupAndEachCallIsObserved() {
		List<String> groups = new CopyOnWriteArrayList<>();
		List<String> observed = new CopyOnWriteArrayList<>();
		this.beans = (context) -> {
			context.registerBean(MqttHandlerInterceptor.class, () -> new Tenants(groups));
			context.registerBean(ReceiveObservations.class, () -> (attempt) -> {
				observed.add(attempt.delivery().topic() + "#" + attempt.attempts());
				return attempt.attempt();
			});
		};
		start();

		this.application.deliver(ofDevices(6, "a", "b", "refused"));

		this.application.awaitHandled(4);
		assertThat(this.application.transactions()).containsExactly(List.of(1, 4), List.of(2, 5));
		assertThat(groups).containsExactly("readings/a", "readings/a", "readings/b");
		assertThat(observed).containsExactly("readings/a#0", "readings/a#0", "readings/a#0", "readings/b#0",
				"readings/b#0");
	}

	@Test
	void theKeySetsTheSizeAndQosZeroSharesToo() {
		start("routes.readings.transaction-size=4");

		this.application.deliver(ofDevices(6, "a"), 0);

		this.application.awaitHandled(6);
		assertThat(this.application.transactions()).containsExactly(range(1, 4), range(5, 6));
	}

	@Test
	void aPauseEndsTheTransactionAndKeepsTheRest() {
		start();
		this.application.script = (id, acknowledgment) -> {
			if (id == 2) {
				hang();
			}
		};
		this.application.deliver(5);
		await().until(this.reached::tryAcquire);

		this.application.registry().pause("readings").join();
		this.proceed.release();

		this.application.awaitHandled(2);
		await().until(() -> this.application.queued() == 3);
		this.application.registry().resume("readings").join();
		this.application.awaitHandled(5);
		assertThat(this.application.transactions()).containsExactly(range(1, 2), range(3, 5));
	}

	@Test
	void theStuckMessageIsTheOneInTheHandler() {
		start("route.stuck-after=100ms");
		this.application.script = (id, acknowledgment) -> {
			if (id == 2) {
				hang();
			}
		};

		this.application.deliver(ofDevices(3, "a", "hanging", "c"));

		await()
			.untilAsserted(() -> assertThat(this.application.healthProblems().toString()).contains("readings/hanging"));
	}

	@Test
	void aStopCommitsTheOpenTransactionAndTheInboxKeepsTheRest() {
		startWithInbox("route.on-outage=wait");
		this.application.script = (id, acknowledgment) -> {
			if (id == 2) {
				hang();
			}
		};
		this.application.deliver(15);
		await().until(this.reached::tryAcquire);
		MqttSession session = this.application.context.getBean(MqttSession.class);

		CompletableFuture<?> stopped = session.stop().toCompletableFuture();
		this.proceed.release();
		stopped.join();
		assertThat(this.application.rows()).startsWith(1, 2);
		session.start();

		await().untilAsserted(() -> assertThat(this.application.rows()).isEqualTo(range(1, 15)));
	}

	@Test
	void methodsShareATransactionOnlyIfTheirTransactionAttributesMatch() {
		List<String> calls = new CopyOnWriteArrayList<>();
		this.beans = (context) -> context.registerBean(Mixed.class, () -> new Mixed(calls, this::hang));
		start();
		send("plain", "hang");
		await().until(this.reached::tryAcquire);
		List.of("plain", "other", "strict", "strict", "plain").forEach((type) -> send(type, type));
		await().until(() -> this.application.router().watch().activities().get("mixed").queued() == 5);

		this.proceed.release();

		await().untilAsserted(() -> assertThat(calls).containsExactly("hang", "commit", "plain", "other", "commit",
				"strict", "strict", "commit", "plain", "commit"));
	}

	private void send(String type, String payload) {
		this.application.peer.publish("mixed", 1, payload.getBytes(StandardCharsets.UTF_8),
				(properties) -> properties.contentType(type));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void anOutageKeepsTheOrderAndCostsNoMessage(boolean inbox) {
		start("inbox.enabled=" + inbox, "store.path=" + this.folder, "route.on-outage=wait");
		AtomicInteger failures = new AtomicInteger();
		this.application.script = (id, acknowledgment) -> {
			if (id >= 3 && failures.incrementAndGet() <= 3) {
				throw new SQLTransientConnectionException("refused", "08001");
			}
		};

		this.application.deliver(25);

		this.application.awaitHandled(25);
		assertThat(this.application.rows()).isEqualTo(range(1, 25));
		await().untilAsserted(() -> assertThat(this.application.replies()).isEqualTo(range(1, 25)));
	}

	@Test
	void aHeldKeyKeepsItsOrderWhileOthersContinue() {
		start("inbox.enabled=true", "store.path=" + this.folder, "route.isolate-failures=true",
				"route.retry.max-retries=1000");
		AtomicBoolean broken = new AtomicBoolean(true);
		this.application.script = (id, acknowledgment) -> {
			if (id == 3 && broken.get()) {
				throw new IllegalStateException("unknown device");
			}
		};

		this.application.deliver(ofDevices(12, "a", "b"));

		this.application.awaitHandled(7);
		assertThat(this.application.rows()).containsExactly(1, 2, 4, 6, 8, 10, 12);
		broken.set(false);
		this.application.awaitHandled(12);
		assertThat(this.application.rows()).isEqualTo(range(1, 12));
		await().untilAsserted(() -> assertThat(this.application.replies()).filteredOn((id) -> id % 2 == 1)
			.containsExactly(1, 3, 5, 7, 9, 11));
	}

	@Test
	void skippingTheCallThatHangsRollsBackAndRepeatsTheOthers() {
		this.kind = DatabaseKind.POSTGRESQL;
		startWithInbox("route.on-outage=wait");
		// With a unique index, repeating messages 1 and 2 would block on their
		// uncommitted rows in the hanging transaction.
		this.application.jdbc.execute("create unique index on handled (id)");
		AtomicBoolean ended = new AtomicBoolean();
		this.application.script = (id, acknowledgment) -> {
			if (id == 3) {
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
		this.application.deliver(5);
		await().until(this.reached::tryAcquire);

		// Skips message 3. Its sequence number is 4, because deliver() sends an extra
		// message first.
		assertThat(this.application.router().skip("readings", 4).join()).isInstanceOf(SkipResult.Skipped.class);

		this.application.awaitHandled(4);
		this.proceed.release();
		await().untilTrue(ended);
		assertThat(this.application.rows()).containsExactly(1, 2, 4, 5);
		assertThat(this.application.awaitDeadLetters(1).get(0).code()).isEqualTo(DeadLetterCode.SKIPPED);
	}

	@Test
	void oneBadMessageInAHundredLeavesMostCommitsShared() {
		start("routes.readings.transaction-size=100");
		this.application.script = (id, acknowledgment) -> {
			if (id % 100 == 0) {
				throw new IllegalStateException("bad");
			}
		};

		for (int round = 0; round < 8; round++) {
			this.application.deliver(
					range(150 * round + 1, 150 * round + 150).stream().map((id) -> "a {\"id\":" + id + "}").toList());
			int sent = 150 * (round + 1);
			this.application.awaitHandled(sent - sent / 100);
			this.application.awaitDeadLetters(sent / 100);
		}

		assertThat(this.application.rows()).hasSize(1188).doesNotHaveDuplicates();
		assertThat(this.application.transactions()).hasSizeLessThan(1200 / 3);
	}

	@MqttRoute(id = "mixed", topic = "mixed", transactionSize = "10")
	static class Mixed {

		private final TransactionSynchronization commit;

		private final List<String> calls;

		private final Runnable hang;

		Mixed(List<String> calls, Runnable hang) {
			this.calls = calls;
			this.hang = hang;
			this.commit = new TransactionSynchronization() {
				@Override
				public void afterCommit() {
					calls.add("commit");
				}
			};
		}

		@MqttHandler("plain")
		void plain(byte[] payload) {
			String text = new String(payload, StandardCharsets.UTF_8);
			this.calls.add(text);
			TransactionSynchronizationManager.registerSynchronization(this.commit);
			if (text.equals("hang")) {
				this.hang.run();
			}
		}

		@MqttHandler("other")
		void other(byte[] payload) {
			plain(payload);
		}

		@MqttHandler("strict")
		@Transactional(isolation = Isolation.SERIALIZABLE)
		void strict(byte[] payload) {
			plain(payload);
		}

	}

	private record Tenants(List<String> groups) implements MqttHandlerInterceptor {

		@Override
		public boolean accepts(String route, MqttDelivery delivery) {
			return !delivery.topic().endsWith("refused");
		}

		@Override
		public String group(String route, MqttDelivery delivery) {
			return delivery.topic();
		}

		@Override
		public void beforeAttempt(MqttAttempt attempt) {
			this.groups.add(attempt.group());
		}

	}

}
