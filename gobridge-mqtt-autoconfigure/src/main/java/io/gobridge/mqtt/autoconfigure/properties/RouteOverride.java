package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.topic.RetainHandling;

/**
 * The configuration of one route: the attributes of {@code @MqttRoute} except id and
 * topics, and its retries. With {@code null}, the route's declaration applies.
 *
 * @param session the name of the session
 * @param qos the maximum quality of service to subscribe with
 * @param group the group of a shared subscription, empty for none
 * @param noLocal whether to leave out messages that this session has published
 * @param retainAsPublished whether the RETAIN flag stays as published
 * @param retainHandling when retained messages are sent
 * @param concurrency how many messages may be handled at the same time
 * @param orderBy the variable of the topics by which messages stay in order
 * @param awaitCompletion whether the lane waits for returned futures and replies
 * @param ackMode who settles messages
 * @param onFailure what becomes of messages that could not be handled
 * @param onOutage whether to wait for a dependency that is unavailable
 * @param deduplicateBy the expression that identifies a message, empty for no
 * de-duplication
 * @param failureHandler the name of the bean that decides about them
 * @param autoStartup whether messages are handled from the start
 * @param batchSize how many messages are handled together at most
 * @param batchTimeout how long the first message of a batch waits for the others
 * @param retry how a failed handler is tried again in place
 * @param formerly the earlier ids of the route, whose backlog and keys it takes over
 * @param inboxMinQos the lowest quality of service that goes through the inbox, 0 or 1
 * @param maxLag the age of its oldest message beyond which the session is degraded
 * @param transactionSize how many messages share a transaction at most
 * @param contentType the content type of messages without one, empty for none
 * @param contentEncoding how payloads are compressed: gzip, deflate, or empty for not at
 * all
 * @param maxInflatedSize the size that a compressed payload may inflate to
 */
public record RouteOverride(@Nullable String session, @Nullable Integer qos, @Nullable String group,
		@Nullable Boolean noLocal, @Nullable Boolean retainAsPublished, @Nullable RetainHandling retainHandling,
		@Nullable Integer concurrency, @Nullable String orderBy, @Nullable Boolean awaitCompletion,
		@Nullable AckMode ackMode, @Nullable OnFailure onFailure, @Nullable OnOutage onOutage,
		@Nullable String deduplicateBy, @Nullable String failureHandler, @Nullable Boolean autoStartup,
		@Nullable Integer batchSize, @DurationUnit(ChronoUnit.FOREVER) @Nullable Duration batchTimeout,
		@Nullable Retry retry, @Nullable List<String> formerly, @Nullable Integer inboxMinQos,
		@DurationUnit(ChronoUnit.SECONDS) @Nullable Duration maxLag, @Nullable Integer transactionSize,
		@Nullable String contentType, @Nullable String contentEncoding, @Nullable DataSize maxInflatedSize) {

	/**
	 * The same keys as those of {@code route.retry}.
	 */
	public record Retry(@Nullable Integer maxRetries,
			@DurationUnit(ChronoUnit.FOREVER) @Nullable Duration initialInterval, @Nullable Double multiplier,
			@DurationUnit(ChronoUnit.FOREVER) @Nullable Duration maxInterval, @Nullable List<String> notRetryable,
			@Nullable List<String> retryable) {
	}

}
