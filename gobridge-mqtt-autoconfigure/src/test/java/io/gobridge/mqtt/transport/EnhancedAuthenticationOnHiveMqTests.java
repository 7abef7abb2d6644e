package io.gobridge.mqtt.transport;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import com.hivemq.extension.sdk.api.ExtensionMain;
import com.hivemq.extension.sdk.api.auth.EnhancedAuthenticator;
import com.hivemq.extension.sdk.api.auth.parameter.EnhancedAuthConnectInput;
import com.hivemq.extension.sdk.api.auth.parameter.EnhancedAuthInput;
import com.hivemq.extension.sdk.api.auth.parameter.EnhancedAuthOutput;
import com.hivemq.extension.sdk.api.parameter.ExtensionStartInput;
import com.hivemq.extension.sdk.api.parameter.ExtensionStartOutput;
import com.hivemq.extension.sdk.api.parameter.ExtensionStopInput;
import com.hivemq.extension.sdk.api.parameter.ExtensionStopOutput;
import com.hivemq.extension.sdk.api.services.Services;
import io.gobridge.mqtt.broker.HiveMqBroker;
import io.gobridge.mqtt.session.BrokerConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Enhanced authentication with a broker that takes it seriously.
 */
@Timeout(120)
@Tag("slow")
class EnhancedAuthenticationOnHiveMqTests {

	@Test
	void authenticatesAndDoesSoAgainOnTheSameConnection() throws Exception {
		Countersigned server = new Countersigned();
		try (HiveMqBroker broker = HiveMqBroker.builder().inMemory().extension(server).start();
				WireFixture wire = new WireFixture()) {
			RecordingListener stranger = new RecordingListener();
			wire.connect(
					Requests.to(broker.url()).authenticator(new IdentificationTests.Countersign("guess", null)).build(),
					stranger);
			assertThat(stranger.awaitClosed().message()).contains("0x87");
			AcknowledgingListener listener = new AcknowledgingListener();
			BrokerConnection connection = wire.connect(Requests.to(broker.url())
				.authenticator(new IdentificationTests.Countersign("swordfish", Duration.ofMillis(100)))
				.build(), listener);
			listener.connection = connection;
			listener.awaitConnected();
			await().atMost(RecordingListener.PATIENCE).until(() -> server.again.get() >= 2);
			WireFixture.subscribe(connection, "echo", 1);
			connection.publish(Requests.message("echo", new byte[1], 1), 1, false);
			listener.awaitReceived(1);
			assertThat(listener.end).isNull();
		}
	}

	/**
	 * The other side of {@link IdentificationTests.Countersign}.
	 */
	private static final class Countersigned implements ExtensionMain, EnhancedAuthenticator {

		private final AtomicInteger again = new AtomicInteger();

		@Override
		public void extensionStart(ExtensionStartInput input, ExtensionStartOutput output) {
			Services.securityRegistry().setEnhancedAuthenticatorProvider((provider) -> this);
		}

		@Override
		public void extensionStop(ExtensionStopInput input, ExtensionStopOutput output) {
		}

		@Override
		public void onConnect(EnhancedAuthConnectInput input, EnhancedAuthOutput output) {
			output.continueAuthentication(bytes("flash"));
		}

		@Override
		public void onReAuth(EnhancedAuthInput input, EnhancedAuthOutput output) {
			output.continueAuthentication(bytes("flash"));
		}

		@Override
		public void onAuth(EnhancedAuthInput input, EnhancedAuthOutput output) {
			byte[] answer = input.getAuthPacket().getAuthenticationDataAsArray().orElseThrow();
			if (!new String(answer, StandardCharsets.UTF_8).equals("flash/swordfish")) {
				output.failAuthentication();
				return;
			}
			if (input.isReAuthentication()) {
				this.again.incrementAndGet();
			}
			output.authenticateSuccessfully(bytes("swordfish/flash"));
		}

		private static byte[] bytes(String text) {
			return text.getBytes(StandardCharsets.UTF_8);
		}

	}

}
