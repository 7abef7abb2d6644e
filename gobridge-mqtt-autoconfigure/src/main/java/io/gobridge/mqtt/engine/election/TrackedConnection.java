package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the broker that tracks its CONNACK and its end, so that a thread can
 * wait for them. The transport's timeouts bound each wait. Thread-safe.
 */
final class TrackedConnection extends ForwardingListener {

	/**
	 * Completes with the CONNACK, or with {@code null} if the connection ends without
	 * being accepted.
	 */
	private final CompletableFuture<@Nullable ConnAck> connAck = new CompletableFuture<>();

	private final CompletableFuture<Disconnection> end = new CompletableFuture<>();

	private final CompletableFuture<BrokerConnection> connection = new CompletableFuture<>();

	private final BooleanSupplier wanted;

	private volatile boolean connectBegun;

	private TrackedConnection(ConnectionListener listener, BooleanSupplier wanted) {
		super(listener);
		this.wanted = wanted;
	}

	/**
	 * Begins to connect, without waiting.
	 * @param wanted asked just before CONNECT is sent; {@code false} closes the
	 * connection instead
	 */
	static TrackedConnection dial(BrokerConnector connector, ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener, BooleanSupplier wanted) {
		TrackedConnection tracked = new TrackedConnection(listener, wanted);
		tracked.connection.complete(connector.connect(request, identifiers, tracked));
		return tracked;
	}

	BrokerConnection connection() {
		return this.connection.join();
	}

	/** Returns {@code null} if the connection ends without being accepted. */
	@Nullable ConnAck awaitConnAck() {
		return this.connAck.join();
	}

	Disconnection awaitEnd() {
		return this.end.join();
	}

	CompletableFuture<Disconnection> ended() {
		return this.end;
	}

	void whenAccepted(Runnable task) {
		this.connAck.thenAccept((ack) -> Optional.ofNullable(ack).ifPresent((accepted) -> task.run()));
	}

	boolean isUp() {
		return this.connAck.getNow(null) != null && !this.end.isDone() && !connection().isOver();
	}

	boolean mayHaveSentConnect() {
		return this.connectBegun;
	}

	/**
	 * Sends a PINGREQ, and returns whether the broker answers in time. The wait has its
	 * own timeout, since keep alive may be off.
	 */
	boolean answersPing(Duration bound) {
		return connection().ping()
			.thenApply((none) -> isUp())
			.completeOnTimeout(false, bound.toMillis(), TimeUnit.MILLISECONDS)
			.join();
	}

	/** Why the connection has ended, or {@code null} if it has not. */
	@Nullable Disconnection endReason() {
		return (this.end.isDone() || connection().isOver()) ? this.end.join() : null;
	}

	/** Disconnects, and waits until the connection has ended. */
	void disconnect(int reasonCode) {
		connection().close(Duration.ofSeconds(1), reasonCode);
		this.end.join();
	}

	@Override
	public boolean mayConnect() {
		// Set the flag before asking whether the connection is wanted. If another thread
		// cancels the attempt just after that question, it then sees that CONNECT may be
		// sent.
		this.connectBegun = true;
		if (!this.wanted.getAsBoolean()) {
			// Close the connection, or it would wait for a CONNACK until its timeout.
			this.connection.thenAccept((unwanted) -> unwanted.close(Duration.ZERO, 0));
			return false;
		}
		return super.mayConnect();
	}

	@Override
	public void connected(ConnAck ack) {
		this.connAck.complete(ack);
		super.connected(ack);
	}

	@Override
	public void closed(Disconnection reason) {
		this.end.complete(reason);
		this.connAck.complete(null);
		super.closed(reason);
	}

}
