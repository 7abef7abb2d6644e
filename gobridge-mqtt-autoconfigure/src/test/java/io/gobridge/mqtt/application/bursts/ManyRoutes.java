package io.gobridge.mqtt.application.bursts;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.store.PostgreSql;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The fixture of {@link ManyRoutesTests}: a default Mosquitto, PostgreSQL, and one
 * process of a {@link ManyRoutesApplication}. Each wait fails as soon as that process has
 * ended or has had too many threads.
 */
final class ManyRoutes implements AutoCloseable {

	private static final int CONNECTIONS = 100;

	private static final int PRINTED_LINES = 1_000;

	final PostgreSql database = PostgreSql.start();

	private final JdbcTemplate sql = new JdbcTemplate(this.database.dataSource());

	private final TestBroker broker = MosquittoBroker.run();

	private final Fleet fleet = Fleet.connect(this.broker.port(), CONNECTIONS);

	private final HttpClient http = HttpClient.newHttpClient();

	private final ProcessPeaks peaks = new ProcessPeaks();

	private final int port = Ports.free();

	private final Path folder;

	private final Path log;

	private final int devices;

	private final int threadBound;

	private ChildProcess process;

	private int sent;

	ManyRoutes(Path folder, int devices, int threadBound) throws IOException {
		this.folder = folder;
		this.log = Files.createFile(folder.resolve("log"));
		this.devices = devices;
		this.threadBound = threadBound;
		this.sql.execute("create table reading (id int)");
		this.sql.execute("create table device as select generate_series(0, " + (devices - 1) + ") as id");
	}

	/** Starts the application, and waits until all its routes are subscribed. */
	void start(LimitedProcess limited, String preset) throws IOException, InterruptedException {
		this.process = limited.start(this.folder, this.log,
				TestApplication.of(ManyRoutesApplication.class)
					.web(WebApplicationType.SERVLET)
					.properties("spring.application.name=devices", "server.port=" + this.port,
							"management.endpoint.health.show-details=always", "spring.datasource.username=app",
							"spring.datasource.url=" + ((PGSimpleDataSource) this.database.dataSource()).getUrl(),
							"gobridge.mqtt.url=" + this.broker.url(),
							"gobridge.mqtt.store.path=" + this.folder.resolve("store"),
							"gobridge.mqtt.jdbc.initialize-schema=always", "gobridge.mqtt.preset=" + preset));
		await().ignoreExceptionsInstanceOf(IOException.class)
			.until(() -> get("/subscriptions"), Integer.toString(this.devices)::equals);
		this.peaks.watch(this.process);
	}

	/** Sends one message for each device, and waits for the broker's acknowledgements. */
	void burst() {
		int first = this.sent;
		this.sent += this.devices;
		this.fleet.burst(this.devices / CONNECTIONS, (connection, number) -> {
			int device = number * CONNECTIONS + connection;
			return new Fleet.Message("devices/" + device, 1, false, Integer.toString(first + device));
		}).join();
	}

	/**
	 * Waits until no more than this many messages lack a row. Meanwhile it sends extra
	 * messages, since the session only notices that Mosquitto has skipped messages when a
	 * later message arrives.
	 */
	void awaitMissingRows(int atMost) {
		try (Fleet sender = Fleet.connect(this.broker.port(), 1)) {
			await().until(() -> {
				sender.burst(1, (connection, number) -> new Fleet.Message("devices/0", 1, false, "-1")).join();
				return this.sent - this.sql.queryForObject("select count(distinct id) from reading where id >= 0",
						Integer.class);
			}, (missing) -> missing <= atMost);
		}
	}

	ConditionFactory await() {
		return Awaitility.await()
			.atMost(Duration.ofMinutes(4))
			.pollDelay(Duration.ZERO)
			.pollInterval(Duration.ofMillis(250))
			.failFast(() -> {
				assertThat(this.process.isAlive()).as("the process is alive").isTrue();
				assertThat(this.peaks.threads()).as("the peak of threads").isLessThan(this.threadBound);
			});
	}

	String get(String path) throws IOException, InterruptedException {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + this.port + path))
			.timeout(Duration.ofMinutes(1))
			.build();
		return this.http.send(request, BodyHandlers.ofString()).body();
	}

	long peakThreads() {
		return this.peaks.threads();
	}

	List<String> log() throws IOException {
		return Files.readAllLines(this.log);
	}

	@Override
	public void close() throws IOException {
		this.peaks.close();
		try (this.database; this.broker; this.fleet) {
			if (this.process != null) {
				this.process.close();
			}
			List<String> lines = log();
			lines.stream().limit(PRINTED_LINES).forEach(System.out::println);
			System.out.printf("%,d routes, %,d messages: %s, %,d log lines%n", this.devices, this.sent, this.peaks,
					lines.size());
		}
	}

}
