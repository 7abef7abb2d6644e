package io.gobridge.mqtt.documentation;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.broker.RabbitMqCluster;
import io.gobridge.mqtt.broker.RoamingDevices;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.broker.TestClient;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs the settings of the page "Broker clusters" on three nodes of RabbitMQ 4, and
 * checks what the page says about classic queues.
 */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
@EnabledIfSystemProperty(named = "brokers", matches = "rabbitmq_4",
		disabledReason = "Runs in the step 'cluster' of .ci/full")
class BrokerClusterRecipeTests {

	private static final Log logger = LogFactory.getLog(BrokerClusterRecipeTests.class);

	private static final String SETTINGS = Recipe.block("brokers.md", "text", "mqtt.prefetch");

	private static final int DEVICES = 30;

	private static final int READINGS_PER_PHASE = 300;

	private static final String QUORUM_QUEUES = Recipe.block(ClusterRecipe.PAGE, "text", "durable_queue_type");

	private final List<ClusterRecipe> services = new ArrayList<>();

	private final ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();

	@TempDir
	private Path folder;

	@AfterEach
	void stopServices() {
		this.publisher.shutdownNow();
		this.services.forEach(ClusterRecipe::close);
	}

	/** Starts a service for each preset, and returns the nodes. */
	private List<TestBroker> start(RabbitMqCluster cluster, String... presets) {
		List<TestBroker> nodes = cluster.nodes();
		// A test that failed may have left a node down.
		nodes.forEach(TestBroker::start);
		for (String preset : presets) {
			ClusterRecipe service = new ClusterRecipe(preset);
			this.services.add(service);
			service.start(nodes, this.folder);
		}
		awaitUp();
		assertThat(nodesInUse(nodes)).containsExactly(nodes.get(0));
		return nodes;
	}

	private List<TestBroker> nodesInUse(List<TestBroker> nodes) {
		return this.services.stream()
			.map((service) -> patiently("a connection of " + service)
				.until(() -> nodes.stream().filter(service::isActiveOn).findFirst(), Optional::isPresent)
				.orElseThrow())
			.distinct()
			.toList();
	}

	/** Waits for new messages, so that a phase cannot pass on those of an earlier one. */
	private void awaitTraffic(String event, RoamingDevices devices) {
		int target = devices.confirmed().size() + READINGS_PER_PHASE;
		patiently("new readings after " + event).until(() -> devices.confirmed().size() >= target);
		awaitDelivery(event, devices);
	}

	/** Each service must get all readings, and the durable publishes of both services. */
	private void awaitDelivery(String event, RoamingDevices devices) {
		Set<String> confirmed = devices.confirmed();
		Set<String> stored = stored();
		patiently("all messages after " + event).untilAsserted(() -> assertThat(this.services).allSatisfy((service) -> {
			assertThat(service.missing(confirmed)).as("missing readings").isEmpty();
			assertThat(service.missing(stored)).as("missing durable publishes").isEmpty();
		}));
		awaitUp();
		logger.info("After %s, each service has all %d readings and %d durable publishes".formatted(event,
				confirmed.size(), stored.size()));
	}

	private Set<String> stored() {
		Set<String> stored = new HashSet<>();
		this.services.forEach((service) -> stored.addAll(service.stored()));
		return stored;
	}

	private void awaitUp() {
		patiently("health UP").untilAsserted(() -> this.services.forEach(ClusterRecipe::assertUp));
	}

	private void assertNoDeadLetters() {
		assertThat(this.services)
			.allSatisfy((service) -> assertThat(service.deadLetters()).as("dead letters").isZero());
	}

	private static TestClient connectReceiver(TestBroker node) {
		return TestClient.connect(node.port(), "valve",
				(connect) -> connect.cleanStart(false).sessionExpiryInterval(3600));
	}

	/** Allows for the default timeouts, and for the growing delays after refusals. */
	private static ConditionFactory patiently(String condition) {
		return await(condition).atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(250));
	}

	@Nested
	class QuorumQueues {

		@AutoClose
		private static RabbitMqCluster cluster;

		@BeforeAll
		static void startCluster() {
			cluster = RabbitMqCluster.run(SETTINGS + QUORUM_QUEUES);
		}

		@Test
		void quorumQueuesLoseNothingAcrossAFreezeAKillAndARollingRestart(CapturedOutput log) {
			List<TestBroker> nodes = start(cluster, "resilient", "replicated");
			try (RoamingDevices devices = new RoamingDevices(nodes, DEVICES)) {
				Future<?> publishing = publisher.scheduleWithFixedDelay(
						() -> services.forEach((service) -> service.publishDurably("readings/" + service)), 0, 200,
						TimeUnit.MILLISECONDS);
				awaitTraffic("the start", devices);

				cluster.freezeDuring(0, () -> awaitTraffic("the freeze", devices));
				assertThat(log).doesNotContain("could not connect to " + nodes.get(0).url());
				awaitTraffic("the thaw", devices);

				for (TestBroker node : nodesInUse(nodes)) {
					node.kill();
					awaitTraffic("the kill of " + node.url(), devices);
					node.start();
					awaitTraffic("the return of " + node.url(), devices);
				}

				for (TestBroker node : nodes) {
					node.restart();
					awaitTraffic("the restart of " + node.url(), devices);
				}

				assertThat(publishing).as("the durable publishing, which a failure would end").isNotDone();
				publisher.shutdown();
				await().until(publisher::isTerminated);
				devices.stop();
				awaitDelivery("the last message", devices);
			}
			assertNoDeadLetters();
		}

	}

	@Nested
	class ClassicQueues {

		@AutoClose
		private static RabbitMqCluster cluster;

		@BeforeAll
		static void startCluster() {
			cluster = RabbitMqCluster.run(SETTINGS);
		}

		@ParameterizedTest
		@ValueSource(strings = { "resilient", "replicated" })
		void theLogNamesQuorumQueuesWhileTheNodeWithTheSessionsClassicQueueIsDown(String preset, CapturedOutput log) {
			TestBroker home = start(cluster, preset).get(0);
			String remedy = QUORUM_QUEUES.strip();
			assertThat(log).doesNotContain(remedy);

			// After a kill, the other nodes leave the CONNECT unanswered instead.
			home.stop();

			patiently("the remedy in the log")
				.until(() -> log.getAll().lines().anyMatch((line) -> line.contains("0x83") && line.contains(remedy)));
			home.start();
			awaitUp();
		}

		@Test
		void theLogNamesQuorumQueuesWhenConnectingTimesOutAfterAKill(CapturedOutput log) {
			start(cluster, "resilient").get(0).kill();

			patiently("the remedy in the log").until(() -> log.getAll()
				.lines()
				.anyMatch((line) -> line.contains("No CONNACK") && line.contains(QUORUM_QUEUES.strip())));
		}

		@Test
		void aDurablePublishWaitsWhileTheNodeWithItsReceiversClassicQueueIsDown() {
			TestBroker home = start(cluster, "resilient", "replicated").get(2);
			try (TestClient receiver = connectReceiver(home)) {
				receiver.subscribe("commands/valve", 1);
			}

			home.kill();
			services.forEach((service) -> service.publishDurably("commands/valve"));

			// The five attempts that other refusals get would end well within this time.
			patiently("no dead letter").during(Duration.ofSeconds(80))
				.failFast(BrokerClusterRecipeTests.this::assertNoDeadLetters)
				.untilAsserted(BrokerClusterRecipeTests.this::assertNoDeadLetters);
			home.start();
			try (TestClient receiver = connectReceiver(home)) {
				patiently("the durable publishes")
					.untilAsserted(() -> assertThat(receiver.messages()).extracting(TestClient.Received::payload)
						.containsAll(stored()));
			}
			awaitUp();
			assertNoDeadLetters();
		}

	}

}
