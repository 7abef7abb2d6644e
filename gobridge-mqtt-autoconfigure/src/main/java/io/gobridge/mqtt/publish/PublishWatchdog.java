package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects when the broker leaves a publish unanswered: it would occupy the in-flight
 * window forever, and may only be resent on a new connection (MQTT 5, section 4.4).
 * Counts checks instead of reading the clock, so that a pause of this process is not
 * blamed on the broker. Guarded by the lock of {@link OutboundMessages}.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class PublishWatchdog {

	static final Duration INTERVAL = Duration.ofSeconds(1);

	private static final Logger logger = LoggerFactory.getLogger(PublishWatchdog.class);

	/** Large messages get the time that they need on a link this slow. */
	private static final int MIN_BYTES_PER_SECOND = 16 * 1024;

	private static final int MAX_DOUBLINGS = 5;

	private static final String SUBJECT = "unanswered";

	private final String session;

	private final Duration timeout;

	private final InFlight inFlight;

	private final PublishRateLimiter limiter;

	private final Degradations degradations;

	private final Runnable reconnect;

	private final BooleanSupplier readerPaused;

	private boolean reconnecting;

	private long answers;

	private long peakAnswers;

	private long released;

	/** The message that caused the last reconnect, until it has ended. */
	private @Nullable PendingPublish stalled;

	PublishWatchdog(String session, Duration timeout, InFlight inFlight, PublishRateLimiter limiter,
			Degradations degradations, Runnable reconnect, BooleanSupplier readerPaused) {
		this.readerPaused = readerPaused;
		this.session = session;
		this.timeout = timeout;
		this.inFlight = inFlight;
		this.limiter = limiter;
		this.degradations = degradations;
		this.reconnect = reconnect;
	}

	/**
	 * Reconnects if a publish has been unanswered for too long. Called once per
	 * {@link #INTERVAL} while there is a connection.
	 */
	void check() {
		this.peakAnswers = Math.max(this.peakAnswers, this.inFlight.answers() - this.answers);
		this.answers = this.inFlight.answers();
		if (this.stalled != null && this.stalled.ended && this.stalled.packetId == 0) {
			clearStall();
		}
		// Do not count time while QoS 2 packet identifiers are being released: a message
		// may be queued behind up to 65,535 PUBREL packets.
		boolean releasing = this.inFlight.released() > this.released;
		this.released = this.inFlight.released();
		// Do not count time while reading from the socket is paused: the answer may just
		// be unread, and a needless reconnect would lose the messages of a session that
		// ends with its connection.
		if (this.readerPaused.getAsBoolean() || releasing || this.reconnecting || this.timeout.isZero()) {
			return;
		}
		boolean late = false;
		for (PendingPublish oldest : this.inFlight.oldest()) {
			int seconds = oldest.overdue++;
			late |= seconds > 0;
			long adjusted = (seconds >> Math.min(oldest.recoveries, MAX_DOUBLINGS))
					- oldest.bytes / MIN_BYTES_PER_SECOND;
			if (Duration.ofSeconds(adjusted).compareTo(this.timeout) >= 0) {
				onStall(oldest, seconds);
				return;
			}
		}
		if (!late) {
			this.limiter.speedUp();
		}
	}

	private void onStall(PendingPublish oldest, int seconds) {
		// Slow down only if a rate limit can be the cause: not if the broker has answered
		// nothing at all, or if the same message has stalled again.
		if (this.peakAnswers > 0 && oldest != this.stalled) {
			this.limiter.slowDown(this.peakAnswers);
		}
		this.stalled = oldest;
		String keys = SessionSettings.prefix(this.session);
		String problem = "the broker has not answered a message to " + TopicNames.printable(oldest.topic()) + " for "
				+ seconds + " s";
		String remedy = "Reconnecting to resend it. If the broker discards messages above a rate, set " + keys
				+ "publish.rate-limit; if it is only slow, raise " + keys + "publish.ack-timeout. "
				+ Runbook.OUTBOX_BACKLOG;
		if (oldest.kept != null) {
			this.degradations.begin(Degradation.Reason.PUBLISH_STALLED, SUBJECT, problem, remedy);
		}
		else {
			logger.warn("Session '{}': {}. {}", this.session, problem, remedy);
		}
		reconnect();
	}

	void clearStall() {
		this.stalled = null;
		this.degradations.end(Degradation.Reason.PUBLISH_STALLED, SUBJECT);
	}

	void reconnect() {
		if (!this.reconnecting) {
			this.reconnecting = true;
			this.reconnect.run();
		}
	}

	/**
	 * Called when a connection has ended, while its unanswered messages are still in
	 * {@link InFlight}.
	 */
	void disconnected() {
		if (this.reconnecting) {
			this.inFlight.recovering();
		}
		this.reconnecting = false;
		this.peakAnswers = 0;
		this.answers = this.inFlight.answers();
	}

}
