package io.gobridge.mqtt.benchmarks;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

import org.jspecify.annotations.Nullable;

/**
 * A loopback MQTT 5 server that does nothing but take messages in: it finds the PUBLISH
 * packets in all that it has read and acknowledges those of QoS 1 with one write. It is
 * the {@link Firehose} the other way round and costs as little as it can, so that the
 * client is what limits: one thread, no lock, no allocation for a message.
 * <p>
 * {@link #received()} may be called from any thread. One client at a time; when it leaves
 * the next one is waited for. Not checked: topics, payloads, and whether a client stays
 * within the Receive Maximum.
 */
final class Drain implements AutoCloseable {

	private static final int BUFFER = 256 * 1024;

	private final ServerSocketChannel server;

	private final ByteBuffer in = ByteBuffer.allocateDirect(BUFFER);

	/** An answer is never longer than its question. */
	private final ByteBuffer out = ByteBuffer.allocateDirect(2 * BUFFER);

	private final Thread thread;

	private volatile long received;

	private volatile @Nullable Throwable failure;

	private Drain(ServerSocketChannel server) {
		this.server = server;
		this.thread = new Thread(this::run, "drain");
		this.thread.setDaemon(true);
	}

	/** Listen on a free port of the loopback address. */
	static Drain start() {
		try {
			ServerSocketChannel server = ServerSocketChannel.open();
			server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
			Drain drain = new Drain(server);
			drain.thread.start();
			return drain;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	int port() {
		return this.server.socket().getLocalPort();
	}

	/** The thread whose CPU time and allocation are the server's and not the client's. */
	long threadId() {
		return this.thread.threadId();
	}

	/** How many messages have come so far, on all connections. */
	long received() {
		return this.received;
	}

	/** Why the last connection ended, unless the client just went away. */
	@Nullable Throwable failure() {
		return this.failure;
	}

	private void run() {
		try {
			while (true) {
				serve();
			}
		}
		catch (ClosedChannelException ex) {
			// The way that close() ends the waiting for a client.
		}
		catch (IOException ex) {
			this.failure = ex;
		}
	}

	private void serve() throws IOException {
		try (SocketChannel channel = this.server.accept()) {
			channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
			this.in.clear();
			Peer peer = new Peer();
			while (channel.read(this.in) >= 0) {
				this.in.flip();
				this.out.clear();
				this.received += consume(peer);
				this.in.compact();
				this.out.flip();
				while (this.out.hasRemaining()) {
					channel.write(this.out);
				}
			}
		}
		catch (EOFException ex) {
			// A DISCONNECT.
		}
		catch (ClosedChannelException ex) {
			throw ex;
		}
		catch (IOException | RuntimeException ex) {
			this.failure = ex;
		}
	}

	/**
	 * Answer every packet that is complete.
	 * @return how many messages were among them
	 */
	private int consume(Peer peer) throws IOException {
		int messages = 0;
		while (this.in.remaining() >= 2) {
			int start = this.in.position();
			int body = start + 1;
			int length = 0;
			int shift = 0;
			int next;
			do {
				if (body == this.in.limit()) {
					return messages;
				}
				next = this.in.get(body++);
				length |= (next & 127) << shift;
				shift += 7;
			}
			while (next < 0 && shift < 28);
			if (body - start + length > this.in.capacity()) {
				throw new ProtocolException("A packet of " + length + " bytes");
			}
			if (this.in.limit() - body < length) {
				return messages;
			}
			int header = this.in.get(start) & 0xFF;
			if ((header & 0xF0) == 0x30) {
				publish(header, body);
				messages++;
			}
			else {
				control(peer, header, body, length);
			}
			this.in.position(body + length);
		}
		return messages;
	}

	private void publish(int header, int body) throws ProtocolException {
		int qos = header >> 1 & 3;
		if (qos > 1) {
			throw new ProtocolException("Only QoS 0 and 1 are taken here");
		}
		if (qos == 1) {
			int packetId = this.in.getShort(body + 2 + (this.in.getShort(body) & 0xFFFF)) & 0xFFFF;
			this.out.putInt(0x40020000 | packetId);
		}
	}

	private void control(Peer peer, int header, int body, int length) throws IOException {
		switch (header) {
			case 0x10 -> peer.connect(this.in.slice(body, length), this.out);
			case 0x82 -> peer.subscribe(this.in.slice(body, length), this.out);
			case 0xA2 -> peer.unsubscribe(this.in.slice(body, length), this.out);
			case 0xC0 -> this.out.putShort((short) 0xD000);
			case 0xE0 -> throw new EOFException("The client has disconnected");
			default -> throw new ProtocolException("A packet that begins with 0x" + Integer.toHexString(header));
		}
	}

	@Override
	public void close() throws IOException {
		this.server.close();
		this.thread.interrupt();
		try {
			this.thread.join(5000);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

}
