package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.engine.EmptyingSettings;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.session.SessionMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.gobridge.mqtt.autoconfigure.PresetTests.bind;
import static io.gobridge.mqtt.autoconfigure.PresetTests.map;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the Receive Maximum that a session announces, and the route window: how many
 * messages a route takes from the inbox at a time.
 */
class ReceiveMaximumTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			preset=resilient                               | 60000 | 192
			preset=replicated                              | 60000 | 192
			inbox.enabled=true                             | 60000 | 192
			preset=resilient inbox.route-window=500        | 60000 | 500
			preset=none                                    | 192   | 192
			preset=resilient inbox.enabled=false           | 192   | 192
			preset=resilient session.mode=ephemeral        | 192   | 192
			preset=resilient session.receive-maximum=192   | 192   | 192
			preset=resilient session.receive-maximum=60000 | 60000 | 60000
			preset=replicated session.receive-maximum=500  | 500   | 192
			""")
	void onlyADurableSessionWithAnInboxIsWideByDefault(String keys, int announced, int routeWindow) {
		assertWindows(map(bind(keys.split(" "))), announced, routeWindow);
	}

	@ParameterizedTest
	@CsvSource({ "resilient, 192, 192", "resilient, 500, 500", "resilient, 60000, 60000", "replicated, 500, 192" })
	void aCustomizerWinsEvenWithADefaultValue(String preset, int value, int routeWindow) {
		assertWindows(map(bind("preset=" + preset), (name, session) -> session.receiveMaximum(value)), value,
				routeWindow);
	}

	@Test
	void theDefaultFollowsTheModeThatACustomizerSets() {
		assertWindows(map(bind("preset=resilient"), (name, session) -> session.mode(SessionMode.EPHEMERAL)), 192, 192);
	}

	@Test
	void aNamedSessionInheritsTheKeyButNotTheDefault() {
		assertWindows(map(bind("preset=resilient", "sessions.a.preset=none").connection("a")), 192, 192);
		assertWindows(map(bind("sessions.a.preset=resilient").connection("a")), 60_000, 192);
		assertWindows(map(bind("session.receive-maximum=192", "sessions.a.preset=resilient").connection("a")), 192,
				192);
	}

	@Test
	void aRetiredSessionHasNoInboxAndKeepsTheNarrowWindow() {
		assertThat(EmptyingSettings.connection(map(bind("preset=resilient")), "old").build().receiveMaximum())
			.isEqualTo(192);
	}

	private static void assertWindows(EngineSettings settings, int announced, int routeWindow) {
		assertThat(settings.session().receiveMaximum()).isEqualTo(announced);
		assertThat(settings.router().receiveMaximum()).isEqualTo(announced);
		assertThat(settings.router().routeWindow().least()).isEqualTo(routeWindow);
	}

}
