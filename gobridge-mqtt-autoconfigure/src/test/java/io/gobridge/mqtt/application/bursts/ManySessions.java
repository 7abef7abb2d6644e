package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.application.replicas.StreamingPostgreSql;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The fixture of {@link ManySessionsTests}: a default Mosquitto with 100 devices,
 * PostgreSQL, and the processes of a {@link ManySessionsApplication}, each with a heap of
 * 512 MB.
 */
final class ManySessions implements AutoCloseable {

	private static final int DEVICES = 100;

	final StreamingPostgreSql database = new StreamingPostgreSql();

	/** The TCP proxy between the application's processes and the database. */
	final TcpTap link = TcpTap.unrecorded(this.database.primaryPort());

	final TestBroker broker = MosquittoBroker.run();

	private final Fleet fleet = Fleet.connect(this.broker.port(), DEVICES);

	private final List<ChildProcess> processes = new ArrayList<>();

	private final Path folder;

	private final Path log;

	private int sent;

	ManySessions(Path folder) throws IOException {
		this.folder = folder;
		this.log = Files.createFile(folder.resolve("log"));
		sql().execute("create table reading (id int)");
		sql().execute("create table site (id int, url text, protocol text)");
	}

	JdbcTemplate sql() {
		return new JdbcTemplate(this.database.primary().dataSource());
	}

	/**
	 * Adds rows to the table {@code site}, whose ids count from 0. The application runs a
	 * session for each row.
	 */
	void add(int sites, String url, String protocol) {
		sql().update(
				"insert into site select (select count(*) from site) + n - 1, ?, ? from generate_series(1, ?) as n",
				url, protocol, sites);
	}

	ChildProcess start(String preset) {
		ChildProcess process = application(preset)
			.fork(new ChildJvm().heap("512m").collector("G1").options("-XX:+ExitOnOutOfMemoryError").log(this.log));
		this.processes.add(process);
		return process;
	}

	ChildProcess start(LimitedProcess limited, String preset) throws IOException, InterruptedException {
		ChildProcess process = limited.start(this.folder, this.log, application(preset));
		this.processes.add(process);
		return process;
	}

	private TestApplication application(String preset) {
		return TestApplication.of(ManySessionsApplication.class)
			.properties("spring.application.name=sites", "spring.datasource.username=app",
					"spring.datasource.url=jdbc:postgresql://127.0.0.1:" + this.link.port()
							+ "/postgres?ApplicationName=sites",
					"gobridge.mqtt.store.path=" + this.folder.resolve("store"),
					"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.preset=" + preset);
	}

	void awaitSessions(ChildProcess process, String state, int sessions) {
		await().until(() -> Integer.valueOf(process.ask(state)), (count) -> count == sessions);
	}

	/**
	 * Spreads the messages evenly over the first {@code sites} sites, and waits for the
	 * broker's acknowledgements.
	 */
	void burst(int messages, int bytes, int sites) {
		int first = this.sent;
		this.sent += messages;
		this.fleet.burst(messages / DEVICES, (device, number) -> {
			int id = first + number * DEVICES + device;
			String text = Integer.toString(id);
			return new Fleet.Message("site-" + id % sites + "/" + device, 1, false,
					text + " ".repeat(bytes - text.length()));
		}).join();
	}

	/**
	 * Waits until every message has a row. Meanwhile it sends extra messages to the first
	 * session, which only notices that Mosquitto has skipped messages when a later
	 * message arrives.
	 */
	void awaitAllRows() {
		try (Fleet sender = Fleet.connect(this.broker.port(), 1)) {
			await().until(() -> {
				assertThat(this.processes).anyMatch(ChildProcess::isAlive);
				sender.burst(1, (device, number) -> new Fleet.Message("site-0/marker", 1, false, "-1")).join();
				return missing();
			}, (missing) -> missing == 0);
		}
	}

	int missing() {
		return this.sent - count("count(distinct id) from reading where id >= 0");
	}

	int doubled() {
		return count("count(*) - count(distinct id) from reading where id >= 0");
	}

	int count(String query) {
		return sql().queryForObject("select " + query, Integer.class);
	}

	String log() throws IOException {
		return Files.readString(this.log);
	}

	static ConditionFactory await() {
		return Awaitility.await()
			.atMost(Duration.ofMinutes(4))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(500));
	}

	@Override
	public void close() throws IOException {
		this.processes.forEach(ChildProcess::close);
		System.out.println(log());
		this.fleet.close();
		this.link.close();
		this.broker.close();
		this.database.close();
	}

}
