package io.gobridge.mqtt.transport;

import java.io.InterruptedIOException;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import javax.net.SocketFactory;

import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.Property;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.MqttAuthenticator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/** Tests that an ended connection leaves no thread and no timer task behind. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EndedConnectionTests {

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run();

	@Test
	void aSessionConnectsAfterSeveralAttemptsHaveHungInItsSocketFactory() {
		this.broker.autoRespond();
		Semaphore entered = new Semaphore(0);
		AtomicInteger calls = new AtomicInteger();
		SocketFactory factory = mock(SocketFactory.class, (call) -> {
			if (calls.incrementAndGet() <= ConnectionThreads.MAX_HANGING) {
				entered.release();
				try {
					new CountDownLatch(1).await();
				}
				catch (InterruptedException ex) {
					throw new InterruptedIOException();
				}
			}
			return new Socket();
		});
		try (WireFixture wire = new WireFixture((session, options) -> options.setSocketFactory(factory))) {
			for (int i = 0; i < ConnectionThreads.MAX_HANGING; i++) {
				BrokerConnection attempt = wire.connect(request().build(), new RecordingListener());
				entered.acquireUninterruptibly();
				attempt.close(Duration.ZERO, 0);
			}
			wire.connected(request().build(), new RecordingListener());
		}
	}

	@Test
	void aPlannedReauthenticationDoesNotKeepAnEndedConnectionInMemory() {
		WeakReference<RecordingListener> listener = authenticateAndClose();
		await().until(() -> {
			System.gc();
			return listener.get() == null;
		});
	}

	private WeakReference<RecordingListener> authenticateAndClose() {
		try (WireFixture wire = new WireFixture()) {
			RecordingListener listener = new RecordingListener();
			wire.connect(request().authenticator(new DayPass()).build(), listener);
			ScriptedConnection connection = this.broker.accept();
			connection.expectConnect();
			connection.send(Packets.connack().with(Property.AUTHENTICATION_METHOD, "PASS").build());
			listener.awaitConnected();
			connection.close();
			listener.awaitClosed();
			return new WeakReference<>(listener);
		}
	}

	private Requests.Builder request() {
		return Requests.to(this.broker.url());
	}

	private static final class DayPass implements MqttAuthenticator, MqttAuthenticator.Exchange {

		@Override
		public String method() {
			return "PASS";
		}

		@Override
		public Exchange begin() {
			return this;
		}

		@Override
		public byte[] respond(byte[] challenge) {
			return challenge;
		}

		@Override
		public Duration accepted(byte[] last) {
			return Duration.ofDays(1);
		}

	}

}
