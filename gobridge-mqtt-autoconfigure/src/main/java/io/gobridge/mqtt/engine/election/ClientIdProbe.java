package io.gobridge.mqtt.engine.election;

import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.ProcessTimer;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionSettings;

/**
 * A short connection that tests whether the broker tells client identifiers apart. If the
 * broker does not, the Clean Start of the second connection (for publishing) would
 * discard the durable session.
 * <p>
 * The probe connects with a new, random identifier. If the CONNACK nevertheless has
 * Session Present, the broker ignores identifiers. The probe sends the same Clean Start
 * flag and expiry as the durable session, so that it neither discards nor shortens that
 * session. For one thread.
 */
public final class ClientIdProbe {

	/** How long {@link #awaitsConnect} keeps a connection open without a CONNECT. */
	private static final Duration SILENCE = Duration.ofMillis(500);

	private final TrackedConnection tracked;

	private final BrokerConnector connector;

	private final ConnectRequest request;

	/**
	 * Begins to connect, without waiting.
	 * @param second the request of the second connection, whose address and credentials
	 * the probe uses
	 * @param wanted asked just before CONNECT is sent; {@code false} cancels the probe
	 */
	ClientIdProbe(BrokerConnector connector, SessionSettings session, ConnectRequest second, BooleanSupplier wanted) {
		this(connector, variant(second, identifier(session, suffix()), !session.mode().isDurable(),
				session.expirySeconds(), second.connectTimeout()), wanted);
	}

	/** Begins to connect with the given request, without changing it. */
	ClientIdProbe(BrokerConnector connector, ConnectRequest request, BooleanSupplier wanted) {
		this.connector = connector;
		this.request = request;
		this.tracked = TrackedConnection.dial(connector, this.request, new PacketIdentifiers(), ForwardingListener.DEAF,
				wanted);
	}

	TrackedConnection connection() {
		return this.tracked;
	}

	public static String suffix() {
		return UUID.randomUUID().toString().substring(0, 8);
	}

	/**
	 * Returns the client identifier of a probe or of the second connection. Both
	 * identifiers have the same form, so that one access rule at the broker can allow
	 * both.
	 */
	public static String identifier(SessionSettings session, String suffix) {
		return session.clientId().isEmpty() ? "" : session.clientId() + "-" + suffix;
	}

	/**
	 * Copies a request with another client identifier, Clean Start flag, session expiry
	 * and connect timeout, and without its will.
	 */
	static ConnectRequest variant(ConnectRequest of, String identifier, boolean clean, long expiry, Duration timeout) {
		return new ConnectRequest(of.uri(), of.protocol(), identifier, clean, expiry, of.keepAlive(), timeout,
				of.receiveMaximum(), of.maxPayloadSize(), of.credentials(), of.authenticator(),
				of.allowPlaintextCredentials(), null, of.sslSocketFactory(), of.verifyHostname());
	}

	/**
	 * Waits for the CONNACK, and returns whether the broker has resumed a session for the
	 * probe.
	 */
	boolean hasFoundSession() {
		ConnAck ack = this.tracked.awaitConnAck();
		return ack != null && ack.sessionPresent() && !this.request.cleanStart();
	}

	/**
	 * Whether the broker may have refused a failed connection because of its client
	 * identifier.
	 */
	boolean isRefusal(TrackedConnection unanswered) {
		Disconnection end = unanswered.awaitEnd();
		return switch (end.kind()) {
			case REFUSED -> switch (end.reasonCode()) {
				case ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID, ReasonCodes.BAD_USER_NAME_OR_PASSWORD,
						ReasonCodes.NOT_AUTHORIZED, ReasonCodes.BANNED, ReasonCodes.QUOTA_EXCEEDED,
						ReasonCodes.UNSPECIFIED_ERROR, ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR ->
					true;
				default -> false;
			};
			case UNREACHABLE ->
				unanswered.mayHaveSentConnect() && end.cause() instanceof IOException && awaitsConnect();
			default -> false;
		};
	}

	/**
	 * Whether the peer keeps a connection open while no CONNECT is sent. This
	 * distinguishes two reasons for a hang-up. A broker that rejects our CONNECT hangs up
	 * only after receiving it, whereas a load balancer without a broker hangs up in any
	 * case.
	 */
	private boolean awaitsConnect() {
		CompletableFuture<Boolean> keptOpen = new CompletableFuture<>();
		BrokerConnection silent = this.connector.connect(this.request, new PacketIdentifiers(),
				new ForwardingListener(ForwardingListener.DEAF) {

					@Override
					public boolean mayConnect() {
						// Use a timer: blocking here would keep the reader thread from
						// seeing the peer hang up.
						ProcessTimer.after(SILENCE, () -> keptOpen.complete(true));
						return false;
					}

					@Override
					public void closed(Disconnection reason) {
						keptOpen.complete(false);
					}

				});
		boolean awaits = keptOpen.join();
		silent.close(Duration.ZERO, 0);
		return awaits;
	}

	/**
	 * Closes the probe, unless its CONNECT may have been sent. After a CONNECT, the
	 * broker may create a session. The probe then has to stay open, so that
	 * {@link #disconnect} can end that session.
	 */
	void withdraw() {
		if (!this.tracked.mayHaveSentConnect()) {
			this.tracked.connection().close(Duration.ZERO, 0);
		}
	}

	/**
	 * Disconnects the probe. Also ends its broker session, but only if the probe has
	 * created that session and not resumed it.
	 */
	void disconnect() {
		if (hasFoundSession() || this.request.cleanStart() || !this.tracked.isUp()) {
			this.tracked.disconnect(0);
			return;
		}
		if (this.request.protocol() == ProtocolVersion.MQTT_3_1_1) {
			// MQTT 3.1.1 can end a session only by connecting again with Clean Session.
			// Do that while the probe is still connected, which proves that the session
			// belongs to no other client.
			TrackedConnection clean = TrackedConnection.dial(this.connector,
					variant(this.request, this.request.clientId(), true, 0, this.request.connectTimeout()),
					new PacketIdentifiers(), ForwardingListener.DEAF, this.tracked::isUp);
			clean.awaitConnAck();
			clean.disconnect(0);
		}
		this.tracked.disconnect(BrokerConnection.FOR_GOOD);
	}

}
