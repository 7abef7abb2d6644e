package io.gobridge.mqtt.publish;

import java.util.Objects;

import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The message that a session publishes on each connection, before all waiting messages.
 * Guarded by the lock of {@link OutboundMessages}.
 */
final class Birth {

	private static final Logger logger = LoggerFactory.getLogger(Birth.class);

	private final @Nullable OutboundPublish publish;

	/**
	 * The announcement on the newest connection: any older one is useless.
	 */
	private volatile @Nullable Announcement newest;

	Birth(@Nullable OutboundPublish publish) {
		this.publish = publish;
	}

	void announce(PublishQueue queue, long now) {
		if (this.publish != null) {
			Announcement announcement = new Announcement();
			this.newest = announcement;
			queue.putBack(PendingPublish.of(announcement, now));
		}
	}

	boolean is(PendingPublish pending) {
		return pending.kept != null && pending.kept == this.newest;
	}

	private final class Announcement implements KeptMessage {

		@Override
		public OutboundPublish publish() {
			return Objects.requireNonNull(Birth.this.publish);
		}

		@Override
		public int connections() {
			return 0;
		}

		@Override
		public boolean mayBeSent() {
			return Birth.this.newest == this;
		}

		@Override
		public void succeeded(PublishResult result) {
		}

		@Override
		public void failed(MqttPublishException failure) {
			logger.warn(
					"The birth message was not accepted: {}. It is published again on the next "
							+ "connection. Check session.birth.* of this session, and its permissions at the broker",
					failure.getMessage());
		}

		@Override
		public void withdrawn(int connections) {
		}

	}

}
