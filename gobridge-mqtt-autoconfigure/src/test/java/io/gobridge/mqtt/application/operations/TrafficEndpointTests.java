package io.gobridge.mqtt.application.operations;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.gobridge.mqtt.application.HttpAnswer;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.operations.OperatedApplication.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Tests the actuator requests that list a route's recent messages and topics, on a stock
 * Mosquitto.
 */
@EnabledIfMosquitto
@Timeout(300)
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class TrafficEndpointTests {

	private static final String READINGS = "mqtt/default/routes/readings/";

	private static final String PRESET = "gobridge.mqtt.preset=resilient";

	private static final String VALUES = "management.endpoint.mqtt.show-values=always";

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	@AutoClose
	private OperatedApplication application;

	@TempDir
	private Path store;

	@ParameterizedTest
	@ValueSource(strings = { PRESET, "gobridge.mqtt.inbox.enabled=false" })
	void listsRecentMessagesAndTopics(String setting) {
		start(setting, VALUES, "gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.session.max-payload-size=4KB");
		assertThat(this.application.route("readings").path("lastReceivedAt").isNull()).isTrue();
		this.device.publish("readings/silent", 1, "x" + "ä".repeat(1000));
		this.device.publish("readings/bad", 1, "bad");
		this.device.publish("readings/large", 1, new byte[5000]);
		this.device.publish("readings/binary", 2, new byte[] { -1, 0 });
		awaitOutcomes("HANDLED", "REFUSED", "DEAD_LETTERED", "HANDLED");
		this.device.publish("readings/bad", 0, "good");
		awaitOutcomes("HANDLED", "HANDLED", "REFUSED", "DEAD_LETTERED", "HANDLED");

		JsonNode messages = get(READINGS + "recent").path("messages");
		assertThat(messages.findValuesAsString("payloadSize")).containsExactly("4", "2", "5000", "3", "2001");
		assertThat(messages.at("/0/qos").asInt()).isZero();
		assertThat(messages.at("/1/payload").asString()).isEqualTo("/wA=");
		assertThat(messages.at("/4/payload").asString()).isEqualTo("x" + "ä".repeat(511));
		assertThat(messages.at("/4/payloadTruncated").asBoolean()).isTrue();
		assertThat(pages("recent?limit=2", "messages")).isEqualTo(messages.findValuesAsString("topic"));
		assertThat(pages("recent?limit=1&topic=%2B/bad", "messages")).containsExactly("readings/bad", "readings/bad");

		assertThat(pages("topics?limit=1", "topics")).hasSize(4).startsWith("readings/silent");
		JsonNode bad = get(READINGS + "topics?topic=readings/bad");
		assertThat(bad.path("matching").asInt()).isOne();
		assertThat(bad.path("full").asBoolean()).isFalse();
		assertThat(bad.at("/topics/0/count").asInt()).isEqualTo(2);
		assertThat(bad.at("/topics/0/lastReceivedAt")).isEqualTo(messages.at("/0/receivedAt"))
			.isEqualTo(this.application.route("readings").path("lastReceivedAt"));
	}

	@Test
	void aMessageIsListedWhileItWaitsAndAnOperatorsDecisionShows(CapturedOutput log) {
		start(PRESET, VALUES);
		this.application.pause("readings", null);
		this.device.publish("readings/skipped", 1, "1");
		this.device.publish("readings/discarded", 1, "2");
		this.device.publish("readings/expired", 1, new byte[1], (publish) -> publish.messageExpiryInterval(1));
		this.device.publish("readings/kept", 1, "4");
		this.application.awaitUnhandled(4);
		awaitOutcomes("PENDING", "PENDING", "PENDING", "PENDING");

		String first = get(READINGS + "backlog").at("/messages/0/id").asString();
		post("skip", "{\"message\": " + first + "}");
		String selection = "{\"topicFilter\": \"readings/discarded\"";
		JsonNode token = post("discard", selection + "}").json().path("confirm");
		post("discard", selection + ", \"confirm\": " + token + "}");
		awaitOutcomes("PENDING", "PENDING", "DISCARDED", "DEAD_LETTERED");
		await().until(() -> silence() > 1.5);
		this.application.resume("readings");
		awaitOutcomes("HANDLED", "EXPIRED", "DISCARDED", "DEAD_LETTERED");

		assertThat(log.getAll().lines().filter((line) -> line.contains("An anonymous user sent POST")))
			.map((line) -> line.substring(line.indexOf(READINGS) + READINGS.length()))
			.containsExactly("pause': status 200", "skip' with message='" + first + "': status 200, count 1",
					"discard' with topicFilter='readings/discarded', confirm=(hidden): status 202, count 1",
					"resume': status 200");
	}

	@ParameterizedTest
	@ValueSource(strings = { "\"topicFilter\": \"readings/1\"", "\"olderThan\": \"2999-01-01T00:00:00Z\"", "" })
	void discardedMessagesLoseTheirPayloads(String selection) {
		start(PRESET, VALUES);
		this.device.publish("readings/1", 1, "handled");
		awaitOutcomes("HANDLED");
		this.application.pause("readings", null);
		this.device.publish("readings/1", 1, "private");
		this.application.awaitUnhandled(1);
		JsonNode token = post("discard", "{" + selection + "}").json().path("confirm");
		post("discard", "{" + selection + (selection.isEmpty() ? "" : ", ") + "\"confirm\": " + token + "}");
		await().until(() -> this.application.session().at("/inbox/operations/0/endedAt").isString());
		this.device.publish("readings/1", 1, "later");

		awaitOutcomes("PENDING", "DISCARDED", "HANDLED");
		assertThat(get(READINGS + "recent").toString()).contains("\"later\"", "\"handled\"").doesNotContain("private");
	}

	@Test
	void aDiscardDoesNotClaimTheMessageThatAHandlerHas() {
		start(PRESET);
		Semaphore begun = new Semaphore(0);
		Semaphore released = new Semaphore(0);
		this.application.bean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("slow").topic("slow").handler((delivery) -> {
				begun.release();
				released.acquire();
			}).build())
			.join();
		this.device.publish("slow", 1, "1");
		this.device.publish("slow", 1, "2");
		begun.acquireUninterruptibly();
		await().until(() -> get("mqtt/default/routes/slow/backlog").path("messages").size() == 2);

		String discard = "mqtt/default/routes/slow/discard";
		JsonNode token = this.application.request("POST", discard, "{}").json().path("confirm");
		this.application.request("POST", discard, "{\"confirm\": " + token + "}");
		await().until(() -> this.application.session().at("/inbox/operations/0/endedAt").isString());

		assertThat(outcomes("slow")).containsExactly("DISCARDED", "PENDING");
		released.release();
		await().until(() -> outcomes("slow"), List.of("DISCARDED", "HANDLED")::equals);
	}

	@Test
	void eachRouteShowsItsOwnOutcomeAlsoDuringARetry() {
		start(PRESET, "gobridge.mqtt.route.retry.max-retries=1000");
		Semaphore repaired = new Semaphore(0);
		this.application.bean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("flaky").topic("readings/#").handler((delivery) -> {
				if (repaired.availablePermits() == 0) {
					throw new IllegalStateException("Not yet");
				}
			}).build())
			.join();
		this.device.publish("readings/1", 1, "1");
		await().until(() -> outcomes("flaky"), List.of("RETRYING")::equals);
		awaitOutcomes("HANDLED");
		repaired.release();
		await().until(() -> outcomes("flaky"), List.of("HANDLED")::equals);
	}

	@Test
	void aRestartListsWhatWaitedAtTheBrokerButNotTheBacklogOfTheEarlierProcess() {
		start(PRESET);
		this.application.register("late", "late/#");
		this.application.pause("readings", null);
		this.device.publish("readings/before", 1, "before");
		await().until(() -> get(READINGS + "backlog").path("messages").size() == 1);
		this.application.stop();
		this.device.publish("late/1", 1, "queued");
		this.device.publish("readings/queued", 1, "queued");

		this.application = new OperatedApplication(this.broker.url(), this.store, PRESET);
		await().until(() -> this.application.handled.size() == 2);
		this.application.register("late", "late/#");

		await().until(() -> outcomes("late"), List.of("HANDLED")::equals);
		assertThat(pages("topics?limit=9", "topics")).containsExactly("readings/queued");
	}

	@Test
	@Tag("smoke")
	void byDefaultNoPayloadIsKeptOrLoggedAndBadFieldsAreNamed(CapturedOutput log) {
		start();
		Logger trace = (Logger) LoggerFactory.getLogger("io.gobridge.mqtt.router.traffic");
		trace.setLevel(Level.TRACE);
		try {
			this.device.publish("readings/1", 1, "s3cr3t");
			awaitOutcomes("HANDLED");
		}
		finally {
			trace.setLevel(null);
		}
		JsonNode recent = get(READINGS + "recent");
		assertThat(recent.at("/messages/0/payload").isNull()).isTrue();
		assertThat(recent.at("/values/remedy").asString()).contains("management.endpoint.mqtt.show-values");
		assertThat(log).containsOnlyOnce("a message on 'readings/1' (QoS 1, 6 bytes) is for the routes [readings]")
			.doesNotContain("s3cr3t");

		for (String query : List.of("recent?topic=a/%23/b", "topics?topic=", "topics?topic=readings/+",
				"recent?after=x", "topics?after=1", "topics?limit=0", "recent?topicFilter=a", "topics?format=lines",
				"backlog?topic=a", "recent?topics=a")) {
			assertThat(this.application.request("GET", READINGS + query, null)).as(query).satisfies((answer) -> {
				assertThat(answer.status()).isEqualTo(400);
				assertThat(answer.body()).contains("'" + query.replaceAll(".*\\?|=.*", "") + "'");
			});
		}
		HttpAnswer unknown = this.application.request("GET", "mqtt/default/routes/unknown/recent", null);
		assertThat(unknown.status()).isEqualTo(404);
		assertThat(unknown.body()).contains("[readings]");
		assertThat(get("mqtt/default/routes/-/topics?route=readings").path("topics")).hasSize(1);
		assertThat(status("mqtt/default/drain?cache=1")).isEqualTo(200);
		assertThat(status("mqtt/default/other?cache=1")).isEqualTo(404);
		matches();
	}

	private void matches() {
		this.application.register("doors", "doors/+");
		this.application.pause("doors", null);
		assertThat(get("mqtt/default/match?topic=doors/1").toString()).endsWith("""
				"routes":[{"id":"doors","state":"PAUSED","filter":"doors/+","subscription":"ACTIVE","reason":null}],\
				"differences":[],"omitted":0}""");
		JsonNode missed = get("mqtt/default/match?topic=/readings/1");
		assertThat(missed.path("routes")).isEmpty();
		assertThat(missed.findValuesAsString("id")).containsExactly("readings", "doors");
		assertThat(missed.at("/differences/0/explanation").asString()).endsWith("the topic begins with a slash");
		for (String query : List.of("", "?topic=", "?topic=doors/%2B", "?topic=a&topic=b", "?topics=a")) {
			assertThat(status("mqtt/default/match" + query)).as(query).isEqualTo(400);
		}
	}

	@Test
	void aSanitizerSeesWholePayloadsOnly() {
		SanitizingFunction sanitizer = (data) -> data
			.withValue(String.valueOf(data.getValue()).replaceAll("<[^>]*>", "<>"));
		this.application = new OperatedApplication(this.broker.url(), this.store,
				(context) -> context.registerBean(SanitizingFunction.class, () -> sanitizer), VALUES)
			.reach("ACTIVE");
		this.device.publish("readings/1", 1, "a <s3cr3t>");
		this.device.publish("readings/1", 1, (" ".repeat(1020) + "<s3cr3t>").getBytes(StandardCharsets.UTF_8));
		awaitOutcomes("HANDLED", "HANDLED");

		assertThat(get(READINGS + "recent").findValuesAsString("payload")).containsExactly("******", "a <>");
	}

	@Test
	void aFullListSaysSoAndAStopForgetsIt() {
		start("management.endpoint.mqtt.recording.max-size=64KB");
		IntStream.range(0, 400).forEach((number) -> this.device.publish("readings/" + number, 1, "1"));
		await().until(() -> this.application.handled.size() == 400);

		JsonNode topics = get(READINGS + "topics");
		assertThat(topics.at("/topics/0/topic").asString()).isEqualTo("readings/0");
		assertThat(topics.path("full").asBoolean()).isTrue();
		assertThat(topics.path("matching").asInt() + topics.path("unlisted").asInt()).isEqualTo(400);
		assertThat(topics.path("remedy").asString()).contains("management.endpoint.mqtt.recording.max-size");

		this.application.bean(MqttSession.class).stop().join();
		assertThat(status(READINGS + "topics")).isEqualTo(409);
		assertThat(silence()).isZero();
		this.application.bean(MqttSession.class).start().join();
		JsonNode anew = get(READINGS + "topics");
		assertThat(anew.path("topics")).isEmpty();
		assertThat(Instant.parse(anew.path("since").asString())).isAfter(topics.path("since").asString());
	}

	@Test
	void withoutRecordingARouteStillShowsItsLastArrival() {
		start("management.endpoint.mqtt.recording.enabled=false");
		this.device.publish("readings/1", 1, "1");
		await().until(() -> this.application.route("readings").path("lastReceivedAt").isString());

		HttpAnswer refused = this.application.request("GET", READINGS + "recent", null);
		assertThat(refused.status()).isEqualTo(409);
		assertThat(refused.body()).contains("management.endpoint.mqtt.recording.enabled=true");
	}

	@Test
	void aSizeWithoutItsUnitIsRefused() {
		assertThatException().isThrownBy(() -> start("management.endpoint.mqtt.recording.max-size=16"))
			.withStackTraceContaining("with a unit, for example 16MB");
	}

	@Test
	void aStandbyIsNotSilentAndBeginsToCountWhenItTakesOver() {
		start(PRESET);
		try (OperatedApplication active = this.application) {
			this.application = new OperatedApplication(this.broker.url(), this.store, PRESET).reach("STANDBY");
			this.device.publish("readings/old", 1, "1");
			await().until(() -> active.handled.size() == 1);
			assertThat(status(READINGS + "topics")).isEqualTo(503);
			assertThat(silence()).isZero();
		}
		this.application.reach("ACTIVE");
		this.device.publish("readings/new", 1, "2");
		awaitOutcomes("HANDLED");
		assertThat(pages("topics?limit=9", "topics")).containsExactly("readings/new");
	}

	private void start(String... properties) {
		this.application = new OperatedApplication(this.broker.url(), this.store, properties).reach("ACTIVE");
	}

	private double silence() {
		return this.application.bean(MeterRegistry.class)
			.get("gobridge.mqtt.route.silence")
			.tag("route", "readings")
			.gauge()
			.value();
	}

	private void awaitOutcomes(String... newestFirst) {
		await().untilAsserted(() -> assertThat(outcomes("readings")).containsExactly(newestFirst));
	}

	private List<String> outcomes(String route) {
		return get("mqtt/default/routes/" + route + "/recent").findValuesAsString("outcome");
	}

	/** Follows all pages of a listing, and returns their topics. */
	private List<String> pages(String request, String field) {
		JsonNode page = get(READINGS + request);
		List<String> topics = new ArrayList<>(page.path(field).findValuesAsString("topic"));
		while (!page.path("next").isNull()) {
			page = get(READINGS + request + "&after=" + page.path("next").asString());
			topics.addAll(page.path(field).findValuesAsString("topic"));
		}
		return topics;
	}

	private JsonNode get(String path) {
		HttpAnswer answer = this.application.request("GET", path, null);
		assertThat(answer.status()).as(answer.body()).isEqualTo(200);
		return answer.json();
	}

	private int status(String path) {
		return this.application.request("GET", path, null).status();
	}

	private HttpAnswer post(String action, String body) {
		return this.application.request("POST", READINGS + action, body);
	}

}
