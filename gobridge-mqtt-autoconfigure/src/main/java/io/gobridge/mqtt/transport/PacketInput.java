package io.gobridge.mqtt.transport;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.Arrays;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.transport.codec.MalformedPacketException;
import io.gobridge.mqtt.transport.codec.PacketFrames;

/**
 * What Paho's receiver thread reads from. It sees the CONNACK and nothing else: every
 * other packet is framed and dispatched in here, before {@code read} returns. So Paho's
 * thread is our reader, and Paho does not know.
 * <p>
 * The end of the stream is held back until Paho has handed over its CONNECT: before that
 * Paho is starting its other threads one after the other, and a receiver that ends in
 * between makes it wait forever for a thread that is gone, or start threads that nobody
 * stops.
 */
@RunsOn(RunsOn.Kind.WIRE)
final class PacketInput extends InputStream {

	private static final int BUFFER = 64 * 1024;

	private static final byte[] NOTHING = {};

	private final InputStream input;

	private final PahoConnection connection;

	private final ConnectionEnd connectionEnd;

	private final PacketFrames frames;

	private final InboundPackets packets;

	private byte[] buffer = new byte[BUFFER];

	private int start;

	private int end;

	/**
	 * How much of the packet at the start was dropped because it is more than we take.
	 */
	private int dropped;

	private byte[] forPaho = NOTHING;

	private int given;

	private boolean introduced;

	PacketInput(InputStream input, PahoConnection connection, InboundPackets packets) {
		this.input = input;
		this.connection = connection;
		this.connectionEnd = connection.end();
		this.frames = packets.frames();
		this.packets = packets;
	}

	@Override
	public int available() {
		return this.forPaho.length - this.given;
	}

	@Override
	public int read() throws IOException {
		if (available() == 0) {
			await();
		}
		return this.forPaho[this.given++] & 0xFF;
	}

	@Override
	public int read(byte[] target, int offset, int length) throws IOException {
		if (length == 0) {
			return 0;
		}
		if (available() == 0) {
			await();
		}
		int count = Math.min(length, available());
		System.arraycopy(this.forPaho, this.given, target, offset, count);
		this.given += count;
		return count;
	}

	/**
	 * Reads until there is something for Paho.
	 */
	private void await() throws IOException {
		if (!this.introduced) {
			this.introduced = true;
			this.connection.paho().onReader();
		}
		boolean open = false;
		if (this.connectionEnd.enterReader()) {
			try {
				open = pump();
			}
			finally {
				this.connectionEnd.leaveReader();
			}
		}
		if (!open) {
			this.connection.paho().awaitStarted();
			throw new EOFException("The connection has ended");
		}
	}

	private boolean pump() throws SocketTimeoutException {
		try {
			while (!this.connectionEnd.isCut()) {
				if (dispatch()) {
					return true;
				}
				int count = this.input.read(this.buffer, this.end, this.buffer.length - this.end);
				if (count < 0) {
					this.connection.lost(new EOFException("The broker closed the socket"));
					return false;
				}
				this.end += count;
				this.packets.arrived();
			}
		}
		catch (SocketTimeoutException ex) {
			// Lets Paho check its state and come back.
			throw ex;
		}
		catch (IOException ex) {
			this.connection.lost(ex);
		}
		catch (RuntimeException | Error ex) {
			this.connection.lost(new IOException("The socket could not be read: " + ex.getClass().getName(), ex));
		}
		return false;
	}

	/**
	 * Dispatches every complete packet in the buffer and makes room for the rest of the
	 * next one. Once the connection is ending the bytes are read and dropped: a socket
	 * that is closed with unread bytes resets the connection, and the peer may lose our
	 * last packets.
	 * @return whether there is something for Paho
	 */
	private boolean dispatch() {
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
				byte[] answer = this.packets.dispatch(this.buffer, this.start, next, surplus);
				this.start = next;
				this.dropped = 0;
				if (answer.length != 0) {
					this.forPaho = answer;
					this.given = 0;
					return true;
				}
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
		return false;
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
		int rest = this.end - this.start;
		if (size > this.buffer.length) {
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

}
