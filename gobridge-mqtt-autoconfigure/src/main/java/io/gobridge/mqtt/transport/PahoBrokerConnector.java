package io.gobridge.mqtt.transport;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Mutex;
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
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dials the broker of one session. Eclipse Paho supplies the options and encodes the MQTT
 * 5 CONNECT; everything else is read and written here.
 * <p>
 * Threads, all daemons: {@code gobridge-mqtt-<session>-reader} and {@code -writer} for
 * each connection, {@code -credentials} while the application is asked for them, and
 * {@code -closer} while its socket is closed or its code interrupted. Only
 * {@link #tryCustomizers} waits. All connections must be closed before this is; those
 * that are ending still end within their bounds.
 * <p>
 * Creating a connector must load no class of Paho: Paho's jar is signed, and the first
 * class from it has all signatures verified.
 */
public final class PahoBrokerConnector implements BrokerConnector, AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(PahoBrokerConnector.class);

	private final String session;

	private final String threadPrefix;

	private final SessionClock clock;

	private final List<MqttConnectionOptionsCustomizer> customizers;

	/** A session's attempts may overlap, but call its customizers one at a time. */
	private final Mutex customizing = new Mutex();

	private final ConnectionThreads threads;

	private final HostAddresses addresses;

	private final NetworkSettings network;

	/**
	 * Asks the application for its identity. One thread, so that an application that does
	 * not answer costs no more than that.
	 */
	private final ThreadPoolExecutor identities;

	private final Breaches breaches = new Breaches();

	/** The ignored options that were logged, since each attempt finds them again. */
	private final Set<String> warned = ConcurrentHashMap.newKeySet();

	private volatile boolean closed;

	/**
	 * Connects one session.
	 * @param session the name of the session
	 * @param clock the source of time for the keep alive and the time of receipt
	 * @param network the proxy and ALPN
	 * @param customizers have the last word on Paho's options, in this order
	 * @param readers starts the thread that runs the customizers and then reads
	 */
	public PahoBrokerConnector(String session, SessionClock clock, NetworkSettings network,
			List<MqttConnectionOptionsCustomizer> customizers, Executor readers) {
		this.session = session;
		this.threadPrefix = "gobridge-mqtt-" + session;
		this.clock = clock;
		this.network = network;
		this.customizers = List.copyOf(customizers);
		this.threads = new ConnectionThreads(this.threadPrefix, readers);
		this.addresses = new HostAddresses(InetAddress::getAllByName, clock);
		this.identities = Threads.pool(1, Duration.ofMillis(1), (task) -> Threads
			.daemon(this.threadPrefix + "-credentials", PahoBrokerConnector.class.getClassLoader(), task));
	}

	/**
	 * {@inheritDoc}
	 * <p>
	 * An option that Paho rejects ends the attempt, like a broker that cannot be reached.
	 */
	@Override
	public BrokerConnection connect(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		PahoConnection connection = new PahoConnection(this.threads, request, identifiers, listener, this.clock,
				this.addresses, this.network, this.identities);
		connection.boundAttempt();
		if (this.closed) {
			connection.attemptFailed(new IllegalStateException("The connector was closed"), false);
		}
		else {
			this.threads.startReader(connection,
					() -> connection.run(this.session,
							(identity) -> this.customizing.get(() -> options(request, identity)), this.breaches,
							this::warnOfIgnored));
		}
		return connection;
	}

	/**
	 * Tries the customizers once before anything is dialled: one that throws now would
	 * throw at every attempt. They may block, so the calling thread must serve no other
	 * provided session.
	 * @param request what would be dialled
	 * @throws CustomizerFailedException if one of them throws
	 */
	public void tryCustomizers(Supplier<ConnectRequest> request) {
		if (this.customizers.isEmpty()) {
			return;
		}
		ConnectRequest first = request.get();
		options(first, (options) -> ConnectOptions.setCredentials(options, Identification.known(first)));
	}

	private MqttConnectionOptions options(ConnectRequest request, Consumer<MqttConnectionOptions> identity) {
		return ConnectOptions.customized(this.session, request, BrokerAddress.parse(request.uri()), identity,
				this.customizers, this::warnOfIgnored);
	}

	private void warnOfIgnored(String options) {
		if (this.warned.add(options)) {
			logger.warn("Session '{}' ignores what an MqttConnectionOptionsCustomizer has set: {}", this.session,
					options);
		}
	}

	/**
	 * Takes no new attempts.
	 */
	@Override
	public void close() {
		this.closed = true;
	}

}
