package io.gobridge.mqtt.transport.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the first address of a host name that answers: a name may have an IPv6
 * address that leads nowhere from here, or that of a node that is down. An address that
 * accepts the connection but has no working broker is the last to be tried again. One per
 * session, whose attempts run one at a time.
 */
public final class HostAddresses {

	private final Resolver resolver;

	private final SessionClock clock;

	/** Where the newest connection went. */
	private volatile @Nullable InetAddress last;

	/** Whether a broker has answered there. */
	private volatile boolean proven;

	public HostAddresses(Resolver resolver, SessionClock clock) {
		this.resolver = resolver;
		this.clock = clock;
	}

	/**
	 * Connects. The time is shared: each address gets an equal part of what is left, so
	 * that one that does not answer at all leaves some for the next.
	 * @param sockets makes the sockets
	 * @param host the host name or literal address
	 * @param port the port
	 * @param seconds how long it may take
	 * @return a socket that is connected
	 * @throws IOException if no address answers; the failures of the others are
	 * suppressed in it
	 */
	public Socket connect(SocketSource sockets, String host, int port, int seconds) throws IOException {
		InetAddress[] addresses = ordered(this.resolver.resolve(host));
		long end = this.clock.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
		IOException failure = new UnknownHostException(host);
		for (int i = 0; i < addresses.length; i++) {
			Socket socket = sockets.createSocket();
			try {
				long share = (end - this.clock.nanoTime()) / (addresses.length - i);
				socket.connect(new InetSocketAddress(addresses[i], port),
						(int) Math.max(TimeUnit.NANOSECONDS.toMillis(share), 1));
				this.proven = false;
				this.last = addresses[i];
				return socket;
			}
			catch (IOException ex) {
				socket.close();
				IOException named = new IOException(addresses[i].getHostAddress() + ": " + ex.getMessage(), ex);
				if (i > 0) {
					named.addSuppressed(failure);
				}
				failure = (addresses.length > 1) ? named : ex;
			}
		}
		throw failure;
	}

	private InetAddress[] ordered(InetAddress[] addresses) {
		List<InetAddress> ordered = new ArrayList<>(List.of(addresses));
		int known = ordered.indexOf(this.last);
		Collections.rotate(ordered, (known < 0) ? 0 : -(this.proven ? known : known + 1));
		return ordered.toArray(InetAddress[]::new);
	}

	/**
	 * A broker has accepted us at the address of the newest connection.
	 */
	public void proven() {
		this.proven = true;
	}

	/** A connection has gone silent. No effect if a newer one went elsewhere. */
	public void wentSilent(@Nullable InetAddress address) {
		if (address != null && address.equals(this.last)) {
			this.proven = false;
		}
	}

	/**
	 * Finds the addresses of a host.
	 */
	public interface Resolver {

		InetAddress[] resolve(String host) throws UnknownHostException;

	}

	/** Creates a socket that is not connected yet. */
	public interface SocketSource {

		Socket createSocket() throws IOException;

	}

}
