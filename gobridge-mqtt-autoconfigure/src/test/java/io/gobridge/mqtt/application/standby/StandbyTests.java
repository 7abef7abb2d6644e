package io.gobridge.mqtt.application.standby;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttDeadLettersEndpoint;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.OldestArrival;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogCursor;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.StoreException;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.gobridge.mqtt.application.standby.StoreContender.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests an application with {@code store.on-locked=wait}, which stands by while another
 * instance has locked its store directory.
 */
@Timeout(180)
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
@Tag("promise")
class StandbyTests {

	private static final PublishOptions PATIENT = PublishOptions.builder().timeout(Duration.ofMinutes(2)).build();

	@AutoClose
	private static MosquittoBroker broker;

	private final String id = UUID.randomUUID().toString();

	private final Deque<AutoCloseable> resources = new ArrayDeque<>();

	@TempDir
	Path store;

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
	}

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable resource : this.resources) {
			resource.close();
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "session.fail-fast=true", "session.mode=ephemeral", "session.protocol=3.1.1",
			"inbox.enabled=false" })
	void standbyIsHealthyAndTouchesOnlyTheLock(String setting, CapturedOutput output) throws IOException {
		DirectoryHolder holder = hold(this.store);
		StoreContender standby = start(setting).route(this.id, true).awaitState(SessionState.STANDBY);
		assertThat(standby.health().getStatus()).isEqualTo(Status.UP);
		assertThat(standby.health().getDetails().get("standby")).asString().contains("process " + holder.pid());
		assertThat(standby.engine().isConsuming()).isTrue();
		assertThat(new OldestArrival(SessionClock.SYSTEM).find(standby.bean(SessionEngines.class), (read) -> List.of())
			.since()).isEqualTo(Instant.EPOCH);
		assertStoreIsUnavailable(standby);
		try (Stream<Path> files = Files.list(this.store)) {
			assertThat(files).containsExactly(this.store.resolve("gobridge.lock"));
		}
		assertThat(broker.log()).doesNotContain(this.id);
		holder.kill();
		standby.awaitState(SessionState.ACTIVE);
		publish("1");
		await().until(() -> standby.handled.contains("1"));
		assertThat(standby.bean(MqttDeadLetters.class).count()).isZero();
		assertThat(output.getAll()).containsOnlyOnce("stands by")
			.contains("is in use by process " + holder.pid())
			.doesNotContain("ERROR");
		assertThat(output.getAll().lines().filter((line) -> line.contains("WARN"))).singleElement()
			.asString()
			.contains("register, replace and unregister change only this instance");
		assertThat(DirectoryHolder.canLock(this.store)).isFalse();
	}

	private static MqttEndpoint endpoint(StoreContender instance) {
		return FixedSessions.endpoint(instance.bean(SessionEngines.class).parts(), instance.bean(Retirements.class),
				Show.NEVER);
	}

	private static void assertStoreIsUnavailable(StoreContender standby) {
		MqttDeadLetters deadLetters = standby.bean(MqttDeadLetters.class);
		assertThatExceptionOfType(StoreException.class).isThrownBy(deadLetters::count)
			.withMessageContaining("this instance stands by");
		MqttDeadLettersEndpoint letters = new MqttDeadLettersEndpoint(deadLetters, Duration.ofMinutes(1), List.of(),
				Show.NEVER, Set.of());
		MqttEndpoint sessions = endpoint(standby);
		assertThat(sessions.session("default")).isNotNull();
		assertThat(List.of(
				letters.list(SecurityContext.NONE, null, null, null, null, null, null, null, null, null, null, null,
						null),
				letters.list(SecurityContext.NONE, null, null, null, null, null, null, null, null, "lines", null, null,
						null),
				letters.show(SecurityContext.NONE, "a"), letters.delete("a"), letters.act("a", "redrive"),
				letters.actOnMany(SecurityContext.NONE, "redrive", null, null, null, null, null, null, null, null, null,
						null),
				sessions.act("default", "purge"), sessions.act("default", "drain"), sessions.act("default", "resume"),
				sessions.actOnLedger("default", "ledger", "baseline", "[]"),
				sessions.actOnRoute("default", "routes", "gone", "dead-letter")))
			.extracting((response) -> response.getStatus())
			.containsOnly(503);
		assertThat(sessions.inspect("default", "drain", null)).isInstanceOfSatisfying(WebEndpointResponse.class,
				(response) -> assertThat(response.getStatus()).isEqualTo(503));
	}

	@Test
	@Tag("smoke")
	void secondContextContinuesWithTheBacklogOfTheFirst() {
		StoreContender first = leaveBacklog(start());
		StoreContender second = start().route(this.id, true).awaitState(SessionState.STANDBY);
		assertStoreIsUnavailable(second);
		assertThat(first.bean(MqttDeadLetters.class).count()).isZero();
		first.close();
		await().until(() -> second.handled.contains("backlog"));
	}

	@Test
	void pausedContextLetsAnotherRunAndThenStandsBy() {
		StoreContender first = start().awaitState(SessionState.ACTIVE);
		first.context().pause();
		StoreContender second = start().awaitState(SessionState.ACTIVE);
		first.context().restart();
		first.awaitState(SessionState.STANDBY);
		second.context().pause();
		first.awaitState(SessionState.ACTIVE);
	}

	@ParameterizedTest
	@ValueSource(strings = { "default", "renamed" })
	void processThatLocksOnlyAnInboxIsWaitedFor(String session) {
		DirectoryHolder holder = hold(this.store.resolve("inbox").resolve(session));
		StoreContender standby = start().awaitState(SessionState.STANDBY);
		assertThat(this.store.resolve("gobridge.store")).doesNotExist();
		holder.kill();
		standby.awaitState(SessionState.ACTIVE);
	}

	@ParameterizedTest
	@CsvSource({ "billing, true", "meters, false" })
	void strangerFailsTheStart(String application, boolean sameClientId) {
		hold(this.store).signAs(application, sameClientId ? this.id : "other");
		assertThatThrownBy(this::start).rootCause()
			.isInstanceOf(StoreException.class)
			.hasMessageContainingAll("application '" + application + "'", "Stop the other one first", "store.path");
	}

	@Test
	void strangerInThisProcessFailsTheStart() {
		start("store.on-locked=fail").awaitState(SessionState.ACTIVE);
		assertThatThrownBy(() -> start("client-id=other")).rootCause()
			.hasMessageContainingAll("another context of this process", this.id);
	}

	@Test
	void strangerThatArrivesLaterFailsTheStandby() {
		DirectoryHolder holder = hold(this.store).signAs("meters", this.id);
		StoreContender standby = start().awaitState(SessionState.STANDBY);
		holder.signAs("billing", "billing").kill();
		standby.awaitState(SessionState.FAILED);
		assertThat(standby.health().getStatus()).isEqualTo(Status.DOWN);
		assertThat(standby.engine().session().snapshot().lastError()).contains("application 'billing'");
		assertThat(this.store.resolve("gobridge.store")).doesNotExist();
		assertThat(endpoint(standby).act("default", "drain").getStatus()).isEqualTo(503);
	}

	@Test
	void aStartThatFailsOnTheLockSuggestsOnLockedWait() {
		hold(this.store);
		assertThatThrownBy(() -> start("store.on-locked=fail")).rootCause()
			.hasMessageContainingAll("Stop the other one.", "gobridge.mqtt.store.on-locked=wait");
	}

	@Test
	void randomClientIdentifierIsNoStranger() {
		String[] settings = { "session.mode=ephemeral", "client-id-suffix=random" };
		StoreContender first = start(settings).awaitState(SessionState.ACTIVE);
		StoreContender second = start(settings).awaitState(SessionState.STANDBY);
		first.close();
		second.awaitState(SessionState.ACTIVE);
	}

	@Test
	void sessionThatKeepsNothingInTheDirectoryDoesNotWait() {
		hold(this.store);
		start("session.mode=ephemeral", "inbox.enabled=false").awaitState(SessionState.ACTIVE);
	}

	@Test
	void publishesWaitForTheTakeoverWithinTheirTimeout() {
		DirectoryHolder holder = hold(this.store);
		TestClient peer = keep(TestClient.connect(broker.port()));
		peer.subscribe(this.id + "/#", 1);
		MqttTemplate template = start("publish.outbox.store=embedded").awaitState(SessionState.STANDBY)
			.engine()
			.template();
		DurablePublish late = template.publishDurably(this.id + "/durable", "late",
				PublishOptions.builder().timeout(Duration.ofMillis(50)).build());
		assertThatThrownBy(late.stored()::join).cause().isInstanceOfSatisfying(MqttPublishException.class, (ex) -> {
			assertThat(ex.getKind()).isEqualTo(MqttPublishException.Kind.TIMEOUT);
			assertThat(ex.isOutcomeUnknown()).isFalse();
		});
		List<String> payloads = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
		List<DurablePublish> durable = payloads.stream()
			.map((payload) -> template.publishDurably(this.id + "/durable", payload, PATIENT))
			.toList();
		CompletableFuture<?> plain = template.publish(this.id + "/plain", "plain", PATIENT);
		CompletableFuture<String> reply = template.request(this.id + "/request", "ping", String.class, PATIENT);
		assertThat(durable.get(0).stored()).isNotDone();
		holder.kill();
		plain.join();
		durable.forEach((publish) -> publish.published().join());
		await().until(() -> peer.count() >= payloads.size() + 2);
		assertThat(received(peer, "/durable").map(TestClient.Received::payload)).isEqualTo(payloads);
		var request = received(peer, "/request").findFirst().orElseThrow().publish();
		peer.publish(request.getResponseTopic().orElseThrow().toString(), 1, new byte[] { 'p' },
				(answer) -> answer.correlationData(request.getCorrelationData().orElseThrow()));
		assertThat(reply.join()).isEqualTo("p");
	}

	private Stream<TestClient.Received> received(TestClient peer, String suffix) {
		return peer.messages().stream().filter((message) -> message.topic().equals(this.id + suffix));
	}

	@Test
	void durablePublishTimesOutAfterARestartOfTheStandby() {
		hold(this.store);
		StoreContender standby = start("publish.outbox.store=embedded").awaitState(SessionState.STANDBY);
		MqttTemplate template = standby.engine().template();
		PublishOptions brief = PublishOptions.builder().timeout(Duration.ofMillis(500)).build();
		CompletableFuture<?> before = template.publishDurably(this.id, "1", brief).stored();
		standby.context().stop();
		standby.context().start();
		CompletableFuture<?> after = template.publishDurably(this.id, "2", brief).stored();
		await().atMost(Duration.ofSeconds(30))
			.until(() -> before.isCompletedExceptionally() && after.isCompletedExceptionally());
	}

	@Test
	void metersShowTheStandbyAndThenTheInbox() {
		DirectoryHolder holder = hold(this.store);
		StoreContender standby = start("publish.outbox.store=embedded").route(this.id, true)
			.awaitState(SessionState.STANDBY);
		MeterRegistry meters = new SimpleMeterRegistry();
		FixedSessions.meters(standby.bean(SessionEngines.class).parts(), SessionClock.SYSTEM).bindTo(meters);
		assertThat(meters.get("gobridge.mqtt.session.state").tag("state", "standby").gauge().value()).isOne();
		assertThat(meters.get("gobridge.mqtt.session.degradations").gauges()).allMatch((gauge) -> gauge.value() == 0);
		assertThat(meters.get("gobridge.mqtt.inbox.backlog").gauge().value()).isZero();
		holder.kill();
		await().until(() -> meters.get("gobridge.mqtt.inbox.capacity").gauge().value() > 0);
	}

	@Test
	void standbyThatIsClosedFailsItsPublishesAndNeverTakesOver() {
		DirectoryHolder holder = hold(this.store);
		StoreContender standby = start("publish.outbox.store=embedded").route(this.id, true)
			.awaitState(SessionState.STANDBY);
		CompletableFuture<?> plain = standby.engine().template().publish(this.id, "1", PATIENT);
		CompletableFuture<?> durable = standby.engine().template().publishDurably(this.id, "2", PATIENT).stored();
		standby.close();
		await().until(() -> plain.isCompletedExceptionally() && durable.isCompletedExceptionally());
		holder.kill();
		await().until(() -> Thread.getAllStackTraces()
			.keySet()
			.stream()
			.noneMatch((thread) -> thread.getName().equals("gobridge-mqtt-standby")));
		assertThat(DirectoryHolder.canLock(this.store)).isTrue();
		assertThat(this.store.resolve("gobridge.store")).doesNotExist();
	}

	@Test
	void sessionThatIsStartedByHandWaitsOnlyWhileItIsStarted() {
		DirectoryHolder holder = hold(this.store);
		StoreContender standby = start("auto-startup=false").awaitState(SessionState.STOPPED);
		standby.engine().session().start().join();
		standby.awaitState(SessionState.STANDBY).engine().session().stop().join();
		holder.kill();
		DirectoryHolder next = hold(this.store);
		standby.engine().session().start().join();
		standby.awaitState(SessionState.STANDBY);
		next.kill();
		standby.awaitState(SessionState.ACTIVE).engine().session().stop().join();
		assertThat(DirectoryHolder.canLock(this.store)).as("a stopped session keeps its directory").isFalse();
		standby.engine().session().start().join();
		standby.awaitState(SessionState.ACTIVE);
	}

	@Test
	void sessionsOfADirectoryTakeOverTogetherWhateverTheirSettings() {
		DirectoryHolder holder = hold(this.store).signAs("meters", this.id);
		StoreContender standby = start("sessions.b.url=" + broker.url(), "sessions.b.client-id=" + this.id + "-b",
				"sessions.b.store.on-locked=fail", "sessions.c.url=" + broker.url(),
				"sessions.c.client-id=" + this.id + "-c", "sessions.c.store.path=" + this.store.resolve("own"));
		SessionEngines engines = standby.bean(SessionEngines.class);
		await().until(() -> Stream.of("default", "b", "c").map((name) -> engines.session(name).state()).toList(),
				List.of(SessionState.STANDBY, SessionState.STANDBY, SessionState.ACTIVE)::equals);
		holder.kill();
		standby.awaitState(SessionState.ACTIVE);
	}

	@Test
	void failureToOpenFailsAllSessionsAndFreesTheLocks() throws IOException {
		DirectoryHolder holder = hold(this.store);
		StoreContender standby = start("sessions.b.url=" + broker.url(), "sessions.b.client-id=" + this.id + "-b")
			.route(this.id, true)
			.awaitState(SessionState.STANDBY);
		ApplicationAvailabilityBean availability = new ApplicationAvailabilityBean();
		standby.context().addApplicationListener(availability);
		AvailabilityChangeEvent.publish(standby.context(), ReadinessState.ACCEPTING_TRAFFIC);
		assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
		Path obstacle = Files.createFile(Files.createDirectory(this.store.resolve("inbox")).resolve("b"));
		holder.kill();
		standby.awaitState(SessionState.FAILED);
		assertThat(standby.engine().session().snapshot().lastError()).contains("a file where the directory should be");
		assertThat(DirectoryHolder.canLock(this.store)).isTrue();
		assertThat(DirectoryHolder.canLock(this.store.resolve("inbox/default"))).isTrue();
		assertThat(broker.log()).doesNotContain(this.id);
		await().until(() -> availability.getReadinessState() == ReadinessState.REFUSING_TRAFFIC);
		Files.delete(obstacle);
		standby.context().stop();
		standby.context().start();
		standby.awaitState(SessionState.ACTIVE);
	}

	@Test
	void discardIsContinuedAfterTheTakeover(CapturedOutput output) {
		// With a small Receive Maximum, the route loads few messages, so most of the
		// backlog is only on disk.
		StoreContender first = leaveBacklog(start("session.receive-maximum=10"));
		StoreContender second = start().route(this.id, true).awaitState(SessionState.STANDBY);
		Router router = first.engine().router();
		try (TestClient publisher = TestClient.connect(broker.port())) {
			IntStream.range(1, 100).forEach((number) -> publisher.publish(this.id, 1, "backlog"));
		}
		BacklogCount count = await().until(() -> count(router).join(), (counted) -> counted.messages() == 100);
		publish("later");
		await().until(() -> count(router).join().messages() == 101);
		await().until(() -> stopsInDiscard(router, count));
		first.close();
		await().until(() -> second.handled.contains("later"));
		assertThat(second.handled).containsExactly("later");
		assertThat(output).contains("continuing with discarding 100 messages");
	}

	private static CompletableFuture<BacklogCount> count(Router router) {
		return router.backlogs().scanner().count(new BacklogCursor(BacklogSelection.of("route", null, null), 0));
	}

	/**
	 * Orders a discard, and stops the router before the discard's first step runs. That
	 * order is certain only on the inbox's thread, so this returns false if the callback
	 * has run on the caller's thread.
	 */
	private static boolean stopsInDiscard(Router router, BacklogCount count) {
		Thread caller = Thread.currentThread();
		CompletableFuture<Boolean> stops = new CompletableFuture<>();
		count(router).thenRun(() -> {
			if (Thread.currentThread() == caller) {
				stops.complete(false);
			}
			else {
				router.backlogs().discard(count).stored().thenRun(router::stop).thenRun(() -> stops.complete(true));
			}
		});
		return stops.join();
	}

	@Test
	void importTakesEffectAtTheTakeover() {
		StoreContender old = leaveBacklog(start());
		StoreContender renamed = keep(new StoreContender(List.of("spring.application.name=meters",
				"gobridge.mqtt.preset=resilient", "gobridge.mqtt.store.path=" + this.store,
				"gobridge.mqtt.sessions.plant.url=" + broker.url(), "gobridge.mqtt.sessions.plant.client-id=" + this.id,
				"gobridge.mqtt.sessions.plant.store.import-from=meters/default")));
		renamed.route(this.id, true).awaitState(SessionState.STANDBY);
		assertThat(this.store.resolve("inbox/plant")).doesNotExist();
		old.close();
		await().until(() -> renamed.handled.contains("backlog"));
	}

	@Test
	void retirementWaitsForTheTakeover() {
		DirectoryHolder holder = hold(this.store);
		StoreContender standby = start("retired[0].client-id=" + this.id + "-old", "retired[0].discard-messages=true")
			.awaitState(SessionState.STANDBY);
		Retirements retirements = standby.bean(Retirements.class);
		assertThat(retirements.request("default", this.id + "-old", retirements.statuses().get(0).broker())).isTrue();
		RetirementState before = retirements.statuses().get(0).state();
		await().during(Duration.ofMillis(300)).until(() -> retirements.statuses().get(0).state() == before);
		holder.kill();
		await().until(() -> broker.log().contains(this.id + "-old"));
	}

	private StoreContender leaveBacklog(StoreContender instance) {
		instance.route(this.id, false).awaitState(SessionState.ACTIVE);
		await().until(() -> instance.health().getDetails().get("subscriptionsActive").equals(1L));
		publish("backlog");
		await().until(() -> instance.engine().router().inbox().routes().containsKey("route"));
		return instance;
	}

	private void publish(String payload) {
		try (TestClient publisher = TestClient.connect(broker.port())) {
			publisher.publish(this.id, 1, payload);
		}
	}

	private DirectoryHolder hold(Path directory) {
		return keep(DirectoryHolder.of(directory));
	}

	private StoreContender start(String... settings) {
		List<String> properties = new ArrayList<>(List.of("spring.application.name=meters"));
		Stream
			.concat(Stream.of("preset=resilient", "url=" + broker.url(), "client-id=" + this.id,
					"store.path=" + this.store), Stream.of(settings))
			.forEach((setting) -> properties.add("gobridge.mqtt." + setting));
		return keep(new StoreContender(properties));
	}

	private <T extends AutoCloseable> T keep(T resource) {
		this.resources.push(resource);
		return resource;
	}

}
