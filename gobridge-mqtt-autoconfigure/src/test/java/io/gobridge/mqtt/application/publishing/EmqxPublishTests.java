package io.gobridge.mqtt.application.publishing;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.ScriptedEmqx;
import io.gobridge.mqtt.broker.ScriptedEmqx.Network;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests publishing, mostly at QoS 2, to a scripted broker that imitates EMQX.
 */
@Tag("slow")
@Tag("promise")
@ExtendWith(OutputCaptureExtension.class)
class EmqxPublishTests {

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	private static final PublishOptions QOS_2 = PublishOptions.builder().qos(2).build();

	@AutoClose
	private final ScriptedEmqx emqx = new ScriptedEmqx();

	@TempDir
	private Path store;

	private String protocol = "5";

	private String outbox = "none";

	@ParameterizedTest
	@CsvSource({ "5, none", "5, embedded", "5, jdbc", "3.1.1, none" })
	void messagesWhoseAnswersWereLostArriveOnceAndAreReleased(String protocol, String outbox) {
		this.protocol = protocol;
		this.outbox = outbox;
		run((mqtt) -> {
			assertSuccess(publishAndCut(mqtt, Network.LOSES_ANSWERS));
			assertThat(this.emqx.delivered()).isEqualTo(numbers(5));
			assertThat(this.emqx.awaitingRelease()).isEmpty();
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void aResendUnderAnIdentifierOfAnEarlierProcessHasAnUnknownOutcome(String protocol) {
		this.protocol = protocol;
		earlierProcessLeaves(IntStream.rangeClosed(1, 5));
		run((mqtt) -> {
			for (CompletableFuture<PublishResult> result : publishAndCut(mqtt, Network.LOSES_ALL)) {
				assertThat(result).failsWithin(PATIENCE)
					.withThrowableThat()
					.havingCause()
					.isInstanceOfSatisfying(MqttPublishException.class,
							(failure) -> assertThat(failure.isOutcomeUnknown()).isTrue());
			}
			assertThat(this.emqx.delivered()).isEmpty();
			await().until(() -> this.emqx.awaitingRelease().isEmpty());
		});
	}

	@ParameterizedTest
	@CsvSource({ "5, embedded", "5, jdbc", "3.1.1, embedded" })
	void durableMessagesUnderIdentifiersOfAnEarlierProcessArriveInOrder(String protocol, String outbox) {
		this.protocol = protocol;
		this.outbox = outbox;
		earlierProcessLeaves(IntStream.of(1, 3));
		run((mqtt) -> {
			assertSuccess(publishAndCut(mqtt, Network.LOSES_ALL));
			assertThat(this.emqx.delivered()).isEqualTo(numbers(5));
			assertThat(this.emqx.awaitingRelease()).isEmpty();
		});
	}

	@Test
	void onlyTheFirstMessagesAfterARestartAreInDoubt() {
		earlierProcessLeaves(IntStream.rangeClosed(1, 10));
		run((mqtt) -> {
			assertSuccess(publish(mqtt, 1));
			assertSuccess(publish(mqtt, 1));
			assertSuccess(publishAndCut(mqtt, Network.LOSES_ANSWERS));
			assertThat(this.emqx.delivered()).containsExactly("1", "1", "1", "2", "3", "4", "5");
		});
	}

	@ParameterizedTest
	@CsvSource({ "1000, none", "0, none", "1000, embedded" })
	void aBurstArrivesOnceWithoutADisconnect(int maxInflight, String outbox) {
		this.outbox = outbox;
		this.emqx.maxInflight(maxInflight);
		run((mqtt) -> {
			assertBurstArrives(mqtt);
			assertThat(this.emqx.connections()).isOne();
		});
	}

	@Test
	void aBurstThatIsCutLeavesRoomForItsResends() {
		this.emqx.maxInflight(1000);
		run((mqtt) -> {
			this.emqx.network(Network.LOSES_ANSWERS);
			List<CompletableFuture<PublishResult>> results = publish(mqtt, 200);
			await().until(() -> this.emqx.publishes() >= 99);
			this.emqx.connection().close();
			assertSuccess(results);
			assertThat(this.emqx.delivered()).isEqualTo(numbers(200));
			assertThat(this.emqx.connections()).isEqualTo(2);
		});
	}

	@ParameterizedTest
	@CsvSource({ "5, none, 60, 1", "5, none, 100, 1", "5, embedded, 100, 1", "3.1.1, embedded, 100, 3" })
	void aBurstArrivesAlthoughKilledProcessesHaveUsedUpTheRoom(String protocol, String outbox, int left,
			int disconnects) {
		this.protocol = protocol;
		this.outbox = outbox;
		this.emqx.maxInflight(1000);
		earlierProcessLeaves(IntStream.range(30_000, 30_000 + left));
		run((mqtt) -> {
			int before = this.emqx.connections();
			assertBurstArrives(mqtt);
			assertThat(this.emqx.connections() - before).isEqualTo(disconnects);
		});
	}

	@Test
	void aMessageThatTheBrokerKeepsForLaterIsNotCalledDiscarded(CapturedOutput output) {
		this.outbox = "embedded";
		run((mqtt) -> {
			assertSuccess(List.of(mqtt.publish("$delayed/10/a", "x"),
					mqtt.publish("unheard/retained", "x", PublishOptions.builder().retain(true).build()),
					mqtt.publish("unheard/plain", "x")));
			assertThat(output.getAll().lines().filter((line) -> line.contains("discarded it"))).singleElement()
				.asString()
				.contains("unheard/plain");
		});
	}

	private void earlierProcessLeaves(IntStream identifiers) {
		run((mqtt) -> this.emqx.leaveOpen(identifiers));
	}

	private void assertBurstArrives(MqttOperations mqtt) {
		this.emqx.connection().stall();
		List<CompletableFuture<PublishResult>> results = publish(mqtt, 1000);
		this.emqx.connection().resume();
		assertSuccess(results);
		assertThat(this.emqx.delivered()).isEqualTo(numbers(1000));
		assertThat(this.emqx.awaitingRelease()).isEmpty();
	}

	private List<CompletableFuture<PublishResult>> publishAndCut(MqttOperations mqtt, Network network) {
		int before = this.emqx.publishes();
		this.emqx.network(network);
		List<CompletableFuture<PublishResult>> results = publish(mqtt, 5);
		await().until(() -> this.emqx.publishes() == before + 5);
		this.emqx.connection().close();
		return results;
	}

	private static List<CompletableFuture<PublishResult>> publish(MqttOperations mqtt, int count) {
		return numbers(count).stream().map((number) -> mqtt.publish("readings", number, QOS_2)).toList();
	}

	private static List<String> numbers(int count) {
		return IntStream.rangeClosed(1, count).mapToObj(Integer::toString).toList();
	}

	private static void assertSuccess(List<CompletableFuture<PublishResult>> results) {
		results.forEach((result) -> assertThat(result).succeedsWithin(PATIENCE));
	}

	private void run(Consumer<MqttOperations> test) {
		ApplicationContextRunner runner = TestApplication.runner()
			.withPropertyValues("spring.application.name=emqx", "gobridge.mqtt.url=" + this.emqx.url(),
					"gobridge.mqtt.client-id=emqx", "gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.session.protocol=" + this.protocol, "gobridge.mqtt.session.receive-maximum=60000",
					"gobridge.mqtt.reconnect.initial-delay=50ms", "gobridge.mqtt.publish.outbox.store=" + this.outbox,
					"gobridge.mqtt.publish.outbox.default-durable=" + !this.outbox.equals("none"));
		if (this.outbox.equals("jdbc")) {
			runner = runner
				.withConfiguration(
						AutoConfigurations.of(DataSourceAutoConfiguration.class, MqttJdbcAutoConfiguration.class))
				.withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=always");
		}
		runner.run((context) -> {
			ManagedSession session = context.getBean(ManagedSession.class);
			awaitActive(session);
			test.accept(context.getBean(MqttOperations.class));
		});
	}

}
