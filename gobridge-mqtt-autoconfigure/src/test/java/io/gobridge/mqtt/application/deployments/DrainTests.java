package io.gobridge.mqtt.application.deployments;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.actuate.autoconfigure.endpoint.EndpointAutoConfiguration;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests draining an instance before it is scaled in: the instance unsubscribes, and
 * handles its remaining messages. Runs on a stock Mosquitto.
 */
@EnabledIfMosquitto
@Timeout(180)
@Tag("slow")
@Tag("promise")
class DrainTests {

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final Readings readings = new Readings();

	@TempDir
	private Path store;

	private int sent;

	@Test
	void aMemberHandlesItsShareAndGetsNoMore() {
		try (TestClient other = TestClient.connect(this.broker.port())) {
			other.subscribe("$share/meters/readings/+", 1);
			// The inbox is too small for this member's messages, so that some wait at the
			// broker.
			application("group=meters", "gobridge.mqtt.inbox.max-size=1MB").run((context) -> {
				awaitActive(context);
				context.getBean(MqttRouteRegistry.class).pause("readings").get();
				publish(200, 20_000);
				await().until(() -> other.count() == 100);
				assertThat(progress(context)).containsEntry("drain", "RECEIVING");
				assertThat(post(context, "drain", null).getStatus()).isEqualTo(202);
				await().until(() -> context.getBean(SessionEngines.class)
					.get("default")
					.reconciler()
					.snapshot()
					.state() == ReconcileState.CONVERGED && !progress(context).get("backlog").equals(0L));
				assertThat(progress(context)).containsEntry("drain", "DRAINING").containsEntry("brokerEmpty", false);

				context.getBean(MqttRouteRegistry.class).resume("readings").get();
				await().until(() -> post(context, "drain", null).getStatus() == 200);
				assertThat(this.readings.handled).hasSize(100).isSorted().doesNotHaveDuplicates();
				assertThat(progress(context)).containsEntry("drain", "DRAINED").containsEntry("backlog", 0L);
				publish(20, 0);
				await().until(() -> other.count() == 120);
			});
			publish(20, 0);
			await().until(() -> other.count() == 140);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "5", "3.1.1" })
	void aFilterThatIsNotSharedNeedsAConfirmation(String protocol) {
		application("gobridge.mqtt.session.protocol=" + protocol).run((context) -> {
			awaitActive(context);
			WebEndpointResponse<Object> refused = post(context, "drain", null);
			assertThat(refused.getStatus()).isEqualTo(400);
			assertThat(refused.getBody()).asString().contains("readings/+", "\"confirm\": \"meters\"");
			assertThat(progress(context)).containsEntry("drain", "RECEIVING");
			assertThat(post(context, "drain", "meters").getStatus()).isEqualTo(202);
			await().until(() -> progress(context).get("drain").equals("DRAINED"));
			publish(1, 0);

			assertThat(post(context, "resume", null).getStatus()).isEqualTo(200);
			awaitLiveTraffic();
			assertThat(this.readings.handled).doesNotContain(1);
		});
	}

	@Test
	void aRestartSubscribesAgain() {
		application("group=meters").run((context) -> {
			awaitActive(context);
			post(context, "drain", null);
			context.getBean(MqttSession.class).stop().get();
			assertThat(post(context, "drain", null).getStatus()).isEqualTo(409);
			context.getBean(MqttSession.class).start().get();
			assertThat(progress(context)).containsEntry("drain", "RECEIVING");
			awaitLiveTraffic();
		});
	}

	private ApplicationContextRunner application(String... settings) {
		return TestApplication.runner(MqttEndpointAutoConfiguration.class, EndpointAutoConfiguration.class)
			.withPropertyValues("gobridge.mqtt.preset=resilient", "gobridge.mqtt.client-id=meters",
					"gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.store.path=" + this.store,
					"management.endpoints.web.exposure.include=mqtt")
			.withPropertyValues(settings)
			.withBean(Readings.class, () -> this.readings);
	}

	private void publish(int messages, int padding) {
		for (int i = 0; i < messages; i++) {
			this.device.publish("readings/1", 1, ++this.sent + " ".repeat(padding));
		}
	}

	private void awaitLiveTraffic() {
		await().until(() -> {
			publish(1, 0);
			return !this.readings.handled.isEmpty();
		});
	}

	private static WebEndpointResponse<Object> post(ApplicationContext context, String action, String confirm) {
		return context.getBean(MqttEndpoint.class).confirm("default", action, confirm, null, null, null);
	}

	@SuppressWarnings("unchecked")
	private static Map<String, Object> progress(ApplicationContext context) {
		Object response = context.getBean(MqttEndpoint.class).inspect("default", "drain", null);
		return ((WebEndpointResponse<Map<String, Object>>) response).getBody();
	}

	private static void awaitActive(ApplicationContext context) {
		await().until(() -> context.getBean(MqttSession.class).state() == SessionState.ACTIVE);
	}

	private static ConditionFactory await() {
		return Awaitility.await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(20));
	}

	static class Readings {

		final List<Integer> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "readings", topic = "readings/+", group = "${group:}")
		void handle(String number) {
			this.handled.add(Integer.valueOf(number.strip()));
		}

	}

}
