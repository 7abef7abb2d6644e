package io.gobridge.mqtt.application.retirement;

import java.nio.file.Path;
import java.util.Map;

import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.autoconfigure.MqttEndpointAutoConfiguration;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.retire.FastClock;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static io.gobridge.mqtt.application.SessionAwait.awaitActive;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a purge ends the session at the broker only, and reports the messages that
 * remain in the application's stores.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Timeout(120)
@Tag("slow")
class PurgeTests {

	private static final String COUNTS = "stored retries: 5, outbox: 2, inbox: 3";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.builder().persistent().start();

	@TempDir
	Path store;

	@Test
	void storedWorkIsCountedKeptAndReported(CapturedOutput output) {
		application().run((context) -> {
			leaveWork(context);
			assertThat(purge(context, null).path("message").asString()).contains(COUNTS);
			assertThat(counts(purge(context, "billing").path("remaining"))).isEqualTo("5 2 3");
			await().until(() -> context.getBean(MqttSession.class).state() == SessionState.STOPPED);
			await().until(() -> retired(context).path("state").asString().equals("WAITING")
					&& retired(context).hasNonNull("problem"));
			this.broker.start();
			purge(context, "billing");
			awaitEnd(context);
			assertThat(counts(retired(context).path("remaining"))).isEqualTo("5 2 3");
			await().untilAsserted(() -> assertThat(output).containsPattern("WARN .*at the broker only.*" + COUNTS));
		});
		application().run((context) -> await().until(() -> counts(purge(context, null)).equals("5 0 0")));
	}

	@Test
	void aSessionThatWasNotStartedIsNotShownAsEmpty() {
		application().run(this::leaveWork);
		application().withPropertyValues("gobridge.mqtt.auto-startup=false").run((context) -> {
			JsonNode preview = purge(context, null);
			assertThat(counts(preview)).isEqualTo("5 2 null");
			assertThat(preview.path("message").asString()).contains("inbox: unknown");
		});
	}

	@Test
	void emptyStoresCauseNoWarning(CapturedOutput output) {
		application().run((context) -> {
			awaitActive(context);
			assertThat(purge(context, null).path("message").asString()).endsWith("{\"confirm\": \"billing\"}");
			purge(context, "billing");
			awaitEnd(context);
			assertThat(counts(retired(context).path("remaining"))).isEqualTo("0 0 0");
		});
		assertThat(output).doesNotContain("at the broker only");
	}

	private ApplicationContextRunner application() {
		return TestApplication.runner(MqttEndpointAutoConfiguration.class)
			.withBean(FastClock.class, () -> new FastClock(10))
			.withBean(Handlers.class)
			.withPropertyValues("gobridge.mqtt.url=" + this.broker.url(), "gobridge.mqtt.client-id=billing",
					"gobridge.mqtt.store.path=" + this.store, "gobridge.mqtt.inbox.enabled=true",
					"gobridge.mqtt.router.unmatched-grace=300ms", "gobridge.mqtt.publish.outbox.store=embedded",
					"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.route.retry-later.initial-interval=1h",
					"management.endpoints.web.exposure.include=mqtt", "management.endpoint.mqtt.access=UNRESTRICTED");
	}

	/**
	 * Leaves five stored retries, two outbox messages and three inbox messages. The
	 * broker is stopped, so that the outbox stays filled.
	 */
	private void leaveWork(ApplicationContext context) {
		MqttSession session = context.getBean(MqttSession.class);
		awaitActive(session);
		context.getBean(MqttRouteRegistry.class).pause("readings").join();
		try (PlainClient peer = PlainClient.connect(this.broker.port())) {
			Map.of("invoices", 5, "readings", 3).forEach((topic, count) -> {
				for (int i = 0; i < count; i++) {
					peer.publish(topic, 1, "message " + i);
				}
			});
		}
		await().untilAsserted(() -> assertThat(counts(purge(context, null))).isEqualTo("5 0 3"));
		this.broker.stop();
		for (int i = 0; i < 2; i++) {
			context.getBean(MqttTemplate.class).publish("out", "x", PublishOptions.builder().durable(true).build());
		}
		await().untilAsserted(() -> assertThat(counts(purge(context, null))).isEqualTo("5 2 3"));
	}

	private static void awaitEnd(ApplicationContext context) {
		await().until(() -> retired(context).path("state").asString().equals("ENDED"));
	}

	private static JsonNode purge(ApplicationContext context, String confirm) {
		return JsonMapper.shared()
			.valueToTree(context.getBean(MqttEndpoint.class)
				.confirm("default", "purge", confirm, null, null, null)
				.getBody());
	}

	private static JsonNode retired(ApplicationContext context) {
		return JsonMapper.shared().valueToTree(context.getBean(MqttEndpoint.class).sessions().get("retired")).path(0);
	}

	private static String counts(JsonNode node) {
		return node.path("storedRetries") + " " + node.path("outboxRecords") + " " + node.path("inboxMessages");
	}

	static class Handlers {

		@MqttRoute(id = "invoices", topic = "invoices", onFailure = OnFailure.RETRY_LATER)
		void invoice(String invoice) {
			throw new IllegalStateException("Not now");
		}

		@MqttRoute(id = "readings", topic = "readings")
		void reading(String reading) {
		}

	}

}
