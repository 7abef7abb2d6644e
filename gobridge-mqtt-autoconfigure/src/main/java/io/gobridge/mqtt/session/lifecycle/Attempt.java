package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection attempt and the connection that results from it: the wire side of a
 * session. Hands messages straight to the router, and everything else to the session
 * thread. Holds everything that lives as long as the connection does, so nothing has to
 * be cleared for the next one, and a late callback of an old connection reaches only this
 * object.
 */
final class Attempt implements ConnectionListener {

	private static final Logger logger = LoggerFactory.getLogger(Attempt.class);

	/** How long an end that we asked for may take, DISCONNECT included. */
	static final Duration CLOSE_BOUND = Duration.ofSeconds(1);

	private final String address;

	private final ProtocolVersion protocol;

	private final boolean cleanStart;

	/** An earlier connection has ended the old session, so this one need not. */
	private final boolean ended;

	private final Handlers handlers;

	private final CompletableFuture<BrokerConnection> connection = new CompletableFuture<>();

	private final AtomicBoolean reported = new AtomicBoolean();

	/**
	 * Orders the opening of the epoch against its end. Without it, a CONNACK that races a
	 * stop could open an epoch after the router has ended.
	 */
	private final ReentrantLock opening = new ReentrantLock();

	/** The thread that creates the attempt also dials. */
	private final Thread dialler = Thread.currentThread();

	private volatile boolean over;

	private volatile boolean withheld;

	/** The connection only ends the old session; a durable one needs another. */
	private volatile boolean endsSession;

	/** The broker has ended the old session. */
	private volatile boolean sessionEnded;

	/** Written and read by the reader; by the session thread only after {@link #end}. */
	private InboundFlow.@Nullable OfEpoch flow;

	private volatile @Nullable ConnectionEpoch epoch;

	private volatile @Nullable MigrationRequired objection;

	Attempt(String address, ProtocolVersion protocol, boolean cleanStart, boolean ended, Handlers handlers) {
		this.address = address;
		this.protocol = protocol;
		this.cleanStart = cleanStart;
		this.ended = ended;
		this.handlers = handlers;
	}

	/**
	 * The address as it may be shown.
	 */
	String address() {
		return BrokerAddress.shown(this.address);
	}

	ProtocolVersion protocol() {
		return this.protocol;
	}

	boolean cleanStart() {
		return this.cleanStart;
	}

	/**
	 * Returns the epoch, which exists from CONNACK on.
	 */
	@Nullable ConnectionEpoch epoch() {
		return this.epoch;
	}

	/**
	 * Why the connection was not taken, or {@code null} if it was.
	 */
	@Nullable MigrationRequired objection() {
		return this.objection;
	}

	/**
	 * Whether this connection was there to end the old session, and did.
	 */
	boolean hasEndedSession() {
		return this.sessionEnded;
	}

	boolean isOver() {
		return this.over;
	}

	/**
	 * Dials. Any failure here ends the attempt.
	 * <p>
	 * In MQTT 3.1.1 a clean session ends with its connection (section 3.1.2.4). So it
	 * takes one to end the old session, and a second one for the new session.
	 * @return whether its end is still to come
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	boolean dial(BrokerConnector connector, SessionSettings settings, PacketIdentifiers identifiers) {
		ConnectRequest request;
		try {
			request = ConnectRequest.of(settings, this.address, this.protocol, this.cleanStart && !this.ended);
			this.endsSession = request.cleanStart() && settings.mode().isDurable()
					&& this.protocol == ProtocolVersion.MQTT_3_1_1;
		}
		catch (RuntimeException | Error ex) {
			// By its type only: the message of a credentials provider may quote them.
			notDialled(Disconnection.Kind.NO_CREDENTIALS,
					"credentials or TLS material could not be obtained: " + ex.getClass().getName(), null);
			return false;
		}
		try {
			this.connection.complete(connector.connect(request, identifiers, this));
			return true;
		}
		catch (RuntimeException | Error ex) {
			notDialled(Disconnection.Kind.UNREACHABLE, "the attempt could not be made: " + ex.getClass().getName(), ex);
			return false;
		}
	}

	/**
	 * A history that cannot be read is not an empty one, so nothing is dialled.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void notRecalled(Throwable cause) {
		notDialled(Disconnection.Kind.STORE_FAILED,
				"the history of the session could not be read: " + cause.getMessage(), cause);
	}

	/**
	 * There is no connection and nobody to report its end.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	private void notDialled(Disconnection.Kind kind, String why, @Nullable Throwable cause) {
		this.connection.completeExceptionally(new ConnectionClosedException(why));
		closed(new Disconnection(kind, -1, why, cause));
	}

	/**
	 * Closes the connection, if there is one. Its end is reported through
	 * {@link #closed}.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void close(Duration bound, int reasonCode) {
		if (this.connection.isDone() && !this.connection.isCompletedExceptionally()) {
			this.connection.join().close(bound, reasonCode);
		}
	}

	/**
	 * Retires the epoch. Once this returns, no epoch is opened any more, nothing reaches
	 * the router, and the flow of the epoch is known to the caller.
	 * @return the flow of the epoch, or {@code null} if there was no CONNACK
	 */
	InboundFlow.@Nullable OfEpoch end() {
		this.opening.lock();
		try {
			this.over = true;
			ConnectionEpoch epoch = this.epoch;
			if (epoch != null) {
				epoch.retire();
			}
			return this.flow;
		}
		finally {
			this.opening.unlock();
		}
	}

	/**
	 * Takes no new message from now on.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void quiesce() {
		InboundFlow.OfEpoch opened = opened();
		if (opened != null) {
			opened.quiesce();
		}
	}

	/**
	 * Closes the connection after the acknowledgements of what was handled.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	void closeGracefully(Duration bound) {
		giveBack();
		close(bound, 0);
	}

	/** Returns when the broker has read the acknowledgements of what was handled. */
	@RunsOn(RunsOn.Kind.SESSION)
	CompletableFuture<Void> flushAcknowledgements() {
		giveBack();
		return this.connection.thenCompose(BrokerConnection::ping);
	}

	private void giveBack() {
		InboundFlow.OfEpoch opened = opened();
		if (opened != null) {
			Guard.run("acknowledge what was handled", opened::giveBack);
		}
	}

	private InboundFlow.@Nullable OfEpoch opened() {
		this.opening.lock();
		try {
			return this.flow;
		}
		finally {
			this.opening.unlock();
		}
	}

	@Override
	public void connected(ConnAck ack) {
		if (!this.connection.isDone() && Thread.currentThread() == this.dialler) {
			throw new IllegalStateException("A connector must not report a connection before it has returned it");
		}
		BrokerConnection connection;
		try {
			// The reader may get here before the connector has returned; that call does
			// not block, so this wait is negligible.
			connection = this.connection.join();
		}
		catch (CompletionException ex) {
			return;
		}
		this.opening.lock();
		try {
			if (this.over) {
				return;
			}
			MigrationRequired objection = this.handlers.objection(ack);
			if (objection != null) {
				// Nobody takes what comes, so none of it is acknowledged.
				this.objection = objection;
				connection.close(CLOSE_BOUND, 0);
				return;
			}
			if (this.endsSession) {
				this.sessionEnded = true;
				connection.close(CLOSE_BOUND, 0);
				return;
			}
			ConnectionEpoch epoch = this.handlers.newEpoch(ack, connection);
			this.epoch = epoch;
			this.flow = this.handlers.inbound().open(epoch);
		}
		catch (RuntimeException | Error ex) {
			logger.error("The connection to {} is closed again, as it could not be put into use", address(), ex);
			connection.close(Duration.ZERO, ReasonCodes.UNSPECIFIED_ERROR);
			return;
		}
		finally {
			this.opening.unlock();
		}
		this.handlers.established(this);
	}

	@Override
	public boolean mayConnect() {
		if (this.over) {
			return false;
		}
		if (!this.handlers.mayDial()) {
			this.withheld = true;
			// It would otherwise wait for an answer until its timeout.
			this.connection.thenAccept((unused) -> unused.close(Duration.ZERO, 0));
		}
		return !this.withheld;
	}

	/** Whether its CONNECT was not sent, because the lease had lapsed. */
	boolean wasWithheld() {
		return this.withheld;
	}

	private boolean isOpen() {
		ConnectionEpoch opened = this.epoch;
		return opened != null && !opened.isRetired();
	}

	@Override
	public void publish(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
		InboundFlow.OfEpoch flow = this.flow;
		if (flow != null && isOpen()) {
			if (delivery.qos() == 0 && !delivery.retained()) {
				newMessage();
			}
			flow.accept(delivery, packetId, subscriptionIdentifiers);
		}
	}

	@Override
	public void poison(PoisonMessage message) {
		InboundFlow.OfEpoch flow = this.flow;
		if (flow != null && isOpen()) {
			flow.poison(message);
		}
	}

	@Override
	public void released(int packetId) {
		InboundFlow.OfEpoch flow = this.flow;
		if (flow != null && isOpen()) {
			flow.released(packetId);
		}
	}

	@Override
	public void answered(PublishAnswer kind, int packetId, int reasonCode, @Nullable String reasonString) {
		// An identifier means another message on the next connection.
		if (!this.over) {
			if (!ReasonCodes.isError(reasonCode)) {
				newMessage();
			}
			this.handlers.outbound().answered(kind, packetId, reasonCode, reasonString);
		}
	}

	private void newMessage() {
		ConnectionEpoch opened = this.epoch;
		if (opened != null) {
			opened.progress().newMessage();
		}
	}

	@Override
	public void writable() {
		if (!this.over) {
			this.handlers.outbound().writable();
		}
	}

	@Override
	public void closed(Disconnection reason) {
		if (this.reported.compareAndSet(false, true)) {
			// Here and not on the session thread, so that a settlement that comes now is
			// already stale.
			try {
				end();
				this.handlers.ended(this, reason);
			}
			catch (Error ex) {
				// The transport reports it again.
				this.reported.set(false);
				throw ex;
			}
		}
	}

	@Override
	public String toString() {
		return "attempt at " + address();
	}

	/**
	 * Takes what comes over a connection.
	 */
	interface Handlers {

		/** Whether a CONNECT cannot take the session from another replica. Any thread. */
		boolean mayDial();

		InboundFlow inbound();

		OutboundFlow outbound();

		/**
		 * Says why a connection must not be taken, or {@code null}. Called by the reader.
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		@Nullable MigrationRequired objection(ConnAck ack);

		/**
		 * Creates the epoch of a CONNACK. Called by the reader.
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		ConnectionEpoch newEpoch(ConnAck ack, BrokerConnection connection);

		/**
		 * The epoch is open. Called by the reader.
		 */
		@RunsOn(RunsOn.Kind.WIRE)
		void established(Attempt attempt);

		/**
		 * The attempt is over, called by any thread, exactly once.
		 */
		void ended(Attempt attempt, Disconnection reason);

	}

}
