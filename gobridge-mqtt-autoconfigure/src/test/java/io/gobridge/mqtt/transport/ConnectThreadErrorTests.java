package io.gobridge.mqtt.transport;

import javax.net.SocketFactory;

import org.junit.jupiter.api.Test;

import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.session.Disconnection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

/** Tests an error on the thread that opens the socket. */
class ConnectThreadErrorTests {

	@Test
	void anErrorOnTheConnectThreadFailsTheAttemptWithItsCause() {
		OutOfMemoryError error = new OutOfMemoryError("unable to create native thread");
		SocketFactory failing = mock(SocketFactory.class, (call) -> {
			throw error;
		});
		try (ScriptedBroker broker = ScriptedBroker.silent();
				WireFixture wire = new WireFixture((session, options) -> options.setSocketFactory(failing))) {
			RecordingListener listener = new RecordingListener();
			wire.connect(Requests.to(broker.url()).build(), listener);
			Disconnection end = listener.awaitClosed();
			assertThat(end.kind()).isEqualTo(Disconnection.Kind.UNREACHABLE);
			assertThat(end.cause()).isSameAs(error);
		}
	}

}
