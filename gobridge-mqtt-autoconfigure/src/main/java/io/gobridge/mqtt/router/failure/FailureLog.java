package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The log lines about messages that a route could not handle, always with the diagnostic
 * context of the handler, including its trace. Limited by route and cause: the first in a
 * minute has a stack trace, a few more do not, and the rest are counted.
 */
public final class FailureLog {

	private static final Logger logger = LoggerFactory.getLogger(FailureLog.class);

	private final String session;

	private final KeyPrefix keys;

	private final LogLimit limit;

	public FailureLog(String session, KeyPrefix keys, LogLimit limit) {
		this.session = session;
		this.keys = keys;
		this.limit = limit;
	}

	public LogLimit limit() {
		return this.limit;
	}

	/**
	 * Writes what becomes of a message.
	 * @param end what becomes of it, to complete a sentence
	 * @param ends the same for several messages in general
	 */
	void log(Level level, RoutedDelivery delivery, HandlingFailure failure, String end, String ends) {
		log(level, delivery.route(), delivery.delivery(), failure, end, ends, delivery.context()::run, false);
	}

	/** The same for a message that was handled from a store. */
	void log(Level level, Route route, MqttDelivery delivery, HandlingFailure failure, String end, String ends) {
		log(level, route, delivery, failure, end, ends, route.context().on(delivery.topic())::run, false);
	}

	/**
	 * Writes that a message waits for an outage to end. Provided and registered routes
	 * share one limit, since thousands of them may meet the same outage.
	 */
	void waitsForOutage(RoutedDelivery delivery, HandlingFailure failure) {
		log(Level.WARN, delivery.route(), delivery.delivery(), failure, "waits for the outage to end",
				"waited for an outage to end", delivery.context()::run, delivery.route().registration().isDynamic());
	}

	private void log(Level level, Route route, MqttDelivery delivery, HandlingFailure failure, String end, String ends,
			Executor context, boolean sharesLimit) {
		String counted = sharesLimit ? "" : ", route '" + route.id() + "'";
		Throwable cause = failure.cause();
		String causeName = (cause != null) ? cause.getClass().getName() : "";
		String what = failure.what();
		this.limit.log(List.of(counted, ends, failure.code(), causeName),
				(first) -> context.execute(() -> logger.atLevel(level)
					.setCause(first ? cause : null)
					.log("Session '{}', route '{}': {}{}. The message on {} (QoS {}) {}", this.session, route.id(),
							LogText.escaped(what),
							(first || cause == null || what.endsWith(String.valueOf(cause.getMessage()))) ? ""
									: " (" + LogText.escaped(cause.toString()) + ")",
							TopicNames.printable(delivery.topic()), delivery.qos(), end)),
				(rest) -> logger.atLevel(level)
					.log("Session '{}'{}: {} more messages {} in the last {} s{}", this.session, counted, rest, ends,
							LogLimit.WINDOW.toSeconds(), causeName.isEmpty() ? "" : ": " + causeName));
	}

	/**
	 * Logs that messages waiting in a store cannot be read or written.
	 */
	void retriesUnread(Throwable failure) {
		WriteFailure known = WriteFailure.of(failure);
		this.limit.logFirst("retries",
				() -> logger.warn("Session '{}': messages that wait in the store to be handled again cannot be read or "
						+ "written: {}. {}", this.session, known.problem(), known.remedy()));
	}

	/**
	 * Logs that a stored message has no route to handle it again.
	 */
	void unclaimed(@Nullable String route, String topic) {
		this.limit.logFirst("unclaimed",
				() -> logger.warn(
						"Session '{}': a message on {} waits in the store for route '{}', which is not registered or "
								+ "no longer wants this topic. It stays there until the route takes it. After a "
								+ "rename, add its id to gobridge.mqtt.routes.<new id>.formerly",
						this.session, TopicNames.printable(topic), route));
	}

	/** Logs that a stored message has used up its retries waiting for its route. */
	void unclaimedGivenUp(DeadLetterMetadata letter) {
		this.limit.log(List.of(String.valueOf(letter.route()), "unclaimed"), (first) -> logger.error(
				"Session '{}': route '{}' has not returned for its stored message on {}, which is dead letter {}",
				this.session, letter.route(), TopicNames.printable(letter.topic()), letter.id()),
				(rest) -> logger.error(
						"Session '{}': {} more stored messages for route '{}' became dead letters in the last {} s",
						this.session, rest, letter.route(), LogLimit.WINDOW.toSeconds()));
	}

	/**
	 * Logs that a failure handler has not decided.
	 */
	void undecided(Route route, String what, @Nullable Throwable cause) {
		this.limit.log(List.of(route.id(), "undecided"), (first) -> logger.atError()
			.setCause(first ? cause : null)
			.log("Route '{}': the MqttFailureHandler {}{}. The settings of the route decide instead", route.id(), what,
					(first || cause == null) ? "" : " (" + LogText.escaped(cause.toString()) + ")"),
				(rest) -> logger.error("Route '{}': the MqttFailureHandler {} {} more times in the last {} s",
						route.id(), what, rest, LogLimit.WINDOW.toSeconds()));
	}

	/**
	 * Logs that a failure handler wants more retries than are allowed.
	 */
	void retriesUsedUp(Route route, int retries, MqttFailureDecision end) {
		this.limit.logFirst(List.of(route.id(), "retries"),
				() -> logger.warn("Route '{}': the MqttFailureHandler wants another retry after all {} of them, and "
						+ "gets {} instead. Raise gobridge.mqtt.route.retry.max-retries, or that of the "
						+ "route under gobridge.mqtt.routes", route.id(), retries, end.name()));
	}

	/**
	 * Logs that a message has waited for an outage to end for as long as it may.
	 */
	void outageTimedOut(Route route, MqttDelivery delivery, Duration timeout) {
		this.limit.logFirst(List.of(route.id(), "outage"),
				() -> logger.warn(
						"Session '{}', route '{}': the message on {} has waited {} s for an outage to end, so retries "
								+ "and on-failure apply to it now. Raise {}route.outage-timeout to wait longer",
						this.session, route.id(), TopicNames.printable(delivery.topic()), timeout.toSeconds(),
						this.keys.common()));
	}

	/** Logs that the messages of a key get one attempt each from now on. */
	void keyBroken(Route route, String key) {
		this.limit.log(List.of(route.id(), "broken"), (first) -> logger
			.warn("Session '{}', route '{}': a message of key {} has used up its retries while "
					+ "other keys succeeded, so the key's next messages get one attempt each until one succeeds. {}",
					this.session, route.id(), TopicNames.printable(key), Runbook.HELD_KEYS),
				(rest) -> logger
					.warn("Session '{}', route '{}': in the last {} s, it happened {} more times that a topic or order key kept failing while "
							+ "others succeeded. Their messages get one attempt each until one succeeds; check those devices. {}",
							this.session, route.id(), LogLimit.WINDOW.toSeconds(), rest, Runbook.HELD_KEYS));
	}

	/** Logs that the messages of a key stop waiting for an outage that was inferred. */
	void outageTested(Route route, String key) {
		this.limit.logFirst(List.of(route.id(), "tested"), () -> logger
			.warn("Session '{}', route '{}': most keys fail. The messages may be at "
					+ "fault, so retries and on-failure apply to a few of key {}. If their exception means an outage, "
					+ "add it to {}route.outage-exceptions", this.session, route.id(), TopicNames.printable(key),
					this.keys.common()));
	}

	/** Logs that a test has shown a cause to be the fault of the messages. */
	void causeBlamed(Route route, FailureCause cause) {
		this.limit.logFirst(List.of(route.id(), "blamed", cause), () -> logger.warn(
				"Session '{}', route '{}': a test has blamed {} on the messages, so retries and on-failure apply "
						+ "to them. If it means an outage, add it to {}route.outage-exceptions",
				this.session, route.id(), cause, this.keys.common()));
	}

	/**
	 * Logs that a route gets more QoS 0 messages than it can handle: one line when it
	 * begins, and later how many there were.
	 */
	void shed(Route route) {
		String prefix = this.keys.common();
		this.limit.logFirst(route, () -> logger.warn(
				"Session '{}', route '{}': QoS 0 messages come faster than they are handled and are dropped. "
						+ "To keep them on disk, set {}. Otherwise raise {}route.queue-capacity or the concurrency "
						+ "of the route. Large messages may need a larger heap",
				this.session, route.id(),
				(route.registration().inboxMinQos() != null)
						? "gobridge.mqtt.routes[" + route.id() + "].inbox-min-qos=0" : prefix + Remedies.QOS0_INBOX,
				prefix),
				(rest) -> logger.warn("Session '{}', route '{}': {} QoS 0 messages were dropped in the last {} s",
						this.session, route.id(), rest + LogLimit.LINES, LogLimit.WINDOW.toSeconds()));
	}

	/**
	 * Logs that QoS 0 messages waiting for a route are dropped, because too many wait.
	 * @param room how many may wait
	 */
	public void shedWaiting(String topic, int room) {
		this.limit.logFirst("waiting",
				() -> logger.warn(
						"Session '{}': {} messages wait for a route, and QoS 0 messages beyond that "
								+ "are dropped, the first of them on {}. Register or resume its route, or raise "
								+ "{}session.receive-maximum, which is how many may wait if the heap allows. "
								+ "With {}{} they wait on disk",
						this.session, room, TopicNames.printable(topic), this.keys.own(), this.keys.common(),
						Remedies.QOS0_INBOX),
				(rest) -> logger.warn(
						"Session '{}': {} QoS 0 messages that waited for a route were dropped in the last {} s",
						this.session, rest + LogLimit.LINES, LogLimit.WINDOW.toSeconds()));
	}

}
