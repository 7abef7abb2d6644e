package io.gobridge.mqtt.inbox.queue;

import org.jspecify.annotations.Nullable;

/**
 * The stored records of one {@link QueueKey}, in order of arrival. A queue has a number,
 * its progress and at most one reader. One key may have several queues.
 */
public final class InboxQueue extends QueueProgress {

	volatile @Nullable InboxReader reader;

	InboxQueue(long number, QueueKey key, long next) {
		super(number, key, next);
	}

	@Override
	void detach() {
		super.detach();
		this.reader = null;
	}

}
