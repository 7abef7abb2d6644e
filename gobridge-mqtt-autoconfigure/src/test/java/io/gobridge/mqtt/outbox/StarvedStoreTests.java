package io.gobridge.mqtt.outbox;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreHome;
import io.gobridge.mqtt.store.Tenants;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.datasource.AbstractDriverBasedDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how publishers find the outbox's table while the store's threads get no turn. */
class StarvedStoreTests {

	private static final Duration PATIENCE = Duration.ofSeconds(20);

	private final AtomicInteger logins = new AtomicInteger();

	private final Queue<Runnable> storeTasks = new ConcurrentLinkedQueue<>();

	private volatile DataSource server = DatabaseKind.H2.create();

	private volatile CompletableFuture<Void> loginAnswer = CompletableFuture.completedFuture(null);

	private final StoreHome home = new JdbcStore(new AbstractDriverBasedDataSource() {

		@Override
		protected Connection getConnectionFromDriver(Properties properties) throws SQLException {
			return logIn();
		}

	}, this.storeTasks::add).home();

	private final OutboxTable table = new OutboxTable(this.home, SessionClock.SYSTEM);

	@AfterEach
	void answerLogins() {
		this.loginAnswer.complete(null);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void allPublishersShareOneLoginAfterAStartOrAFailover(boolean failover) {
		if (failover) {
			failOver();
		}
		for (int round = 0; round < 2; round++) {
			List<Future<String>> names = Stream.generate(() -> nameFor(this.server)).limit(10).toList();
			assertThat(names).allSatisfy((name) -> assertThat(name).succeedsWithin(PATIENCE).isNotNull());
		}
		assertThat(this.logins).hasValue(1);
	}

	@Test
	void theSharedLoginDoesNotMakeATenantsTableTheSendersTable() {
		failOver();
		Future<String> ofTenant = nameFor(DatabaseKind.H2.create());
		assertThat(nameFor(this.server)).succeedsWithin(PATIENCE).isNotNull();
		assertThat(withStoreThreads(ofTenant)).succeedsWithin(PATIENCE).isNull();
	}

	@Test
	void aStoresThreadOverrulesTheSharedLogin() {
		DataSource ofPool = this.server;
		failOver();
		DataSource ofLogin = this.server;
		assertThat(nameFor(ofLogin)).succeedsWithin(PATIENCE).isNotNull();
		this.server = ofPool;
		withStoreThreads(this.home.ask());
		assertThat(withStoreThreads(nameFor(ofLogin))).succeedsWithin(PATIENCE).isNull();
	}

	@Test
	@Tag("slow")
	void aTenantIsNotLedToTheLoginsSchemaBeforeThePoolHasNamedItsOwn() throws SQLException {
		this.server = DatabaseKind.POSTGRESQL.create();
		assertThat(nameFor(this.server)).succeedsWithin(PATIENCE).isNotNull();
		Future<String> ofTenant = nameFor(DatabaseKind.POSTGRESQL.create());
		await().until(() -> this.logins.get() == 2);
		this.server = DatabaseKind.POSTGRESQL.create();
		assertThat(withStoreThreads(ofTenant)).succeedsWithin(PATIENCE)
			.asString()
			.contains(Tenants.schemaOf(this.server));
	}

	@Test
	@Tag("slow")
	void publishersGiveUpOnALoginThatHangs() {
		this.loginAnswer = new CompletableFuture<>();
		assertThat(List.of(nameFor(this.server), nameFor(this.server)))
			.allSatisfy((name) -> assertThat(name).failsWithin(PATIENCE)
				.withThrowableThat()
				.withCauseInstanceOf(StoreException.class));
	}

	private Connection logIn() throws SQLException {
		DataSource reached = this.server;
		this.logins.incrementAndGet();
		this.loginAnswer.join();
		return reached.getConnection();
	}

	private void failOver() {
		withStoreThreads(this.home.ask());
		this.server = DatabaseKind.H2.create();
		this.logins.set(0);
	}

	private <T> Future<T> withStoreThreads(Future<T> result) {
		await().until(() -> {
			Stream.ofNullable(this.storeTasks.poll()).forEach(Runnable::run);
			return result.isDone();
		});
		return result;
	}

	private Future<String> nameFor(DataSource publisher) {
		FutureTask<String> name = new FutureTask<>(() -> {
			try (Connection connection = publisher.getConnection()) {
				return this.table.nameOn(connection, JdbcText.of(OutboxTable.NAME, "OUTBOX", "app"));
			}
		});
		new Thread(name).start();
		return name;
	}

}
