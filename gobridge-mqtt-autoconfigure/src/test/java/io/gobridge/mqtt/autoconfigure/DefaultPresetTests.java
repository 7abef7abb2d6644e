package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.engine.OnLocked;
import io.gobridge.mqtt.session.SessionMode;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.autoconfigure.PresetTests.bind;
import static io.gobridge.mqtt.autoconfigure.PresetTests.map;
import static org.assertj.core.api.Assertions.assertThat;

/** The settings of a session that names no preset. */
class DefaultPresetTests {

	private static final PresetKeys NONE = PresetKeys.of(bind("preset=none"));

	private static final PresetKeys RESILIENT = PresetKeys.of(bind("preset=resilient"));

	@Test
	void aDurableSessionIsResilient() {
		assertThat(map(bind())).usingRecursiveComparison().isEqualTo(map(bind("preset=resilient")));
		assertThat(PresetKeys.of(bind("sessions.a.url=mqtt://localhost").connection("a"))).isEqualTo(RESILIENT);
	}

	@Test
	void aPropertyThatIsSetWins() {
		assertThat(PresetKeys.of(bind("inbox.enabled=false")))
			.isEqualTo(new PresetKeys(false, 1, false, OnLocked.WAIT, true));
		assertThat(PresetKeys.of(bind("route.isolate-failures=false", "store.on-locked=fail")))
			.isEqualTo(new PresetKeys(true, 0, false, OnLocked.FAIL, true));
	}

	@Test
	void anEphemeralSessionHasNoInboxUnlessItAsks() {
		assertThat(PresetKeys.of(bind("session.mode=ephemeral"))).isEqualTo(NONE);
		assertThat(PresetKeys.of(bind("session.mode=ephemeral", "inbox.enabled=true")).inbox()).isTrue();
		assertThat(PresetKeys.of(bind("session.mode=ephemeral", "preset=resilient"))).isEqualTo(RESILIENT);
	}

	@Test
	void theModeThatACustomizerSetsChoosesTheDefault() {
		assertThat(map(bind(), (name, session) -> session.mode(SessionMode.EPHEMERAL)).router().inbox())
			.isEqualTo(map(bind("session.mode=ephemeral")).router().inbox());
		assertThat(map(bind(), (name, session) -> session.mode(SessionMode.EPHEMERAL)).stores().onLocked())
			.isEqualTo(OnLocked.FAIL);
	}

	@Test
	void aNamedSessionGetsTheDefaultOfItsOwnMode() {
		MqttProperties durable = bind("sessions.live.session.mode=ephemeral");
		assertThat(PresetKeys.of(durable.connection("live"))).isEqualTo(NONE);
		MqttProperties ephemeral = bind("session.mode=ephemeral", "sessions.orders.session.mode=persistent");
		assertThat(PresetKeys.of(ephemeral.connection("orders"))).isEqualTo(RESILIENT);
	}

}
