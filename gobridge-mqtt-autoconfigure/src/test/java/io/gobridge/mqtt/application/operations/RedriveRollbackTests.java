package io.gobridge.mqtt.application.operations;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterRun;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Redrives 200 dead letters of a batch route, of which 20 still fail, to handlers with
 * different transactions.
 */
@Tag("slow")
@EnabledIfMosquitto
class RedriveRollbackTests {

	private static final int LIVE = -1;

	@AutoClose
	private static RunningApplication application;

	@AutoClose
	private static TestClient device;

	@AutoClose
	private static MosquittoBroker broker;

	@BeforeAll
	static void start(@TempDir Path store) {
		broker = MosquittoBroker.run();
		device = TestClient.connect(broker.port());
		application = TestApplication
			.of(TestApplication.StarterWithDatabase.class, JacksonAutoConfiguration.class, Table.class, Routes.class)
			.properties("spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID(), "logging.level.io.gobridge=off")
			.mqtt("client-id=redrives", "url=" + broker.url(), "store.path=" + store, "jdbc.initialize-schema=always",
					"route.on-outage=fail", "route.retry.max-retries=0")
			.start()
			.awaitActive();
	}

	@ParameterizedTest
	@ValueSource(strings = { "plain", "checked", "noRollbackFor", "supports", "notSupported", "readOnly", "future" })
	void deadLettersComeSinglyIfAFailureMayLeaveRows(String route) throws Exception {
		assertThat(redrive(route)).hasSize(200).containsOnly(1);
	}

	@ParameterizedTest
	@ValueSource(strings = { "transactional", "rollbackFor", "deduplicating" })
	void deadLettersShareABatchThatAFailureUndoes(String route) throws Exception {
		assertThat(redrive(route).getFirst()).isEqualTo(100);
	}

	/** Checks the rows of a bulk redrive, and returns the sizes of its calls. */
	private List<Integer> redrive(String route) throws Exception {
		Table table = application.bean(Table.class);
		MqttDeadLetters deadLetters = application.bean(MqttDeadLetters.class);
		DeadLetterFilter filter = DeadLetterFilter.ALL.withRoute(route);
		table.mended = false;
		IntStream.range(0, 200).forEach((number) -> device.publish(route, 1, "" + number));
		await().until(() -> deadLetters.list(filter, null, 200).size() == 200);
		table.mended = true;

		// A live message keeps the lane busy, so that the dead letters wait together.
		device.publish(route, 1, "" + LIVE);
		await().until(table.live::hasQueuedThreads);
		table.calls.clear();
		CompletableFuture<DeadLetterRun> run = deadLetters.redriveAll(filter, 10_000);
		int waiting = List.of("transactional", "rollbackFor", "deduplicating").contains(route) ? 100
				: Redrive.LEAST_WINDOW;
		try {
			await().until(() -> application.engine().router().watch().activities().get(route).queued() >= waiting);
		}
		finally {
			table.live.release();
		}

		assertThat(run.get(60, TimeUnit.SECONDS)).extracting(DeadLetterRun::succeeded, DeadLetterRun::failed)
			.containsExactly(180L, 20L);
		assertThat(table.takeRows()).hasSize(180)
			.isEqualTo(IntStream.range(0, 200).filter((number) -> number % 10 != 9).boxed().toList());
		return table.calls;
	}

	static class Table {

		final List<Integer> calls = new CopyOnWriteArrayList<>();

		final Semaphore live = new Semaphore(0);

		private final JdbcTemplate jdbc;

		volatile boolean mended;

		Table(DataSource database) {
			this.jdbc = new JdbcTemplate(database);
			this.jdbc.execute("create table reading (number int)");
		}

		<E extends Exception> void insert(List<Integer> numbers, E failure) throws E {
			this.calls.add(numbers.size());
			for (int number : numbers) {
				if (number == LIVE) {
					this.live.acquireUninterruptibly();
				}
				else if (!this.mended || number % 10 == 9) {
					throw failure;
				}
				else {
					this.jdbc.update("insert into reading values (?)", number);
				}
			}
		}

		void insert(List<Integer> numbers) {
			insert(numbers, new IllegalStateException("of the test"));
		}

		List<Integer> takeRows() {
			return this.jdbc.queryForList("select number from old table (delete from reading) order by number",
					Integer.class);
		}

	}

	@EnableTransactionManagement
	static class Routes {

		private final Table table;

		Routes(Table table) {
			this.table = table;
		}

		@MqttRoute(id = "plain", topic = "plain", batchTimeout = "0")
		void plain(List<Integer> numbers) {
			this.table.insert(numbers);
		}

		@MqttRoute(id = "checked", topic = "checked", batchTimeout = "0")
		@Transactional
		void checked(List<Integer> numbers) throws IOException {
			this.table.insert(numbers, new IOException("of the test"));
		}

		@MqttRoute(id = "noRollbackFor", topic = "noRollbackFor", batchTimeout = "0")
		@Transactional(noRollbackFor = IllegalStateException.class)
		void noRollbackFor(List<Integer> numbers) {
			this.table.insert(numbers);
		}

		@MqttRoute(id = "supports", topic = "supports", batchTimeout = "0")
		@Transactional(propagation = Propagation.SUPPORTS)
		void supports(List<Integer> numbers) {
			this.table.insert(numbers);
		}

		@MqttRoute(id = "notSupported", topic = "notSupported", batchTimeout = "0")
		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		void notSupported(List<Integer> numbers) {
			this.table.insert(numbers);
		}

		@MqttRoute(id = "readOnly", topic = "readOnly", batchTimeout = "0")
		@Transactional(readOnly = true)
		void readOnly(List<Integer> numbers) {
			this.table.insert(numbers);
		}

		@MqttRoute(id = "future", topic = "future", batchTimeout = "0")
		@Transactional
		CompletableFuture<Void> future(List<Integer> numbers) {
			return CompletableFuture.runAsync(() -> this.table.insert(numbers));
		}

		@MqttRoute(id = "transactional", topic = "transactional", batchTimeout = "0")
		@Transactional
		void transactional(List<Integer> numbers) {
			this.table.insert(numbers);
		}

		@MqttRoute(id = "rollbackFor", topic = "rollbackFor", batchTimeout = "0")
		@Transactional(rollbackFor = Exception.class)
		void rollbackFor(List<Integer> numbers) throws IOException {
			this.table.insert(numbers, new IOException("of the test"));
		}

		@MqttRoute(id = "deduplicating", topic = "deduplicating", batchTimeout = "0", deduplicateBy = "payload")
		void deduplicating(List<Integer> numbers) throws IOException {
			this.table.insert(numbers, new IOException("of the test"));
		}

	}

}
