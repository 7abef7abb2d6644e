package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.AutoSave;

import org.springframework.transaction.PlatformTransactionManager;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a handler leaves the same rows and dead letters with and without
 * {@code transactionSize}.
 */
@EnabledIfMosquitto
@Tag("slow")
class SharedTransactionComparisonTests {

	private static final int MESSAGES = 30;

	private static final int SIZE = 10;

	/** On PostgreSQL, these make dead letters unless the application sets autosave. */
	private static final List<OrdinaryHandler> CONTINUE_AFTER_ERRORS = List.of(OrdinaryHandler.CATCHES_A_DUPLICATE_KEY,
			OrdinaryHandler.INSERTS_OR_UPDATES, OrdinaryHandler.CATCHES_EVERYTHING);

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	/** Blocks the handler of message 0 until the other messages are queued behind it. */
	private final Semaphore gate = new Semaphore(0);

	@AutoClose
	private SharingApplication application;

	private OrdinaryHandler handler;

	static Stream<Arguments> handlers() {
		return Stream.of(DatabaseKind.POSTGRESQL, DatabaseKind.MARIADB)
			.flatMap((kind) -> Stream.of(OrdinaryHandler.values()).map((handler) -> Arguments.of(kind, handler)));
	}

	@ParameterizedTest
	@MethodSource("handlers")
	void aTransactionSizeChangesNoResult(DatabaseKind kind, OrdinaryHandler handler) throws SQLException {
		this.handler = handler;
		DataSource database = kind.createEmpty();
		if (kind == DatabaseKind.POSTGRESQL && CONTINUE_AFTER_ERRORS.contains(handler)) {
			database.unwrap(PGSimpleDataSource.class).setAutosave(AutoSave.ALWAYS);
			database.unwrap(PGSimpleDataSource.class).setCleanupSavepoints(true);
		}
		this.application = new SharingApplication(BROKER, database, false,
				(context) -> context.registerBean(Routes.class, () -> new Routes(this)));
		OrdinaryHandler.schema(kind).forEach(this.application.jdbc::execute);

		Result plain = run("plain");
		assertThat(plain.rows()).hasSizeGreaterThan(MESSAGES / 2).doesNotHaveDuplicates();
		assertSame(run("shared"), plain);

		Result keyed = run("keyed");
		assertThat(keyed.rows()).doesNotHaveDuplicates();
		assertThat(keyed.deadLetters()).as("no failure passes for a duplicate").containsAll(plain.deadLetters());
		assertThat(Stream.concat(keyed.rows().stream(), keyed.deadLetters().stream())).containsAll(plain.rows());
		assertSame(run("both"), keyed);
	}

	private void assertSame(Result shared, Result single) {
		assertThat(shared.rows().stream().distinct()).isEqualTo(single.rows());
		assertThat(shared.deadLetters()).isEqualTo(single.deadLetters());
		assertThat(shared.sightings()).isEqualTo(single.sightings());
		assertThat(shared.rows()).as("only the transaction that reveals a commit may double rows")
			.filteredOn((id) -> !this.handler.commits || id > SIZE)
			.doesNotHaveDuplicates();
	}

	private Result run(String route) {
		publish(route, 0).join();
		await().until(this.gate::hasQueuedThreads);
		range(1, MESSAGES).stream().map((id) -> publish(route, id)).toList().forEach(CompletableFuture::join);
		await().until(() -> this.application.router().watch().activities().get(route).queued() == MESSAGES);
		this.gate.release();
		RouteRegistration counts = this.application.registry().find(route);
		await().until(
				() -> counts.snapshot().handled() + counts.snapshot().deadLettered() + counts.duplicates() > MESSAGES);
		return new Result(numbers("select id from reading where route = ? order by id", route),
				numbers("select seen from device where route = ? order by id", route), deadLetters(route));
	}

	private CompletableFuture<?> publish(String route, int id) {
		return this.application.peer.publishAsync(route + "/" + route + "/" + id, 1,
				String.valueOf(id).getBytes(StandardCharsets.UTF_8), (properties) -> {
				});
	}

	private List<Integer> numbers(String query, String route) {
		return this.application.jdbc.queryForList(query, Integer.class, route);
	}

	private List<Integer> deadLetters(String route) {
		return this.application.context.getBean(MqttDeadLetters.class)
			.list(DeadLetterFilter.ALL, null, 4 * MESSAGES)
			.stream()
			.filter((letter) -> route.equals(letter.route()))
			.map(DeadLetterMetadata::topic)
			.map((topic) -> Integer.valueOf(topic.substring(topic.lastIndexOf('/') + 1)))
			.sorted()
			.toList();
	}

	private record Result(List<Integer> rows, List<Integer> sightings, List<Integer> deadLetters) {
	}

	record Routes(SharedTransactionComparisonTests test) {

		@MqttRoute(id = "plain", topic = "plain/{route}/+")
		@MqttRoute(id = "shared", topic = "shared/{route}/+", transactionSize = "" + SIZE)
		@MqttRoute(id = "keyed", topic = "keyed/{route}/+", deduplicateBy = "payload")
		@MqttRoute(id = "both", topic = "both/{route}/+", deduplicateBy = "payload", transactionSize = "" + SIZE)
		void store(@TopicVariable String route, String id) throws InterruptedException {
			if (id.equals("0")) {
				this.test.gate.acquire();
				return;
			}
			SharingApplication application = this.test.application;
			this.test.handler.body.run(new OrdinaryHandler.Call(application.jdbc,
					application.context.getBean(PlatformTransactionManager.class), route, Integer.parseInt(id)));
		}

	}

}
