package io.gobridge.mqtt.session;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * One connection from CONNACK to its end. Packet identifiers, settlement order and grants
 * are valid only within their epoch; when it is retired, they all expire at once. Safe
 * for any thread.
 */
public final class ConnectionEpoch {

	private final long number;

	private final ConnAck connAck;

	private final BrokerConnection connection;

	private final Instant connectedAt;

	private final boolean resumed;

	private final ConnectionProgress progress = new ConnectionProgress();

	private volatile boolean retired;

	private volatile @Nullable Disconnection end;

	private volatile boolean silent;

	/**
	 * Opens an epoch; see {@link #isResumed()}.
	 * @param number counts the connections of a session object, from 1
	 * @param connectedAt when the CONNACK came
	 */
	public ConnectionEpoch(long number, ConnAck connAck, BrokerConnection connection, Instant connectedAt,
			boolean resumed) {
		this.number = number;
		this.connAck = connAck;
		this.connection = connection;
		this.connectedAt = connectedAt;
		this.resumed = resumed;
	}

	/**
	 * The number of the connection among those of this session object.
	 * @return a number from 1, never used twice
	 */
	public long number() {
		return this.number;
	}

	/**
	 * What the broker allows on this connection.
	 * @return the contents of the CONNACK
	 */
	public ConnAck connAck() {
		return this.connAck;
	}

	/**
	 * The connection itself. Once the epoch is retired, whatever is asked of it fails.
	 * @return the connection
	 */
	public BrokerConnection connection() {
		return this.connection;
	}

	/**
	 * When the CONNACK came.
	 * @return the time of day
	 */
	public Instant connectedAt() {
		return this.connectedAt;
	}

	/**
	 * Whether the broker has the session as this process left it, so that packet
	 * identifiers still mean what they did. Not so if another instance has used it in the
	 * meantime.
	 * @return whether exchanges that had begun continue
	 */
	public boolean isResumed() {
		return this.resumed;
	}

	/**
	 * Whether new messages got through on this connection.
	 * @return the record, to which any thread may add
	 */
	public ConnectionProgress progress() {
		return this.progress;
	}

	/**
	 * Whether the connection has ended. Once {@code true}, it stays so.
	 * @return whether this epoch is over
	 */
	public boolean isRetired() {
		return this.retired;
	}

	/**
	 * Ends the epoch. Called by the session, once, before the next connection is dialled.
	 */
	public void retire() {
		this.retired = true;
	}

	/**
	 * Notes why the connection has ended, before publishing is told of the end.
	 * @param reason what the connection has reported
	 */
	public void endedBy(Disconnection reason) {
		if (reason.kind() == Disconnection.Kind.KEEP_ALIVE_TIMEOUT) {
			wentSilent();
		}
		this.end = reason;
	}

	/** Notes that this side gives the connection up, because nothing moves on it. */
	public void wentSilent() {
		this.silent = true;
	}

	/** Whether this side has given the connection up, because nothing moved on it. */
	public boolean isSilent() {
		return this.silent;
	}

	/** Whether this side has closed the connection. */
	public boolean wasClosedByThisSide() {
		return this.end != null && this.end.kind() == Disconnection.Kind.CLOSED;
	}

	/**
	 * Why the broker has ended the connection.
	 * @return the reason code of its DISCONNECT, or -1 if it has sent none
	 */
	public int disconnectCode() {
		return (this.end != null && this.end.kind() == Disconnection.Kind.SERVER_DISCONNECT) ? this.end.reasonCode()
				: -1;
	}

	@Override
	public String toString() {
		return "epoch " + this.number;
	}

}
