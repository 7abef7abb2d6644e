package io.gobridge.mqtt.application.failures;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttHealthAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.core.ConditionFactory;
import org.eclipse.paho.mqttv5.client.MqttClient;
import org.eclipse.paho.mqttv5.client.MqttClientException;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration;
import org.springframework.boot.health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Meters that publish through Paho, and an application with a preset that stores their
 * readings in PostgreSQL. Each fleet has its own topics, database and store, so several
 * run side by side. One thread at a time drives a fleet.
 */
final class MeterFleet implements AutoCloseable {

	/** How many messages may be sent at once: fewer than the broker's queue limit. */
	static final int BURST = 500;

	/**
	 * The sum of the delays between the attempts of one message, with the default retry
	 * settings.
	 */
	static final Duration RETRIES = Duration.ofMillis(3500);

	private static final Duration PATIENCE = Duration.ofMinutes(3);

	/** Maps a meter's number to the kind of reading that the meter sends next. */
	IntFunction<Kind> kinds = (meter) -> Kind.GOOD;

	/** Maps a meter's number to its topic, without the fleet's prefix. */
	IntFunction<String> topics = Integer::toString;

	private final String name;

	private final int meters;

	private final PostgreSql database;

	private final HikariDataSource pool;

	private final JdbcTemplate sql;

	private final Readings readings;

	private final ConfigurableApplicationContext application;

	private final MqttClient publisher;

	private final List<Reading> sent = new ArrayList<>();

	private final Queue<HealthSample> health = new ConcurrentLinkedQueue<>();

	private final List<String> notes = new ArrayList<>();

	private final ScheduledExecutorService monitor = Executors.newSingleThreadScheduledExecutor();

	private Instant start = Instant.now();

	MeterFleet(String name, Setup setup, MosquittoBroker broker, Path stores) throws MqttException {
		this.name = name;
		this.meters = setup.meters();
		boolean replicated = setup.preset() == Preset.REPLICATED;
		// Replicas also hold connections outside the pool, too many for the shared
		// server, so each gets its own.
		this.database = replicated ? PostgreSql.start() : PostgreSql.shared();
		this.pool = pool(this.database);
		this.sql = new JdbcTemplate(this.pool);
		this.readings = new Readings(this.sql);
		createTables(this.sql);
		this.application = TestApplication.of(Application.class).beans((context) -> {
			context.registerBean(Readings.class, () -> this.readings);
			context.registerBean(setup.route());
			if (replicated) {
				context.registerBean(DataSource.class, () -> this.pool);
			}
		})
			.properties(setup.properties())
			.properties("gobridge.mqtt.preset=" + setup.preset(), "gobridge.mqtt.client-id=" + name,
					"gobridge.mqtt.url=" + broker.url(),
					replicated ? "gobridge.mqtt.jdbc.initialize-schema=always"
							: "gobridge.mqtt.store.path=" + stores.resolve(name),
					"fleet=" + name)
			.start()
			.context();
		this.publisher = new MqttClient("tcp://127.0.0.1:" + broker.port(), name + "-meters", new MemoryPersistence());
		this.publisher.setTimeToWait(PATIENCE.toMillis());
	}

	/**
	 * Creates a pool with one idle connection. The default of ten for each fleet would be
	 * more than PostgreSQL accepts.
	 */
	static HikariDataSource pool(PostgreSql database) {
		HikariDataSource pool = new HikariDataSource();
		pool.setDataSource(database.dataSource());
		pool.setMinimumIdle(1);
		return pool;
	}

	static void createTables(JdbcTemplate sql) {
		sql.execute("""
				create table meter (id int primary key);
				insert into meter select generate_series(0, 999);
				create table reading (arrival serial, id int, meter int references meter, watts int,
					sent timestamptz, stored timestamptz default clock_timestamp())""");
	}

	static ConditionFactory patiently(String what) {
		return await(what).atMost(PATIENCE).pollInterval(Duration.ofMillis(200));
	}

	/** Connects the meters, and begins to watch the health of the application. */
	void begin() throws MqttException {
		SessionAwait.awaitActive(this.application.getBean(MqttSession.class));
		this.publisher.connect();
		markStart();
		this.monitor.scheduleWithFixedDelay(() -> this.health.add(new HealthSample(Instant.now(), status())), 0, 250,
				TimeUnit.MILLISECONDS);
	}

	/**
	 * Marks the start of the scenario. The times in {@link #figures()} count from here.
	 */
	Instant markStart() {
		this.start = Instant.now();
		return this.start;
	}

	/** The meters take turns to publish, at a steady rate. */
	void publish(int messages, Duration interval) throws MqttException {
		long due = System.nanoTime();
		for (int i = 0; i < messages; i++) {
			int meter = this.sent.size() % this.meters;
			Reading reading = new Reading(this.sent.size(), meter, this.kinds.apply(meter), System.currentTimeMillis());
			this.sent.add(reading);
			while (!tryToPublish(reading)) {
				LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
			}
			due += interval.toNanos();
			while (due - System.nanoTime() > 0) {
				LockSupport.parkNanos(due - System.nanoTime());
			}
		}
	}

	/**
	 * Publishes a reading, or returns false if Paho has too many messages in flight. Paho
	 * lowers that count on another thread, which may lag behind on a busy machine.
	 */
	private boolean tryToPublish(Reading reading) throws MqttException {
		try {
			this.publisher.publish(this.name + "/" + this.topics.apply(reading.meter()), reading.payload(), 1, false);
			return true;
		}
		catch (MqttException ex) {
			if (ex.getReasonCode() != MqttClientException.REASON_CODE_MAX_INFLIGHT) {
				throw ex;
			}
			return false;
		}
	}

	void publishTwentyASecond(int seconds) throws MqttException {
		publish(20 * seconds, Duration.ofMillis(50));
	}

	/**
	 * Publishes while the route is paused, so that the route finds all the messages in
	 * the inbox when it resumes.
	 */
	void publishBacklog(int bursts) throws MqttException {
		MqttRouteRegistry routes = this.application.getBean(MqttRouteRegistry.class);
		SessionEngines engines = this.application.getBean(SessionEngines.class);
		routes.pause("readings").join();
		for (int i = 0; i < bursts; i++) {
			publish(BURST, Duration.ZERO);
			patiently("the backlog").until(() -> engines.get("default").router().backlog() == this.sent.size());
		}
		markStart();
		routes.resume("readings").join();
	}

	/**
	 * Makes every insert fail, with an exception that is not on the list of known
	 * outages. Returns the current time.
	 */
	Instant removeColumn() {
		this.sql.execute("alter table reading drop column watts");
		return markStart();
	}

	Instant restoreColumn() {
		Instant end = Instant.now();
		this.sql.execute("alter table reading add column watts int");
		return end;
	}

	/** The readings of meters from this number on go to another database. */
	void addTenant(int firstMeter, DataSource database) {
		this.readings.tenant = new Tenant(firstMeter, new JdbcTemplate(database));
	}

	/**
	 * Sets a step that the handler runs before each insert. The handler fails if the step
	 * throws.
	 */
	void beforeInsert(Consumer<Reading> step) {
		this.readings.beforeInsert = step;
	}

	/** Runs a statement that takes the given time. */
	void work(Duration length) {
		this.sql.execute("select pg_sleep(" + length.toMillis() + " / 1000.0)");
	}

	/** Runs a statement that the driver cancels after a timeout. */
	void timeOut(Duration timeout) {
		JdbcTemplate impatient = new JdbcTemplate(this.pool);
		impatient.setQueryTimeout((int) timeout.toSeconds());
		impatient.execute("select pg_sleep(600)");
	}

	<T> T bean(Class<T> type) {
		return this.application.getBean(type);
	}

	int meters() {
		return this.meters;
	}

	/** The calls of the handler, in the order in which they began. */
	List<Call> calls() {
		return List.copyOf(this.readings.calls);
	}

	List<Integer> sent(Predicate<Reading> filter) {
		return this.sent.stream().filter(filter).map(Reading::id).toList();
	}

	/** The identifiers of the stored readings, in the order of their insertion. */
	List<Integer> rows() {
		return rows(this.sql);
	}

	static List<Integer> rows(JdbcTemplate sql) {
		return sql.queryForList("select id from reading order by arrival", Integer.class);
	}

	List<DeadLetter> letters() {
		MqttDeadLetters letters = this.application.getBean(MqttDeadLetters.class);
		return letters.list(DeadLetterFilter.ALL, null, this.sent.size())
			.stream()
			.map((letter) -> letters.find(letter.id()).orElseThrow())
			.toList();
	}

	List<Integer> givenUp() {
		return letters().stream()
			.map((letter) -> Reading.of(new String(letter.delivery().payload(), StandardCharsets.UTF_8)).id())
			.toList();
	}

	int heartbeats() {
		return this.readings.heartbeats.size();
	}

	String status() {
		return this.application.getBean(HealthEndpoint.class).health().getStatus().getCode();
	}

	void awaitStatus(String status) {
		patiently("health " + status).until(() -> status().equals(status));
	}

	List<String> statusesBetween(Instant from, Instant to) {
		return this.health.stream()
			.filter((sample) -> sample.time().isAfter(from) && sample.time().isBefore(to))
			.map(HealthSample::status)
			.distinct()
			.toList();
	}

	/** How often the health has become {@code DEGRADED}. */
	int degradations() {
		int count = 0;
		boolean before = false;
		for (HealthSample sample : this.health) {
			boolean degraded = sample.status().equals("DEGRADED");
			count += (degraded && !before) ? 1 : 0;
			before = degraded;
		}
		return count;
	}

	/**
	 * Waits until each reading is either one row or one dead letter, and checks that the
	 * rows of each topic are in order.
	 */
	void awaitSettled() {
		awaitSettledInAnyOrder();
		rows().stream()
			.collect(Collectors.groupingBy((id) -> this.topics.apply(id % this.meters)))
			.forEach((topic, ids) -> assertThat(ids).as("rows of topic %s", topic).isSorted());
	}

	/**
	 * Like {@link #awaitSettled()}, but without checking the order, for a handler that
	 * works on several messages of a topic at a time.
	 */
	void awaitSettledInAnyOrder() {
		List<Integer> expected = sent((reading) -> reading.kind() != Kind.HEARTBEAT);
		MqttDeadLetters letters = this.application.getBean(MqttDeadLetters.class);
		patiently("all readings")
			.untilAsserted(() -> assertThat(rows().size() + letters.count()).isGreaterThanOrEqualTo(expected.size()));
		List<Integer> settled = new ArrayList<>(rows());
		settled.addAll(givenUp());
		assertThat(settled.stream().sorted().toList()).as("rows and dead letters").isEqualTo(expected);
		awaitStatus("UP");
	}

	void awaitOnlyBadGivenUp() {
		awaitSettled();
		assertThat(givenUp()).as("dead letters").containsExactlyInAnyOrderElementsOf(sent(Reading::isBad));
	}

	/** Adds a remark to the summary that {@link #figures()} returns. */
	void note(String format, Object... values) {
		this.notes.add(", " + format.formatted(values));
	}

	String figures() {
		String degraded = this.health.stream()
			.filter((sample) -> sample.status().equals("DEGRADED"))
			.findFirst()
			.map((sample) -> "after " + Duration.between(this.start, sample.time()).toMillis() + " ms")
			.orElse("never");
		Long delay = this.sql
			.queryForObject("select (1000 * extract(epoch from max(stored - sent)))::bigint from reading", Long.class);
		return "%d messages, %d bad, %d rows, %d dead letters, DEGRADED %s, longest delay of a row %d ms, over after %d s%s"
			.formatted(this.sent.size(), sent(Reading::isBad).size(), rows().size(), letters().size(), degraded, delay,
					Duration.between(this.start, Instant.now()).toSeconds(), String.join("", this.notes));
	}

	@Override
	public void close() throws MqttException {
		this.monitor.shutdownNow();
		try (this.database; this.pool; this.application) {
			if (this.publisher.isConnected()) {
				this.publisher.disconnect();
			}
			this.publisher.close();
		}
	}

	/**
	 * The settings of a fleet and its application.
	 *
	 * @param route the class of the bean with the route {@code readings}, whose
	 * constructor may take the {@link Readings}
	 */
	record Setup(int meters, Preset preset, Class<?> route, List<String> properties) {

		static Setup of(int meters, String... properties) {
			return new Setup(meters, Preset.RESILIENT, DirectRoute.class, List.of(properties));
		}

		Setup withPreset(Preset other) {
			return new Setup(this.meters, other, this.route, this.properties);
		}

		Setup withRoute(Class<?> other) {
			return new Setup(this.meters, this.preset, other, this.properties);
		}

	}

	enum Kind {

		GOOD,

		/** The handler returns without using the database. */
		HEARTBEAT,

		/** The insert violates a foreign key. */
		UNKNOWN_METER,

		/** The handler throws. */
		IMPLAUSIBLE

	}

	record Reading(int id, int meter, Kind kind, long sentMillis) {

		static Reading of(String payload) {
			String[] parts = payload.split(" ");
			return new Reading(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]), Kind.valueOf(parts[2]),
					Long.parseLong(parts[3]));
		}

		byte[] payload() {
			return (this.id + " " + this.meter + " " + this.kind + " " + this.sentMillis)
				.getBytes(StandardCharsets.UTF_8);
		}

		boolean isGood() {
			return this.kind == Kind.GOOD;
		}

		boolean isBad() {
			return this.kind == Kind.UNKNOWN_METER || this.kind == Kind.IMPLAUSIBLE;
		}

	}

	record Call(Reading reading, long beganMillis) {
	}

	private record HealthSample(Instant time, String status) {
	}

	private record Tenant(int firstMeter, JdbcTemplate sql) {
	}

	@ImportAutoConfiguration({ GoBridgeMqttAutoConfiguration.class, MqttHealthAutoConfiguration.class,
			EndpointAutoConfiguration.class, HealthContributorRegistryAutoConfiguration.class,
			HealthEndpointAutoConfiguration.class, MqttEndpointAutoConfiguration.class,
			MqttJdbcAutoConfiguration.class })
	static class Application {

	}

	static class DirectRoute {

		private final Readings readings;

		DirectRoute(Readings readings) {
			this.readings = readings;
		}

		@MqttRoute(id = "readings", topic = "${fleet}/#")
		void store(String payload) {
			this.readings.store(payload);
		}

	}

	static class Readings {

		private final JdbcTemplate sql;

		private final Queue<Reading> heartbeats = new ConcurrentLinkedQueue<>();

		private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

		private volatile Consumer<Reading> beforeInsert = (reading) -> {
		};

		private volatile @Nullable Tenant tenant;

		Readings(JdbcTemplate sql) {
			this.sql = sql;
		}

		void store(String payload) {
			Reading reading = Reading.of(payload);
			this.calls.add(new Call(reading, System.currentTimeMillis()));
			if (reading.kind() == Kind.HEARTBEAT) {
				this.heartbeats.add(reading);
				return;
			}
			if (reading.kind() == Kind.IMPLAUSIBLE) {
				throw new IllegalStateException("The reading is implausible");
			}
			this.beforeInsert.accept(reading);
			databaseOf(reading).update(
					"insert into reading (id, meter, watts, sent) values (?, ?, 230, to_timestamp(? / 1000.0))",
					reading.id(), (reading.kind() == Kind.UNKNOWN_METER) ? -1 : reading.meter(), reading.sentMillis());
		}

		private JdbcTemplate databaseOf(Reading reading) {
			Tenant other = this.tenant;
			return (other != null && reading.meter() >= other.firstMeter()) ? other.sql() : this.sql;
		}

	}

}
