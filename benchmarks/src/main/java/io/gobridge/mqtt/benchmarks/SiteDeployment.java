package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The processes of an application with {@link SiteSessions}, their broker and database.
 */
final class SiteDeployment implements AutoCloseable {

	private final Testbed testbed;

	private final Setup setup;

	private final int sessions;

	private final Path directory;

	private final ReadingTable table;

	private final Mosquitto broker;

	private final List<Instance> instances = new ArrayList<>();

	private long published;

	/** Fills the table of sites, and starts no application. */
	SiteDeployment(Testbed testbed, Setup setup, int sessions) throws Exception {
		this.testbed = testbed;
		this.setup = setup;
		this.sessions = sessions;
		this.directory = testbed.newDirectory(setup.name() + "-" + sessions);
		this.table = new ReadingTable(testbed.database());
		this.broker = Mosquitto.start(List.of(),
				ProcessBuilder.Redirect.to(this.directory.resolve("mosquitto.log").toFile()));
		sql().execute(SiteSessions.TABLE);
		sql().update("insert into site select n - 1, ? from generate_series(1, ?) as n",
				"mqtt://127.0.0.1:" + this.broker.port(), sessions);
	}

	JdbcTemplate sql() {
		return PostgreSql.sql(this.table.url());
	}

	Instance launch() throws IOException {
		String name = "instance-" + (this.instances.size() + 1);
		Path own = Files.createDirectory(this.directory.resolve(name));
		DatabaseLink link = new DatabaseLink(own.toString());
		List<String> jvm = new ArrayList<>(List.of("-Xmx512m", "-XX:+ExitOnOutOfMemoryError"));
		this.testbed.options()
			.applicationArguments()
			.forEach((argument) -> jvm.add(argument.replace("{dir}", own.toString())));
		Setup complete = this.setup.with("spring.application.name=" + Deployment.APPLICATION,
				"spring.profiles.active=" + SiteSessions.PROFILE, "spring.autoconfigure.exclude=", "directory=" + own,
				"spring.datasource.url=" + link.through(this.table.url()) + "&ApplicationName=" + name,
				"gobridge.mqtt.store.path=" + this.directory.resolve("store"),
				"gobridge.mqtt.topology.max-sessions=" + Math.max(200, this.sessions));
		Instance instance = new Instance(name, link, new ApplicationProcess(this.testbed.options().classPath(complete),
				jvm, complete.properties(), own.resolve("log"), new ConcurrentHashMap<>()));
		this.instances.add(instance);
		return instance;
	}

	Instance startStandby() throws Exception {
		Instance standby = launch();
		awaitAll(standby, "standing-by");
		return standby;
	}

	void awaitLead(Instance leader) throws Exception {
		awaitAll(leader, "subscribed");
	}

	private void awaitAll(Instance instance, String state) throws Exception {
		Await.until("all sessions to be " + state + "; see " + this.directory,
				() -> instance.process().ask(state) == this.sessions);
	}

	/** Sends each session a reading every second, for as long as an action runs. */
	<T> T underTraffic(Callable<T> action) throws Exception {
		FutureTask<T> running = new FutureTask<>(action);
		publishToAll(1);
		new Thread(running, "under-traffic").start();
		while (!running.isDone()) {
			// The pause sets the rate of the traffic.
			Thread.sleep(1000);
			publishToAll(1);
		}
		return running.get();
	}

	private void publishToAll(int readings) throws Exception {
		try (ReadingPublisher publisher = new ReadingPublisher(this.broker.port())) {
			for (int i = 0; i < readings * this.sessions; i++) {
				publisher.reading(SiteSessions.PREFIX + (i % this.sessions), ++this.published);
			}
			publisher.awaitConfirmations();
		}
	}

	/** Sends each session a reading, and waits for the rows of all readings so far. */
	void verify() throws Exception {
		burst(1);
	}

	/** Sends each session this many readings, and returns the rows stored a second. */
	double burst(int readings) throws Exception {
		long start = System.nanoTime();
		publishToAll(readings);
		Await.until("a row from each session; see " + this.directory,
				() -> this.table.count(1, this.published).missing() == 0);
		return 1e9 * readings * this.sessions / (System.nanoTime() - start);
	}

	/**
	 * How often the broker has closed a connection because a new one had the same client
	 * identifier.
	 */
	long directTakeovers() throws IOException {
		return Files.readAllLines(this.directory.resolve("mosquitto.log"))
			.stream()
			.filter((line) -> line.contains("already connected"))
			.count();
	}

	/** Counts an instance's database connections, including those of its pool. */
	int connections(Instance instance) {
		return sql()
			.queryForList(
					"select pid from pg_stat_activity where datname = current_database() and application_name = ?",
					instance.name())
			.size();
	}

	@Override
	public void close() throws IOException {
		this.instances.forEach((instance) -> instance.process().kill());
		this.broker.close();
	}

	/**
	 * One process of the application.
	 *
	 * @param name its {@code application_name} in PostgreSQL
	 * @param link counts its database requests
	 * @param process its JVM
	 */
	record Instance(String name, DatabaseLink link, ApplicationProcess process) {
	}

}
