package io.gobridge.mqtt.application.observability;

import java.net.ConnectException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.application.SessionAwait;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.session.MqttSession;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Positive;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.tomcat.autoconfigure.reactive.TomcatReactiveWebServerAutoConfiguration;
import org.springframework.boot.web.server.context.ServerPortInfoApplicationContextInitializer;
import org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests what health, the endpoints and the log tell an on-call operator. The word
 * "sesame" stands for sensitive payload data, which is masked by default.
 */
@Tag("slow")
@Timeout(180)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
class OnCallSignsTests {

	private static final String MASKED = "******";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final PlainClient meter = PlainClient.connect(this.broker.port());

	@TempDir
	private Path store;

	private int port;

	@Test
	void withDefaultSettingsOnlyTheEnginesTextsAreShown(CapturedOutput log) {
		run((context) -> {
			assertThat(log).contains("Session 'default', route 'readings': readings/+ at QoS 1");
			assertShown(letter("readings/comma", "{\"value\": 21,5}"), "It could not be converted", "'value'",
					"decimal comma");
			assertShown(letter("readings/text", "{\"value\": \"21,5\"}"), "It could not be converted", "'value'",
					"double");
			assertShown(letter("readings/bare", "21,5"), "It could not be converted", "decimal comma", "Reading");
			assertMasked(letter("readings/invalid", "{\"value\": -1}"), "It is not valid");
			assertMasked(letter("throws/bug", "sesame"), "The handler failed");
			assertMasked(letter("throws/conversion", "sesame"), "It could not be converted");
			assertMasked(letter("throws/redrive", "sesame"), "The handler rejected it");
			assertMasked(letter("rejects", "sesame"), "The handler rejected it");
			assertThat(letter("throws/large", "x".repeat(2000)).path("exceptionMessage").asString())
				.contains("more than 1024 bytes");

			awaitOutage();
			assertThat(get("health/mqtt").body()).contains("java.net.ConnectException").doesNotContain("sesame");
			for (String path : List.of("mqtt", "mqtt/default")) {
				assertThat(get(path).body()).contains("ConnectException: " + MASKED).doesNotContain("sesame");
			}
			assertThat(get("mqttdeadletters").body()).doesNotContain("sesame");
		}, "gobridge.mqtt.session.max-payload-size=1KB");
	}

	@Test
	void theEndpointShowsAnOutagesTextToThoseWhoMaySeeValues() {
		run((context) -> {
			awaitOutage();
			assertThat(get("mqtt").body()).contains("ConnectException: sesame");
			assertThat(get("mqtt/default").body()).contains("ConnectException: sesame");
			assertThat(get("health/mqtt").body()).doesNotContain("sesame");
		}, "management.endpoint.mqtt.show-values=always");
	}

	@ParameterizedTest
	@CsvSource({ "1, inbox.enabled=true", "1, inbox.enabled=false", "0, inbox.enabled=false" })
	void aRouteThatLagsDegradesTheSessionUntilItHasCaughtUp(int qos, String inbox) {
		run((context) -> {
			this.meter.publish("slow", qos, "1");
			await().until(() -> get("mqtt/default").json().path("state").asString().equals("DEGRADED"));
			assertThat(get("health/mqtt").body()).contains("DEGRADED", "route 'slow' lags", "#route-lag");
			context.getBean(Handlers.class).slow.countDown();
			await().until(() -> get("health/mqtt").json().path("status").asString().equals("UP"));
		}, "gobridge.mqtt." + inbox, "gobridge.mqtt.route.max-lag=1h", "gobridge.mqtt.routes.slow.max-lag=100ms");
	}

	@ParameterizedTest
	@CsvSource({ "route.max-lag=0", "route.max-lag=-1s", "routes.slow.max-lag=0s" })
	void aLimitOfTheLagMustBePositive(String setting) {
		TestApplication.runner()
			.withPropertyValues(connection())
			.withPropertyValues("gobridge.mqtt." + setting)
			.run((context) -> assertThat(context).getFailure()
				.hasStackTraceContaining("max-lag")
				.hasStackTraceContaining("more than 0"));
	}

	@Test
	void aStopWritesTheCountOfTheLinesThatWereLeftOut(CapturedOutput log) {
		run((context) -> {
			IntStream.range(0, 10).forEach((number) -> this.meter.publish("readings/1", 1, "21,5"));
			await().until(() -> get("mqttdeadletters").json().path("deadLetters").size() == 10);
			context.stop();
			assertThat(log).contains("route 'readings': 7 more messages");
		});
	}

	private void assertShown(JsonNode letter, String step, String... explanation) {
		assertThat(letter.path("exceptionClass").asString()).isEqualTo(MqttConversionException.class.getName());
		JsonNode result = redrive(letter, step);
		assertThat(List.of(letter, result))
			.allSatisfy((described) -> assertThat(described.path("exceptionMessage").asString()).contains(explanation)
				.doesNotContain("21,5"));
	}

	private void assertMasked(JsonNode letter, String step) {
		JsonNode result = redrive(letter, step);
		assertThat(List.of(letter, result))
			.allSatisfy((described) -> assertThat(described.path("exceptionMessage").asString()).isEqualTo(MASKED));
	}

	private JsonNode redrive(JsonNode letter, String step) {
		JsonNode result = HttpAnswer
			.to(this.port, "POST", "mqttdeadletters/" + letter.path("id").asString() + "/redrive", null, null)
			.json();
		assertThat(result.path("message").asString()).isEqualTo(step);
		return result;
	}

	private JsonNode letter(String topic, String payload) {
		this.meter.publish(topic, 1, payload);
		return await()
			.until(() -> get("mqttdeadletters?topicFilter=" + topic).json().path("deadLetters"),
					(letters) -> !letters.isEmpty())
			.get(0);
	}

	private void awaitOutage() {
		this.meter.publish("outage", 1, "sesame");
		await().until(() -> get("health/mqtt").body().contains("waits for a dependency"));
	}

	private HttpAnswer get(String path) {
		return HttpAnswer.to(this.port, "GET", path, null, null);
	}

	private String[] connection() {
		return new String[] { "gobridge.mqtt.client-id=on-call", "gobridge.mqtt.url=" + this.broker.url(),
				"gobridge.mqtt.store.path=" + this.store };
	}

	private void run(ContextConsumer<ConfigurableApplicationContext> test, String... properties) {
		new WebApplicationContextRunner(AnnotationConfigServletWebServerApplicationContext::new)
			.withUserConfiguration(Application.class)
			.withInitializer(new ServerPortInfoApplicationContextInitializer())
			.withPropertyValues("server.port=0", "server.address=127.0.0.1",
					"management.endpoints.web.exposure.include=health,mqtt,mqttdeadletters",
					"management.endpoint.health.show-details=always",
					// Retries would only take time.
					"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.routes.outage.on-outage=wait")
			.withPropertyValues(connection())
			.withPropertyValues(properties)
			.run((context) -> {
				this.port = context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
				SessionAwait.awaitActive(context.getBean(MqttSession.class));
				test.accept(context);
			});
	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration(
			exclude = { DataSourceAutoConfiguration.class, TomcatReactiveWebServerAutoConfiguration.class })
	static class Application {

		@Bean
		Handlers handlers() {
			return new Handlers();
		}

	}

	record Reading(@Positive double value) {
	}

	static class Handlers {

		private final CountDownLatch slow = new CountDownLatch(1);

		@MqttRoute(id = "readings", topic = "readings/{meter}")
		void read(@Valid Reading reading) {
		}

		@MqttRoute(id = "throws", topic = "throws/{kind}")
		void fail(String payload, @TopicVariable String kind) {
			throw switch (kind) {
				case "conversion" -> new MqttConversionException("The payload cannot be converted to " + payload);
				case "redrive" -> new RedriveException(RedriveException.Reason.STOPPED, payload);
				default -> new IllegalStateException(payload);
			};
		}

		@MqttRoute(id = "rejects", topic = "rejects", ackMode = AckMode.MANUAL)
		void reject(String payload, Acknowledgment acknowledgment) {
			acknowledgment.reject(payload);
		}

		@MqttRoute(id = "outage", topic = "outage")
		void connect(String payload) throws ConnectException {
			throw new ConnectException(payload);
		}

		@MqttRoute(id = "slow", topic = "slow")
		void linger(String payload) throws InterruptedException {
			this.slow.await();
		}

	}

}
