package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;
import org.jspecify.annotations.Nullable;

/**
 * One application under test in the end-to-end benchmark, with its own Mosquitto,
 * publisher, database, directory and JVM. For a shared subscription, it gets a second
 * JVM.
 * <p>
 * The application receives readings, which it inserts as rows, and alarms, which need no
 * database and carry the time at which they were sent.
 */
final class Deployment implements AutoCloseable {

	static final String APPLICATION = "readings";

	static final String STORED = "stored";

	static final String ACKNOWLEDGED = "acknowledged";

	private final Setup setup;

	private final Path directory;

	private final String classPath;

	private final List<String> jvmArguments = new ArrayList<>();

	private final PostgreSql database;

	private final ReadingTable table;

	private final SharedCounter stored;

	private final SharedCounter acknowledged;

	private final DatabaseLink link;

	private final Mosquitto broker;

	private final BrokerLog brokerLog;

	private final ReadingPublisher publisher;

	private final Map<Long, Long> alarms = new ConcurrentHashMap<>();

	private ApplicationProcess application;

	private final List<ApplicationProcess> otherMembers = new ArrayList<>();

	/**
	 * The id of the last marker. A marker is a reading that is published to detect that
	 * earlier readings are handled. Its id is negative, which keeps it out of the
	 * results.
	 */
	private long lastMarker;

	/** Launches the application, without waiting for it. */
	Deployment(Testbed testbed, Setup setup, String... jvmArguments) throws Exception {
		this.setup = setup;
		this.classPath = testbed.options().classPath(setup);
		this.directory = testbed.newDirectory(setup.name() + (setup.raisedQueue() ? "-raised" : ""));
		this.jvmArguments.addAll(List.of(jvmArguments));
		testbed.options()
			.applicationArguments()
			.forEach((argument) -> this.jvmArguments.add(argument.replace("{dir}", this.directory.toString())));
		this.database = testbed.database();
		this.table = new ReadingTable(this.database);
		this.stored = new SharedCounter(this.directory.resolve(STORED));
		this.acknowledged = new SharedCounter(this.directory.resolve(ACKNOWLEDGED));
		this.link = new DatabaseLink(this.directory.toString());
		this.broker = Mosquitto.start(setup.raisedQueue() ? List.of(Setup.RAISED_QUEUE) : List.of(),
				ProcessBuilder.Redirect.PIPE);
		this.brokerLog = BrokerLog.follow(this.broker, this.directory.resolve("mosquitto.log"));
		this.publisher = new ReadingPublisher(this.broker.port());
		this.publisher.padTo(testbed.options().common().payloadSize());
		this.application = launch();
	}

	private ApplicationProcess launch() throws IOException {
		return launch(APPLICATION, store());
	}

	/**
	 * Launches an application. Its name is also its MQTT client identifier and its
	 * {@code application_name} in PostgreSQL.
	 */
	private ApplicationProcess launch(String name, Path store) throws IOException {
		List<String> properties = new ArrayList<>(this.setup.properties());
		properties.addAll(List.of("spring.application.name=" + name, "spring.profiles.active=" + this.setup.client(),
				"spring.autoconfigure.exclude=",
				"spring.datasource.url=" + this.link.through(this.table.url()) + "&ApplicationName=" + name,
				"directory=" + this.directory));
		properties.addAll(this.setup.isGoBridge()
				? List.of("gobridge.mqtt.url=mqtt://127.0.0.1:" + this.broker.port(),
						"gobridge.mqtt.store.path=" + store)
				: List.of("gobridge.mqtt.enabled=false", "peer.port=" + this.broker.port()));
		return new ApplicationProcess(this.classPath, this.jvmArguments, properties,
				this.directory.resolve(name + ".log"), this.alarms);
	}

	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return Map.of(Role.APPLICATION, List.of(this.application.handle()), Role.POSTGRESQL, this.database.processes(),
				Role.MOSQUITTO, List.of(this.broker.handle()), Role.PUBLISHER, List.of(ProcessHandle.current()));
	}

	/** Launches the application again after it was stopped or killed. */
	void relaunch() throws IOException {
		this.application = launch();
	}

	/** Stops the application gracefully, and then starts its successor. */
	void stopThenStart() throws Exception {
		this.application.stop();
		relaunch();
		this.application.startedAt();
	}

	/** Starts the successor, and then stops the old process gracefully. */
	void startThenStop() throws Exception {
		startSuccessor().stop();
	}

	/**
	 * Starts a new process of the application, and returns the old process, which keeps
	 * running.
	 */
	ApplicationProcess startSuccessor() throws Exception {
		ApplicationProcess old = this.application;
		try {
			relaunch();
			this.application.startedAt();
			return old;
		}
		catch (Exception ex) {
			old.kill();
			throw ex;
		}
	}

	/**
	 * Starts another member of the shared subscription, with its own session and store.
	 */
	void addMember() throws Exception {
		String name = "member-" + (this.otherMembers.size() + 2);
		ApplicationProcess member = launch(name, this.directory.resolve(name));
		this.otherMembers.add(member);
		member.startedAt();
	}

	/** Returns once the application stores readings and handles alarms. */
	void awaitReady(Ingest ingest) throws Exception {
		this.application.startedAt();
		awaitRows(ingest, Duration.ofMinutes(1));
		awaitAlarms();
	}

	void awaitRows(Ingest ingest, Duration timeout) throws Exception {
		awaitRows(Fleet.healthy(ingest, 1), timeout);
	}

	/**
	 * Waits until every reading published so far is stored or lost. Routes keep the order
	 * within a topic, so this publishes a marker reading to each topic and waits for its
	 * row. Markers are repeated, since a broker with a full queue drops them too.
	 */
	void awaitRows(Fleet fleet, Duration timeout) throws Exception {
		// Mosquitto serves the members of a shared subscription in turn, so each member
		// gets one copy of a marker.
		int copies = 1 + this.otherMembers.size();
		long first = this.lastMarker - 1;
		long[] before = { -1 };
		Await.until("the rows of " + this.setup.name() + "; see " + this.directory, timeout, () -> {
			for (int device = 0; device < fleet.devices(); device++) {
				this.lastMarker--;
				for (int copy = 0; copy < copies; copy++) {
					this.publisher.reading(fleet, this.lastMarker);
				}
			}
			this.publisher.flush();
			// countSites scans the table, which would slow the inserts. So it is called
			// only once hardly any rows but markers arrive.
			long stored = this.stored.get();
			boolean quiet = stored - before[0] < 10 + fleet.devices() * copies;
			before[0] = stored;
			return this.application.isAliveAnd(quiet)
					&& this.table.countSites(this.lastMarker, first, copies) == fleet.devices();
		});
	}

	/**
	 * Waits until each of the readings has a row. Meanwhile it publishes alarms, since a
	 * session only notices that Mosquitto has skipped messages when a later one arrives.
	 */
	void awaitStored(long firstId, long readings) throws Exception {
		Await.until(readings + " rows; see " + this.directory, Duration.ofMinutes(10), () -> {
			alarm();
			// The counter spares most scans of the table, which would slow the inserts.
			return this.application.isAliveAnd(stored() >= readings)
					&& this.table.count(firstId, readings).missing() == 0;
		});
	}

	/** Waits until every alarm published so far is handled or lost. */
	void awaitAlarms() throws Exception {
		List<Long> markers = new ArrayList<>();
		Await.until("the alarms of " + this.setup.name() + "; see " + this.directory, () -> {
			markers.add(alarm());
			return this.application.isAliveAnd(markers.stream().anyMatch(this.alarms::containsKey));
		});
	}

	/** Publishes an alarm, and returns the time that it carries. */
	long alarm() throws Exception {
		long time = System.nanoTime();
		this.publisher.alarm(time);
		this.publisher.awaitConfirmations();
		return time;
	}

	/** Publishes an alarm, and returns the seconds until it is handled. */
	double timeAlarm() throws Exception {
		long alarm = alarm();
		Await.until("an alarm", () -> this.application.isAliveAnd(handledAt(alarm) != null));
		return (Objects.requireNonNull(handledAt(alarm)) - alarm) / 1e9;
	}

	/**
	 * Kills the application, and returns the seconds until a standby handles an alarm.
	 */
	double timeTakeover() throws Exception {
		startSuccessor().kill();
		return timeAlarm();
	}

	/** When an alarm was first handled, if it was. */
	@Nullable Long handledAt(long alarm) {
		return this.alarms.get(alarm);
	}

	/**
	 * Returns two cells of a Markdown table: how many of the alarms were handled, and
	 * their 99th percentile latency.
	 */
	String alarmCells(List<Long> sent) {
		long[] latencies = sent.stream()
			.filter(this.alarms::containsKey)
			.mapToLong((time) -> Objects.requireNonNull(this.alarms.get(time)) - time)
			.sorted()
			.toArray();
		return String.format(Locale.ROOT, "%,d of %,d | %s", latencies.length, sent.size(),
				(latencies.length == 0) ? "n/a" : String.format(Locale.ROOT, "%,.0f ms",
						latencies[(int) Math.ceil(latencies.length * 0.99) - 1] / 1e6));
	}

	Setup setup() {
		return this.setup;
	}

	Path store() {
		return this.directory.resolve("store");
	}

	ReadingTable table() {
		return this.table;
	}

	/** How many rows the handlers have inserted, across restarts. */
	long stored() {
		return this.stored.get();
	}

	/** How many PUBACKs were sent, if the setup counts them. */
	long acknowledged() {
		return this.acknowledged.get();
	}

	DatabaseLink link() {
		return this.link;
	}

	int brokerPort() {
		return this.broker.port();
	}

	BrokerLog brokerLog() {
		return this.brokerLog;
	}

	/**
	 * Stops the engine's periodic check of its de-duplication keys, for measurements that
	 * remove the keys between runs. The engine would search for the missing keys until
	 * its next check, with one more query for each transaction.
	 */
	void stopKeyCleaner() throws Exception {
		this.application.ask("stop-key-cleaner");
	}

	ReadingPublisher publisher() {
		return this.publisher;
	}

	ApplicationProcess application() {
		return this.application;
	}

	@Override
	public void close() throws IOException {
		try (this.broker; this.publisher) {
			this.otherMembers.forEach(ApplicationProcess::kill);
			this.application.stop();
		}
	}

}
