package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.PostgreSql;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.replicas.EventSize.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * The processes of one application, with their broker and databases. The replicas of one
 * <em>member</em> share a client identifier and elect a leader, and several members share
 * a subscription. The logs stay in {@code target/replicas}.
 */
final class Metering implements AutoCloseable {

	/** The name of the only member of a service that has no shared subscription. */
	static final String ONLY = "only";

	final TestBroker broker;

	/** The application's database, or {@code null} with a {@link ReplicatedDatabase}. */
	final PostgreSql database;

	final ReadingTable plain;

	final ReadingTable deduplicated;

	final Path logs;

	/** All processes so far, oldest first. */
	private final Map<ChildProcess, Place> processes = new LinkedHashMap<>();

	/**
	 * A separate database for inbox, lease and dead letters, or {@code null} if they are
	 * in the application's database.
	 */
	private PostgreSql store;

	private String url;

	/** The engine of the processes that start from now on. */
	EngineVersion engine = EngineVersion.BUILD;

	/** The application of the processes that start from now on. */
	Class<?> application = MeteringApplication.class;

	/**
	 * Whether the processes that start from now on get {@code gobridge.mqtt.url}, and
	 * with it a default session.
	 */
	boolean configuresBroker = true;

	/** The number at which the readings of the next {@link Event} begin. */
	int nextReading;

	Metering(String name, TestBroker broker) {
		this(name, broker, PostgreSql.start());
	}

	private Metering(String name, TestBroker broker, PostgreSql database) {
		this(name, broker, database, (table) -> ReadingTable.create(new PollingTemplate(database.dataSource()), table));
		connectDirectly();
	}

	/**
	 * Creates a service on a database that can fail over. The caller closes that
	 * database.
	 */
	Metering(String name, TestBroker broker, ReplicatedDatabase database) {
		this(name, broker, null, database::createTable);
		this.url = database.url();
	}

	/** Creates a service whose table {@link #plain} is in another database. */
	Metering(String name, TestBroker broker, ReplicatedDatabase database, ReadingTable plain) {
		this(name, broker, null, (table) -> table.equals("plain") ? plain : database.createTable(table));
		this.url = database.url();
	}

	private Metering(String name, TestBroker broker, PostgreSql database, Function<String, ReadingTable> tables) {
		this.broker = broker;
		this.database = database;
		this.plain = tables.apply("plain");
		this.deduplicated = tables.apply("deduplicated");
		try {
			this.logs = Files.createTempDirectory(Files.createDirectories(Path.of("target", "replicas")), name + "-")
				.toAbsolutePath();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static int port(PostgreSql database) {
		return ((PGSimpleDataSource) database.dataSource()).getPortNumbers()[0];
	}

	Metering withSecondDatabase() {
		this.store = PostgreSql.start();
		return this;
	}

	/** Lets the processes that start from now on reach the database through a proxy. */
	void connectThrough(int port, String urlParameters) {
		connectTo(url(port) + urlParameters);
	}

	/** Gives the processes that start from now on this JDBC URL. */
	void connectTo(String url) {
		this.url = url;
	}

	void connectDirectly() {
		connectThrough(port(this.database), "");
	}

	/**
	 * Starts a process, and does not wait for it. By default its store directory is empty
	 * and not shared, as on a separate host.
	 */
	ChildProcess start(String member, String... properties) {
		Path directory = this.logs.resolve("process-" + this.processes.size());
		assertThat(directory.toFile().mkdir()).as("%s was created", directory).isTrue();
		TestApplication replica = TestApplication.of(TestApplication.StarterWithDatabase.class, this.application)
			.mqtt("preset=replicated", "store.path=" + directory, "jdbc.initialize-schema=always")
			.properties("member=" + member, "group=", "spring.application.name=meters",
					"spring.datasource.url=" + this.url,
					"spring.datasource.username=" + (this.url.startsWith("jdbc:postgresql") ? "app" : "root"));
		if (this.configuresBroker) {
			replica.mqtt("url=" + this.broker.url());
		}
		if (!member.equals(ONLY)) {
			replica.properties("group=meters").mqtt("client-id=" + member);
		}
		if (this.store != null) {
			replica.mqtt("jdbc.url=" + url(port(this.store)), "jdbc.username=app");
		}
		ChildProcess process = replica.properties(properties).fork(this.engine.jvm().log(Path.of(directory + ".log")));
		this.processes.put(process, new Place(member, directory));
		return process;
	}

	static boolean leads(ChildProcess process) {
		return List.of("ACTIVE", "DEGRADED").contains(process.ask("state"));
	}

	static long losses(ChildProcess process, String kind) {
		return Long.parseLong(process.ask("losses " + kind));
	}

	static String url(int port) {
		return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
	}

	List<ChildProcess> running() {
		return this.processes.keySet().stream().filter(ChildProcess::isAlive).toList();
	}

	List<ChildProcess> running(String member) {
		return running().stream().filter((process) -> this.processes.get(process).member().equals(member)).toList();
	}

	int members() {
		return (int) this.processes.values().stream().map(Place::member).distinct().count();
	}

	/**
	 * Starts processes or stops standbys until the member has this many replicas, and
	 * returns its leader.
	 */
	ChildProcess scaleTo(int replicas, String member) {
		for (int i = running(member).size(); i < replicas; i++) {
			start(member);
		}
		running(member).forEach((process) -> process.awaitAnswer("ready", "true"));
		ChildProcess leader = awaitLeader(member);
		stop(standbys(leader).skip(replicas - 1).toList());
		return leader;
	}

	ChildProcess awaitLeader(String member) {
		return awaitLeader(running(member));
	}

	/**
	 * Waits for the process that takes over from this leader. The old leader is not
	 * asked, so it may be frozen or dead.
	 */
	ChildProcess awaitSuccessor(ChildProcess leader) {
		return awaitLeader(standbys(leader).toList());
	}

	private ChildProcess awaitLeader(List<ChildProcess> candidates) {
		return await("a leader among " + candidates)
			.until(() -> candidates.stream().filter(Metering::leads).toList(), (leaders) -> leaders.size() == 1)
			.get(0);
	}

	Stream<ChildProcess> standbys(ChildProcess leader) {
		return running(this.processes.get(leader).member()).stream().filter((process) -> process != leader);
	}

	void stop(List<ChildProcess> stopped) {
		stopped.forEach(ChildProcess::terminate);
		for (ChildProcess process : stopped) {
			process.awaitExit();
			assertThat(this.processes.get(process).directory()).isEmptyDirectory();
		}
	}

	/** Stops each process once a new one is ready, as a rolling deployment does. */
	void replace(List<ChildProcess> old) {
		for (ChildProcess process : old) {
			start(this.processes.get(process).member()).awaitAnswer("ready", "true");
			stop(List.of(process));
		}
	}

	/** Replaces all processes of a member. */
	void deploy(String member, boolean leaderFirst) {
		ChildProcess leader = awaitLeader(member);
		List<ChildProcess> old = new ArrayList<>(standbys(leader).toList());
		old.add(leaderFirst ? 0 : old.size(), leader);
		replace(old);
	}

	/**
	 * Counts how often a replica has become leader, as the sum of the lease numbers,
	 * which each takeover raises.
	 */
	int tenures() {
		return storeJdbc().queryForObject("select coalesce(sum(lease_number), 0) from GOBRIDGE_SESSION_LEASE",
				Integer.class);
	}

	/** Returns the route and the error code of each dead letter, oldest first. */
	List<String> deadLetters() {
		return storeJdbc().queryForList(
				"select concat(route, ' ', error_code) from GOBRIDGE_DEAD_LETTER order by failed_at", String.class);
	}

	/**
	 * Returns the dead letters that follow the earlier ones, once they include those that
	 * are expected. A dead letter passes through the inbox, so later messages can be
	 * handled before it is in its table.
	 */
	List<String> awaitDeadLetters(int earlier, List<String> expected) {
		return await("the dead letters " + expected + ", logs in " + this.logs)
			.until(() -> deadLetters().stream().skip(earlier).toList(), (letters) -> letters.containsAll(expected));
	}

	private JdbcTemplate storeJdbc() {
		return (this.store != null) ? new JdbcTemplate(this.store.dataSource()) : this.deduplicated.jdbc();
	}

	@Override
	public void close() {
		this.processes.keySet().forEach(ChildProcess::close);
		Stream.of(this.database, this.store).filter(Objects::nonNull).forEach(PostgreSql::close);
		for (ReadingTable table : List.of(this.plain, this.deduplicated)) {
			if (table.jdbc() instanceof PollingTemplate polling) {
				polling.disconnect();
			}
		}
		this.broker.close();
	}

	private record Place(String member, Path directory) {
	}

}
