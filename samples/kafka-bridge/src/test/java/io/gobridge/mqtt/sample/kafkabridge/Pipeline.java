package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.gobridge.mqtt.sample.kafkabridge.Devices.Reading;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Devices, a Mosquitto, a bridge, a Kafka topic, workers and their table. Bridges and
 * workers are processes with the sample's own settings. Several pipelines can share a
 * Kafka and a PostgreSQL, and so meet the same outage.
 */
final class Pipeline implements AutoCloseable {

	static final Path MOSQUITTO = Path.of("/usr/sbin/mosquitto");

	/**
	 * The longest that a stop may take: Kubernetes' default grace period, after which it
	 * kills the process.
	 */
	static final Duration STOP_LIMIT = Duration.ofSeconds(30);

	private static final HttpClient HTTP = HttpClient.newHttpClient();

	private final List<Child> children = new ArrayList<>();

	private final int brokerPort = Child.freePort();

	private final String profile;

	private final Path folder;

	private final KafkaServer kafka;

	private final String database;

	private final JdbcTemplate jdbc;

	private final WireTap tap;

	private Bridge bridge;

	private Devices devices;

	Pipeline(String profile, Path folder, KafkaServer kafka, PostgreSqlServer postgres, String brokerSettings)
			throws IOException {
		this.profile = profile;
		this.folder = Files.createDirectories(folder.resolve(profile));
		this.kafka = kafka;
		this.database = postgres.createDatabase(profile);
		this.jdbc = new JdbcTemplate(new DriverManagerDataSource(this.database));
		new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(this.jdbc.getDataSource());
		Path settings = Files.writeString(this.folder.resolve("mosquitto.conf"),
				"listener %d 127.0.0.1%nallow_anonymous true%n%s%n".formatted(this.brokerPort, brokerSettings));
		this.children.add(new Child(this.folder.resolve("mosquitto.log"),
				List.of(MOSQUITTO.toString(), "-c", settings.toString())));
		this.children.get(0).awaitPort(this.brokerPort);
		this.tap = new WireTap(this.brokerPort);
		this.bridge = startBridge();
	}

	String topic() {
		return this.profile;
	}

	Devices devices() {
		return this.devices;
	}

	void startPublishing() throws IOException {
		this.devices = new Devices(this.brokerPort);
	}

	private Bridge startBridge() throws IOException {
		int port = Child.freePort();
		String place = this.profile.equals("replicated") ? "--spring.datasource.url=" + this.database
				: "--gobridge.mqtt.store.path=" + this.folder.resolve("store");
		return new Bridge(start(this.profile, "bridge-" + this.children.size(), "--server.port=" + port, place,
				"--gobridge.mqtt.url=mqtt://127.0.0.1:" + this.tap.port()), port);
	}

	Child startWorker(String name) throws IOException {
		return start("worker", name, "--worker.name=" + name, "--spring.datasource.url=" + this.database,
				"--spring.kafka.consumer.group-id=" + topic());
	}

	private Child start(String profile, String name, String... properties) throws IOException {
		List<String> arguments = new ArrayList<>(List.of("--spring.profiles.active=" + profile,
				"--bridge.to=" + topic(), "--spring.kafka.bootstrap-servers=" + this.kafka.address()));
		arguments.addAll(List.of(properties));
		Child child = Child.java(this.folder.resolve(name + ".log"), KafkaBridgeApplication.class.getName(), arguments);
		this.children.add(child);
		return child;
	}

	/** Starts the new bridge beside the old one, and then stops the old one. */
	void deployBridge() throws IOException {
		Bridge next = startBridge();
		next.awaitState("STANDBY");
		this.bridge.process().stop(STOP_LIMIT);
		this.bridge = next;
		awaitConnection();
	}

	void killAndRestartBridge() throws IOException {
		this.bridge.process().kill();
		this.bridge = startBridge();
	}

	void awaitConnection() {
		this.bridge.awaitState("ACTIVE");
	}

	/** The status and the details of the bridge's session. */
	JsonNode health() throws IOException, InterruptedException {
		return this.bridge.health();
	}

	/** The workers that have stored each device's latest row. */
	List<String> workersAtWork() {
		return this.jdbc.queryForList("select distinct worker from reading "
				+ "where id in (select max(id) from reading group by device) order by worker", String.class);
	}

	/**
	 * Waits until the table has as many rows as the broker had acknowledged readings when
	 * this method was called.
	 */
	void awaitRows() {
		int readings = Math.max(1, this.devices.confirmed());
		await("the rows of " + this.folder).atMost(Child.PATIENCE)
			.pollInterval(Duration.ofMillis(500))
			.untilAsserted(() -> assertThat(this.jdbc.queryForObject("select count(*) from reading", Integer.class))
				.isGreaterThanOrEqualTo(readings));
	}

	/** Ends the publishing, and compares the table with what the broker has confirmed. */
	void assertEachReadingIsStoredOnceAndInOrder() {
		List<Reading> published = this.devices.finish();
		awaitRows();
		await().atMost(Child.PATIENCE)
			.untilAsserted(() -> assertThat(health().path("status").asString()).isEqualTo("UP"));
		List<Reading> rows = this.jdbc.query("select device, number from reading order by id",
				(row, index) -> new Reading(row.getString(1), row.getLong(2)));
		assertThat(rows.size()).as("the rows of %s", this.folder).isEqualTo(published.size());
		assertThat(new HashSet<>(rows).equals(new HashSet<>(published))).as("they are the published readings").isTrue();
		Map<String, List<Long>> stored = byDevice(rows);
		byDevice(this.tap.received()).forEach(
				(device, numbers) -> assertThat(stored.get(device)).as("the order of %s in %s", device, this.folder)
					.isEqualTo(numbers));
		try (KafkaRecords records = new KafkaRecords(this.kafka.address(), topic())) {
			System.out.printf("%s: %d readings, %d records in Kafka, %d rows%n", this.profile, published.size(),
					records.count(), rows.size());
		}
	}

	private static Map<String, List<Long>> byDevice(List<Reading> readings) {
		return readings.stream()
			.collect(Collectors.groupingBy(Reading::device, Collectors.mapping(Reading::number, Collectors.toList())));
	}

	@Override
	public void close() throws IOException {
		this.children.forEach(Child::kill);
		this.tap.close();
		if (this.devices != null) {
			this.devices.close();
		}
	}

	private record Bridge(Child process, int port) {

		JsonNode health() throws IOException, InterruptedException {
			URI uri = URI.create("http://127.0.0.1:" + this.port + "/actuator/health/mqtt/default");
			return JsonMapper.shared()
				.readTree(HTTP.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body());
		}

		void awaitState(String state) {
			this.process.awaitLog("Started KafkaBridgeApplication");
			this.process.await(state, () -> health().at("/details/state").asString("").equals(state));
		}

	}

}
