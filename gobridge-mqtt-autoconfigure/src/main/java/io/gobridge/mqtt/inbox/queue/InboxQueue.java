package io.gobridge.mqtt.inbox.queue;

import org.jspecify.annotations.Nullable;

/** The records that carry one number: their progress, and the reader that takes them. */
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
