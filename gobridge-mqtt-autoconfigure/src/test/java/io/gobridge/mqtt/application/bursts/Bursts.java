package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.memory.SmallHeap;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.Awaitility;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The fixture of the burst tests: a broker with 100 devices, a table in PostgreSQL, and
 * the processes of a {@link BurstApplication}, each with a heap of 128 MB. A marker is an
 * extra message with a negative id, whose row is not counted.
 */
final class Bursts implements AutoCloseable {

	private static final int DEVICES = 100;

	final TestApplication application = TestApplication.of(BurstApplication.class);

	private final PostgreSql database = PostgreSql.shared();

	/** A new connection for each poll would cost PostgreSQL a process. */
	private final HikariDataSource pool = new HikariDataSource();

	private final JdbcTemplate sql = new JdbcTemplate(this.pool);

	private final List<ChildProcess> processes = new ArrayList<>();

	private final TestBroker broker;

	private final Fleet fleet;

	private final TcpTap tap;

	private final Path log;

	private int sent;

	private int marker;

	/** Takes ownership of the broker, which {@link #close()} closes. */
	Bursts(TestBroker broker, Path parent, String preset) throws IOException {
		Path folder = Files.createTempDirectory(parent, "bursts");
		this.broker = broker;
		this.fleet = Fleet.connect(broker.port(), DEVICES);
		this.tap = TcpTap.unrecorded(broker.port());
		this.log = Files.createFile(folder.resolve("log"));
		this.pool.setDataSource(this.database.dataSource());
		this.pool.setMaximumPoolSize(1);
		this.sql.execute("create table reading (id int); create index markers on reading (id) where id < 0");
		set("spring.application.name=bursts");
		set("spring.datasource.username=app");
		set("spring.datasource.url=" + ((PGSimpleDataSource) this.database.dataSource()).getUrl());
		set("gobridge.mqtt.url=" + broker.url());
		set("gobridge.mqtt.store.path=" + Files.createDirectory(folder.resolve("store")));
		set("gobridge.mqtt.jdbc.initialize-schema=always");
		set("gobridge.mqtt.preset=" + preset);
	}

	/** Sets a property of the processes that start from now on. */
	void set(String property) {
		this.application.properties(property);
	}

	/**
	 * Makes processes that start from now on reach the broker through the returned TCP
	 * proxy.
	 */
	TcpTap tap() {
		set("gobridge.mqtt.url=" + this.tap.url());
		return this.tap;
	}

	ChildProcess start(String expectedState) {
		ChildProcess process = this.application.fork(SmallHeap.jvm().log(this.log));
		this.processes.add(process);
		return process.awaitAnswer("state", expectedState);
	}

	/** Sends messages of 128 bytes at QoS 1. */
	CompletableFuture<Void> burst(int messages) {
		return burst(messages, 128, (id) -> 1, false);
	}

	/**
	 * Sends the messages from all devices at once. Each device has its own topic, and
	 * retained messages get one topic each.
	 */
	CompletableFuture<Void> burst(int messages, int bytes, IntUnaryOperator qosById, boolean retained) {
		int first = this.sent;
		this.sent += messages;
		return this.fleet.burst(messages / DEVICES, (device, number) -> {
			int id = first + number * DEVICES + device;
			String text = Integer.toString(id);
			return new Fleet.Message("readings/" + device + (retained ? "/" + number : ""), qosById.applyAsInt(id),
					retained, text + " ".repeat(bytes - text.length()));
		});
	}

	void awaitFirstRow() {
		await(() -> count("*", "id >= 0") > 0);
	}

	/**
	 * Waits until there are as many rows as messages. A marker is sent first, since the
	 * session only notices that Mosquitto has skipped messages when a later message
	 * arrives.
	 */
	void awaitAllRows() {
		awaitMarker();
		await(() -> count("*", "id >= 0") >= this.sent);
	}

	/**
	 * Counts lost and duplicated messages, once no row has arrived between two markers.
	 * One marker would not do, since it can overtake queued messages.
	 */
	Tally tally() {
		int before;
		int rows = -1;
		do {
			before = rows;
			awaitMarker();
			rows = count("*", "id >= 0");
		}
		while (rows != before);
		int distinct = count("distinct id", "id >= 0");
		return new Tally(this.sent - distinct, rows - distinct);
	}

	/**
	 * Sends a marker until its row appears, since the broker drops the marker while its
	 * queue is full.
	 */
	private void awaitMarker() {
		String id = Integer.toString(--this.marker);
		try (Fleet sender = Fleet.connect(this.broker.port(), 1)) {
			await(() -> {
				assertThat(this.processes).anyMatch(ChildProcess::isAlive);
				sender.burst(1, (device, number) -> new Fleet.Message("readings/marker", 1, false, id)).join();
				return count("*", "id = " + id) > 0;
			});
		}
	}

	private int count(String what, String condition) {
		return this.sql.queryForObject("select count(" + what + ") from reading where " + condition, Integer.class);
	}

	String log() throws IOException {
		return Files.readString(this.log);
	}

	private static void await(Callable<Boolean> condition) {
		Awaitility.await()
			.atMost(Duration.ofMinutes(4))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(100))
			.until(condition);
	}

	@Override
	public void close() throws IOException {
		this.processes.forEach(ChildProcess::close);
		System.out.println(log());
		this.fleet.close();
		this.tap.close();
		this.broker.close();
		this.pool.close();
		this.database.close();
	}

	/** How many messages have no row, and how many rows are repetitions. */
	record Tally(int lost, int doubled) {

		static final Tally EXACT = new Tally(0, 0);

	}

}
