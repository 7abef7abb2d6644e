package io.gobridge.mqtt.session;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/** Passes everything on, for a subclass that watches a part of it. */
public abstract class ForwardingListener implements ConnectionListener {

	/** Acknowledges nothing, so whatever the broker sends stays in the session. */
	public static final ConnectionListener DEAF = new ConnectionListener() {

		@Override
		public void connected(ConnAck ack) {
		}

		@Override
		public void publish(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
		}

		@Override
		public void poison(PoisonMessage message) {
		}

		@Override
		public void released(int packetId) {
		}

		@Override
		public void answered(PublishAnswer kind, int packetId, int reasonCode, @Nullable String reasonString) {
		}

		@Override
		public void writable() {
		}

		@Override
		public void closed(Disconnection reason) {
		}

	};

	private final ConnectionListener listener;

	/** Forwards to this listener. */
	protected ForwardingListener(ConnectionListener listener) {
		this.listener = listener;
	}

	@Override
	public boolean mayConnect() {
		return this.listener.mayConnect();
	}

	@Override
	public void connected(ConnAck ack) {
		this.listener.connected(ack);
	}

	@Override
	public void publish(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
		this.listener.publish(delivery, packetId, subscriptionIdentifiers);
	}

	@Override
	public void poison(PoisonMessage message) {
		this.listener.poison(message);
	}

	@Override
	public void released(int packetId) {
		this.listener.released(packetId);
	}

	@Override
	public void answered(PublishAnswer kind, int packetId, int reasonCode, @Nullable String reasonString) {
		this.listener.answered(kind, packetId, reasonCode, reasonString);
	}

	@Override
	public void writable() {
		this.listener.writable();
	}

	@Override
	public void closed(Disconnection reason) {
		this.listener.closed(reason);
	}

}
