package io.gobridge.mqtt.session;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * A listener that forwards every call to another listener, so that a subclass only
 * overrides the calls that it wants to observe. Internal.
 */
public abstract class ForwardingListener implements ConnectionListener {

	/**
	 * A listener that ignores everything. It acknowledges nothing, so the broker keeps
	 * the messages in the session.
	 */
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

	/** Creates a listener that forwards to the given listener. */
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
