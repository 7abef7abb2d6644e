package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.Collections;

import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.broker.Ports;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ReconnectSettings;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the times in a provided session's map cannot harm the application. */
class SessionTimesTests extends SiteFixture {

	private final String url = this.broker.url();

	@Test
	void reconnectDelaysBelowASecondAreRaisedAndLongerOnesStay() {
		site("eager", this.url, "reconnect.initial-delay", "1ms", "reconnect.max-delay", "1ms");
		site("calm", this.url, "reconnect.initial-delay", "2s");
		RunningTopology instance = subscribed(start("reconnect.initial-delay=3s"), "eager", "calm");
		assertThat(reconnect(instance, "eager").initialDelay()).hasSeconds(1);
		assertThat(reconnect(instance, "eager").maxDelayInOutage()).hasSeconds(1);
		assertThat(reconnect(instance, "calm")).isEqualTo(new ReconnectSettings(Duration.ofSeconds(2), null, 2));
	}

	@Test
	void aShorterReconnectDelayOfTheApplicationLowersTheFloor() {
		site("eager", this.url, "reconnect.initial-delay", "1ms");
		site("plain", this.url);
		RunningTopology instance = subscribed(start("reconnect.initial-delay=50ms"), "eager", "plain");
		assertThat(reconnect(instance, "eager").initialDelay()).hasMillis(50);
		assertThat(reconnect(instance, "plain").initialDelay()).hasMillis(50);
	}

	@Test
	void aLongListOfAddressesRaisesTheReconnectDelay() {
		site("long", String.join(",", Collections.nCopies(500, this.url)), "cluster-id", "long");
		site("usual", String.join(",", Collections.nCopies(5, this.url)), "cluster-id", "usual");
		RunningTopology instance = subscribed(start(), "long", "usual");
		assertThat(reconnect(instance, "long").initialDelay()).hasSeconds(100);
		assertThat(reconnect(instance, "usual")).isEqualTo(ReconnectSettings.DEFAULT);
	}

	@Test
	void hugeTimesBreakNeitherHealthNorTheAttemptsToConnect() {
		String closed = "mqtt://127.0.0.1:" + Ports.free();
		String huge = Long.MAX_VALUE + "s";
		site("a", closed, "session.connect-timeout", huge);
		site("b", closed, "reconnect.initial-delay", huge);
		site("c", closed, "reconnect.max-delay", huge);
		RunningTopology instance = subscribed(start());
		assertThat(sessions(instance)).hasSize(3);
		instance.bean(SessionEngines.class).all().forEach((engine) -> {
			await().until(() -> engine.session().snapshot().lastError() != null);
			assertThat(new MqttSessionHealthIndicator(engine.parts(), SessionClock.SYSTEM).health().getStatus())
				.hasToString("DEGRADED");
			assertThat(engine.session().snapshot().lastError()).contains("Nothing accepts connections");
		});
	}

	private static ReconnectSettings reconnect(RunningTopology instance, String name) {
		return instance.bean(SessionEngines.class).session(name).settings().reconnect();
	}

}
