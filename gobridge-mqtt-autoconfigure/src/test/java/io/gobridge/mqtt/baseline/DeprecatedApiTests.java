package io.gobridge.mqtt.baseline;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Credentials;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests the deprecated members that are kept for applications written against the release
 * f8974e9.
 */
@SuppressWarnings("deprecation")
class DeprecatedApiTests {

	private final SessionSettings.Builder builder = SessionSettings.builder("default").clientId("client");

	@Test
	void credentialsAreAskedAgainEachTime() throws Exception {
		AtomicInteger calls = new AtomicInteger();
		SessionSettings settings = this.builder
			.credentials(() -> new Credentials.Login("user", "token" + calls.incrementAndGet()))
			.build();
		assertThat(settings.credentials().credentials()).isEqualTo(new MqttCredentials("user", "token1"));
		assertThat(settings.credentials().credentials()).isEqualTo(new MqttCredentials("user", "token2"));
	}

	@Test
	void noCredentialsNeedNoTls() {
		assertThat(this.builder.addresses("mqtt://broker.invalid").credentials(Credentials.NONE).build().credentials())
			.isSameAs(MqttCredentialsProvider.NONE);
	}

	@Test
	void providerMayHaveItsOwnCurrentAndLogin() throws Exception {
		MqttCredentialsProvider provider = new MqttCredentialsProvider() {

			@Override
			public MqttCredentials credentials() {
				return new MqttCredentials("user", current().token());
			}

			private Login current() {
				return new Login("token");
			}

		};
		assertThat(this.builder.credentials(provider).build().credentials().credentials().password())
			.isEqualTo("token");
	}

	@Test
	void expressionsThatFitBothOverloadsAreProviders() throws Exception {
		CompletableFuture<MqttCredentials> token = CompletableFuture
			.completedFuture(new MqttCredentials("user", "token"));
		assertThat(this.builder.credentials(token::get).build().credentials().credentials()).isSameAs(token.get());
		MqttCredentialsProvider failing = this.builder.credentials(() -> {
			throw new IOException();
		}).build().credentials();
		assertThatExceptionOfType(IOException.class).isThrownBy(failing::credentials);
		assertThatExceptionOfType(IllegalStateException.class).isThrownBy(
				ConnectRequest.of(this.builder.build(), "mqtt://localhost", ProtocolVersion.MQTT_5, false)::username)
			.withCauseInstanceOf(IOException.class);
	}

	@Test
	void settingsConstructorAgreesWithTheBuilder() {
		SessionSettings built = this.builder.allowPlaintextCredentials(true).build();
		assertThat(new SessionSettings(built.name(), built.mode(), built.clientId(), built.addresses(),
				Credentials.NONE, built.sslSocketFactory(), built.verifyHostname(), built.expiry(), built.cleanStart(),
				built.keepAlive(), built.connectTimeout(), built.receiveMaximum(), built.maxPayloadSize(), built.will(),
				built.reconnect(), built.drainTimeout(), built.failFast()))
			.isEqualTo(built);
	}

	@Test
	void connectRequestKeepsItsLogin() {
		ConnectRequest request = new ConnectRequest("mqtt://localhost", "client", false, 60, 30, Duration.ofSeconds(5),
				10, 1024, "user", "secret", null, null, true);
		assertThat(request.username()).isEqualTo("user");
		assertThat(request.password()).isEqualTo("secret");
		assertThat(request.protocol()).isEqualTo(ProtocolVersion.MQTT_5);
	}

	@Test
	void historyFindsAFilterByAnUnambiguousIdentifier() {
		LedgerHistory history = new LedgerHistory(
				Set.of(new LedgerEntry(TopicFilter.of("a"), 1), new LedgerEntry(TopicFilter.of("b"), 2),
						new LedgerEntry(TopicFilter.of("c"), 2), LedgerEntry.of(TopicFilter.of("d"))));
		assertThat(history.filter(1)).isEqualTo(TopicFilter.of("a"));
		assertThat(history.filter(2)).isNull();
		assertThat(history.filter(3)).isNull();
		assertThat(history.filter(LedgerEntry.NO_IDENTIFIER)).isNull();
	}

	@Test
	void sessionWithoutStartAndStopDoesNotReportSuccess() {
		MqttSession session = Mockito.mock(MqttSession.class, Mockito.CALLS_REAL_METHODS);
		assertThat(session.start()).isCompletedExceptionally();
		assertThat(session.stop()).isCompletedExceptionally();
	}

	private record Login(String token) {
	}

}
