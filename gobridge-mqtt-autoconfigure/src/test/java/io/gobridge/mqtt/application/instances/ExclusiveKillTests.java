package io.gobridge.mqtt.application.instances;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Instances take turns with one session while messages flow, and the one that has it is
 * killed, or stopped for longer than its lease lasts and woken again. No message is lost,
 * and who was stopped does nothing more with the session. For figures run it with
 * {@code -Dleader.times=10 -Dleader.rate=500}: how often, and how many messages there are
 * in a second.
 */
@Tag("slow")
@Tag("promise")
@Timeout(3600)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class ExclusiveKillTests {

	private static final int TIMES = Integer.getInteger("leader.times", 1);

	private static final int RATE = Integer.getInteger("leader.rate", 50);

	@TempDir
	Path folder;

	private PostgreSql database;

	private PGSimpleDataSource dataSource;

	private MosquittoBroker broker;

	/** The address is part of what a history belongs to, so there is one for all. */
	private TcpTap tap;

	private final List<Contender> instances = new ArrayList<>();

	private final List<Long> handOvers = new ArrayList<>();

	@BeforeEach
	void start() {
		this.database = PostgreSql.shared();
		this.dataSource = (PGSimpleDataSource) this.database.dataSource();
		TestDatabase.create(this.dataSource, "postgresql");
		audit(new JdbcTemplate(this.dataSource));
		this.broker = MosquittoBroker.builder().config("max_queued_messages 0").start();
		this.tap = TcpTap.to(this.broker.port());
	}

	/**
	 * Has the database write down who changes the ledger.
	 */
	private static void audit(JdbcTemplate template) {
		template.execute("CREATE TABLE AUDIT (INSTANCE TEXT NOT NULL)");
		template.execute("CREATE FUNCTION AUDITED() RETURNS TRIGGER LANGUAGE plpgsql AS $$ BEGIN "
				+ "INSERT INTO AUDIT VALUES (current_setting('application_name')); RETURN NULL; END $$");
		for (String table : List.of("GOBRIDGE_LEDGER", "GOBRIDGE_LEDGER_FILTER", "GOBRIDGE_LEDGER_FENCE")) {
			template.execute("CREATE TRIGGER AUDITED AFTER INSERT OR UPDATE OR DELETE ON " + table
					+ " FOR EACH ROW EXECUTE FUNCTION AUDITED()");
		}
	}

	@AfterEach
	void stop() {
		this.instances.forEach((instance) -> instance.process.close());
		this.tap.close();
		this.broker.close();
		this.database.close();
	}

	@Test
	void noMessageIsLostWhateverHappensToTheLeader() {
		List.of(new Contender("first"), new Contender("second")).forEach(this::awaitStart);
		// What is published before the first SUBSCRIBE is nobody's.
		await().pollInterval(Duration.ofMillis(100))
			.atMost(ExclusiveProcess.PATIENCE)
			.until(() -> this.instances.stream().anyMatch((each) -> each.log().contains("is ACTIVE")));
		try (Publisher publisher = new Publisher()) {
			for (int time = 0; time < TIMES; time++) {
				if (time > 0) {
					awaitStart(new Contender("replacement-" + time));
				}
				stopAndWake();
				kill();
			}
			publisher.end();
			await().pollInterval(Duration.ofMillis(100))
				.atMost(Duration.ofSeconds(300))
				.untilAsserted(() -> assertThat(handled()).containsAll(publisher.confirmed));
			System.out.printf(
					"leader: %d messages, %d times stopped and killed, handed over in %s ms, " + "%d handled twice%n",
					publisher.confirmed.size(), TIMES, this.handOvers,
					this.instances.stream().mapToInt((instance) -> instance.begun().size()).sum() - handled().size());
		}
	}

	private void stopAndWake() {
		Contender stopped = leader();
		stopped.process.freeze();
		int earlierConnections = this.tap.connectionCount();
		awaitNext(stopped, System.currentTimeMillis());
		// The successor may handle the inbox's backlog before it connects.
		await().atMost(ExclusiveProcess.PATIENCE).until(() -> this.tap.connectionCount() > earlierConnections);
		int begun = stopped.begun().size();
		int connections = this.tap.connectionCount();
		int changes = stopped.changes();
		stopped.process.wake();
		stopped.process.awaitAnswer("state", "STANDBY");
		// One may have been about to begin when all threads were stopped.
		assertThat(stopped.begun().size()).isBetween(begun, begun + 1);
		assertThat(this.tap.connectionCount()).isEqualTo(connections);
		assertThat(stopped.changes()).isEqualTo(changes);
	}

	private void kill() {
		Contender killed = leader();
		long at = System.currentTimeMillis();
		killed.process.kill();
		awaitNext(killed, at);
	}

	private void awaitStart(Contender instance) {
		instance.process.awaitAnswer("started", "true");
	}

	/** The one that handles messages. */
	private Contender leader() {
		Map<Contender, Integer> before = new HashMap<>();
		this.instances.forEach((instance) -> before.put(instance, instance.begun().size()));
		return await().pollInterval(Duration.ofMillis(100))
			.atMost(ExclusiveProcess.PATIENCE)
			.until(() -> this.instances.stream()
				.filter((instance) -> instance.begun().size() > before.getOrDefault(instance, 0))
				.findAny(), Optional::isPresent)
			.orElseThrow();
	}

	/**
	 * Waits until another instance handles messages.
	 */
	private void awaitNext(Contender before, long since) {
		OptionalLong next = await().pollInterval(Duration.ofMillis(100))
			.atMost(ExclusiveProcess.PATIENCE)
			.until(() -> this.instances.stream()
				.filter((instance) -> instance != before)
				.flatMap((instance) -> instance.begun().stream())
				.mapToLong(ExclusiveProcess.Begun::at)
				.filter((at) -> at > since)
				.min(), OptionalLong::isPresent);
		this.handOvers.add(next.getAsLong() - since);
	}

	private Set<Integer> handled() {
		Set<Integer> handled = new HashSet<>();
		this.instances.forEach((instance) -> instance.begun().forEach((message) -> handled.add(message.number())));
		return handled;
	}

	private final class Contender {

		private final String name;

		private final ChildProcess process;

		Contender(String name) {
			this.name = name;
			this.process = ExclusiveProcess.start(name, ExclusiveKillTests.this.folder.resolve(name),
					ExclusiveKillTests.this.dataSource.getUrl(), "url=" + ExclusiveKillTests.this.tap.url(),
					"client-id=plant", "session.mode=exclusive");
			ExclusiveKillTests.this.instances.add(this);
		}

		int changes() {
			Integer changes = new JdbcTemplate(ExclusiveKillTests.this.dataSource)
				.queryForObject("SELECT COUNT(*) FROM AUDIT WHERE INSTANCE = ?", Integer.class, this.name);
			return (changes != null) ? changes : 0;
		}

		String log() {
			return String.join("\n", this.process.log());
		}

		List<ExclusiveProcess.Begun> begun() {
			return ExclusiveProcess.begun(ExclusiveKillTests.this.folder.resolve(this.name));
		}

	}

	/**
	 * Publishes numbers at QoS 1 and QoS 2 in turn.
	 */
	private final class Publisher implements AutoCloseable {

		private final Set<Integer> confirmed = ConcurrentHashMap.newKeySet();

		private final TestClient client = TestClient.connect(ExclusiveKillTests.this.broker.port());

		private final Thread thread = new Thread(this::publish, "publisher");

		private volatile boolean closed;

		Publisher() {
			this.thread.start();
		}

		private void publish() {
			long begun = System.nanoTime();
			List<CompletableFuture<?>> open = new ArrayList<>();
			for (int number = 1; !this.closed; number++) {
				int each = number;
				open.add(this.client.publishAsync("numbers/" + each % 8, 1 + each % 2,
						Integer.toString(each).getBytes(StandardCharsets.UTF_8), (properties) -> {
						})
					.thenRun(() -> this.confirmed.add(each)));
				LockSupport.parkNanos(begun + number * 1_000_000_000L / RATE - System.nanoTime());
			}
			open.forEach(CompletableFuture::join);
		}

		/** Ends when the broker has confirmed everything. */
		void end() {
			this.closed = true;
			try {
				this.thread.join();
			}
			catch (InterruptedException ex) {
				Thread.currentThread().interrupt();
			}
		}

		@Override
		public void close() {
			end();
			this.client.close();
		}

	}

}
