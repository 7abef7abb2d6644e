package io.gobridge.mqtt.model;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.message.BareDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * A published message in an {@link InboxRun}, and the model's record of its delivery and
 * handling.
 */
final class InboxMessage {

	private static final Pattern MARKER = Pattern.compile("<message (\\d+)>");

	private static final int MARKER_BYTES = 20;

	/** The {@link #replay} of a redriven dead letter or a stored retry. */
	static final long FROM_STORE = -1;

	final int number;

	final String topic;

	final int qos;

	private final int size;

	/**
	 * The handlers that subscribed to the topic when this message was acknowledged, or
	 * that {@linkplain #followSplit took their place} in a split.
	 */
	final Set<DeployedHandler> owedTo = new HashSet<>();

	/**
	 * One entry for each successful call or dead letter: the handlers for which it
	 * completes this message.
	 */
	final Set<Set<DeployedHandler>> outcomes = new HashSet<>();

	/**
	 * The handlers that have handled this message, or whose route has given it up or
	 * discarded it. A dead letter for a missing route does not count.
	 */
	final Set<DeployedHandler> servedDirectly = new HashSet<>();

	/** The number of the deployment in which this message was acknowledged. */
	int deployment;

	/**
	 * How often this message was unacknowledged at a crash or failover. Each time, the
	 * inbox may store it again.
	 */
	int resends;

	boolean sent;

	/** Whether the inbox has stored this message. */
	boolean stored;

	/**
	 * Whether the broker sent this message while the inbox was suspended after a database
	 * failover.
	 */
	boolean postponed;

	/**
	 * The handlers that must not get this message, since an operator has skipped or
	 * discarded its only copy.
	 */
	final Set<DeployedHandler> skippedFor = new HashSet<>();

	/** How often an operator has asked to skip or discard this message. */
	int skips;

	/**
	 * Whether a stop with the {@code resilient} preset has left this message
	 * unacknowledged, for the broker to redeliver.
	 */
	boolean leftToBroker;

	/** The number of the process that this message was first sent to. */
	int firstProcess;

	/** The number of the replay, if this object stands for a replayed delivery. */
	long replay;

	/** When this message was first sent. Set only in runs with a retention. */
	Instant firstArrival = Instant.EPOCH;

	private @Nullable Duration expiry;

	private Instant receivedAt = Instant.EPOCH;

	InboxMessage(int number, String topic, int qos, int size) {
		this.number = number;
		this.topic = topic;
		this.qos = qos;
		this.size = size;
	}

	void expireSoon(Instant now) {
		this.expiry = Duration.ofSeconds(2);
		this.receivedAt = now;
	}

	/**
	 * Whether this message has a Message Expiry Interval. If so, no handler has to get
	 * it, and it may vanish at any time.
	 */
	boolean expires() {
		return this.expiry != null;
	}

	boolean hasExpired(Instant now) {
		return expires() && this.receivedAt.plus(this.expiry).isBefore(now);
	}

	/**
	 * Whether this message's order can be checked: it was neither redelivered nor
	 * skipped, so it is stored once and ahead of all later messages.
	 */
	boolean keepsItsPlace() {
		return this.resends == 0 && !this.leftToBroker && this.skips == 0;
	}

	/**
	 * Owes this message to the handler that takes over its topic in a split, unless the
	 * original handler has completed it. If the new handler is later merged with another
	 * that is owed the message, the inbox rightly keeps only one copy for both.
	 */
	void followSplit(DeployedHandler original, DeployedHandler part) {
		if (part.subscribes(this.topic) && this.owedTo.removeIf((handler) -> original.parts.contains(handler)
				&& this.outcomes.stream().noneMatch((served) -> served.contains(handler)))) {
			this.owedTo.add(part);
		}
	}

	void arrivesAt(Instant now) {
		this.firstArrival = this.sent ? this.firstArrival : now;
		this.receivedAt = now;
	}

	/** Returns a stand-in for this message in a replay, which the other rules ignore. */
	InboxMessage replayedBy(long replay) {
		InboxMessage replayed = new InboxMessage(this.number, this.topic, this.qos, this.size);
		replayed.replay = replay;
		return replayed;
	}

	MqttDelivery send() {
		byte[] marker = ("<message " + this.number + ">").getBytes(StandardCharsets.ISO_8859_1);
		Delivery delivery = new Delivery(this.topic, Arrays.copyOf(marker, MARKER_BYTES + this.size), this.qos,
				this.sent, this.expiry, this.receivedAt);
		this.sent = true;
		return delivery;
	}

	static int numberOf(MqttDelivery delivery) {
		return numbersIn(Arrays.copyOf(delivery.payload(), MARKER_BYTES)).get(0);
	}

	/** Returns the numbers of the messages whose payloads begin within these bytes. */
	static List<Integer> numbersIn(byte[] bytes) {
		List<Integer> numbers = new ArrayList<>();
		for (Matcher marker = MARKER.matcher(new String(bytes, StandardCharsets.ISO_8859_1)); marker.find();) {
			numbers.add(Integer.valueOf(marker.group(1)));
		}
		return numbers;
	}

	@Override
	public String toString() {
		return this.topic + "@" + this.number + ((this.qos == 0) ? " (QoS 0)" : "") + (expires() ? " (expires)" : "");
	}

	private record Delivery(String topic, byte[] payload, int qos, boolean duplicate, @Nullable Duration messageExpiry,
			Instant receivedAt) implements BareDelivery {

		@Override
		public String session() {
			return "model";
		}

	}

}
