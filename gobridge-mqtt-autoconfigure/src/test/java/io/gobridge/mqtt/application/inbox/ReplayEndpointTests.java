package io.gobridge.mqtt.application.inbox;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the actuator's requests and figures for the messages that an inbox keeps. */
@EnabledIfMosquitto
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class ReplayEndpointTests {

	private static final String ALL = "'from':'2001-01-01T00:00:00Z'";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@AutoClose
	private RunningApplication application;

	@Test
	void countsAndThenReplaysWhatWasSelected(CapturedOutput log) {
		start("inbox.retention=24h");
		assertThat(inbox().path("retention").asString()).isEqualTo("PT24H");
		assertThat(inbox().path("oldestKept").isNull()).isTrue();
		assertThat(reach()).isZero();
		assertThat(post("replay", ALL).json().path("beforeOldestKept").asBoolean()).isTrue();
		List<String> handled = handle("a", "b", "a");

		HttpAnswer first = post("replay", ALL + ",'topicFilter':'meters/a'");
		JsonNode offer = first.json();
		assertThat(first.status()).isEqualTo(400);
		assertThat(offer.path("count").asInt()).isEqualTo(2);
		assertThat(offer.path("beforeOldestKept").asBoolean()).isTrue();
		assertThat(offer.path("oldestKept")).isEqualTo(inbox().path("oldestKept"));
		assertThat(offer.path("message").asString()).startsWith("Nothing was done. This replays 2");
		assertThat(offer.path("complete").asBoolean()).isTrue();
		await().until(() -> reach() > 0);

		Instant oldest = Instant.parse(offer.path("oldestKept").asString());
		JsonNode exact = post("replay", "'from':'" + oldest.atOffset(ZoneOffset.ofHours(2)) + "'").json();
		assertThat(exact.path("count").asInt()).isEqualTo(3);
		assertThat(exact.path("beforeOldestKept").asBoolean(true)).isFalse();
		assertThat(post("replay", ALL + ",'until':'" + oldest + "'").json().path("count").asInt(-1)).isZero();

		String confirm = ",'topicFilter':'meters/a','confirm':" + offer.path("confirm");
		assertRefused(post("replay", "'from':'2002-01-01T00:00:00Z'" + confirm), "Field 'confirm'");
		assertRefused(post("discard", confirm.substring(1)), "Field 'confirm'");
		HttpAnswer second = post("replay", ALL + confirm);
		assertThat(second.status()).isEqualTo(202);
		assertThat(second.json().path("count").asInt()).isEqualTo(2);
		await().until(() -> inbox().at("/operations/0/state").asString("").equals("COMPLETED"));
		assertThat(inbox().at("/operations/0/action").asString()).isEqualTo("REPLAY");
		assertThat(inbox().at("/operations/0/topicFilter").asString()).isEqualTo("meters/a");
		assertThat(inbox().at("/operations/0/from").asString()).isEqualTo("2001-01-01T00:00:00Z");
		assertThat(handled).containsExactly("0", "1", "2", "0", "2");
		assertThat(log).contains("sent POST 'mqtt/default/routes/readings/replay' with topicFilter='meters/a', "
				+ "confirm=(hidden), from='2001-01-01T00:00:00Z': status 202, count 2");
	}

	@Test
	void refusesBadFields() {
		start("inbox.retention=24h");
		Map.of("", "'from' is required", "'from':'yesterday'", "'from' must be a time such as", "'from':''",
				"'from' is empty", "'from':'2999-01-01T00:00:00Z'", "'from' is in the future",
				ALL + ",'until':'2000-01-01T00:00:00Z'", "'until' must be after 'from'", ALL + ",'until':null",
				"'until' is null", ALL + ",'topicFilter':'a/#/b'", "'topicFilter' is invalid",
				ALL + ",'olderThan':'2002-01-01T00:00:00Z'", "'olderThan' is valid only", ALL + ",'stop':true",
				"send it alone", "'stop':false", "'from' is required")
			.forEach((fields, problem) -> assertRefused(post("replay", fields), problem));
		for (String field : List.of(ALL, "'until':'2002-01-01T00:00:00Z'", "'stop':true")) {
			assertRefused(post("discard", field), "is valid only for the action replay");
		}
		assertThat(post("replay", "'stop':true").status()).isEqualTo(409);
		assertThat(send("routes/unknown/replay", ALL).status()).isEqualTo(404);
		assertThat(inbox().path("operations")).isEmpty();
	}

	@Test
	void oneReplayRunsAtATimeUntilItIsStopped() {
		start("inbox.retention=24h");
		List<String> handled = handle("a", "b");
		post("pause", "");
		assertThat(confirmed("replay", ALL).status()).isEqualTo(202);
		await().until(() -> inbox().at("/routes/0/backlog").asInt() == 2);
		assertThat(confirmed("replay", ALL).status()).isEqualTo(409);

		assertThat(post("replay", "'stop':true").status()).isEqualTo(200);
		post("resume", "");
		this.device.publish("meters/a", 1, "new");
		await().until(() -> handled.contains("new"));
		assertThat(handled).containsExactly("0", "1", "new");
		assertThat(inbox().at("/operations/0/message").asString()).isNotEmpty();
	}

	@Test
	void aDiscardWithAFilterCountsAndRemovesHandledMessages() {
		start("inbox.retention=24h");
		handle("a", "b", "a");
		assertThat(post("discard", "").json().path("count").asInt(-1)).isZero();
		JsonNode offer = post("discard", "'topicFilter':'meters/a'").json();
		assertThat(offer.path("count").asInt()).isEqualTo(2);
		assertThat(offer.path("handled").asInt()).isEqualTo(2);
		assertThat(offer.path("message").asString()).contains("including 2 handled ones");
		assertThat(confirmed("discard", "'topicFilter':'meters/a'").status()).isEqualTo(202);
		await().until(() -> inbox().at("/operations/0/state").asString("").equals("COMPLETED"));
		JsonNode rest = post("replay", ALL).json();
		assertThat(rest.path("count").asInt()).isOne();
		assertThat(rest.path("complete").asBoolean(true)).isFalse();
		assertThat(rest.path("message").asString()).contains("may be incomplete");
	}

	@Test
	void aDiscardMaySpareTheHandledMessages() {
		start("inbox.retention=24h");
		handle("a", "b", "a");
		post("pause", "");
		this.device.publish("meters/a", 1, "waiting");
		String sparing = "'topicFilter':'meters/a','handled':false";
		JsonNode offer = await().until(() -> post("discard", sparing).json(),
				(answer) -> answer.path("count").asInt() == 1);
		assertRefused(post("discard", "'topicFilter':'meters/a','confirm':" + offer.path("confirm")),
				"Field 'confirm'");
		assertRefused(post("discard", "'handled':true"), "needs a 'topicFilter'");
		assertRefused(post("replay", ALL + ",'handled':false"), "valid only for the action discard");
		assertThat(confirmed("discard", sparing).status()).isEqualTo(202);
		await().until(() -> inbox().at("/operations/0/state").asString("").equals("COMPLETED"));
		JsonNode replay = post("replay", ALL).json();
		assertThat(replay.path("count").asInt()).isEqualTo(3);
		assertThat(replay.path("complete").asBoolean()).isTrue();
	}

	@Test
	void keptMessagesAreNoBacklogForHealthOrADrain() {
		start("inbox.retention=24h");
		handle("a", "b");
		assertThat(this.application.health().getStatus()).isEqualTo(Status.UP);
		assertThat(send("drain", "'confirm':'replay'").status()).isIn(200, 202);
		await().until(() -> get("/drain").path("drain").asString(), "DRAINED"::equals);
		assertThat(inbox().path("oldestKept").isString()).isTrue();
	}

	@Test
	void withoutARetentionTheAnswerNamesTheProperty() {
		start("inbox.retention=0");
		HttpAnswer refused = post("replay", ALL);
		assertThat(refused.status()).isEqualTo(409);
		assertThat(refused.body()).contains("inbox.retention");
		assertThat(inbox().path("retention").isNull()).isTrue();
		assertThat(reach()).isNaN();
	}

	private void start(String retention) {
		this.application = TestApplication.of(Readings.class)
			.web(WebApplicationType.SERVLET)
			.properties("management.endpoints.web.exposure.include=mqtt", "server.shutdown=immediate")
			.mqtt("client-id=replay", "url=" + this.broker.url(), retention)
			.start()
			.awaitActive();
	}

	/** Publishes the numbers from 0 for these meters, and waits until they are kept. */
	private List<String> handle(String... meters) {
		List<String> handled = this.application.bean(Readings.class).handled;
		for (int index = 0; index < meters.length; index++) {
			this.device.publish("meters/" + meters[index], 1, "" + index);
		}
		await().until(() -> handled.size() == meters.length && inbox().at("/routes/0/backlog").asInt() == 0);
		await().until(() -> inbox().path("oldestKept").isString());
		return handled;
	}

	private double reach() {
		return this.application.bean(MeterRegistry.class).get("gobridge.mqtt.inbox.replay.reach").gauge().value();
	}

	private JsonNode inbox() {
		return get("").path("inbox");
	}

	private JsonNode get(String path) {
		return HttpAnswer.to(this.application.port(), "GET", "mqtt/default" + path, null, null).json();
	}

	private HttpAnswer confirmed(String action, String fields) {
		HttpAnswer first = post(action, fields);
		return (first.status() == 400) ? post(action, fields + ",'confirm':" + first.json().path("confirm")) : first;
	}

	private HttpAnswer post(String action, String fields) {
		return send("routes/readings/" + action, fields);
	}

	private HttpAnswer send(String path, String fields) {
		return HttpAnswer.to(this.application.port(), "POST", "mqtt/default/" + path, "application/json",
				"{" + fields.replace('\'', '"') + "}");
	}

	private static void assertRefused(HttpAnswer answer, String problem) {
		assertThat(answer.json().path("message").asString()).contains(problem);
		assertThat(answer.status()).isEqualTo(400);
	}

	@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
	static class Readings {

		final List<String> handled = new CopyOnWriteArrayList<>();

		@MqttRoute(id = "readings", topic = "meters/+")
		void read(String payload) {
			this.handled.add(payload);
		}

	}

}
