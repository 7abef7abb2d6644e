package io.gobridge.mqtt.transport;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.Arrays;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.transport.codec.MalformedPacketException;
import io.gobridge.mqtt.transport.codec.PacketFrames;

/**
 * Reads a connection's bytes, and frames and dispatches its packets. A large packet stays
 * in the socket until the process has {@linkplain Overdraft#PACKETS room} for it.
 */
@RunsOn(RunsOn.Kind.WIRE)
final class PacketInput {

	private static final int BUFFER = 64 * 1024;

	private final InputStream input;

	private final PahoConnection connection;

	private final ConnectionEnd connectionEnd;

	private final PacketFrames frames;

	private final InboundPackets packets;

	/** The loan for a large buffer. */
	private final Overdraft.Account overdraft = Overdraft.PACKETS.newAccount();

	private byte[] buffer = new byte[BUFFER];

	private int start;

	private int end;

	/**
	 * How much of the packet at the start was dropped because it is more than we take.
	 */
	private int dropped;

	PacketInput(InputStream input, PahoConnection connection, InboundPackets packets) {
		this.input = input;
		this.connection = connection;
		this.connectionEnd = connection.end();
		this.frames = packets.frames();
		this.packets = packets;
	}

	/** Returns when the connection has ended. */
	void readAll() {
		if (!this.connectionEnd.enterReader()) {
			return;
		}
		try {
			while (!this.connectionEnd.isCut()) {
				read();
			}
		}
		finally {
			this.overdraft.lowerTo(0);
			this.connectionEnd.leaveReader();
		}
	}

	private void read() {
		try {
			int count = this.input.read(this.buffer, this.end, this.buffer.length - this.end);
			if (count < 0) {
				throw new EOFException("The broker closed the socket");
			}
			this.end += count;
			this.packets.arrived();
			dispatch();
		}
		catch (SocketTimeoutException ex) {
			// The caller checks whether the connection was cut.
		}
		catch (IOException ex) {
			this.connection.lost(ex);
		}
		catch (RuntimeException | Error ex) {
			this.connection.lost(new IOException("The socket could not be read: " + ex.getClass().getName(), ex));
		}
	}

	/**
	 * Dispatches every complete packet in the buffer and makes room for the rest of the
	 * next one. Once the connection is ending the bytes are read and dropped: a socket
	 * that is closed with unread bytes resets the connection, and the peer may lose our
	 * last packets.
	 */
	private void dispatch() {
		int size = PacketFrames.INCOMPLETE;
		try {
			while (!this.connectionEnd.isDecided()) {
				size = this.frames.read(this.buffer, this.start, this.end);
				int kept = this.frames.kept(size);
				int surplus = size - kept;
				if (surplus > 0) {
					drop(this.start + kept, surplus);
					size = kept + BUFFER;
				}
				if (size == PacketFrames.INCOMPLETE || kept > this.end - this.start || this.dropped < surplus) {
					break;
				}
				int next = this.start + kept;
				this.packets.dispatch(this.buffer, this.start, next, surplus);
				this.start = next;
				this.dropped = 0;
			}
		}
		catch (MalformedPacketException ex) {
			this.connection.violatedByServer(ex);
		}
		catch (Throwable ex) {
			this.connection.failedInside(ex);
		}
		if (this.connectionEnd.isDecided()) {
			this.start = this.end;
			size = PacketFrames.INCOMPLETE;
		}
		makeRoom(size);
	}

	/**
	 * Drops the part of a packet's surplus that has come, and moves up what is behind it.
	 */
	private void drop(int from, int surplus) {
		int count = Math.min(this.end - from, surplus - this.dropped);
		if (count > 0) {
			System.arraycopy(this.buffer, from + count, this.buffer, from, this.end - from - count);
			this.end -= count;
			this.dropped += count;
		}
	}

	private void makeRoom(int size) {
		if (this.overdraft.held() > 0 && this.start > 0) {
			// The large packet is dispatched. A further one has to wait for its turn.
			this.buffer = Arrays.copyOfRange(this.buffer, this.start, this.start + BUFFER);
			this.end -= this.start;
			this.start = 0;
			this.overdraft.lowerTo(0);
		}
		int rest = this.end - this.start;
		if (size > this.buffer.length) {
			if (Overdraft.isLarge(size) && !this.overdraft.take(size, this::endsWait)) {
				if (!this.connectionEnd.isDecided()) {
					this.connection.lost(new InterruptedIOException("Interrupted while waiting for memory"));
				}
				this.start = 0;
				this.end = 0;
				return;
			}
			this.buffer = Arrays.copyOfRange(this.buffer, this.start, this.start + size);
		}
		else if (this.buffer.length > BUFFER && size <= BUFFER && rest <= BUFFER) {
			this.buffer = Arrays.copyOfRange(this.buffer, this.start, this.start + BUFFER);
		}
		else if (rest == 0 || this.buffer.length - this.end < Math.max(size - rest, BUFFER / 8)) {
			System.arraycopy(this.buffer, this.start, this.buffer, 0, rest);
		}
		else {
			return;
		}
		this.start = 0;
		this.end = rest;
	}

	private boolean endsWait() {
		// The broker is not silent: its bytes wait in the socket.
		this.connection.keepAlive().received();
		return this.connectionEnd.isDecided();
	}

}
