package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.PoisonMessage;
import org.jspecify.annotations.Nullable;

/**
 * One connection that asks whether the broker has a session. It acknowledges nothing, so
 * whatever the broker sends stays in the session. Its methods wait, and are called by one
 * thread.
 */
final class Visit extends ForwardingListener implements AutoCloseable {

	/** How long the end of the connection may take. */
	private static final Duration BOUND = Duration.ofSeconds(2);

	private final CompletableFuture<ConnAck> answer = new CompletableFuture<>();

	private final CompletableFuture<Disconnection> end = new CompletableFuture<>();

	private final BrokerConnection connection;

	private volatile boolean delivered;

	private Visit(BrokerConnector connector, ConnectRequest request) {
		super(DEAF);
		this.connection = connector.connect(request, new PacketIdentifiers(), this);
	}

	/**
	 * Connects.
	 * @throws LostException if the broker does not take the connection
	 */
	static Visit begin(BrokerConnector connector, ConnectRequest request) throws LostException, InterruptedException {
		Visit visit = new Visit(connector, request);
		try {
			// The transport has a bound of its own for the attempt.
			CompletableFuture.anyOf(visit.answer, visit.end)
				.get(request.connectTimeout().plus(BOUND).toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			visit.connection.close(Duration.ZERO, 0);
			throw new LostException(new Disconnection(Disconnection.Kind.UNREACHABLE, -1, "no answer", ex), false);
		}
		catch (InterruptedException ex) {
			visit.connection.close(Duration.ZERO, 0);
			throw ex;
		}
		visit.check();
		return visit;
	}

	private void check() throws LostException {
		Disconnection reason = this.end.getNow(null);
		if (reason != null) {
			throw lost(reason);
		}
	}

	private LostException lost(Disconnection reason) {
		return new LostException(reason, this.answer.isDone());
	}

	/** Whether the broker had the session (Session Present = 1). */
	boolean isPresent() {
		return this.answer.join().sessionPresent();
	}

	/** Whether a message has come. */
	boolean isDelivered() {
		return this.delivered;
	}

	/**
	 * Stays for a while, so that a client that uses the session can take it back.
	 * @throws LostException if the connection ends meanwhile
	 */
	void stay(Duration time) throws LostException, InterruptedException {
		try {
			throw lost(this.end.get(time.toMillis(), TimeUnit.MILLISECONDS));
		}
		catch (TimeoutException ex) {
			// Nobody wants it.
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Disconnects and tells the broker to end the session.
	 * @throws LostException if the broker has ended the connection before
	 */
	void endSession() throws LostException, InterruptedException {
		check();
		Disconnection reason = leave(BrokerConnection.FOR_GOOD);
		if (reason != null && reason.kind() != Disconnection.Kind.CLOSED) {
			throw lost(reason);
		}
	}

	/** Disconnects. The broker keeps the session for as long as it was asked to. */
	void leave() throws InterruptedException {
		leave(0);
	}

	private @Nullable Disconnection leave(int reasonCode) throws InterruptedException {
		this.connection.close(BOUND, reasonCode);
		try {
			return this.end.get(2 * BOUND.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException | TimeoutException ex) {
			return null;
		}
	}

	/** Cuts the connection if it is still there. */
	@Override
	public void close() {
		if (!this.end.isDone()) {
			this.connection.close(Duration.ZERO, 0);
		}
	}

	@Override
	public void connected(ConnAck ack) {
		this.answer.complete(ack);
	}

	@Override
	public void publish(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
		this.delivered = true;
	}

	@Override
	public void poison(PoisonMessage message) {
		this.delivered = true;
	}

	@Override
	public void closed(Disconnection reason) {
		this.end.complete(reason);
	}

}
