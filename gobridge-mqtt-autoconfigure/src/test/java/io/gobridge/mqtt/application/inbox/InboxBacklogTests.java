package io.gobridge.mqtt.application.inbox;

import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.router.support.RouterStatistics.DeadLetterOutcome;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

/**
 * Tests what happens to the messages that wait in the inbox (the backlog) when routes,
 * sessions and settings change.
 */
@Timeout(120)
@EnabledIfMosquitto
@Tag("slow")
class InboxBacklogTests {

	/**
	 * More messages than a route takes from the inbox at a time, including those that are
	 * read ahead.
	 */
	private static final int BACKLOG = 800;

	private static MosquittoBroker broker;

	private static TestClient publisher;

	@TempDir
	Path store;

	private final String id = UUID.randomUUID().toString();

	private final Map<String, List<Integer>> handled = new ConcurrentHashMap<>();

	@BeforeAll
	static void startBroker() {
		broker = MosquittoBroker.run();
		publisher = TestClient.connect(broker.port());
	}

	@AfterAll
	static void stopBroker() {
		publisher.close();
		broker.close();
	}

	@Test
	void backlogIsHandledBeforeNewerMessagesAfterARestartWithAnotherClientId() {
		leaveBacklog(paused("route", "a"));
		run(application(route("route", "a")).withPropertyValues("gobridge.mqtt.client-id=new-" + this.id), (engine) -> {
			publish("a", BACKLOG, BACKLOG + 10);
			awaitHandled("route", BACKLOG + 10);
		});
	}

	@Test
	void backlogIsHandledWhileTheBrokerIsUnreachable() {
		leaveBacklog(paused("route", "a"));
		application(route("route", "a")).withPropertyValues("gobridge.mqtt.url=mqtt://127.0.0.1:" + Ports.free())
			.run((context) -> awaitHandled("route", BACKLOG));
	}

	@Test
	@Tag("smoke")
	void renamedRouteInheritsTheBacklogAndAnEarlierPeerDoesNot() {
		leaveBacklog(paused("old", "a"), route("peer", "a"));
		run(application(route("new", "a"), route("peer", "a")), (engine) -> {
			publish("a", BACKLOG, BACKLOG + 10);
			awaitHandled("new", BACKLOG + 10);
			awaitHandled("peer", BACKLOG + 10);
			awaitEmpty(engine);
		});
	}

	@Test
	void routeThatIsSplitPassesEachMessageToTheRouteWithItsFilter() {
		// Names the first filter twice, which must not double its messages.
		run(application(paused("both", "a").topic(topic("a"), topic("b"))), (engine) -> {
			publish("a", 0, 20);
			publish("b", 0, 30);
			awaitBacklog(engine, "both", 50);
		});
		run(application(route("both", "a"), route("second", "b")), (engine) -> {
			awaitHandled("both", 20);
			awaitHandled("second", 30);
		});
	}

	@Test
	void routeWithAnotherFilterKeepsOnlyTheBacklogThatItSubscribesTo() {
		leaveBacklog(paused("route", "a"));
		run(application(route("route", "b")),
				(engine) -> awaitProblem(engine, Reason.INBOX_STRANDED, BACKLOG + " messages for route 'route'"));
		assertThat(this.handled).isEmpty();
		run(application(route("route", "+")), (engine) -> awaitHandled("route", BACKLOG));
	}

	@Test
	void backlogOfAMissingRouteStaysUntilItReturns() {
		leaveBacklog(paused("gone", "a"), route("peer", "a"));
		run(application(route("peer", "a"), route("one", "a"), route("other", "a")), (engine) -> {
			awaitProblem(engine, Reason.INBOX_STRANDED, BACKLOG + " messages for route 'gone'");
			publish("a", BACKLOG, BACKLOG + 1);
			awaitHandled("peer", BACKLOG + 1);
			await().until(() -> List.of(BACKLOG).equals(this.handled.get("one")));
		});
		run(application(route("gone", "a")), (engine) -> {
			awaitHandled("gone", BACKLOG);
			await().until(() -> engine.session().state() == SessionState.ACTIVE);
		});
	}

	@Test
	void operatorTurnsTheBacklogOfAMissingRouteIntoDeadLetters() {
		leaveBacklog(paused("gone", "a"));
		run(application(route("other", "b")), (engine) -> {
			awaitProblem(engine, Reason.INBOX_STRANDED, "'gone'");
			assertThat(engine.router().deadLetterBacklog("gone").join()).isEqualTo(BACKLOG);
			assertThat(engine.router().statistics().deadLetterCount("gone", DeadLetterOutcome.WRITTEN))
				.isEqualTo(BACKLOG);
			awaitEmpty(engine);
			await().until(() -> engine.session().state() == SessionState.ACTIVE);
		});
	}

	@Test
	void routeThatReplacesAnotherAtRunTimeInheritsItsBacklog() {
		// Half the usual backlog, since Mosquitto queues a copy for each of the two
		// filters, and only 1,000 in all.
		int backlog = BACKLOG / 2;
		run(application(), (engine) -> {
			MqttRouteRegistry registry = engine.parts().registry();
			registry.register(paused("old", "a").build()).join();
			registry.register(route("other", "a/#").build()).join();
			publish("a", 0, backlog);
			awaitBacklog(engine, "old", backlog);
			registry.unregister("old").join();
			registry.register(route("new", "a").build()).join();
			publish("a", backlog, backlog + 10);
			awaitHandled("new", backlog + 10);
		});
	}

	@Test
	void routeRegisteredAtRunTimeHasTheGraceWindowToReturnBeforeAnotherInherits() {
		run(application(), (engine) -> {
			engine.parts().registry().register(paused("late", "a").build()).join();
			publish("a", 0, 20);
			awaitBacklog(engine, "late", 20);
		});
		run(application(route("new", "a")).withPropertyValues("gobridge.mqtt.router.unmatched-grace=1h"), (engine) -> {
			engine.parts().registry().register(route("late", "a").build()).join();
			publish("a", 20, 21);
			awaitHandled("late", 21);
			await().until(() -> List.of(20).equals(this.handled.get("new")));
		});
	}

	@Test
	void coveredMessagesWaitInTheInboxAndReachTheirRouteInOrder() {
		ApplicationContextRunner application = application(route("alarms", "alarm"))
			.withPropertyValues("gobridge.mqtt.subscriptions[0].filter=" + topic("late/#"));
		run(application, (engine) -> {
			publish("late/a", 0, BACKLOG);
			publish("late/b", 0, 5);
			publish("alarm", 0, 1);
			awaitHandled("alarms", 1);
			awaitProblem(engine, Reason.MESSAGES_WAIT, (BACKLOG + 5) + " messages");
			await().until(() -> engine.router().statistics().count(Event.COVERED_RETAINED) == BACKLOG + 5);
			assertThat(engine.router().snapshot().unsettled()).isZero();
		});
		run(application, (engine) -> {
			engine.parts().registry().register(route("late", "late/a").build()).join();
			await().until(() -> engine.router().snapshot().pending() == 5);
			awaitHandled("late", BACKLOG);
		});
	}

	@Test
	void wantedMessageWhoseFilterIsRemovedBecomesADeadLetter() {
		run(application().withPropertyValues("gobridge.mqtt.subscriptions[0].filter=" + topic("a")), (engine) -> {
			publish("a", 0, 20);
			await().until(() -> engine.router().inbox().unrouted() == 20);
		});
		run(application(route("other", "b")), (engine) -> {
			await().until(() -> engine.router()
				.statistics()
				.deadLetterCount(RouterStatistics.NO_ROUTE, DeadLetterOutcome.WRITTEN) == 20);
			awaitEmpty(engine);
			assertThat(engine.router().statistics().count(Event.UNMATCHED_DROPPED)).isZero();
		});
	}

	@Test
	void oversizedMessageHoldsUpNoRouteWhileTheDeadLetterStoreIsDown() {
		AtomicBoolean down = new AtomicBoolean(true);
		List<DeadLetter> letters = new CopyOnWriteArrayList<>();
		DeadLetterStore store = mock();
		given(store.probe()).willReturn(new CompletableFuture<>());
		given(store.write(any())).willAnswer((call) -> (!down.get() && letters.add(call.getArgument(0)))
				? CompletableFuture.completedFuture(null) : CompletableFuture.failedFuture(new ConnectException()));
		ApplicationContextRunner application = application(route("route", "a"))
			.withBean(DeadLetterStore.class, () -> store)
			.withPropertyValues("gobridge.mqtt.session.max-payload-size=1KB");
		run(application, (engine) -> {
			publisher.publish(topic("a"), 1, new byte[2000]);
			publish("a", 0, BACKLOG);
			awaitHandled("route", BACKLOG);
		});
		down.set(false);
		run(application, (engine) -> awaitEmpty(engine));
		assertThat(letters).singleElement()
			.extracting((letter) -> letter.metadata().code(), (letter) -> letter.metadata().payloadSize(),
					(letter) -> letter.delivery().topic())
			.containsExactly(DeadLetterCode.OVER_LIMIT, 2000, topic("a"));
	}

	@Test
	void switchedOffInboxIsDrainedBeforeLiveMessagesAndThenBypassed() {
		leaveBacklog(paused("route", "a"));
		run(application(paused("route", "a")).withPropertyValues("gobridge.mqtt.inbox.enabled=false"), (engine) -> {
			MqttRouteRegistry registry = engine.parts().registry();
			publish("a", BACKLOG, BACKLOG + 10);
			registry.resume("route").join();
			awaitHandled("route", BACKLOG + 10);
			awaitEmpty(engine);
			registry.pause("route").join();
			publish("a", BACKLOG + 10, BACKLOG + 11);
			await().until(() -> engine.router().watch().activities().get("route").queued() == 1);
			assertThat(engine.router().snapshot().unsettled()).isOne();
		});
		run(application(route("route", "a")).withPropertyValues("gobridge.mqtt.inbox.enabled=false"), (engine) -> {
			awaitHandled("route", BACKLOG + 11);
			assertThat(engine.router().inbox()).isNull();
		});
	}

	@Test
	void inboxOfARenamedSessionIsReportedAndThenImported() {
		leaveBacklog(paused("route", "a"));
		ApplicationContextRunner renamed = declaring(route("route", "a").session("plant")).withPropertyValues(
				"gobridge.mqtt.sessions.plant.url=" + broker.url(),
				"gobridge.mqtt.sessions.plant.client-id=" + this.id);
		run(renamed, (engine) -> awaitProblem(engine, Reason.INBOX_STRANDED,
				"add 'default' to gobridge.mqtt.sessions.plant.store.import-from"));
		run(renamed.withPropertyValues("gobridge.mqtt.sessions.plant.store.import-from=default"),
				(engine) -> awaitHandled("route", BACKLOG));
		run(renamed, (engine) -> await().until(() -> engine.session().state() == SessionState.ACTIVE));
		awaitHandled("route", BACKLOG);
	}

	@Test
	void orderlyStopDoesNotWaitForTheBacklogAndRepeatsNothing() {
		leaveBacklog(paused("route", "a"));
		CompletableFuture<SessionEngine> running = new CompletableFuture<>();
		run(application(route("route", "a").handler((delivery) -> {
			record("route", delivery);
			if (this.handled.get("route").size() == 10) {
				await().until(() -> running.join().session().isStopping());
			}
		})), (engine) -> {
			running.complete(engine);
			awaitHandled("route", 10);
		});
		assertThat(this.handled.get("route")).hasSizeLessThan(BACKLOG);
		run(application(route("route", "a")), (engine) -> awaitHandled("route", BACKLOG));
	}

	@Test
	void messageThatExpiresInTheInboxIsCountedAndNotHandled() {
		run(application(paused("route", "a")), (engine) -> {
			publisher.publish(topic("a"), 1, "7".getBytes(StandardCharsets.UTF_8),
					(message) -> message.messageExpiryInterval(2));
			publisher.publish(topic("a"), 1, "0".getBytes(StandardCharsets.UTF_8),
					(message) -> message.messageExpiryInterval(600));
			awaitBacklog(engine, "route", 2);
			Instant expired = engine.router().inbox().routes().get("route").oldest().plusMillis(2001);
			await().until(() -> Instant.now().isAfter(expired));
			engine.parts().registry().resume("route").join();
			awaitHandled("route", 1);
			assertThat(engine.parts().registry().routes("default").get(0).expired()).isOne();
		});
	}

	private void leaveBacklog(MqttRouteDefinitionBuilder... routes) {
		run(application(routes), (engine) -> {
			publish("a", 0, BACKLOG);
			awaitBacklog(engine, routes[0].build().id(), BACKLOG);
			if (routes.length > 1) {
				awaitHandled(routes[1].build().id(), BACKLOG);
			}
		});
	}

	private ApplicationContextRunner application(MqttRouteDefinitionBuilder... routes) {
		return declaring(routes).withPropertyValues("gobridge.mqtt.url=" + broker.url(),
				"gobridge.mqtt.client-id=" + this.id);
	}

	/**
	 * Returns an application that declares the routes at startup, as if they were
	 * {@code @MqttRoute} methods.
	 */
	private ApplicationContextRunner declaring(MqttRouteDefinitionBuilder... routes) {
		return TestApplication.runner()
			.withInitializer((context) -> ((GenericApplicationContext) context).registerBean(
					SmartInitializingSingleton.class,
					() -> () -> Stream.of(routes)
						.forEach((route) -> context.getBean(DefaultMqttRouteRegistry.class).declare(route.build()))))
			.withPropertyValues("gobridge.mqtt.inbox.enabled=true", "gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.router.unmatched-grace=300ms");
	}

	private static void run(ApplicationContextRunner application, Consumer<SessionEngine> test) {
		application.run((context) -> {
			SessionEngine engine = context.getBean(SessionEngines.class).all().iterator().next();
			engine.applicationReady();
			await().until(() -> Set.of(SessionState.ACTIVE, SessionState.DEGRADED).contains(engine.session().state()));
			test.accept(engine);
		});
	}

	private MqttRouteDefinitionBuilder route(String id, String topic) {
		return MqttRouteDefinition.builder(id).topic(topic(topic)).handler((delivery) -> record(id, delivery));
	}

	private MqttRouteDefinitionBuilder paused(String id, String topic) {
		return route(id, topic).autoStartup(false);
	}

	private void record(String route, MqttDelivery delivery) {
		this.handled.computeIfAbsent(route, (absent) -> new CopyOnWriteArrayList<>())
			.add(Integer.valueOf(new String(delivery.payload(), StandardCharsets.UTF_8)));
	}

	private String topic(String name) {
		return this.id + "/" + name;
	}

	private void publish(String topic, int from, int to) {
		IntStream.range(from, to)
			.mapToObj((number) -> publisher.publishAsync(topic(topic), 1,
					Integer.toString(number).getBytes(StandardCharsets.UTF_8), (message) -> {
					}))
			.toList()
			.forEach(CompletableFuture::join);
	}

	private void awaitHandled(String route, int count) {
		await().until(() -> this.handled.getOrDefault(route, List.of()).size() >= count);
		assertThat(this.handled.get(route)).isEqualTo(IntStream.range(0, count).boxed().toList());
	}

	private static void awaitBacklog(SessionEngine engine, String route, int messages) {
		await().until(() -> engine.router().inbox().routes().get(route),
				(backlog) -> backlog != null && backlog.messages() == messages);
	}

	private static void awaitEmpty(SessionEngine engine) {
		await().until(() -> engine.router().inbox(), (inbox) -> inbox.routes().isEmpty() && inbox.unrouted() == 0);
	}

	private static void awaitProblem(SessionEngine engine, Reason reason, String text) {
		await().untilAsserted(() -> assertThat(Stream.concat(engine.degradations().current().stream(),
				engine.router().problems().stream().map(Problem::show)))
			.anyMatch((problem) -> problem.reason() == reason && problem.text().contains(text)));
		assertThat(engine.session().state()).isEqualTo(SessionState.DEGRADED);
	}

}
