package io.gobridge.mqtt.topology;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import javax.net.SocketFactory;

import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;

/**
 * Tests that a session connects, receives, publishes and pings while others hang. They
 * hang until the test has ended, and ignore interrupts.
 */
@Tag("slow")
class HangingSessionTests extends SiteFixture {

	/** More than the threads that the session loops share. */
	private static final int HANGING = 20;

	private static final String HEALTHY = "healthy";

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	@AutoClose
	private final ScriptedBroker otherBroker = ScriptedBroker.run().autoRespond();

	private final Set<String> hanging = ConcurrentHashMap.newKeySet();

	@Test
	void customizersThatHangAtTheStartDelayNoOtherSession() {
		assertAnotherSessionWorks(customized((session, options) -> hang(session)));
	}

	@Test
	void customizersThatHangInAnAttemptDelayNoOtherSession() {
		assertAnotherSessionWorks(inAttempts((session, options) -> hang(session)));
	}

	@Test
	void hangingCredentialsProvidersDelayNoOtherSession() {
		MqttCredentialsProvider provider = new MqttCredentialsProvider() {

			@Override
			public MqttCredentials credentials() {
				hang(Thread.currentThread().getName());
				return MqttCredentials.NONE;
			}

			@Override
			public boolean appliesToProvidedSession(String session) {
				return !session.equals(HEALTHY);
			}

		};
		assertAnotherSessionWorks(application().bean(MqttCredentialsProvider.class, provider));
	}

	@Test
	void hangingEventListenersDelayNoOtherSession() {
		Set<String> heard = ConcurrentHashMap.newKeySet();
		assertAnotherSessionWorks(application().customize((builder) -> builder.listeners((event) -> {
			if (event instanceof MqttSessionEvent ours) {
				heard.add(ours.session());
				hang(ours.session());
			}
		})));
		await().atMost(PATIENCE).until(() -> heard.contains(HEALTHY));
	}

	/**
	 * A pluggable resolver would serve all tests. The mock affects only the attempt's
	 * thread.
	 */
	@Test
	void hangingNameLookupsDelayNoOtherSession() {
		assertAnotherSessionWorks(inAttempts((session, options) -> mockStatic(InetAddress.class, (call) -> {
			if (!call.getMethod().getName().equals("getAllByName")) {
				return call.callRealMethod();
			}
			hang(session);
			throw new UnknownHostException();
		})));
	}

	@Test
	void socketsThatHangInConnectDelayNoOtherSession() {
		assertAnotherSessionWorks(withSockets((session) -> new Socket() {

			@Override
			public void connect(SocketAddress address, int timeout) throws IOException {
				hang(session);
				super.connect(address, timeout);
			}

		}));
	}

	@Test
	void socketsThatHangInWriteDelayNoOtherSession() {
		assertAnotherSessionWorks(withSockets((session) -> new Socket() {

			@Override
			public OutputStream getOutputStream() throws IOException {
				return new FilterOutputStream(super.getOutputStream()) {

					@Override
					public void write(byte[] bytes, int offset, int length) throws IOException {
						if ((bytes[offset] >> 4) != PacketType.CONNECT.ordinal()) {
							hang(session);
						}
						this.out.write(bytes, offset, length);
					}

				};
			}

		}));
	}

	/** No ping is answered, so it is the shared timer that ends the connections. */
	@Test
	void socketsThatHangInCloseDelayNoOtherSession() {
		this.otherBroker.respondWith((packet) -> (packet.type() == PacketType.PINGREQ) ? Optional.empty()
				: Responder.standard().answer(packet));
		assertAnotherSessionWorks(withSockets((session) -> new Socket() {

			@Override
			public synchronized void close() throws IOException {
				hang(session);
				super.close();
			}

		}));
	}

	private void hang(String session) {
		this.hanging.add(session);
		this.gate.join();
	}

	private TestApplication withSockets(Function<String, Socket> sockets) {
		return inAttempts((session, options) -> options
			.setSocketFactory(mock(SocketFactory.class, (call) -> sockets.apply(session))));
	}

	/** Skips the first call, which tries the customizer at the session's start. */
	private TestApplication inAttempts(MqttConnectionOptionsCustomizer customizer) {
		Set<String> tried = ConcurrentHashMap.newKeySet();
		return customized((session, options) -> {
			if (!tried.add(session)) {
				customizer.customize(session, options);
			}
		});
	}

	private TestApplication customized(MqttConnectionOptionsCustomizer customizer) {
		MqttConnectionOptionsCustomizer optedIn = new MqttConnectionOptionsCustomizer() {

			@Override
			public void customize(String session, MqttConnectionOptions options) {
				customizer.customize(session, options);
			}

			@Override
			public boolean appliesToProvidedSession(String session) {
				return !session.equals(HEALTHY);
			}

		};
		return application().bean(MqttConnectionOptionsCustomizer.class, optedIn);
	}

	private void assertAnotherSessionWorks(TestApplication application) {
		this.broker.respondWith(Responder.standard().or(Responder.acknowledging()));
		for (int i = 0; i < HANGING; i++) {
			site("hanging-" + i, this.otherBroker.url(), "session.keep-alive", "2s");
		}
		RunningTopology instance = start(application);
		await().atMost(PATIENCE).untilAsserted(() -> assertThat(this.hanging).hasSize(HANGING));
		site(HEALTHY, this.broker.url(), "session.keep-alive", "2s");
		// Not awaited, since it completes only when all sessions have started.
		instance.refresh();
		await().atMost(PATIENCE).until(() -> hasArrived(PacketType.SUBSCRIBE));
		deliver("t/1", "in");
		awaitHandled(HEALTHY + ":in");
		assertThat(manager(instance).template(HEALTHY).publish("out", "1")).succeedsWithin(PATIENCE);
		int pings = connection().packets(PacketType.PINGREQ).size();
		await().atMost(PATIENCE)
			.until(() -> hasArrived(PacketType.PUBACK) && hasArrived(PacketType.PUBLISH)
					&& connection().packets(PacketType.PINGREQ).size() > pings);
	}

	private boolean hasArrived(PacketType type) {
		return this.broker.connections().stream().anyMatch((peer) -> !peer.packets(type).isEmpty());
	}

}
