package io.gobridge.mqtt.application.console;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that the requests of the release's web console keep their effect. A page that
 * stays open during a deployment still sends these requests, and so do scripts that were
 * copied from it.
 */
@Timeout(300)
@Tag("slow")
@Tag("promise")
class ReleasedConsoleTests {

	/** Enough failing devices for a route to assume that a dependency is down. */
	private static final int DEVICES = 10;

	private final List<String> handled = new CopyOnWriteArrayList<>();

	private volatile boolean failing;

	private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

	private ReleasedConsole console;

	private ScriptedConnection connection;

	private MqttRouteRegistry routes;

	private MqttDeadLetters letters;

	private int packets;

	@ParameterizedTest
	@EnumSource
	void everyRequestKeepsItsEffect(WebStack stack, @TempDir Path store) {
		run("repairs", stack, store, () -> {
			load();
			repairBacklog();
			repairDeadLetters();
			repairStrandedBacklog();
		});
	}

	@ParameterizedTest
	@EnumSource
	void everyRequestByTopicOrRouteIdKeepsItsEffect(WebStack stack, @TempDir Path store) {
		run("topics and route ids", stack, store, () -> {
			matchTopics();
			repairDeadLettersByTopic();
			inspectTraffic();
			assertPausedPersistently(this.console.send("pause persistently", 200));
			repairBacklogByParameter();
			repairStrandedBacklogByParameter();
		});
	}

	@ParameterizedTest
	@EnumSource
	void everyRequestAboutAnOutageOrAReplayKeepsItsEffect(WebStack stack, @TempDir Path store) {
		run("outages and replays", stack, store, () -> {
			giveUpOutage("give up", "meters", "meters/");
			register("tenant/1", "tenant/#");
			giveUpOutage("give up by parameter", "tenant/1", "tenant/");
			this.failing = false;
			replaySelection();
			replayWhatWasNotDiscarded();
			stopReplay();
		}, "gobridge.mqtt.route.isolate-failures=true", "gobridge.mqtt.inbox.retention=1h");
	}

	private void run(String section, WebStack stack, Path store, ThrowingRunnable requests, String... properties) {
		try (ScriptedBroker broker = ScriptedBroker.run().autoRespond()) {
			stack.runner(store)
				.withPropertyValues("management.endpoints.web.exposure.include=*,mqtt,mqttdeadletters",
						"management.endpoint.mqtt.show-values=always",
						"management.endpoint.mqttdeadletters.show-values=always", "gobridge.mqtt.auto-startup=true",
						"gobridge.mqtt.url=" + broker.url(), "gobridge.mqtt.inbox.enabled=true",
						"gobridge.mqtt.route.retry.max-retries=0", "gobridge.mqtt.router.unmatched-grace=300ms")
				.withPropertyValues(properties)
				.run((context) -> {
					this.console = new ReleasedConsole(section, context);
					this.routes = context.getBean(MqttRouteRegistry.class);
					this.letters = context.getBean(MqttDeadLetters.class);
					MqttSession session = context.getBean(MqttSession.class);
					eventually(() -> assertThat(session.state()).isEqualTo(SessionState.ACTIVE));
					this.connection = broker.connections().get(0);
					register("meters", "meters/#");
					requests.run();
					assertThat(this.console.unsent()).isEmpty();
				});
		}
	}

	private void load() throws Exception {
		assertThat(this.console.send("context", 200).at("/mqtt/writable").asBoolean()).isTrue();
		this.console.send("probe sessions", 404);
		this.console.send("probe dead letters", 400);
	}

	private void repairBacklog() throws Exception {
		this.console.send("pause", 200);
		assertThat(this.console.send("sessions", 200).at("/sessions/default/routes/0/state").asString())
			.isEqualTo("PAUSED");
		deliver("meters/b", "skipped", "discarded");
		deliver("meters/a", "kept");
		JsonNode backlog = this.console.send("backlog", 200);
		assertThat(backlog.findValuesAsString("payload")).containsExactly("skipped", "discarded", "kept");
		String first = backlog.at("/messages/0/id").asString();
		assertThat(this.console.send("next backlog page", 200, first).findValuesAsString("payload"))
			.containsExactly("discarded");
		assertThat(payloads(this.console.export("export backlog"))).containsExactly("skipped", "discarded");
		this.console.send("skip", 200, first);
		assertThat(this.console.send("count backlog", 400).path("count").asInt()).isEqualTo(2);
		JsonNode offer = this.console.send("count selection", 400);
		assertThat(offer.path("count").asInt()).isOne();
		this.console.send("discard", 202, offer.path("confirm").asString());
		this.console.send("resume", 200);
		assertHandled("meters:kept");
		awaitLetters(1);
	}

	private void repairDeadLetters() throws Exception {
		this.failing = true;
		deliver("meters/b", "1", "2", "3", "4", "5", "6");
		awaitLetters(7);
		this.failing = false;
		assertThat(this.console.send("summary", 200).at("/groups/0/count").asInt()).isEqualTo(6);
		assertThat(this.console.send("count group", 200).path("matching").asInt()).isEqualTo(6);
		List<String> ids = this.console.send("group", 200).path("deadLetters").findValuesAsString("id");
		assertThat(this.console.send("next group page", 200, ids.get(0)).path("deadLetters").findValuesAsString("id"))
			.isEqualTo(ids.subList(1, 6));
		assertThat(payloads(this.console.export("export group"))).containsExactly("1", "2", "3", "4", "5", "6");

		this.console.send("redrive", 200, ids.get(0));
		JsonNode second = this.console.send("dead letter", 200, ids.get(1));
		assertThat(second.path("payload").asString()).isEqualTo("2");
		this.console.send("redrive corrected", 200, ids.get(1), second.path("payloadEncoding").asString());
		assertHandled("meters:1", "meters:corrected");
		this.console.send("delete", 204, ids.get(2));
		this.console.send("delete group", 202);
		awaitRun("COMPLETED");
		assertThat(letterIds()).isEqualTo(ids.subList(3, 6));
		stopAndRepeatRedrive();
	}

	private void stopAndRepeatRedrive() throws Exception {
		this.gate = new CompletableFuture<>();
		this.console.send("redrive group", 202);
		eventually(() -> assertThat(this.gate.getNumberOfDependents()).as("waiting handlers").isOne());
		this.console.send("stop", 202);
		this.gate.complete(null);
		awaitRun("STOPPED");
		this.console.send("redrive group", 202);
		awaitRun("COMPLETED");
		assertHandled("meters:4", "meters:5", "meters:6");
		awaitLetters(0);
	}

	private void repairStrandedBacklog() throws Exception {
		register("old", "old/#");
		this.routes.pause("old").join();
		deliver("old/a", "moved");
		deliver("old/b", "1", "2");
		this.routes.unregister("old").join();
		register("heir", "old/a");
		eventually(() -> this.console.send("move", 202));
		assertHandled("heir:moved");
		eventually(() -> this.console.send("dead-letter backlog", 202));
		awaitLetters(2);
		register("late", "old/b");
		this.console.send("redrive elsewhere", 200, letterIds().get(0));
		this.console.send("redrive group elsewhere", 202);
		assertHandled("late:1", "late:2");
		awaitLetters(0);
	}

	private void matchTopics() throws Exception {
		assertThat(this.console.send("match", 200).path("routes").findValuesAsString("id")).containsExactly("meters");
		JsonNode mismatch = this.console.send("mismatch", 200);
		assertThat(mismatch.path("routes")).isEmpty();
		assertThat(mismatch.at("/differences/0/expected").asString()).isEqualTo("meters");
	}

	private void repairDeadLettersByTopic() throws Exception {
		this.failing = true;
		deliver("meters/a/1", "deleted", "deleted");
		deliver("meters/b/1", "redriven");
		deliver("meters/c", "left");
		awaitLetters(4);
		this.failing = false;
		JsonNode topics = this.console.send("group topics", 200).path("topics");
		assertThat(topics.findValuesAsString("topic")).startsWith("meters/a/1").hasSize(3);
		assertThat(topics.at("/0/count").asInt()).isEqualTo(2);
		assertThat(this.console.send("selected group topics", 200).findValuesAsString("topic"))
			.containsExactly("meters/b/1");
		JsonNode part = this.console.send("summary of selection", 200).at("/groups/0");
		assertThat(part.path("count").asInt()).isOne();
		assertThat(part.at("/filter/topicFilter").asString()).isEqualTo("meters/b/#");
		this.console.send("redrive selection", 202);
		assertHandled("meters:redriven");
		// The deletion is refused until the redrive has ended.
		eventually(() -> this.console.send("delete selection", 202));
		awaitLetters(1);
	}

	/**
	 * Pages through the route's recent messages and topics. With the four earlier
	 * messages on three topics, both lists have a second page.
	 */
	private void inspectTraffic() throws Exception {
		for (int device = 1; device <= 20; device++) {
			deliver(((device < 20) ? "meters/d/" : "meters/b/") + device, "reading " + device);
		}
		eventually(() -> assertThat(this.handled).hasSize(20));
		this.handled.clear();
		JsonNode recent = this.console.send("recent", 200);
		assertThat(recent.findValuesAsString("payload")).hasSize(20).startsWith("reading 20");
		assertThat(this.console.send("next recent page", 200, recent.path("next").asString())
			.findValuesAsString("payload")).containsExactly("deleted", "deleted");
		JsonNode topics = this.console.send("topics", 200);
		assertThat(topics.findValuesAsString("topic")).hasSize(20).startsWith("meters/a/1");
		assertThat(
				this.console.send("next topics page", 200, topics.path("next").asString()).findValuesAsString("topic"))
			.containsExactly("meters/b/20");
	}

	private void repairBacklogByParameter() throws Exception {
		register("tenant/1", "tenant/#");
		assertPausedPersistently(this.console.send("pause by parameter", 200));
		deliver("tenant/b", "skipped", "discarded");
		deliver("tenant/a", "kept");
		JsonNode backlog = this.console.send("backlog by parameter", 200);
		assertThat(backlog.findValuesAsString("payload")).containsExactly("skipped", "discarded", "kept");
		assertThat(payloads(this.console.export("export by parameter"))).containsExactly("skipped", "discarded",
				"kept");
		this.console.send("skip by parameter", 200, backlog.at("/messages/0/id").asString());
		this.console.send("discard by parameter", 202,
				this.console.send("count by parameter", 400).path("confirm").asString());
		this.console.send("resume by parameter", 200);
		assertHandled("tenant/1:kept");
		awaitLetters(2);
		assertThat(this.console.send("recent by parameter", 200).findValuesAsString("payload")).startsWith("kept");
		assertThat(this.console.send("topics by parameter", 200).findValuesAsString("topic"))
			.containsExactly("tenant/b", "tenant/a");
	}

	private void repairStrandedBacklogByParameter() {
		this.routes.pause("tenant/1").join();
		deliver("tenant/a", "moved");
		deliver("tenant/b", "stranded");
		this.routes.unregister("tenant/1").join();
		register("heir", "tenant/a");
		eventually(() -> this.console.send("move by parameter", 202));
		assertHandled("heir:moved");
		eventually(() -> this.console.send("dead-letter by parameter", 202));
		awaitLetters(3);
	}

	private void giveUpOutage(String request, String route, String prefix) throws Exception {
		this.failing = true;
		for (int device = 1; device <= DEVICES; device++) {
			deliver(prefix + device, "bad");
		}
		JsonNode offer = await().atMost(Duration.ofSeconds(30))
			.until(() -> problems().findPath("giveUp"), JsonNode::isObject);
		assertThat(offer.path("route").asString()).isEqualTo(route);
		this.console.send(request, 400, "java.lang.ArithmeticException");
		assertThat(letterIds()).as("the messages wait").hasSizeLessThan(this.packets);
		this.console.send(request, 202, offer.path("confirm").asString());
		awaitLetters(this.packets);
		eventually(() -> assertThat(problems().findValuesAsString("reason")).doesNotContain("OUTAGE"));
	}

	private void replaySelection() throws Exception {
		deliver("tenant/a", "other");
		assertHandled("tenant/1:other");
		deliver("tenant/b", "selected");
		assertHandled("tenant/1:selected");
		this.console.send("replay by parameter", 202, awaitOffer("count replay by parameter", "count"));
		assertHandled("tenant/1:selected");
	}

	private void replayWhatWasNotDiscarded() throws Exception {
		deliver("meters/a", "kept");
		assertHandled("meters:kept");
		deliver("meters/b", "erased");
		assertHandled("meters:erased");
		this.console.send("discard handled", 202, awaitOffer("count handled", "handled"));
		awaitOperations();
		this.console.send("replay", 202, awaitOffer("count replay", "count"));
		assertHandled("meters:kept");
		awaitOperations();
	}

	private void stopReplay() throws Exception {
		this.routes.pause("meters").join();
		this.console.send("replay", 202, awaitOffer("count replay", "count"));
		this.console.send("stop replay", 200);
		awaitOperations();
		this.routes.resume("meters").join();
		deliver("meters/a", "behind");
		assertHandled("meters:behind");
	}

	/** Returns the token of an offer whose field counts one message. */
	private String awaitOffer(String request, String field) {
		return await().atMost(Duration.ofSeconds(30))
			.until(() -> this.console.send(request, 400), (offer) -> offer.path(field).asInt() == 1)
			.path("confirm")
			.asString();
	}

	private void awaitOperations() {
		eventually(() -> assertThat(this.console.send("sessions of the leaders", 200)
			.at("/sessions/default/inbox/operations")
			.findValuesAsString("state")).containsOnly("COMPLETED"));
	}

	private JsonNode problems() throws Exception {
		return this.console.send("sessions of the leaders", 200).at("/sessions/default/degraded");
	}

	private static void assertPausedPersistently(JsonNode route) {
		assertThat(route.path("state").asString()).isEqualTo("PAUSED");
		assertThat(route.at("/pause/persistent").asBoolean()).isTrue();
		assertThat(route.at("/pause/stored").asBoolean()).isTrue();
	}

	private void register(String id, String filter) {
		this.routes.register(MqttRouteDefinition.builder(id).topic(filter).handler((delivery) -> {
			this.gate.join();
			if (this.failing) {
				throw new IllegalStateException("Not repaired yet");
			}
			this.handled.add(id + ":" + new String(delivery.payload(), StandardCharsets.UTF_8));
		}).build()).join();
	}

	private void deliver(String topic, String... payloads) {
		for (String payload : payloads) {
			this.connection.send(Packets.publish(topic).qos(1, ++this.packets).payload(payload).build());
		}
		eventually(() -> assertThat(this.connection.packets(PacketType.PUBACK)).hasSize(this.packets));
	}

	private void assertHandled(String... calls) {
		eventually(() -> assertThat(this.handled).containsExactly(calls));
		this.handled.clear();
	}

	private void awaitLetters(int count) {
		eventually(() -> assertThat(letterIds()).hasSize(count));
	}

	private void awaitRun(String state) {
		eventually(() -> assertThat(this.console.send("summary", 200).at("/run/state").asString()).isEqualTo(state));
	}

	private List<String> letterIds() {
		return this.letters.list(DeadLetterFilter.ALL, null, 100).stream().map(DeadLetterMetadata::id).toList();
	}

	private static List<String> payloads(List<JsonNode> export) {
		return export.stream().map((line) -> line.path("payload").asString()).toList();
	}

	private static void eventually(ThrowingRunnable assertion) {
		await().atMost(Duration.ofSeconds(30)).untilAsserted(assertion);
	}

}
