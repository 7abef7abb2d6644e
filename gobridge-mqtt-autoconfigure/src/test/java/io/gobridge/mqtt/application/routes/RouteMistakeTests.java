package io.gobridge.mqtt.application.routes;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Starts applications whose routes have an ordinary mistake, and reads what they are
 * told.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
class RouteMistakeTests {

	private static final String SPLITTING = "#{'${plant.topics}'.split(' *, *')}";

	private static final ApplicationContextRunner UNCONNECTED = TestApplication.runner(JacksonAutoConfiguration.class)
		.withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1", "gobridge.mqtt.client-id=mistakes",
				"gobridge.mqtt.auto-startup=false");

	private static Stream<String> warnings(CapturedOutput log) {
		return log.getAll().lines().filter((line) -> line.contains("WARN"));
	}

	private static List<String> filters(ApplicationContext context) {
		return context.getBean(MqttRouteRegistry.class).routes().get(0).filters();
	}

	@Test
	void aParameterOfPahosClassGetsACopyOfTheMessage() {
		try (MosquittoBroker broker = MosquittoBroker.run();
				TestClient device = TestClient.connect(broker.port());
				RunningApplication application = TestApplication
					.of(JacksonAutoConfiguration.class, TestApplication.Starter.class, PahoRoutes.class)
					.mqtt("url=" + broker.url(), "client-id=paho", "route.retry.initial-interval=1ms")
					.start()
					.awaitActive()) {
			device
				.publishAsync("readings", 1, "{\"celsius\":21}".getBytes(StandardCharsets.UTF_8),
						(properties) -> properties.contentType("application/json"))
				.join();

			await().untilAsserted(() -> assertThat(application.bean(PahoRoutes.class).calls).hasSize(3)
				.containsOnly("{\"celsius\":21} 1 application/json"));
		}
	}

	@Test
	void aParameterOfTheHiveMqClientGetsAWarning(CapturedOutput log) {
		UNCONNECTED.withBean(HiveMqRoute.class).run((context) -> assertThat(context).hasNotFailed());

		assertThat(warnings(log).filter((line) -> line.contains("Take MqttDelivery"))).singleElement()
			.asString()
			.contains("'hive' takes " + Mqtt5Publish.class.getName());
	}

	@Test
	void aPropertyWithCommasStaysOneFilterAndTheWarningShowsHowToSplitIt(CapturedOutput log) {
		ApplicationContextRunner runner = UNCONNECTED.withPropertyValues("plant.topics=plant/boiler, plant/{pump}");

		runner.withBean(SplitRoute.class)
			.run((context) -> assertThat(filters(context)).containsExactly("plant/boiler", "plant/+"));
		assertThat(log).doesNotContain("one filter with a comma");

		runner.withBean(PlaceholderRoute.class)
			.run((context) -> assertThat(filters(context)).containsExactly("plant/boiler, plant/+"));
		assertThat(log).contains("one filter with a comma", "topic = \"" + SPLITTING + "\"");
	}

	@Test
	void aLiteralWithCommasGetsAWarningThatShowsTheArray(CapturedOutput log) {
		UNCONNECTED.withBean(LiteralRoute.class).run((context) -> assertThat(filters(context)).containsExactly("a,b"));

		assertThat(log).contains("topic = { \"a\", \"b\" }");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theErrorForAListPropertySaysWhatToWrite(boolean strictPlaceholders) {
		ApplicationContextRunner runner = strictPlaceholders
				? UNCONNECTED.withBean(PropertySourcesPlaceholderConfigurer.class) : UNCONNECTED;

		runner.withPropertyValues("plant.topics[0]=a", "plant.topics[1]=b")
			.withBean(PlaceholderRoute.class)
			.run((context) -> {
				FailureAnalysis analysis = Analyses.of(context.getStartupFailure());
				assertThat(analysis.getDescription()).contains("the property 'plant.topics' is a list");
				assertThat(analysis.getAction()).contains(SPLITTING);
			});
	}

	@Test
	void aListPropertyThatADefaultHidesGetsAWarning(CapturedOutput log) {
		UNCONNECTED.withPropertyValues("plant.topics[0]=a")
			.withBean(DefaultedRoute.class)
			.run((context) -> assertThat(filters(context)).containsExactly("fallback"));

		assertThat(log).contains("the property 'plant.topics' is a list");
	}

	@ParameterizedTest
	@CsvSource({ "resilient, 1", "none, 0" })
	void routesWithoutAnIdGetOneWarningIfTheSessionHasAnInbox(String preset, int expected, CapturedOutput log) {
		try (MosquittoBroker broker = MosquittoBroker.run()) {
			TestApplication.of(TestApplication.Starter.class, LiteralRoute.class)
				.beans((context) -> context.registerBean("meters", UnnamedRoutes.class))
				.mqtt("url=" + broker.url(), "client-id=" + UUID.randomUUID(), "preset=" + preset)
				.start()
				.close();
		}

		assertThat(warnings(log).filter((line) -> line.contains("without an id"))).hasSize(expected)
			.allMatch((line) -> line.endsWith("[id = \"meters.alarm\", id = \"meters.reading\"]"));
	}

	static class PahoRoutes {

		final List<String> calls = new CopyOnWriteArrayList<>();

		private boolean failed;

		/** Overwrites the payload, and fails once. */
		@MqttRoute(id = "single", topic = "readings")
		void single(MqttMessage message) {
			record(message);
			Arrays.fill(message.getPayload(), (byte) 0);
			if (!this.failed) {
				this.failed = true;
				throw new IllegalStateException("Once");
			}
		}

		@MqttRoute(id = "batch", topic = "readings", batchSize = "1")
		void batch(List<MqttMessage> messages) {
			messages.forEach(this::record);
		}

		private void record(MqttMessage message) {
			this.calls.add(new String(message.getPayload(), StandardCharsets.UTF_8) + " " + message.getQos() + " "
					+ message.getProperties().getContentType());
		}

	}

	static class HiveMqRoute {

		@MqttRoute(id = "hive", topic = "readings")
		void reading(Mqtt5Publish publish) {
		}

	}

	static class PlaceholderRoute {

		@MqttRoute(id = "plant", topic = "${plant.topics}")
		void reading(String reading) {
		}

	}

	static class DefaultedRoute {

		@MqttRoute(id = "plant", topic = "${plant.topics:fallback}")
		void reading(String reading) {
		}

	}

	static class SplitRoute {

		@MqttRoute(id = "plant", topic = SPLITTING)
		void reading(String reading) {
		}

	}

	static class LiteralRoute {

		@MqttRoute(id = "plant", topic = "a,b")
		void reading(String reading) {
		}

	}

	static class UnnamedRoutes {

		@MqttRoute(topic = "alarms")
		void alarm(String alarm) {
		}

		@MqttRoute(topic = "readings")
		void reading(String reading) {
		}

	}

}
