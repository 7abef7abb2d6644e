package io.gobridge.mqtt.test.slice;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.test.MqttRouteResult;
import io.gobridge.mqtt.test.MqttRouteResult.Outcome;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import io.gobridge.mqtt.test.TestMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MqttTest @MqttTest} with an application that is configured for
 * production.
 */
@MqttTest(properties = "spring.config.import=classpath:production.properties")
@Timeout(120)
class MqttTestTests {

	@Autowired
	private MqttRouteTester mqtt;

	@MockitoBean
	private Climate climate;

	@Test
	void aMessageIsConvertedAndHandledAndWhatFollowsIsSeen() {
		MqttRouteResult result = this.mqtt.send("greenhouse/7/temperature", "{\"celsius\": 41.5}");
		assertThat(result.outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(result.routes()).isEqualTo(Map.of("temperature", Outcome.HANDLED));
		assertThat(result.deadLetters()).isEmpty();
		assertThat(result.published()).singleElement().satisfies((publish) -> {
			assertThat(publish.topic()).isEqualTo("greenhouse/7/vents");
			assertThat(publish.payloadAsString()).isEqualTo("open");
		});
		Mockito.verify(this.climate).record("7", 41.5);
		assertThat(this.mqtt.send("greenhouse/7/temperature", "{\"celsius\": 20}").published()).isEmpty();
	}

	@Test
	void aPayloadIsCleanedAsInProduction() {
		assertThat(this.mqtt.send("greenhouse/6/temperature", "{\"celsius\": 20}\0").outcome())
			.isEqualTo(Outcome.HANDLED);
		Mockito.verify(this.climate).record("6", 20);
	}

	@Test
	void aHandlerThatFailsIsTriedAgainAtOnceAndThenTheMessageIsADeadLetter() {
		Mockito.doThrow(new IllegalStateException("No database")).when(this.climate).record("8", 20);
		MqttRouteResult result = this.mqtt.send("greenhouse/8/temperature", "{\"celsius\": 20}", Map.of("trace", "a1"));
		assertThat(result.outcome()).isEqualTo(Outcome.DEAD_LETTERED);
		assertThat(result.deadLetters()).singleElement().satisfies((letter) -> {
			assertThat(letter.metadata().attempts()).isEqualTo(4);
			assertThat(letter.metadata().exceptionMessage()).isEqualTo("No database");
			assertThat(letter.delivery().userProperties().first("trace")).isEqualTo("a1");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "hot", "{\"celsius\": 101}" })
	void whatCannotBeReadOrIsInvalidIsADeadLetterAtOnce(String payload) {
		MqttRouteResult result = this.mqtt.send("greenhouse/9/temperature", payload);
		assertThat(result.outcome()).isEqualTo(Outcome.DEAD_LETTERED);
		assertThat(result.deadLetters()).singleElement().satisfies((letter) -> {
			assertThat(letter.metadata().attempts()).isEqualTo(1);
			assertThat(letter.metadata().code()).isNotEqualTo(DeadLetterCode.HANDLER_FAILED);
		});
		Mockito.verifyNoInteractions(this.climate);
	}

	@ParameterizedTest
	@MethodSource("io.gobridge.mqtt.test.slice.IndirectRoutes#topics")
	void inheritedAndComposedRoutesAreFound(String topic) {
		assertThat(this.mqtt.send(topic, "x").outcome()).isEqualTo(Outcome.HANDLED);
	}

	@Test
	void beansWithoutRoutesAreLeftOut(@Autowired ApplicationContext context) {
		assertThat(context.getBeanNamesForType(Irrigation.class)).isEmpty();
	}

	@Test
	void aRequestIsAnswered() {
		MqttRouteResult result = this.mqtt.send(TestMessage.to("greenhouse/1/question")
			.qos(2)
			.responseTopic("answers")
			.correlationData("42".getBytes(StandardCharsets.UTF_8)));
		assertThat(result.outcome()).isEqualTo(Outcome.HANDLED);
		assertThat(result.published()).singleElement().satisfies((reply) -> {
			assertThat(reply.topic()).isEqualTo("answers");
			assertThat(reply.payloadAsString()).isEqualTo("1 is fine");
			assertThat(reply.correlationData()).asString().isEqualTo("42");
		});
	}

	@Test
	void aMessageThatIsLeftToTheBrokerTooOftenIsADeadLetter() {
		for (int i = 0; i < 3; i++) {
			assertThat(this.mqtt.send("greenhouse/1/again", "x").outcome()).isEqualTo(Outcome.REDELIVERED);
		}
		assertThat(this.mqtt.send("greenhouse/1/again", "x").outcome()).isEqualTo(Outcome.DEAD_LETTERED);
	}

	@Test
	void aMessageMayBeStoredForLater() {
		assertThat(this.mqtt.send("greenhouse/1/later", "x").outcome()).isEqualTo(Outcome.RETRY_LATER);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 2 })
	void aMessageMayBeDropped(int qos) {
		MqttRouteResult result = this.mqtt.send(TestMessage.to("greenhouse/1/drop").qos(qos));
		assertThat(result.outcome()).isEqualTo(Outcome.DROPPED);
		assertThat(result.deadLetters()).isEmpty();
	}

	@Test
	void aFailureThatIsReportedLaterGetsItsRetries() {
		MqttRouteResult result = this.mqtt.send("greenhouse/1/manual", "fails");
		assertThat(result.outcome()).isEqualTo(Outcome.DEAD_LETTERED);
		assertThat(result.deadLetters().get(0).metadata().attempts()).isEqualTo(4);
	}

	@Test
	void aMessageThatNobodyAcknowledgesHoldsUpNoOther() {
		TestMessage message = TestMessage.to("greenhouse/1/manual").payload("later");
		assertThat(this.mqtt.send(message, Duration.ofMillis(100)).outcome()).isEqualTo(Outcome.UNSETTLED);
		assertThat(this.mqtt.send("greenhouse/1/manual", "now").outcome()).isEqualTo(Outcome.HANDLED);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void aTopicThatNothingListensToIsNoErrorButIsLogged(CapturedOutput log) {
		assertThat(this.mqtt.send("greenhouse/1/humidity", "x").outcome()).isEqualTo(Outcome.NOT_SUBSCRIBED);
		assertThat(log).contains("No route has a filter that matches the test's topic 'greenhouse/1/humidity'");
	}

	@Test
	void nothingRunsBeforeTheFirstMessage() throws Exception {
		Set<Thread> before = threads();
		ApplicationContext context = new TestContextManager(Untouched.class).getTestContext().getApplicationContext();
		assertThat(threads()).isSubsetOf(before);
		assertThat(context.getBean(MqttRouteTester.class).send("greenhouse/1/drop", "x").outcome())
			.isEqualTo(Outcome.DROPPED);
		assertThat(threads()).anyMatch((thread) -> !before.contains(thread));
	}

	private static Set<Thread> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().contains("mqtt"))
			.collect(Collectors.toSet());
	}

	@MqttTest(properties = "spring.application.name=untouched")
	static class Untouched {

		@MockitoBean
		private Climate climate;

	}

}
