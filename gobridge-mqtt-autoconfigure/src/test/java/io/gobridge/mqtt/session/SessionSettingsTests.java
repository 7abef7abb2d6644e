package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/**
 * Tests for {@link SessionSettings}.
 */
class SessionSettingsTests {

	private static SessionSettings.Builder settings() {
		return SessionSettings.builder("default").clientId("me");
	}

	private static void assertRefused(UnaryOperator<SessionSettings.Builder> change, String message) {
		SessionSettings.Builder changed = change.apply(settings());
		assertThatIllegalArgumentException().isThrownBy(changed::build).withMessage(message);
	}

	@Test
	void defaultsAreThoseOfTheConfiguration() {
		SessionSettings settings = settings().build();
		assertThat(settings.mode()).isEqualTo(SessionMode.PERSISTENT);
		assertThat(settings.addresses()).containsExactly("mqtt://localhost:1883");
		assertThat(settings.expirySeconds()).isEqualTo(604800);
		assertThat(settings.receiveMaximum()).isEqualTo(192);
		assertThat(settings.maxPayloadSize()).isEqualTo(SessionDefaults.MAX_PAYLOAD_SIZE);
		assertThat(settings.keepAlive()).isEqualTo(Duration.ofSeconds(30));
		assertThat(settings.drainTimeout()).isEqualTo(Duration.ofSeconds(25));
	}

	@Test
	void durableSessionNeedsAClientIdentifier() {
		assertRefused((settings) -> settings.clientId(" "),
				"client-id is empty, but the broker knows a session in mode persistent by it. Set gobridge.mqtt.client-id to a name that no other client of the broker "
						+ "has, or spring.application.name, or gobridge.mqtt.session.mode=ephemeral.");
		assertThat(settings().mode(SessionMode.EPHEMERAL).clientId("").build().clientId()).isEmpty();
	}

	@Test
	void keyOfANamedSessionIsNamed() {
		assertThatIllegalArgumentException()
			.isThrownBy(SessionSettings.builder("plant").mode(SessionMode.EXCLUSIVE)::build)
			.withMessageContaining("Set gobridge.mqtt.sessions.plant.client-id to");
	}

	@Test
	void durableSessionNeedsAnExpiry() {
		assertRefused((settings) -> settings.expiry(Duration.ofMillis(999)),
				"session.expiry is PT0.999S, but in mode persistent the broker must keep the session for at least 1s. "
						+ "Set a longer time, or gobridge.mqtt.session.mode=ephemeral.");
		assertThat(settings().mode(SessionMode.EPHEMERAL).expiry(Duration.ZERO).build().expirySeconds()).isZero();
	}

	@Test
	void expiryIsCutToWhatMqttCanSay() {
		assertThat(settings().expiry(Duration.ofDays(365_000)).build().expirySeconds()).isEqualTo(4294967295L);
	}

	@Test
	void durableSessionLivesOnOneBroker() {
		assertRefused((settings) -> settings.addresses("mqtt://a", "mqtt://b"),
				"url has 2 addresses, but a session in mode persistent lives on one broker. Set one address, or "
						+ "gobridge.mqtt.session.mode=ephemeral. If the addresses share their sessions, set "
						+ "gobridge.mqtt.cluster-id to a name for that cluster.");
		assertThat(settings().clusterId("plant").addresses("mqtt://a", "mqtt://b").build().addresses()).hasSize(2);
		assertThat(settings().mode(SessionMode.EPHEMERAL).addresses("mqtt://a", "mqtt://b").build().addresses())
			.hasSize(2);
		assertRefused((settings) -> settings.addresses(List.of()),
				"url is empty. Set at least one address, for example mqtt://localhost:1883.");
	}

	@Test
	void addressesHoldNoCredentials() {
		assertRefused((settings) -> settings.addresses("mqtt://me:s3cr3t@host"),
				"url is one with credentials, and addresses are shown in logs and health. Move them to the keys "
						+ "username and password.");
	}

	@Test
	void credentialsDoNotGoOutInPlainText() {
		UnaryOperator<SessionSettings.Builder> unsafe = (settings) -> settings.addresses("mqtt://broker")
			.credentials(MqttCredentialsProvider.of(null, "hush"));
		assertRefused(unsafe,
				"url is 'mqtt://broker', which is not encrypted and would send the credentials in plain text. Use "
						+ "an address with TLS (mqtts or wss). If the network is trusted, set "
						+ "gobridge.mqtt.allow-plaintext-credentials=true.");
		assertThat(unsafe.apply(settings()).allowPlaintextCredentials(true).build().addresses()).hasSize(1);
		assertThat(unsafe.apply(settings()).credentials(MqttCredentialsProvider.of(null, null)).build().addresses())
			.hasSize(1);
	}

	@Test
	void aWillMustFitIntoTheConnect() {
		byte[] none = new byte[0];
		assertThatExceptionOfType(InvalidSettingException.class)
			.isThrownBy(() -> new ConnectRequest.Will("a/+", none, 1, false, null))
			.returns("session.will.topic", InvalidSettingException::key);
		assertThatExceptionOfType(InvalidSettingException.class)
			.isThrownBy(() -> new ConnectRequest.Will("a", none, 3, false, null))
			.returns("session.will.qos", InvalidSettingException::key);
		assertThatExceptionOfType(InvalidSettingException.class)
			.isThrownBy(() -> new ConnectRequest.Will("a", new byte[65536], 1, false, null))
			.returns("session.will.payload", InvalidSettingException::key);
		assertThatExceptionOfType(InvalidSettingException.class)
			.isThrownBy(() -> new ConnectRequest.Will("a", none, 1, false, -1L))
			.returns("session.will.delay", InvalidSettingException::key);
	}

	@Test
	void rangesOfMqtt() {
		assertRefused((settings) -> settings.keepAlive(Duration.ofSeconds(65536)),
				"session.keep-alive is PT18H12M16S. Set it to a time between 1s and 65535s, or to 0 for none.");
		assertRefused((settings) -> settings.keepAlive(Duration.ofMillis(500)),
				"session.keep-alive is PT0.5S, but MQTT counts whole seconds. Set at least 1s, or 0 for none, "
						+ "without a fraction of a second.");
		assertRefused((settings) -> settings.receiveMaximum(0),
				"session.receive-maximum is 0. Set it to a number between 1 and 65535.");
		assertRefused((settings) -> settings.maxPayloadSize(0),
				"session.max-payload-size is 0. Set it to more than 0.");
		assertRefused((settings) -> settings.connectTimeout(Duration.ZERO),
				"session.connect-timeout is PT0S. Set it to more than 0.");
		assertRefused((settings) -> settings.drainTimeout(Duration.ofSeconds(-1)),
				"shutdown.drain-timeout is PT-1S. Set it to 0 or more.");
	}

	@Test
	void reconnectSettings() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new ReconnectSettings(Duration.ZERO, Duration.ofSeconds(1), 2))
			.withMessage("reconnect.initial-delay is PT0S. Set at least 1ms.");
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new ReconnectSettings(Duration.ofSeconds(1), Duration.ofSeconds(1), 0.9))
			.withMessage("reconnect.multiplier is 0.9, but delays cannot shrink. Set it to 1 or more.");
	}

	@Test
	void defaultReconnectSettingsEqualTheirExplicitValues() {
		ReconnectSettings explicit = new ReconnectSettings(Duration.ofSeconds(1), Duration.ofMinutes(2), 2);
		assertThat(ReconnectSettings.DEFAULT.maxDelay()).isEqualTo(Duration.ofMinutes(2));
		assertThat(ReconnectSettings.DEFAULT).isEqualTo(explicit)
			.hasSameHashCodeAs(explicit)
			.hasToString("ReconnectSettings[initialDelay=PT1S, maxDelay=PT2M, multiplier=2.0]")
			.isNotEqualTo(new ReconnectSettings(Duration.ofSeconds(2), Duration.ofMinutes(2), 2))
			.isNotEqualTo(new ReconnectSettings(Duration.ofSeconds(1), Duration.ofSeconds(5), 2))
			.isNotEqualTo(new ReconnectSettings(Duration.ofSeconds(1), Duration.ofMinutes(2), 3));
	}

}
