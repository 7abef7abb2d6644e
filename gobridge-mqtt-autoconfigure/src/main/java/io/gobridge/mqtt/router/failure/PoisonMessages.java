package io.gobridge.mqtt.router.failure;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RouteTable;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What becomes of messages that no handler may get: they become dead letters, if there is
 * a store, and are then acknowledged. Otherwise a broker would send them on every
 * connection.
 */
public final class PoisonMessages {

	private static final Logger logger = LoggerFactory.getLogger(PoisonMessages.class);

	private final String session;

	private final KeyPrefix keys;

	private final @Nullable DeadLetterWriter writes;

	private final Supplier<RouteTable> routes;

	private final SessionClock clock;

	private final RouterStatistics statistics;

	private final LogLimit limit;

	/** Of the messages whose dead letters are on their way to the inbox. */
	private final AtomicLong inboxBytes = new AtomicLong();

	public PoisonMessages(String session, KeyPrefix keys, @Nullable DeadLetterWriter writes,
			Supplier<RouteTable> routes, SessionClock clock, RouterStatistics statistics, LogLimit limit) {
		this.session = session;
		this.keys = keys;
		this.writes = writes;
		this.routes = routes;
		this.clock = clock;
		this.statistics = statistics;
		this.limit = limit;
	}

	/**
	 * A message has come that needs no acknowledgement: at QoS 0, or under an identifier
	 * that could not be read.
	 */
	public void drop(PoisonMessage message) {
		this.statistics.poison(message.kind());
		DeadLetterWriter writes = this.writes;
		if (writes == null || message.kind() == Poison.MALFORMED || exceedsLimit(message)) {
			tell(message, "dropped");
			return;
		}
		writes.writeOnce(() -> letter(message), null)
			.whenComplete((letter, failure) -> tell(message, (letter != null) ? kept(letter) : "dropped"));
	}

	/**
	 * Writes the dead letter of a message, if there is a store.
	 * @param owed whether the broker still waits for the acknowledgement
	 * @return completes when the message may be acknowledged; fails when it must not be
	 */
	public CompletableFuture<Void> giveUp(PoisonMessage message, BooleanSupplier owed) {
		this.statistics.poison(message.kind());
		DeadLetterWriter writes = this.writes;
		if (writes == null || exceedsLimit(message)) {
			tell(message, "acknowledged and dropped");
			return CompletableFuture.completedFuture(null);
		}
		int bytes = writes.isBuffered() ? InboundMemory.weight(message.delivery()) : 0;
		this.inboxBytes.addAndGet(bytes);
		return writes.write(() -> letter(message), owed, null)
			.whenComplete((letter, failure) -> this.inboxBytes.addAndGet(-bytes))
			.thenAccept((letter) -> tell(message, kept(letter) + " and acknowledged"));
	}

	/** It counts as a failure of each route for its topic, and all must drop it. */
	private boolean exceedsLimit(PoisonMessage message) {
		MqttDelivery delivery = message.delivery();
		List<RouteDispatch> routes = this.routes.get().matching(delivery.topic());
		boolean drops = !routes.isEmpty();
		for (RouteDispatch route : routes) {
			drops &= route.failures().exceedsHourlyLimit(delivery, code(message), null);
		}
		if (drops) {
			this.statistics.overHourlyLimit(null, delivery.topic());
		}
		return drops;
	}

	/** The bytes that the inbox has yet to store. 0 without one. */
	public long inboxBytes() {
		return this.inboxBytes.get();
	}

	/**
	 * Makes one attempt to keep a message for which an ephemeral session has no memory.
	 * @return completes when it is a dead letter, or dropped and counted
	 */
	public CompletableFuture<?> overflow(MqttDelivery delivery, int payloadSize) {
		DeadLetterWriter writes = this.writes;
		CompletableFuture<DeadLetterMetadata> written = (writes != null)
				? writes.writeOnce(() -> DeadLetter.of(delivery, DeadLetterCode.OVER_LIMIT, this.clock.now())
					.payloadSize(payloadSize)
					.reason("unacknowledged messages reached the memory limit")
					.build(), null)
				: CompletableFuture.failedFuture(new IllegalStateException("No dead-letter store"));
		return written.whenComplete((letter, failure) -> {
			if (letter == null) {
				this.statistics.add(RouterStatistics.Event.OVERFLOW_DROPPED);
			}
			this.limit.log(List.of("overflow", letter != null), (first) -> logger.error(
					"Session '{}': memory limit reached and handlers make no progress. The message on {} is {}. "
							+ "Use a persistent session or a larger heap",
					this.session, TopicNames.printable(delivery.topic()), (letter != null) ? kept(letter) : "dropped"),
					(rest) -> logger.error("Session '{}': {} more messages over the memory limit {} in the last {} s",
							this.session, rest, (letter != null) ? "became dead letters" : "were dropped",
							LogLimit.WINDOW.toSeconds()));
		});
	}

	private static DeadLetterCode code(PoisonMessage message) {
		return (message.kind() == Poison.MALFORMED) ? DeadLetterCode.MALFORMED : DeadLetterCode.OVER_LIMIT;
	}

	private DeadLetter letter(PoisonMessage message) {
		return DeadLetter.of(message.delivery(), code(message), this.clock.now())
			.payloadSize(message.payloadSize())
			.reason(message.problem())
			.build();
	}

	private static String kept(DeadLetterMetadata letter) {
		return "kept as dead letter " + letter.id();
	}

	private void tell(PoisonMessage message, String outcome) {
		this.limit.log(message.kind(),
				(first) -> logger.error(
						"Session '{}': the message on {} (QoS {}, {} bytes) cannot be given to a "
								+ "handler: {}. It is {}. {} {}",
						this.session, TopicNames.printable(message.delivery().topic()), message.delivery().qos(),
						message.payloadSize(), message.problem(), outcome, remedy(message.kind()), Runbook.POISON),
				(rest) -> logger.error(
						"Session '{}': {} more messages in the last {} s could not be given to a handler ({}). " + "{}",
						this.session, rest, LogLimit.WINDOW.toSeconds(), message.kind(), remedy(message.kind())));
	}

	private String remedy(Poison kind) {
		return switch (kind) {
			case PAYLOAD -> "To take such messages raise " + this.keys.common() + "session.max-payload-size. "
					+ "If the message is retained, also set gobridge.mqtt.routes.<id>.retain-handling=send, "
					+ "which fetches it again.";
			case USER_PROPERTIES, METADATA -> "The limit is fixed: correct the publisher.";
			case MALFORMED -> "MQTT does not allow it and the broker did not check: correct the publisher.";
		};
	}

}
