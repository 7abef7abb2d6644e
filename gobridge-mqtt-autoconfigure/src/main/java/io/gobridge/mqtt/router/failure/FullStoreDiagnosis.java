package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.deadletter.DeadLetterCatalog;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.DeadLetterTopics;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.topic.TopicNames;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the topic that has filled the dead-letter store, and names that topic in the
 * report of the failed write. The records are counted by querying the store, since
 * earlier processes may have written some of them. Thread-safe.
 */
final class FullStoreDiagnosis {

	private static final Logger logger = LoggerFactory.getLogger(FullStoreDiagnosis.class);

	/**
	 * How long a count of the records is reused. Counting reads every record, and so is
	 * too expensive to repeat each time that a waiting write fails again.
	 */
	private static final Duration COUNT_INTERVAL = Duration.ofMinutes(1);

	/**
	 * How long to wait for the count before the failure is reported without the topic.
	 */
	private static final Duration PATIENCE = Duration.ofSeconds(5);

	private final RouterContext context;

	private final DeadLetterStore store;

	private @Nullable CompletableFuture<String> latest;

	private long countedAt;

	FullStoreDiagnosis(RouterContext context, DeadLetterStore store) {
		this.context = context;
		this.store = store;
	}

	/**
	 * If the failure means that the store is full, returns a copy whose text names the
	 * topic with the most dead letters. Other failures are returned at once. The future
	 * never fails.
	 */
	CompletableFuture<WriteFailure> explain(WriteFailure failure) {
		if (!failure.isFull() && !DatabaseFailures.isFull(failure.cause())) {
			return CompletableFuture.completedFuture(failure);
		}
		String prevention = ". To keep one device from filling it again, "
				+ ((this.context.settings().hourlyLimit() != null) ? "lower " : "set ") + this.context.keys().common()
				+ HourlyLimit.KEY;
		return largestTopic().thenApply((topic) -> new WriteFailure(false, false,
				failure.problem() + topic + prevention, failure.remedy(), failure.cause()));
	}

	private synchronized CompletableFuture<String> largestTopic() {
		long now = this.context.clock().nanoTime();
		if (this.latest == null || now - this.countedAt >= COUNT_INTERVAL.toNanos()) {
			this.countedAt = now;
			this.latest = CompletableFuture.completedFuture(this.store)
				.thenApplyAsync(FullStoreDiagnosis::count, this.context.ports().callers())
				.exceptionally((failure) -> {
					logger.debug("The topics of a full dead-letter store cannot be counted", failure);
					return "";
				});
		}
		return this.latest.copy().completeOnTimeout("", PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
	}

	private static String count(DeadLetterStore store) {
		DeadLetterTopics counted = DeadLetterCatalog.largestTopic(store);
		return counted.topics()
			.stream()
			.map((largest) -> ". The topic with the most dead letters is " + TopicNames.printable(largest.topic())
					+ ", with " + largest.count() + " of " + counted.matching())
			.findFirst()
			.orElse("");
	}

}
