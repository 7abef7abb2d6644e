package io.gobridge.mqtt.inbox.queue;

import org.jspecify.annotations.Nullable;

/**
 * A numbered queue of inbox records for one {@link QueueKey}: its progress, and the
 * reader that reads its records.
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
