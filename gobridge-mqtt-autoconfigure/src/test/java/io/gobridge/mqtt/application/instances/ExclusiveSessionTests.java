package io.gobridge.mqtt.application.instances;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.IntStream;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests where an exclusive session keeps its messages, and how it connects. */
@Tag("slow")
@Timeout(600)
@EnabledIfMosquitto
@EnabledIfPostgreSql
class ExclusiveSessionTests extends ExclusiveFixture {

	private static final int BURST = 3000;

	@Test
	@Tag("promise")
	void aBurstBeyondTheBrokersQueueSurvivesABlockedHandlerAndATakeover() {
		TestApplication application = application().mqtt("shutdown.drain-timeout=1s");
		try (RunningApplication first = application.start().awaitActive();
				RunningApplication second = application.start().awaitState(SessionState.STANDBY)) {
			first.bean(PressLine.class).gate = new CompletableFuture<>();
			List<String> burst = IntStream.range(0, BURST).mapToObj(Integer::toString).toList();
			burst.forEach((stroke) -> this.device.publish("strokes/1", 1, stroke));
			eventually().until(() -> first.engine().router().backlog() == BURST);

			first.context().close();

			eventually().until(() -> Set.copyOf(second.bean(PressLine.class).handled).size() == BURST);
			assertThat(second.bean(PressLine.class).handled().stream().distinct().toList()).isEqualTo(burst);
			assertThat(this.store).isEmptyDirectory();
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void anApplicationThatStillHasTheFormerLockRuns(CapturedOutput output) {
		TestApplication application = PressLine.withTheFormerLock(application(), this.database);
		try (RunningApplication first = application.start().awaitActive();
				RunningApplication second = application.start().awaitState(SessionState.STANDBY)) {
			PressLine leader = first.bean(PressLine.class);
			this.device.publish("strokes/1", 1, "first");
			eventually().until(() -> leader.handled.contains("first"));
			assertThat(rows("INT_LOCK")).isZero();

			first.context().close();
			this.device.publish("strokes/1", 1, "second");

			eventually().until(() -> second.bean(PressLine.class).handled.contains("second"));
			assertThat(output).contains("gobridge.mqtt.inbox.enabled=false does not switch off the inbox");
		}
	}

	@Test
	void onlyTheLeaderConnectsAndItPublishesOverThatConnection() {
		try (TcpTap tap = TcpTap.to(this.broker.port())) {
			TestApplication application = application().mqtt("url=" + tap.url());
			try (RunningApplication leader = application.start().awaitActive();
					RunningApplication standby = application.start().awaitState(SessionState.STANDBY)) {
				leader.template().publish("strokes/1", "own").join();
				eventually().until(() -> leader.bean(PressLine.class).handled.contains("own"));
				eventually().until(standby::isReady);
				assertThat(tap.connectionCount()).isOne();
			}
		}
	}

	@Test
	void aStandbyPublishesOverASecondConnectionIfAsked() {
		TestApplication application = application().mqtt("publish.own-connection=true");
		try (RunningApplication leader = application.start().awaitActive();
				RunningApplication standby = application.start().awaitState(SessionState.STANDBY)) {
			standby.template().publish("strokes/1", "from the standby").join();
			eventually().until(() -> leader.bean(PressLine.class).handled.contains("from the standby"));
		}
	}

	@Test
	void theLedgerAndTheDeadLettersAreInTheDatabase() {
		makeDeadLetter(application());
		assertThat(rows("GOBRIDGE_DEAD_LETTER")).isOne();
		assertThat(rows("GOBRIDGE_LEDGER_FILTER")).isOne();
		assertThat(this.store).isEmptyDirectory();
	}

	@Test
	void storeBeansReplaceTheDatabaseForTheLedgerAndTheDeadLetters() {
		try (EmbeddedStore own = new EmbeddedStore(this.store.resolve("own"))) {
			makeDeadLetter(application().bean(SubscriptionLedger.class, new EmbeddedSubscriptionLedger(own))
				.bean(DeadLetterStore.class, new EmbeddedDeadLetterStore(own, 10, "gobridge.mqtt.")));
		}
		assertThat(rows("GOBRIDGE_DEAD_LETTER")).isZero();
		assertThat(rows("GOBRIDGE_LEDGER_FILTER")).isZero();
		assertThat(rows("GOBRIDGE_SESSION_LEASE")).isOne();
	}

	/** An exclusive session of cf3a79a6 kept those there that its store had refused. */
	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void deadLettersInTheStoreDirectoryAreReportedAndCanBeImported(CapturedOutput output) {
		makeDeadLetter(application().mqtt("session.mode=persistent", "preset=none", "ledger.store=jdbc"));
		try (RunningApplication exclusive = application().start()) {
			exclusive.awaitActive();
			eventually()
				.until(() -> output.getAll().contains("add 'press-line/default' to gobridge.mqtt.store.import-from"));
		}
		try (RunningApplication importing = application().mqtt("store.import-from=press-line/default").start()) {
			assertThat(importing.awaitActive().bean(MqttDeadLetters.class).count()).isOne();
			assertThat(rows("GOBRIDGE_DEAD_LETTER")).isOne();
		}
	}

	private void makeDeadLetter(TestApplication application) {
		try (RunningApplication running = application.mqtt("route.retry.max-retries=0").start().awaitActive()) {
			this.device.publish("strokes/1", 1, "bad");
			eventually().until(() -> running.bean(MqttDeadLetters.class).count() == 1);
		}
	}

	@Test
	void namedAndProvidedSessionsHandTheirBacklogsOver() {
		TestApplication application = application().mqtt("sessions.named.url=" + this.broker.url());
		Set<String> handled = ConcurrentHashMap.newKeySet();
		application.bean(MqttTopologyProvider.class, (topology) -> {
			topology.session("site", this::connect);
			for (String session : List.of("named", "site")) {
				topology.route(session,
						(route) -> route.session(session)
							.topic(session)
							.handler(String.class, (text, context) -> handled.add(text)));
			}
		});
		try (RunningApplication first = application.start()) {
			for (String session : List.of("named", "site")) {
				SessionEngine engine = eventually().ignoreExceptions()
					.until(() -> first.bean(SessionEngines.class).get(session),
							(each) -> each.reconciler()
								.snapshot()
								.subscriptions()
								.stream()
								.anyMatch((filter) -> filter.grantedQos() != null));
				first.bean(MqttRouteRegistry.class).pause(session).join();
				this.device.publish(session, 1, session);
				eventually().until(() -> engine.router().backlog() == 1);
			}
			try (RunningApplication second = application.start().awaitState(SessionState.STANDBY)) {
				assertThat(handled).isEmpty();
				first.context().close();
				eventually().until(() -> handled.equals(Set.of("named", "site")));
				second.awaitActive();
			}
		}
	}

	@Test
	void aProvidedSessionCanBeErased() {
		Set<String> sites = new CopyOnWriteArraySet<>(Set.of("site"));
		TestApplication application = application().bean(MqttTopologyProvider.class,
				(topology) -> sites.forEach((site) -> topology.session(site, this::connect)));
		try (RunningApplication running = application.start()) {
			eventually().until(() -> rows("GOBRIDGE_SESSION_LEASE") == 2);
			sites.clear();
			MqttTopologyManager manager = running.bean(MqttTopologyManager.class);
			manager.refresh().join();
			manager.erase("site").join();
			assertThat(rows("GOBRIDGE_SESSION_LEASE")).isOne();
		}
	}

	private void connect(Map<String, Object> keys) {
		keys.putAll(Map.of("url", this.broker.url(), "client-id", "site"));
	}

}
