package io.gobridge.mqtt.router.traffic;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import io.gobridge.mqtt.message.MqttDelivery;
import org.jspecify.annotations.Nullable;

/**
 * Records the recent messages and the topics of one route for operators. The recording
 * begins when the session becomes active or the route is registered. A message counts
 * when it arrives, however long it then waits in the inbox. Safe for any thread, and
 * nothing blocks.
 */
public final class RouteTraffic {

	private static final long NEVER = Long.MIN_VALUE;

	private final Traffic.Period period;

	private final MessagePool.Share recent;

	private final TopicList topics;

	private final AtomicLong lastReceivedAt = new AtomicLong(NEVER);

	private final Instant since;

	/**
	 * The sequence number of the first message that was recorded on its way to the inbox.
	 * Set by the inbox's thread.
	 */
	private volatile long firstStored = Long.MAX_VALUE;

	RouteTraffic(Traffic.Period period, Instant since) {
		this.period = period;
		this.since = since;
		this.recent = period.messages().newShare();
		this.topics = new TopicList(period.topicRoom());
	}

	/** Records a message that goes straight to the route, without the inbox. */
	public Arrival arrived(MqttDelivery message) {
		return add(message, message.payload().length, Arrival.UNSTORED);
	}

	/**
	 * Records a message that goes to the inbox.
	 * @return a callback to call before the route can read the message. Its argument is
	 * the message's sequence number, or 0 if the inbox does not store the message
	 */
	public LongConsumer arrivedForInbox(MqttDelivery message) {
		Arrival arrival = add(message, message.payload().length, Arrival.BEING_STORED);
		return (sequence) -> {
			if (sequence != Arrival.UNSTORED && sequence < this.firstStored) {
				this.firstStored = sequence;
			}
			if (arrival != Arrival.NONE) {
				arrival.numbered(sequence);
				arrival.givenBack();
			}
		};
	}

	/** Records a message on one of the route's topics that is too large or malformed. */
	public void refused(MqttDelivery readable, int payloadSize) {
		add(readable, payloadSize, Arrival.UNSTORED).ended(ArrivalOutcome.REFUSED);
	}

	/**
	 * Called when the route first reads a message from the inbox. Records the message if
	 * it arrived before the route was registered, but after the session started.
	 */
	public void read(long sequence, MqttDelivery message) {
		if (sequence < this.firstStored && message.receivedAt().toEpochMilli() >= this.period.start().toEpochMilli()
				&& count(message)) {
			this.recent.addEarlier(newArrival(message, message.payload().length, sequence));
		}
	}

	private Arrival add(MqttDelivery message, int payloadSize, long sequence) {
		if (!count(message)) {
			return Arrival.NONE;
		}
		Arrival arrival = newArrival(message, payloadSize, sequence);
		this.recent.add(arrival);
		return arrival;
	}

	/**
	 * Updates the time of the last message and the list of topics, and returns whether
	 * recording is on.
	 */
	private boolean count(MqttDelivery message) {
		long receivedAt = message.receivedAt().toEpochMilli();
		if (receivedAt > this.lastReceivedAt.get()) {
			this.lastReceivedAt.accumulateAndGet(receivedAt, Math::max);
		}
		if (!isRecorded()) {
			return false;
		}
		this.topics.add(message.topic(), receivedAt, message.retained());
		return true;
	}

	private Arrival newArrival(MqttDelivery message, int payloadSize, long sequence) {
		return new Arrival(this.period.ids().incrementAndGet(), message, payloadSize,
				this.period.recording().payloads(), sequence);
	}

	/**
	 * Finds a recent message by its sequence number in the inbox, or returns
	 * {@link Arrival#NONE}.
	 */
	public Arrival stored(long sequence) {
		return isRecorded() ? this.recent.find(sequence) : Arrival.NONE;
	}

	/**
	 * Notes the outcome of messages that an operator has taken out of the inbox.
	 * Discarded messages lose their recorded payloads.
	 */
	public void withdrawn(Selection selection, ArrivalOutcome outcome) {
		for (Arrival arrival : this.recent.all()) {
			long sequence = arrival.sequence();
			RecentMessage message = arrival.snapshot();
			if (sequence != Arrival.UNSTORED && sequence != Arrival.BEING_STORED
					&& selection.includes(sequence, message.topic(), message.receivedAt().toEpochMilli())) {
				arrival.unlessEnded(outcome);
			}
		}
		this.recent.erase(Arrival::isDiscarded);
	}

	/**
	 * Whether messages and topics are kept, and not only the time of the last message.
	 */
	public boolean isRecorded() {
		return this.period.recording().maxBytes() > 0;
	}

	/** When the recording began. */
	public Instant since() {
		return this.since;
	}

	/** When the last message arrived, or {@code null} if none has. */
	public @Nullable Instant lastReceivedAt() {
		long last = this.lastReceivedAt.get();
		return (last != NEVER) ? Instant.ofEpochMilli(last) : null;
	}

	/** The recent messages, newest first. */
	public List<RecentMessage> recent() {
		return this.recent.newestFirst();
	}

	public TopicList topics() {
		return this.topics;
	}

	void close() {
		this.recent.close();
		this.topics.close();
	}

	/** Chooses messages of the inbox. */
	@FunctionalInterface
	public interface Selection {

		boolean includes(long sequence, String topic, long receivedAt);

	}

}
