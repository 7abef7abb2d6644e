package io.gobridge.mqtt.application.publishing;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Broker and process are ended in turn while messages are published durably: each that is
 * stored arrives at least once, and the first copies on a topic in order.
 * {@code -Doutbox.messages} and {@code -Doutbox.kills} make it longer than the suite has
 * time for. Mosquitto is asked to end, as it confirms messages before it has written
 * them; HiveMQ is stopped with its process, this one, alive.
 */
@Timeout(1800)
@Tag("slow")
@Tag("promise")
class OutboxKillTests {

	private static final int MESSAGES = Integer.getInteger("outbox.messages", 1_200);

	/** What the second of two instances publishes; the first does until it is killed. */
	private static final int SECOND = MESSAGES / 2;

	private static final int KILLS = Integer.getInteger("outbox.kills", 2);

	@TempDir
	Path folder;

	private final List<TestClient.Received> received = new ArrayList<>();

	@Test
	@EnabledIfMosquitto
	void mosquitto() throws IOException {
		try (MosquittoBroker broker = MosquittoBroker.builder().persistent().config("max_queued_messages 0").start()) {
			killInTurn(broker.port(), broker::restart);
		}
	}

	@Test
	void hiveMq() throws IOException {
		try (HiveMqBroker broker = HiveMqBroker.builder().maxQueueSize(4 * MESSAGES).start()) {
			killInTurn(broker.port(), broker::restart);
		}
	}

	private void killInTurn(int port, Runnable restart) throws IOException {
		Path store = this.folder.resolve("store");
		TestClient consumer = consume(port);
		ChildProcess publisher = publisher(port, store);
		try {
			for (int kill = 1; kill <= KILLS; kill++) {
				int share = MESSAGES * kill / (KILLS + 1);
				TestClient current = consumer;
				await().atMost(Duration.ofSeconds(600))
					.pollInterval(Duration.ofMillis(20))
					.until(() -> this.received.size() + current.count() >= share);
				if (kill % 2 == 1) {
					publisher.kill();
					publisher = publisher(port, store);
				}
				else {
					restart.run();
					this.received.addAll(consumer.messages());
					consumer = consume(port);
				}
			}
			awaitAll(consumer, "killed", store, MESSAGES);
			System.out.printf("outbox: port %d, %d messages, %d kills, %d deliveries%n", port, MESSAGES, KILLS,
					this.received.size());
			assertOrder("killed");
		}
		finally {
			publisher.close();
			consumer.close();
			assertThat(log(store)).doesNotContain("ERROR");
		}
	}

	@Test
	@EnabledIfMosquitto
	@EnabledIfPostgreSql
	void oneOfTwoInstancesOnPostgreSql() throws IOException {
		try (PostgreSql database = PostgreSql.shared(); MosquittoBroker broker = MosquittoBroker.run()) {
			PGSimpleDataSource dataSource = (PGSimpleDataSource) database.dataSource();
			TestDatabase.create(dataSource, "postgresql");
			String url = dataSource.getUrl();
			Path one = this.folder.resolve("one");
			Path two = this.folder.resolve("two");
			TestClient consumer = consume(broker.port());
			try (ChildProcess killed = KilledPublisher.start(broker.url(), "one", one, url, Integer.MAX_VALUE);
					ChildProcess other = KilledPublisher.start(broker.url(), "two", two, url, SECOND)) {
				await().atMost(Duration.ofSeconds(600)).until(() -> consumer.count() >= MESSAGES / 4);
				// All messages so far may be from the other instance.
				await().atMost(Duration.ofSeconds(600)).until(() -> !KilledPublisher.rolledBack(one).isEmpty());
				killed.kill();
				awaitAll(consumer, "one", one);
				// It has them all.
				this.received.clear();
				awaitAll(consumer, "two", two, SECOND - KilledPublisher.TRANSACTION);
				assertThat(other.isAlive()).isTrue();
				assertOrder("one");
				assertOrder("two");
				assertThat(numbers("one")).doesNotContainAnyElementsOf(KilledPublisher.rolledBack(one));
				assertThat(numbers("two")).doesNotContainAnyElementsOf(KilledPublisher.rolledBack(two));
				assertThat(KilledPublisher.rolledBack(two)).isNotEmpty();
				System.out.printf("outbox: %d and %d stored, %d and %d rolled back, %d deliveries%n",
						KilledPublisher.stored(one).size(), KilledPublisher.stored(two).size(),
						KilledPublisher.rolledBack(one).size(), KilledPublisher.rolledBack(two).size(),
						this.received.size());
			}
			finally {
				consumer.close();
				assertThat(log(one) + log(two)).doesNotContain("ERROR");
			}
		}
	}

	private static TestClient consume(int port) {
		TestClient consumer = TestClient.connect(port, "consumer",
				(connect) -> connect.cleanStart(false).sessionExpiryInterval(3600));
		consumer.subscribe("killed/#", 2);
		consumer.subscribe("one/#", 2);
		consumer.subscribe("two/#", 2);
		return consumer;
	}

	private static ChildProcess publisher(int port, Path store) throws IOException {
		return KilledPublisher.start("mqtt://127.0.0.1:" + port, "killed", store, null, MESSAGES);
	}

	/**
	 * Waits until all numbers that are stored have arrived.
	 * @param last what is stored last, where nobody is killed over it
	 */
	private void awaitAll(TestClient consumer, String name, Path store, Integer... last) {
		List<TestClient.Received> before = List.copyOf(this.received);
		await().atMost(Duration.ofSeconds(600)).pollInterval(Duration.ofMillis(200)).until(() -> {
			this.received.clear();
			this.received.addAll(before);
			this.received.addAll(consumer.messages());
			List<Integer> stored = KilledPublisher.stored(store);
			return stored.containsAll(List.of(last)) && numbers(name).containsAll(stored);
		});
	}

	private Set<Integer> numbers(String name) {
		Set<Integer> numbers = new HashSet<>();
		this.received.stream()
			.filter((message) -> message.topic().startsWith(name + "/"))
			.forEach((message) -> numbers.add(Integer.parseInt(message.payload())));
		return numbers;
	}

	/**
	 * The first copy of each message comes behind those of all earlier ones of its topic.
	 */
	private void assertOrder(String name) {
		Set<Integer> seen = new HashSet<>();
		Map<String, Integer> newest = new HashMap<>();
		for (TestClient.Received message : this.received) {
			int number = Integer.parseInt(message.payload());
			if (message.topic().startsWith(name + "/") && seen.add(number)) {
				Integer before = newest.put(message.topic(), number);
				assertThat(number).as("first copy on %s", message.topic()).isGreaterThan((before != null) ? before : 0);
			}
		}
	}

	private static String log(Path store) throws IOException {
		return Files.readString(store.resolve("log"), StandardCharsets.UTF_8);
	}

}
