package io.gobridge.mqtt.retire;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ForwardingListener;
import io.gobridge.mqtt.session.PacketIdentifiers;

/**
 * Tells when one of its connections ends that this side has not closed, however short it
 * was: a client that has its session taken away takes it back at once.
 */
final class WatchedConnector implements BrokerConnector {

	private final BrokerConnector connector;

	private final CompletableFuture<LostException> lost = new CompletableFuture<>();

	WatchedConnector(BrokerConnector connector) {
		this.connector = connector;
	}

	/** Completes with the end of the first such connection. */
	CompletableFuture<LostException> lost() {
		return this.lost;
	}

	@Override
	public BrokerConnection connect(ConnectRequest request, PacketIdentifiers identifiers,
			ConnectionListener listener) {
		return this.connector.connect(request, identifiers, new Watched(listener));
	}

	private final class Watched extends ForwardingListener {

		private volatile boolean connected;

		Watched(ConnectionListener listener) {
			super(listener);
		}

		@Override
		public void connected(ConnAck ack) {
			this.connected = true;
			super.connected(ack);
		}

		@Override
		public void closed(Disconnection reason) {
			if (reason.kind() != Disconnection.Kind.CLOSED) {
				WatchedConnector.this.lost.complete(new LostException(reason, this.connected));
			}
			super.closed(reason);
		}

	}

}
