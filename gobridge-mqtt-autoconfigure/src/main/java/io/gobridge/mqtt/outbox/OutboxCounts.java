package io.gobridge.mqtt.outbox;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.topic.TopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the outcomes of messages, and warns if the broker has acknowledged one and
 * discarded it. Thread-safe.
 */
final class OutboxCounts {

	private static final Logger logger = LoggerFactory.getLogger(OutboxCounts.class);

	/** EMQX delivers such a message later, and finds its subscribers only then. */
	private static final String DELAYED = "$delayed/";

	private final String session;

	/** Whether that was logged on this connection. */
	private final AtomicBoolean unheard = new AtomicBoolean();

	private final LongAdder[] counts = new LongAdder[OutboxStatistics.Outcome.values().length];

	private final LongAdder storeFailures = new LongAdder();

	private final LogLimit limit;

	private volatile Losses losses = Losses.unobserved();

	OutboxCounts(String session, LogLimit limit) {
		this.limit = limit;
		this.session = session;
		Arrays.setAll(this.counts, (ordinal) -> new LongAdder());
	}

	void reportTo(Losses losses) {
		this.losses = losses;
	}

	void connected() {
		this.unheard.set(false);
	}

	void confirmed(PublishResult result, boolean retained) {
		add(OutboxStatistics.Outcome.CONFIRMED);
		boolean keptForLater = retained || result.topic().startsWith(DELAYED);
		if (!result.matchedSubscribers() && !keptForLater && this.unheard.compareAndSet(false, true)) {
			logger.warn("Session '{}': nobody is subscribed to {}, so the broker has confirmed a durable message "
					+ "and discarded it. If it must arrive, have its receiver subscribe in a durable "
					+ "session first, and publish it again. Further ones on this connection are only counted, in "
					+ "gobridge.mqtt.publish.results with the outcome no-matching-subscribers", this.session,
					TopicNames.printable(result.topic()));
		}
	}

	void givenUp(OutboxStatistics.Outcome outcome, MqttPublishException failure) {
		add(outcome);
		if (outcome == OutboxStatistics.Outcome.EXPIRED) {
			this.losses.add(Loss.OUTBOX_EXPIRED);
		}
		String remedy = (outcome == OutboxStatistics.Outcome.EXPIRED)
				? "Raise its message expiry if it may arrive later"
				: "Remove the cause and redrive it: " + Runbook.DEAD_LETTERS_GROWING;
		this.limit.log(outcome,
				(first) -> logger.warn("Session '{}': durable message {}. {}. {}", this.session, outcome.tag(),
						failure.getMessage(), remedy),
				(rest) -> logger.warn("Session '{}': {} more durable messages {}", this.session, rest, outcome.tag()));
	}

	/** The caller may never look at its future. */
	void notStored(MqttPublishException failure) {
		this.losses.add(Loss.PUBLISH_FAILED);
		this.limit.log(failure.getKind(),
				(first) -> logger.warn("Session '{}': durable publish failed and must be repeated by its caller. {}",
						this.session, failure.getMessage()),
				(rest) -> logger.warn("Session '{}': {} more durable publishes failed ({})", this.session, rest,
						failure.getKind()));
	}

	void add(OutboxStatistics.Outcome outcome) {
		this.counts[outcome.ordinal()].increment();
	}

	long get(OutboxStatistics.Outcome outcome) {
		return this.counts[outcome.ordinal()].sum();
	}

	void storeFailed() {
		this.storeFailures.increment();
	}

	long storeFailures() {
		return this.storeFailures.sum();
	}

}
