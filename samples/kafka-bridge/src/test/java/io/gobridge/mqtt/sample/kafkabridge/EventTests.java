package io.gobridge.mqtt.sample.kafkabridge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Outages, deployments and kills on the way from Mosquitto through Kafka to PostgreSQL,
 * at 200 messages a second. The logs of all processes stay in {@code target/events}. Each
 * test has its own servers, and those that mostly wait run beside the others.
 */
@Tag("slow")
class EventTests {

	private static final String RESILIENT = "bridge";

	private static final String REPLICATED = "replicated";

	private static final String STOCK_BROKER = "";

	/**
	 * A larger broker queue for tests that kill the bridge. Nothing receives until the
	 * restart, and the default queue holds only five seconds of traffic.
	 */
	private static final String RAISED_QUEUE = "max_queued_messages 100000";

	private static final Duration MOMENT = Duration.ofSeconds(3);

	private final List<Pipeline> pipelines = new ArrayList<>();

	private final List<Child> workers = new ArrayList<>();

	private Path folder;

	private KafkaServer kafka;

	private PostgreSqlServer postgres;

	@BeforeEach
	void prepareServers(TestInfo test) throws IOException {
		assumeTrue(Files.isExecutable(Pipeline.MOSQUITTO), "Debian's mosquitto is not installed");
		assumeTrue(PostgreSqlServer.programs().isPresent(), "Debian's postgresql is not installed");
		this.folder = Path.of("target/events", test.getTestMethod().orElseThrow().getName()).toAbsolutePath();
		FileSystemUtils.deleteRecursively(this.folder);
		this.kafka = new KafkaServer(this.folder.resolve("kafka"));
		this.postgres = new PostgreSqlServer();
	}

	@AfterEach
	void stopEverything() throws IOException {
		for (Pipeline pipeline : this.pipelines) {
			pipeline.close();
		}
		if (this.postgres != null) {
			this.kafka.kill();
			this.postgres.close();
		}
	}

	@Test
	@Tag("promise")
	@Execution(ExecutionMode.CONCURRENT)
	void noReadingIsLostWhenKafkaHangsFor45Seconds() throws IOException {
		noReadingIsLostWhenKafkaHangsFor45Seconds(RESILIENT);
	}

	@Test
	@Execution(ExecutionMode.CONCURRENT)
	void aReplicaLosesNoReadingWhenKafkaHangsFor45Seconds() throws IOException {
		noReadingIsLostWhenKafkaHangsFor45Seconds(REPLICATED);
	}

	private void noReadingIsLostWhenKafkaHangsFor45Seconds(String profile) throws IOException {
		startFlowing(STOCK_BROKER, profile);
		this.kafka.hang();
		assertDegradedDuring(Duration.ofSeconds(45));
		this.kafka.resume();
		assertRows();
	}

	@Test
	@Execution(ExecutionMode.CONCURRENT)
	void noReadingIsLostWhenKafkaIsDownForThreeMinutes() throws IOException {
		startFlowing(STOCK_BROKER, RESILIENT, REPLICATED);
		this.kafka.kill();
		assertDegradedDuring(Duration.ofMinutes(3));
		this.kafka.start();
		assertRows();
	}

	@Test
	@Execution(ExecutionMode.CONCURRENT)
	void noReadingIsLostWhenTheBridgeStartsWithoutKafka() throws IOException {
		start(STOCK_BROKER, RESILIENT, REPLICATED);
		assertDegradedDuring(Duration.ofSeconds(30));
		this.kafka.start();
		assertRows();
		for (Pipeline pipeline : this.pipelines) {
			try (KafkaRecords records = new KafkaRecords(this.kafka.address(), pipeline.topic())) {
				assertThat(records.partitions()).as("the bridge has created the topic, and not Kafka").isEqualTo(6);
			}
		}
	}

	@Test
	void deployingTheBridgeLosesNoReadingEvenDuringOutages() throws IOException {
		startFlowing(STOCK_BROKER, RESILIENT, REPLICATED);
		ClassArchive.create();
		deployBridges();
		this.kafka.hang();
		publishFor(MOMENT);
		deployBridges();
		this.kafka.resume();
		this.pipelines.forEach(Pipeline::awaitRows);
		this.kafka.kill();
		publishFor(MOMENT);
		deployBridges();
		// Deploys again, now replacing a bridge that has never reached Kafka.
		deployBridges();
		this.workers.forEach((worker) -> worker.stop(Pipeline.STOP_LIMIT));
		for (Pipeline pipeline : this.pipelines) {
			pipeline.startWorker("successor").awaitLog("Started KafkaBridgeApplication");
		}
		this.kafka.start();
		assertRows();
	}

	@Test
	void killingTheBridgeLosesNoReadingEvenDuringOutages() throws IOException {
		startFlowing(RAISED_QUEUE, RESILIENT, REPLICATED);
		ClassArchive.create();
		killBridges();
		this.pipelines.forEach(Pipeline::awaitRows);
		this.kafka.hang();
		publishFor(MOMENT);
		killBridges();
		this.kafka.resume();
		this.pipelines.forEach(Pipeline::awaitRows);
		this.kafka.kill();
		publishFor(MOMENT);
		// The starter makes a dead letter of a message that is in a handler during
		// repeated crashes. Four kills would trigger that if the bridge's handler blocked
		// while Kafka is down.
		for (int kill = 0; kill < 4; kill++) {
			killBridges();
		}
		this.kafka.start();
		assertRows();
	}

	@Test
	@Execution(ExecutionMode.CONCURRENT)
	void noReadingIsLostWhenWorkersChangeAndTheirDatabaseIsDownFor45Seconds() throws IOException {
		startFlowing(STOCK_BROKER, RESILIENT);
		Pipeline pipeline = this.pipelines.get(0);
		pipeline.startWorker("second");
		pipeline.startWorker("third");
		awaitWorkers("first", "second", "third");
		this.workers.get(0).kill();
		awaitWorkers("second", "third");
		pipeline.startWorker("added");
		awaitWorkers("added", "second", "third");
		this.postgres.stop();
		publishFor(Duration.ofSeconds(45));
		this.postgres.start();
		assertRows();
	}

	private void start(String brokerSettings, String... profiles) throws IOException {
		for (String profile : profiles) {
			Pipeline pipeline = new Pipeline(profile, this.folder, this.kafka, this.postgres, brokerSettings);
			this.pipelines.add(pipeline);
			this.workers.add(pipeline.startWorker("first"));
		}
		this.pipelines.forEach(Pipeline::awaitConnection);
		for (Pipeline pipeline : this.pipelines) {
			pipeline.startPublishing();
		}
	}

	private void startFlowing(String brokerSettings, String... profiles) throws IOException {
		this.kafka.start();
		start(brokerSettings, profiles);
		this.pipelines.forEach(Pipeline::awaitRows);
	}

	private void deployBridges() throws IOException {
		for (Pipeline pipeline : this.pipelines) {
			pipeline.deployBridge();
		}
	}

	private void killBridges() throws IOException {
		for (Pipeline pipeline : this.pipelines) {
			pipeline.killAndRestartBridge();
		}
		this.pipelines.forEach(Pipeline::awaitConnection);
		publishFor(MOMENT);
	}

	private void awaitWorkers(String... names) {
		await().atMost(Child.PATIENCE)
			.pollInterval(Duration.ofSeconds(1))
			.untilAsserted(() -> assertThat(this.pipelines.get(0).workersAtWork()).containsExactly(names));
	}

	private void publishFor(Duration time) {
		this.pipelines.get(0).devices().publishFor(time);
	}

	/**
	 * Lets an outage last this long, and checks that the bridges' health is degraded
	 * after 30 s and at the end.
	 */
	private void assertDegradedDuring(Duration outage) {
		Duration notice = Duration.ofSeconds(30);
		for (Duration time : List.of(notice, outage.minus(notice))) {
			publishFor(time);
			assertThat(this.pipelines).allSatisfy((pipeline) -> assertThat(pipeline.health().toString())
				.contains("\"status\":\"DEGRADED\"", "#stuck-handler"));
		}
	}

	private void assertRows() {
		publishFor(MOMENT);
		this.pipelines.forEach(Pipeline::assertEachReadingIsStoredOnceAndInOrder);
	}

}
