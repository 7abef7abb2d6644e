package io.gobridge.mqtt.engine.inventory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.BrokerClient;
import io.gobridge.mqtt.engine.OldestArrival;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.ExpiryHold;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.awaitility.core.ConditionFactory;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.test.util.ReflectionTestUtils;

import static org.awaitility.Awaitility.await;

/**
 * A test application whose topology provider supplies one session for each site, together
 * with a broker and a database. Each site has one route with the site's name, on
 * {@code meters/#}.
 */
public final class Sites implements AutoCloseable {

	public final MosquittoBroker broker;

	public final JdbcTemplate sql;

	/** The site and payload of each handled message. */
	public final List<String> handled = new CopyOnWriteArrayList<>();

	final Map<String, Map<String, String>> rows = new ConcurrentSkipListMap<>();

	volatile boolean providerFails;

	private final Path store;

	private final String preset;

	/** False for further instances, whose connections the tests cut. */
	private final boolean pooled;

	private final List<Sites> others = new ArrayList<>();

	private RunningApplication running;

	public Sites(String preset, DatabaseKind database, Path store) {
		this.preset = preset;
		this.pooled = true;
		this.store = store;
		this.sql = new JdbcTemplate(database.create());
		// The broker starts last: a test that skips its database never calls close().
		this.broker = MosquittoBroker.run();
	}

	private Sites(Sites first, DataSource database) {
		this.preset = first.preset;
		this.pooled = false;
		this.store = first.store;
		this.sql = new JdbcTemplate(database);
		this.broker = first.broker;
		this.rows.putAll(first.rows);
	}

	/** Starts another instance, with a copy of the rows. It is closed with this one. */
	Sites startAnother(DataSource database) {
		Sites other = new Sites(this, database);
		this.others.add(other);
		other.start();
		return other;
	}

	/**
	 * Starts the application without a web server, after stopping the running instance.
	 */
	public void start(String... keys) {
		start(TestApplication.of(), keys);
	}

	public void start(TestApplication application, String... keys) {
		stop();
		DataSource database = this.pooled ? pool() : this.sql.getDataSource();
		this.running = application.sources(Application.class)
			.properties("spring.application.name=fleet", "gobridge.mqtt.preset=" + this.preset,
					"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.topology.refresh-interval=1h",
					"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.route.retry-later.initial-interval=1h",
					"gobridge.mqtt.shutdown.drain-timeout=1s",
					"gobridge.mqtt.publish.outbox.store=" + (isReplicated() ? "jdbc" : "embedded"))
			.mqtt("store.path=" + this.store)
			.mqtt(keys)
			.bean(MqttTopologyProvider.class, this::provide)
			.bean(DataSource.class, database)
			.bean(DataSourceTransactionManager.class, new DataSourceTransactionManager(database))
			.start();
		if (!this.providerFails) {
			refresh();
		}
	}

	/** Without a pool, PostgreSQL starts a process for each statement. */
	private DataSource pool() {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(this.sql.getDataSource());
		pool.setMinimumIdle(0);
		return pool;
	}

	public boolean isReplicated() {
		return "replicated".equals(this.preset);
	}

	private void provide(MqttTopology topology) {
		if (this.providerFails) {
			throw new IllegalStateException("The table is away");
		}
		this.rows.forEach((site, keys) -> {
			topology.session(site, (session) -> session.putAll(keys));
			topology.route(site,
					(route) -> route.session(site)
						.topic("meters/#")
						.deduplicateBy("payload")
						.onFailure(OnFailure.RETRY_LATER)
						.handler(Integer.class, (reading, context) -> {
							if (reading < 0) {
								throw new IllegalStateException("Not yet");
							}
							this.handled.add(site + ":" + reading);
						}));
		});
	}

	public <T> T bean(Class<T> type) {
		return this.running.bean(type);
	}

	SessionEngine engine(String site) {
		return bean(SessionEngines.class).get(site);
	}

	void refresh() {
		bean(MqttTopologyManager.class).refresh().join();
	}

	/** Adds or changes a site, and does not wait for its broker. */
	void enter(String site, Map<String, String> keys) {
		this.rows.put(site, keys);
		refresh();
	}

	public void connect(String site) {
		connect(site, Map.of("url", this.broker.url()));
	}

	void connect(String site, Map<String, String> keys) {
		enter(site, keys);
		awaitSubscription(site);
	}

	void awaitSubscription(String site) {
		eventually().until(() -> engine(site).reconciler().snapshot().state() == ReconcileState.CONVERGED
				&& engine(site).session().snapshot().connAck() != null
				&& engine(site).reconciler().snapshot().recorded().contains("meters/#"));
	}

	public void remove(String site) {
		this.rows.remove(site);
		refresh();
		eventually().until(() -> !bean(SessionEngines.class).isDeclared(site));
	}

	/** Deletes a site's row, and erases its session. */
	CompletableFuture<Void> erase(String site) {
		this.rows.remove(site);
		return bean(MqttTopologyManager.class).erase(site);
	}

	/**
	 * Lists every row, live record and file in the stores, apart from the de-duplication
	 * keys and what belongs to no session.
	 */
	public Set<String> stored() throws IOException {
		Set<String> stored = new TreeSet<>();
		for (String table : List.of("INBOX", "SESSION_LEASE", "SESSION_BROKER", "OPERATOR_REQUEST", "LEDGER",
				"LEDGER_FILTER", "LEDGER_FENCE", "LEDGER_OWNER", "DEAD_LETTER", "RETRY", "OUTBOX", "OUTBOX_LEASE",
				"OUTBOX_BROKER")) {
			this.sql.queryForList("SELECT * FROM GOBRIDGE_" + table)
				.forEach((row) -> stored.add(table + row.values()
					.stream()
					.map((value) -> (value instanceof byte[] bytes) ? Arrays.hashCode(bytes) : value)
					.toList()));
		}
		if (!isReplicated()) {
			bean(StoreInventory.class).provided()
				.directory()
				.store()
				.updateIfPresent((transaction) -> transaction.sizes("")
					.keySet()
					.forEach((table) -> transaction.forEachKey(table, (key) -> stored.add(table + " " + key))))
				.join();
			try (Stream<Path> files = Files.walk(this.store, 2)) {
				files.map((file) -> this.store.relativize(file).toString())
					.filter((name) -> !name.matches("|inbox|pauses|gobridge\\.(store|lock)"))
					.forEach(stored::add);
			}
		}
		return stored;
	}

	/** The client that a broker has accepted for each site, as the store has it. */
	Map<String, BrokerClient> accepted() {
		return new OwnerRecords(bean(StoreInventory.class).providedLedgerStore(), "fleet").accepted();
	}

	List<String> sessions() {
		return bean(SessionEngines.class).all().stream().map((engine) -> engine.session().name()).sorted().toList();
	}

	/**
	 * Leaves data of each kind for new sites. Their routes end up paused, and their
	 * address is one without a broker.
	 */
	public void leaveAllKinds(List<String> sites) {
		sites.forEach((site) -> this.rows.put(site, Map.of("url", this.broker.url())));
		refresh();
		sites.forEach(this::awaitSubscription);
		publish("unreadable");
		publish("-1");
		for (String site : sites) {
			eventually().until(() -> deadLetters(site).size() == 1 && engine(site).router().backlog() == 0
					&& Long.valueOf(1).equals(engine(site).countStoredWork().storedRetries()));
			pause(site);
		}
		publish("1");
		sites.forEach((site) -> awaitBacklog(site, 1));
		sites.forEach((site) -> this.rows.put(site, withoutBroker()));
		refresh();
		sites.forEach((site) -> engine(site).template().publishDurably("meters/9", "9").stored().join());
	}

	public void publish(String payload) {
		publish(this.broker, payload);
	}

	static void publish(MosquittoBroker broker, String payload) {
		try (TestClient meter = TestClient.connect(broker.port())) {
			meter.publish("meters/" + payload, 1, payload);
		}
	}

	public void pause(String site) {
		engine(site).parts().pauses().pausePersistently(bean(DefaultMqttRouteRegistry.class).find(site)).join();
	}

	public void resume(String site) {
		engine(site).parts().pauses().resume(site).join();
	}

	/**
	 * Pauses the site's route, and leaves one message with the payload "1" in its
	 * backlog.
	 */
	public void leaveBacklog(String site) {
		pause(site);
		publish("1");
		awaitBacklog(site, 1);
	}

	public void awaitBacklog(String site, long messages) {
		eventually().until(() -> engine(site).router().backlog() == messages);
	}

	public void leaveDeadLetter(String site) {
		publish("unreadable");
		eventually().until(() -> deadLetters(site).size() == 1);
		awaitBacklog(site, 0);
	}

	public void leaveRetry(String site) {
		publish("-1");
		eventually().until(() -> Long.valueOf(1).equals(engine(site).countStoredWork().storedRetries()));
		awaitBacklog(site, 0);
	}

	/**
	 * Leaves one message in the site's outbox, by publishing after the session's URL is
	 * changed to a port without a broker.
	 */
	public void leaveOutboxMessage(String site) {
		enter(site, withoutBroker());
		engine(site).template().publishDurably("meters/9", "9").stored().join();
	}

	static Map<String, String> withoutBroker() {
		return Map.of("url", "mqtt://127.0.0.1:" + Ports.free());
	}

	public List<DeadLetterMetadata> deadLetters(String site) {
		return bean(MqttDeadLetters.class).list(DeadLetterFilter.ALL.withSession(site), null, 10);
	}

	/**
	 * Returns the application's reports of stranded inboxes, which hold messages that no
	 * session reads. Checks several times, because an inbox is reported only if it stays
	 * unchanged.
	 */
	public List<String> stranded() {
		for (int look = 0; look <= UnreadLeases.UNCHANGED_LOOKS; look++) {
			bean(UnclaimedRecordsReporter.class).watchOnce();
		}
		return ((Degradations) ReflectionTestUtils.getField(bean(LeftInboxCheck.class), "problems")).current()
			.stream()
			.filter((problem) -> problem.reason() == Degradation.Reason.INBOX_STRANDED)
			.map(Degradation::text)
			.toList();
	}

	/**
	 * Returns the reason why expired de-duplication keys must still be kept, or
	 * {@code null} if there is none.
	 */
	ExpiryHold hold() {
		stranded();
		return new OldestArrival(SessionClock.SYSTEM).find(bean(SessionEngines.class), bean(ProvidedData.class));
	}

	public static ConditionFactory eventually() {
		return await().atMost(Duration.ofSeconds(60))
			.pollInterval((polls, previous) -> Duration.ofMillis(Math.min(10L * polls, 100)));
	}

	void stop() {
		if (this.running != null) {
			this.running.close();
		}
	}

	@Override
	public void close() {
		this.others.forEach(Sites::stop);
		stop();
		this.broker.close();
	}

	@ImportAutoConfiguration({ GoBridgeMqttAutoConfiguration.class, MqttJdbcAutoConfiguration.class })
	static class Application {

	}

}
