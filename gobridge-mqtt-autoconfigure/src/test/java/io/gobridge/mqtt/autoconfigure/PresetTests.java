package io.gobridge.mqtt.autoconfigure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.autoconfigure.properties.ProvidedKeys;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.OnLocked;
import io.gobridge.mqtt.router.support.RouteWindow;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.SessionMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/**
 * Tests the settings that each {@code gobridge.mqtt.preset} implies. A released preset
 * must never change.
 */
class PresetTests {

	private static final PresetKeys NONE = new PresetKeys(false, 1, false, OnLocked.FAIL, false);

	/** Only a window that is not set can grow, so no key spells that out. */
	private static final String WINDOW_LIMIT = "router.inbox.routeWindow.most";

	private static final PresetKeys RESILIENT = new PresetKeys(true, 0, true, OnLocked.WAIT, true);

	@Test
	void noneHasNoInboxUnlessItIsSwitchedOn() {
		assertThat(PresetKeys.of(bind("preset=none"))).isEqualTo(NONE);
		assertThat(map(bind("preset=none", "inbox.enabled=true")).router().inbox()).isEqualTo(
				new RouterSettings.Inbox(true, 1 << 30, false, 1, false, false, RouteWindow.atLeast(192), null, null));
	}

	@Test
	void reachesTheEngineAsSingleKeys() {
		MqttProperties properties = bind("preset=resilient");
		assertThat(PresetKeys.of(properties)).isEqualTo(RESILIENT);
		EngineSettings settings = map(properties);
		assertThat(settings.router().inbox()).isEqualTo(
				new RouterSettings.Inbox(true, 1 << 30, false, 0, true, false, RouteWindow.atLeast(192), null, null));
		assertThat(settings.router().outages().http()).isTrue();
		assertThat(settings.stores().onLocked()).isEqualTo(OnLocked.WAIT);
	}

	/** Also fails if a preset starts to set a key that its release did not set. */
	@ParameterizedTest
	@CsvSource({ "resilient, 1f792a52/preset.txt", "replicated, 1f792a52/preset-replicated.txt" })
	void equalsTheKeysOfItsRelease(String name, String file) throws IOException {
		MqttProperties spelledOut = bind(Stream
			.concat(Stream.of("preset=none"), Files.readAllLines(Path.of("src/test/resources/baseline", file)).stream())
			.filter((line) -> !line.startsWith("#"))
			.toArray(String[]::new));
		MqttProperties preset = bind("preset=" + name);
		assertThat(PresetKeys.of(preset)).isEqualTo(PresetKeys.of(spelledOut));
		assertThat(ReplicaKeys.of(preset)).isEqualTo(ReplicaKeys.of(spelledOut));
		assertThat(map(preset)).usingRecursiveComparison().ignoringFields(WINDOW_LIMIT).isEqualTo(map(spelledOut));
	}

	@Test
	void aKeyThatIsSetWinsEvenWithItsDefaultValue() {
		assertThat(PresetKeys.of(bind("preset=resilient", "inbox.min-qos=1", "route.isolate-failures=false",
				"store.on-locked=fail", "route.http-outages=false")))
			.isEqualTo(new PresetKeys(true, 1, false, OnLocked.FAIL, false));
	}

	@Test
	void namedSessionsInheritThePresetAndCanOptOut() {
		MqttProperties properties = bind("preset=resilient", "sessions.a.url=mqtt://localhost",
				"sessions.b.preset=none", "sessions.c.inbox.enabled=false");
		assertThat(PresetKeys.of(properties.connection("a"))).isEqualTo(RESILIENT);
		assertThat(PresetKeys.of(properties.connection("b"))).isEqualTo(NONE);
		assertThat(PresetKeys.of(properties.connection("c")))
			.isEqualTo(new PresetKeys(false, 1, false, OnLocked.WAIT, true));
	}

	@Test
	void anInheritedKeyWinsOverThePresetOfOneSession() {
		MqttProperties properties = bind("preset=none", "inbox.min-qos=1", "sessions.a.preset=resilient");
		assertThat(PresetKeys.of(properties)).isEqualTo(NONE);
		assertThat(PresetKeys.of(properties.connection("a")).minQos()).isOne();
		assertThat(PresetKeys.of(properties.connection("a")).isolateFailures()).isTrue();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			inbox.min-qos           | 0    | preset=resilient
			route.isolate-failures  | true | preset=resilient
			inbox.retention         | 24h  | preset=resilient
			inbox.min-qos           | 2    | Set it to 0
			inbox.min-qos           | -1   | Set it to 0
			""")
	void refusesAKeyThatCannotWork(String key, String value, String remedy) {
		MqttConfigurationException refused = catchThrowableOfType(MqttConfigurationException.class,
				() -> map(bind("preset=resilient", "inbox.enabled=false", key + "=" + value)));
		assertThat(refused.key()).isEqualTo("gobridge.mqtt." + key);
		assertThat(refused.action()).contains(remedy);
	}

	@ParameterizedTest
	@CsvSource({ "resilient", "replicated" })
	void aRetentionIsOffUnlessItIsSetAndPositive(String name) {
		String preset = "preset=" + name;
		assertThat(map(bind(preset)).router().inbox().retention()).isNull();
		assertThat(map(bind(preset, "inbox.retention=0s")).router().inbox().retention()).isNull();
		assertThat(map(bind(preset, "inbox.retention=24h")).router().inbox().retention()).hasHours(24);
		MqttConfigurationException refused = catchThrowableOfType(MqttConfigurationException.class,
				() -> map(bind(preset, "inbox.retention=-1h")));
		assertThat(refused.key()).isEqualTo("gobridge.mqtt.inbox.retention");
		assertThat(refused).hasMessageContaining("is negative");
	}

	@Test
	void aNamedSessionInheritsTheRetentionIfItHasAnInbox() {
		MqttProperties properties = bind("inbox.retention=24h", "sessions.a.url=mqtt://localhost",
				"sessions.b.preset=none", "sessions.c.inbox.retention=0s", "sessions.d.preset=none",
				"sessions.d.inbox.retention=1h");
		assertThat(InboxMapper.map(properties.connection("a"), SessionMode.PERSISTENT, false, 192).retention())
			.hasHours(24);
		assertThat(InboxMapper.map(properties.connection("b"), SessionMode.PERSISTENT, false, 192).retention())
			.isNull();
		assertThat(InboxMapper.map(properties.connection("c"), SessionMode.PERSISTENT, false, 192).retention())
			.isNull();
		assertThatException()
			.isThrownBy(() -> InboxMapper.map(properties.connection("d"), SessionMode.PERSISTENT, false, 192))
			.withMessageContaining("the session has no inbox");
	}

	@Test
	void aProvidedSessionInheritsTheRetentionUnlessItIsEphemeral() {
		MockEnvironment environment = new MockEnvironment().withProperty("gobridge.mqtt.inbox.retention", "24h");
		ConnectionProperties durable = ProvidedKeys.bind(Map.of(), environment);
		assertThat(InboxMapper.map(durable, SessionMode.PERSISTENT, false, 192).retention()).hasHours(24);
		ConnectionProperties ephemeral = ProvidedKeys.bind(Map.of("session.mode", "ephemeral"), environment);
		assertThat(InboxMapper.map(ephemeral, SessionMode.EPHEMERAL, false, 192).enabled()).isFalse();
	}

	@Test
	void anExclusiveSessionIsAReplicaWithoutASecondConnection() {
		EngineSettings replica = map(
				bind("preset=resilient", "inbox.store=jdbc", "ledger.store=jdbc", "dead-letter.store=jdbc"));
		EngineSettings exclusive = map(bind("session.mode=exclusive", "inbox.enabled=false"));
		assertThat(exclusive).usingRecursiveComparison()
			.ignoringFields("session.mode", "leaderRole")
			.isEqualTo(replica);
		assertThat(exclusive.ownConnection()).isFalse();
		assertThat(map(bind("preset=replicated", "session.mode=exclusive")).ownConnection()).isTrue();
	}

	@Test
	void replicatedEqualsItsSingleKeys() {
		MqttProperties spelledOut = bind("preset=resilient", "inbox.store=jdbc", "ledger.store=jdbc",
				"dead-letter.store=jdbc", "session.receive-maximum=60000", "inbox.route-window=192",
				"publish.own-connection=true", "route.transaction-idle-timeout=30s");
		MqttProperties preset = bind("preset=replicated");
		assertThat(PresetKeys.of(preset)).isEqualTo(RESILIENT);
		assertThat(ReplicaKeys.of(preset)).isEqualTo(ReplicaKeys.of(spelledOut));
		assertThat(map(preset)).usingRecursiveComparison().ignoringFields(WINDOW_LIMIT).isEqualTo(map(spelledOut));
		assertThat(map(preset).router().routeWindow()).isEqualTo(RouteWindow.atLeast(192));
		assertThat(map(preset).session().receiveMaximum()).isEqualTo(60_000);
	}

	@Test
	void aKeyThatIsSetWinsOverReplicated() {
		assertThat(ReplicaKeys
			.of(bind("preset=replicated", "inbox.store=embedded", "ledger.store=embedded", "dead-letter.store=embedded",
					"session.receive-maximum=192", "publish.own-connection=false", "route.transaction-idle-timeout=0")))
			.isEqualTo(ReplicaKeys.of(bind("session.receive-maximum=192")));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			session.mode=ephemeral   | preset              | preset=none
			inbox.enabled=false      | preset              | Remove inbox.enabled=false
			client-id-suffix=random  | client-id-suffix    | its own client-id
			session.clean-start=true | session.clean-start | Remove it
			session.no-local=true    | session.no-local    | publish.own-connection=false
			inbox.route-window=0     | inbox.route-window  | between 1 and
			""")
	void refusesWhatReplicasCannotDo(String setting, String key, String remedy) {
		MqttConfigurationException refused = catchThrowableOfType(MqttConfigurationException.class,
				() -> map(bind("preset=replicated", setting)));
		assertThat(refused.key()).isEqualTo("gobridge.mqtt." + key);
		assertThat(refused.action()).contains(remedy);
	}

	static MqttProperties bind(String... keys) {
		MockEnvironment environment = new MockEnvironment();
		TestPropertyValues.of(List.of(keys).stream().map("gobridge.mqtt."::concat)).applyTo(environment);
		return Binder.get(environment)
			.bindOrCreate("gobridge.mqtt", Bindable.of(MqttProperties.class),
					new SessionInheritance().apply(BindHandler.DEFAULT));
	}

	static EngineSettings map(ConnectionProperties session, MqttSessionCustomizer... customizers) {
		return new PropertiesMapper("default", session, "app").map(
				new PropertiesMqttConnectionDetails("default", session,
						new DefaultListableBeanFactory().getBeanProvider(SslBundles.class)),
				List.of(customizers), Runnable::run);
	}

}
