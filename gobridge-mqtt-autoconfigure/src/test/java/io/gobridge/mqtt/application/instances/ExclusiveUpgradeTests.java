package io.gobridge.mqtt.application.instances;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.application.replicas.EngineVersion;
import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import org.springframework.beans.factory.annotation.Value;

import static org.assertj.core.api.Assertions.assertThat;

/** Upgrades an exclusive session of the last release. */
@Tag("slow")
@Timeout(600)
@EnabledIfMosquitto
@EnabledIfPostgreSql
@EnabledIfSystemProperty(named = "test.release", matches = "1f792a52")
class ExclusiveUpgradeTests extends ExclusiveFixture {

	@Test
	void whatTheReleaseHasStoredCarriesOver() {
		try (TcpTap tap = TcpTap.to(this.broker.port())) {
			TestApplication application = application(Orders.class).mqtt("url=" + tap.url(),
					"route.retry.max-retries=0", "publish.outbox.store=jdbc", "shutdown.drain-timeout=1s",
					"route.retry-later.initial-interval=1s", "route.retry-later.multiplier=1",
					"route.retry-later.max-retries=1000");
			this.device.subscribe("reports", 1);
			storeWithTheRelease(application, tap);
			this.device.publish("strokes/1", 1, "at the broker");

			try (RunningApplication upgraded = application.properties("orders.fail=false").start().awaitActive()) {
				eventually().until(() -> this.device.count() == 1);
				eventually().until(() -> upgraded.bean(Orders.class).handled.contains("retried"));
				assertThat(upgraded.bean(MqttDeadLetters.class).count()).isOne();

				eventually().until(() -> upgraded.engine().router().backlog() == 2);
				assertThat(upgraded.bean(PressLine.class).handled).isEmpty();
				upgraded.engine().parts().pauses().resume("strokes").join();
				eventually().until(upgraded.bean(PressLine.class)::handled,
						List.of("in the inbox", "at the broker")::equals);
				assertThat(upgraded.session().snapshot().sessionsLost()).isZero();
				assertThat(upgraded.problems()).isEmpty();
			}
		}
	}

	@Test
	void aConfiguredAndAProvidedSessionPassThroughARollingUpdateAndItsRollback() {
		TestApplication application = application(Site.class);
		try (ChildProcess release = application.fork(EngineVersion.RELEASE.jvm()).awaitAnswer("state", "ACTIVE")) {
			eventually().until(() -> {
				this.device.publish("site", 1, "before");
				return release.ask("handled").contains("before");
			});
			try (RunningApplication upgraded = application.start().awaitState(SessionState.STANDBY)) {
				release.terminate();
				release.awaitExit();
				this.device.publish("site", 1, "updated");
				this.device.publish("strokes/1", 1, "updated");
				eventually().until(() -> upgraded.bean(Site.class).handled.contains("updated"));
				eventually().until(upgraded.bean(PressLine.class)::handled, List.of("updated")::equals);
				rollBack(application, upgraded);
			}
		}
	}

	private void rollBack(TestApplication application, RunningApplication upgraded) {
		try (ChildProcess release = application.fork(EngineVersion.RELEASE.jvm()).awaitAnswer("state", "STANDBY")) {
			upgraded.context().close();
			this.device.publish("site", 1, "rolled back");
			this.device.publish("strokes/1", 1, "rolled back");
			eventually().until(() -> release.ask("handled").contains("rolled back"));
			release.awaitAnswer("strokes", "[rolled back]");
		}
	}

	/**
	 * Leaves a ledger, a dead letter, a retry, a pause, a backlog and a publish in the
	 * outbox.
	 */
	private void storeWithTheRelease(TestApplication application, TcpTap tap) {
		try (ChildProcess release = application.fork(EngineVersion.RELEASE.jvm()).awaitAnswer("state", "ACTIVE")) {
			this.device.publish("strokes/1", 1, "bad");
			this.device.publish("orders", 1, "retried");
			eventually().until(() -> rows("GOBRIDGE_DEAD_LETTER") == 1 && rows("GOBRIDGE_RETRY") == 1);
			release.ask("pause");
			this.device.publish("strokes/1", 1, "in the inbox");
			eventually().until(() -> tap.packets(TcpTap.Direction.TO_BROKER)
				.stream()
				.filter((packet) -> packet.type() == PacketType.PUBACK)
				.count() == 3);
			tap.refuse();
			tap.cutAll();
			release.ask("report");
			release.terminate();
			release.awaitExit();
		}
		assertThat(this.device.count()).isZero();
		tap.welcome();
	}

	static class Site implements MqttTopologyProvider, ChildApplication.Answers {

		final Set<String> handled = ConcurrentHashMap.newKeySet();

		@Value("${gobridge.mqtt.url}")
		private String url;

		@Override
		public void provide(MqttTopology topology) {
			topology.session("site", (keys) -> keys.putAll(Map.of("url", this.url, "client-id", "site")));
			topology.route("site",
					(route) -> route.session("site")
						.topic("site")
						.handler(String.class, (text, context) -> this.handled.add(text)));
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			return question.equals("strokes") ? application.bean(PressLine.class).handled() : this.handled;
		}

	}

	static class Orders implements ChildApplication.Answers {

		final Set<String> handled = ConcurrentHashMap.newKeySet();

		@Value("${orders.fail:true}")
		private boolean fails;

		@MqttRoute(id = "orders", topic = "orders", onFailure = OnFailure.RETRY_LATER)
		void order(String order) {
			if (this.fails) {
				throw new IllegalStateException("Not yet");
			}
			this.handled.add(order);
		}

		@Override
		public Object answer(RunningApplication application, String question) {
			MqttSessionParts parts = application.engine().parts();
			switch (question) {
				case "pause" -> parts.pauses().pausePersistently(parts.registry().find("strokes")).join();
				default -> application.template().publishDurably("reports", "1").stored().join();
			}
			return true;
		}

	}

}
