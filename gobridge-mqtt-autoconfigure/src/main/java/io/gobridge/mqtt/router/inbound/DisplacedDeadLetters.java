package io.gobridge.mqtt.router.inbound;

import java.util.function.Consumer;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns each delivery of a filter that is being removed into a dead letter, and has the
 * delivery acknowledged once that is durable.
 */
final class DisplacedDeadLetters {

	private static final Logger logger = LoggerFactory.getLogger(DisplacedDeadLetters.class);

	private final String session;

	private final DeadLetterWriter writes;

	private final SessionClock clock;

	private final Consumer<PendingBuffer.Entry> written;

	/** Called under the lock of the dispatcher. */
	private final LogLimit.OncePerSubject warned = new LogLimit.OncePerSubject();

	/**
	 * Creates it.
	 * @param written called by any thread when a dead letter is durable
	 */
	DisplacedDeadLetters(String session, DeadLetterWriter writes, SessionClock clock,
			Consumer<PendingBuffer.Entry> written) {
		this.session = session;
		this.writes = writes;
		this.clock = clock;
		this.written = written;
	}

	/**
	 * The delivery stays in the pending buffer until its dead letter is durable. May be
	 * called more than once for it.
	 */
	void giveUp(PendingBuffer.Entry entry, @Nullable String filter) {
		if (!entry.beginGivingUp()) {
			return;
		}
		if (this.warned.isFirst(TopicNames.printable(String.valueOf(filter)))) {
			logger.warn(
					"Session '{}': messages of the removed filter '{}' become dead letters, the first "
							+ "of them on {}. The endpoint 'mqttdeadletters' can give them to a route again",
					this.session, filter, TopicNames.printable(entry.topic()));
		}
		this.writes
			.write(() -> DeadLetter.of(entry.delivery, DeadLetterCode.SUBSCRIPTION_REMOVED, this.clock.now())
				.removedFilter(filter)
				.build(), () -> !entry.isStale(), null)
			.thenAccept((metadata) -> {
				logger.debug("Session '{}': a message on '{}' of the removed filter '{}' is dead letter {}",
						this.session, LogText.escaped(entry.topic()), filter, metadata.id());
				this.written.accept(entry);
			});
	}

}
