package io.gobridge.mqtt.transport;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.transport.codec.Breaches;
import io.gobridge.mqtt.transport.socket.HostAddresses;
import io.gobridge.mqtt.transport.socket.NetworkSettings;

/**
 * Dials the broker of one session with Eclipse Paho, a fresh client for every attempt.
 * <p>
 * Paho opens the socket, sends the CONNECT and provides the thread that reads; everything
 * that follows the CONNACK is read and written here. So what Paho does with an
 * acknowledgement, a refused packet, a topic alias or a dead peer does not matter.
 * <p>
 * Threads, all daemons: {@code gobridge-mqtt-<session>-reader}, {@code -writer},
 * {@code -paho-sender} and {@code -paho-callback} for each connection, the last two idle;
 * {@code -timer} for the session, and {@code -credentials} if the application is asked
 * for them. No method here waits. All connections must be closed before this is; those
 * that are ending still end within their bounds.
 * <p>
 * Nothing here refers to a class of Paho, so that creating a connector loads none: Paho's
 * jar is signed, and the first class from it has all signatures verified.
 */
public final class PahoBrokerConnector implements BrokerConnector, AutoCloseable {

	private final String session;

	private final String threadPrefix;

	private final SessionClock clock;

	private final List<MqttConnectionOptionsCustomizer> customizers;

	private final WireTimer timer;

	private final HostAddresses addresses;

	private final NetworkSettings network;

	/**
	 * Asks the application for its identity. One thread, so that an application that does
	 * not answer costs no more than that.
	 */
	private final ThreadPoolExecutor identities;

	private final Breaches breaches = new Breaches();

	private volatile boolean closed;

	/**
	 * Connects one session.
	 * @param session the name of the session
	 * @param clock the source of time for the keep alive and the time of receipt
	 * @param network the proxy and ALPN
	 * @param customizers have the last word on Paho's options, in this order
	 */
	public PahoBrokerConnector(String session, SessionClock clock, NetworkSettings network,
			List<MqttConnectionOptionsCustomizer> customizers) {
		this.session = session;
		this.threadPrefix = "gobridge-mqtt-" + session;
		this.clock = clock;
		this.network = network;
		this.customizers = List.copyOf(customizers);
		this.timer = new WireTimer(this.threadPrefix + "-timer");
		this.addresses = new HostAddresses(InetAddress::getAllByName, clock);
		this.identities = Threads.pool(1, Duration.ofSeconds(1), (task) -> Threads
			.daemon(this.threadPrefix + "-credentials", PahoBrokerConnector.class.getClassLoader(), task));
	}

	/**
	 * {@inheritDoc}
	 * <p>
	 * An address or option that Paho rejects ends the attempt, like a broker that cannot
	 * be reached.
	 */
	@Override
	public BrokerConnection connect(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		PahoConnection connection = new PahoConnection(this.threadPrefix, request, identifiers, listener, this.clock,
				this.timer, this.addresses, this.network, this.identities);
		connection.boundAttempt();
		if (this.closed) {
			connection.attemptFailed(new IllegalStateException("The connector was closed"), false);
		}
		else {
			connection.identification()
				.begin(() -> this.timer.execute(() -> connection.dial(this.session, this.customizers, this.breaches)));
		}
		return connection;
	}

	/**
	 * Tries the customizers once before anything is dialled: one that throws now would
	 * throw at every attempt.
	 * @param request what would be dialled
	 * @throws CustomizerFailedException if one of them throws
	 */
	public void tryCustomizers(Supplier<ConnectRequest> request) {
		if (this.customizers.isEmpty()) {
			return;
		}
		ConnectRequest first = request.get();
		ConnectOptions.customized(this.session, first, BrokerAddress.parse(first.uri()),
				(options) -> ConnectOptions.setCredentials(options, Identification.known(first)), this.customizers);
	}

	/**
	 * Takes no new attempts. The timer thread ends soon after the last connection.
	 */
	@Override
	public void close() {
		this.closed = true;
	}

}
