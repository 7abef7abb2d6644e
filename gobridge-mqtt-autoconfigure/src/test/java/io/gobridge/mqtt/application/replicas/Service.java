package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.store.PostgreSql;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/**
 * The processes ({@link Machine}) of one application, with their broker and databases.
 * The replicas of one <em>member</em> share a client identifier and elect a leader, and
 * several members share a subscription. The logs stay in {@code target/replicas}.
 */
final class Service implements AutoCloseable {

	/** The name of the only member of a service that has no shared subscription. */
	static final String ONLY = "only";

	final TestBroker broker;

	/** The application's database, or {@code null} with a {@link ReplicatedDatabase}. */
	final PostgreSql database;

	final ReadingTable plain;

	final ReadingTable deduplicated;

	final Path logs;

	private final List<Machine> machines = new ArrayList<>();

	/**
	 * A separate database for inbox, lease and dead letters, or {@code null} if they are
	 * in the application's database.
	 */
	private PostgreSql store;

	private String url;

	/** The class path of the machines that start from now on. */
	String classPath = System.getProperty("java.class.path");

	/** The main class of the machines that start from now on. */
	Class<?> application = MachineApplication.class;

	/**
	 * Whether the machines that start from now on get {@code gobridge.mqtt.url}, and with
	 * it a default session.
	 */
	boolean configuresBroker = true;

	/** The number at which the readings of the next {@link Event} begin. */
	int nextReading;

	Service(String name, TestBroker broker) {
		this(name, broker, PostgreSql.start());
	}

	private Service(String name, TestBroker broker, PostgreSql database) {
		this(name, broker, database, (table) -> ReadingTable.create(new JdbcTemplate(database.dataSource()), table));
		connectDirectly();
	}

	/**
	 * Creates a service on a database that can fail over. The caller closes that
	 * database.
	 */
	Service(String name, TestBroker broker, ReplicatedDatabase database) {
		this(name, broker, null, database::createTable);
		this.url = database.url();
	}

	/** Creates a service whose table {@link #plain} is in another database. */
	Service(String name, TestBroker broker, ReplicatedDatabase database, ReadingTable plain) {
		this(name, broker, null, (table) -> table.equals("plain") ? plain : database.createTable(table));
		this.url = database.url();
	}

	private Service(String name, TestBroker broker, PostgreSql database, Function<String, ReadingTable> tables) {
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

	Service withSecondDatabase() {
		this.store = PostgreSql.start();
		return this;
	}

	/** Lets the machines that start from now on reach the database through a proxy. */
	void connectThrough(int port, String urlParameters) {
		connectTo(url(port) + urlParameters);
	}

	/** Gives the machines that start from now on this JDBC URL. */
	void connectTo(String url) {
		this.url = url;
	}

	void connectDirectly() {
		connectThrough(port(this.database), "");
	}

	/** Starts a machine, and does not wait for it. */
	Machine start(String member, String... further) {
		List<String> arguments = new ArrayList<>(List.of("--spring.application.name=meters",
				"--spring.datasource.url=" + this.url, "--gobridge.mqtt.jdbc.initialize-schema=always"));
		if (this.configuresBroker) {
			arguments.add("--gobridge.mqtt.url=" + this.broker.url());
		}
		arguments.addAll(member.equals(ONLY) ? List.of("--group=")
				: List.of("--group=meters", "--gobridge.mqtt.client-id=" + member));
		arguments.add("--spring.datasource.username=" + (this.url.startsWith("jdbc:postgresql") ? "app" : "root"));
		arguments.addAll(List.of(further));
		if (this.store != null) {
			arguments.addAll(
					List.of("--gobridge.mqtt.jdbc.url=" + url(port(this.store)), "--gobridge.mqtt.jdbc.username=app"));
		}
		Machine machine = new Machine(this.logs.resolve("machine-" + this.machines.size()), member, this.classPath,
				this.application, arguments);
		this.machines.add(machine);
		return machine;
	}

	static String url(int port) {
		return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
	}

	List<Machine> running() {
		return this.machines.stream().filter(Machine::isAlive).toList();
	}

	List<Machine> running(String member) {
		return running().stream().filter((machine) -> machine.member.equals(member)).toList();
	}

	int members() {
		return (int) this.machines.stream().map((machine) -> machine.member).distinct().count();
	}

	/**
	 * Starts machines or stops standbys until the member has this many replicas, and
	 * returns its leader.
	 */
	Machine scaleTo(int replicas, String member) {
		for (int i = running(member).size(); i < replicas; i++) {
			start(member);
		}
		running(member).forEach(Machine::awaitReady);
		Machine leader = awaitLeader(member);
		stop(standbys(leader).skip(replicas - 1).toList());
		return leader;
	}

	Machine awaitLeader(String member) {
		return awaitLeader(running(member));
	}

	/**
	 * Waits for the machine that takes over from this leader. The old leader is not
	 * asked, so it may be frozen or dead.
	 */
	Machine awaitSuccessor(Machine leader) {
		return awaitLeader(standbys(leader).toList());
	}

	private Machine awaitLeader(List<Machine> candidates) {
		return await("a leader among " + candidates)
			.until(() -> candidates.stream().filter(Machine::leads).toList(), (leaders) -> leaders.size() == 1)
			.get(0);
	}

	Stream<Machine> standbys(Machine leader) {
		return running(leader.member).stream().filter((machine) -> machine != leader);
	}

	void stop(List<Machine> stopped) {
		stopped.forEach(Machine::terminate);
		stopped.forEach(Machine::awaitExit);
	}

	/** Stops each machine once a new one is ready, as a rolling deployment does. */
	void replace(List<Machine> old) {
		for (Machine machine : old) {
			start(machine.member).awaitReady();
			stop(List.of(machine));
		}
	}

	/** Replaces all machines of a member. */
	void deploy(String member, boolean leaderFirst) {
		Machine leader = awaitLeader(member);
		List<Machine> old = new ArrayList<>(standbys(leader).toList());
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

	private JdbcTemplate storeJdbc() {
		return (this.store != null) ? new JdbcTemplate(this.store.dataSource()) : this.deduplicated.jdbc();
	}

	@Override
	public void close() {
		this.machines.forEach(Machine::close);
		Stream.of(this.database, this.store).filter(Objects::nonNull).forEach(PostgreSql::close);
		this.broker.close();
	}

}
