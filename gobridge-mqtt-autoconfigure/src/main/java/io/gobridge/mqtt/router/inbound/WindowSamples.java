package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IntSummaryStatistics;
import java.util.function.Predicate;

import io.gobridge.mqtt.router.support.BrokerQuirks;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ProtocolVersion;

/**
 * Tells from samples of one connection whether its window has been full for five seconds.
 * <p>
 * A broker does not disclose its own window. It shows as a ceiling: the number of
 * unacknowledged messages stays level although messages come and go.
 */
final class WindowSamples {

	/**
	 * Not a divisor of a second, so that a publisher's rhythm does not bias the samples.
	 */
	static final Duration INTERVAL = Duration.ofMillis(170);

	static final Duration SPAN = Duration.ofSeconds(5);

	/**
	 * Just below Mosquitto's window of 20, and the average of HiveMQ CE's rounds of 50.
	 */
	private static final int CROWD = 18;

	/** Samples seldom catch a round of 50 at its beginning. */
	private static final int FULL_ROUND = 40;

	/** Fewer messages than this stay level by chance. */
	private static final int LEAST_CEILING = 5;

	/** Fewer messages behind a stalled handler are more likely a burst than a window. */
	private static final int MANY = 50;

	private final int receiveMaximum;

	private final ConnAck broker;

	private final Deque<Sample> samples = new ArrayDeque<>();

	/** The broker's window once it has shown, otherwise 0. */
	private int ceiling;

	WindowSamples(int receiveMaximum, ConnAck broker) {
		this.receiveMaximum = receiveMaximum;
		this.broker = broker;
	}

	/**
	 * Adds a sample.
	 * @return whether the window has been full for the whole span
	 */
	boolean add(Sample sample) {

		Sample previous = this.samples.peekLast();
		if (sample.unacknowledged() == 0 && (previous == null || previous.unacknowledged() == 0)) {
			this.samples.clear();
			return false;
		}
		this.samples.add(sample);
		Sample first = null;
		while (sample.at() - this.samples.element().at() >= SPAN.toNanos()) {
			first = this.samples.remove();
		}
		if (first == null) {
			return false;
		}
		this.samples.addFirst(first);
		return isFull(first, sample.acknowledged() - first.acknowledged());
	}

	boolean isEmpty() {
		return this.samples.isEmpty();
	}

	private boolean isFull(Sample first, long acknowledged) {
		IntSummaryStatistics counts = this.samples.stream().mapToInt(Sample::unacknowledged).summaryStatistics();
		int highest = counts.getMax();
		if (highest >= this.receiveMaximum && staysAt(this.receiveMaximum - this.receiveMaximum / 4)) {
			return true;
		}
		boolean stalled = acknowledged < first.unacknowledged();
		boolean crowded = counts.getAverage() >= CROWD;
		if (BrokerQuirks.sendsInRounds(this.broker)) {
			return staysAt(1) && (stalled || (crowded && highest >= FULL_ROUND));
		}
		// Steady traffic is level too if handlers return futures, but then nothing
		// queues.
		boolean queued = holds(Sample::queued);
		// Without a Receive Maximum the window is small. Mosquitto overruns it in steps.
		if (this.broker.protocol() == ProtocolVersion.MQTT_3_1_1 && crowded && highest > CROWD + 1 && staysAt(1)
				&& (queued || stalled)) {
			return true;
		}
		// One or two messages are always on their way.
		if (highest < LEAST_CEILING || !staysAt(highest - 2)) {
			return false;
		}
		if (queued && acknowledged >= LEAST_CEILING) {
			this.ceiling = highest;
		}
		// A window that stalls at once never shows its ceiling.
		return highest == this.ceiling
				|| (stalled && ((queued && highest >= MANY) || BrokerQuirks.mayStopAt(this.broker, highest)));
	}

	private boolean staysAt(int level) {
		return holds((sample) -> sample.unacknowledged() >= level);
	}

	/** Tolerates a few samples that fall between an acknowledgement and its successor. */
	private boolean holds(Predicate<Sample> condition) {
		return condition.test(this.samples.element())
				&& 8 * this.samples.stream().filter(condition.negate()).count() <= this.samples.size();
	}

	/**
	 * The window at one moment.
	 *
	 * @param at the reading of the clock
	 * @param unacknowledged how many messages occupy it
	 * @param acknowledged how many have left it so far
	 * @param queued whether any message waits for a handler to become free
	 */
	record Sample(long at, int unacknowledged, long acknowledged, boolean queued) {
	}

}
