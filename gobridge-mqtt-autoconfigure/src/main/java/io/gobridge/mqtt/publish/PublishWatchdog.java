package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.publish.AnswerWait.Verdict;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconnects when the broker leaves a publish unanswered. Such a publish would occupy the
 * in-flight window forever, and may only be resent on a new connection (MQTT 5, section
 * 4.4). {@link AnswerWait} decides when an answer is overdue. Guarded by the lock of
 * {@link OutboundMessages}.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class PublishWatchdog {

	static final Duration INTERVAL = Duration.ofSeconds(1);

	private static final Logger logger = LoggerFactory.getLogger(PublishWatchdog.class);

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

	private long lastRead;

	private long lastWrite;

	private boolean incomingAhead;

	/**
	 * The last publish that caused a reconnect by staying unanswered, or {@code null}.
	 * Cleared once it has ended and its packet identifier is free, or at a stop.
	 */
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
	void check(ConnectionEpoch epoch) {
		this.peakAnswers = Math.max(this.peakAnswers, this.inFlight.answers() - this.answers);
		this.answers = this.inFlight.answers();
		if (this.stalled != null && this.stalled.ended && this.stalled.packetId == 0) {
			clearStall();
		}
		// Do not count time while QoS 2 packet identifiers are being released: a message
		// may be queued behind up to 65,535 PUBREL packets.
		boolean releasing = this.inFlight.released() > this.released;
		this.released = this.inFlight.released();
		BrokerConnection connection = epoch.connection();
		long read = connection.lastRead();
		long write = connection.lastWriteAheadOfPing();
		boolean arriving = read != this.lastRead;
		boolean moved = arriving || write != this.lastWrite;
		this.lastRead = read;
		this.lastWrite = write;
		// Do not count time while reading from the socket is paused, since the answer may
		// have arrived and just be unread. A needless reconnect would lose the messages
		// of an ephemeral session.
		boolean paused = this.readerPaused.getAsBoolean();
		this.incomingAhead = paused || (this.incomingAhead && arriving && this.inFlight.size() > 0);
		if (!paused && !releasing && !this.reconnecting) {
			checkOldest(epoch, arriving, moved);
		}
	}

	private void checkOldest(ConnectionEpoch epoch, boolean arriving, boolean moved) {
		boolean late = false;
		for (PendingPublish oldest : this.inFlight.oldest()) {
			AnswerWait wait = oldest.answerWait;
			if (wait == null) {
				oldest.answerWait = new AnswerWait(oldest, this.timeout);
				continue;
			}
			late = true;
			Verdict verdict = wait.tick(epoch.connection(), moved, this.inFlight.isOvertaken(oldest));
			this.incomingAhead = arriving && !wait.isLaterPacketAnswered();
			if (verdict == Verdict.IGNORED) {
				onIgnored(oldest, wait);
				return;
			}
			if (verdict == Verdict.SILENT) {
				epoch.wentSilent();
				resend(oldest, wait, "The connection has gone silent, so check the network and the broker");
				return;
			}
		}
		if (!late) {
			this.limiter.speedUp();
		}
	}

	private void onIgnored(PendingPublish oldest, AnswerWait wait) {
		// Slow down only if a rate limit can be the cause: not if the broker has answered
		// no publish at all, or if the same message has stalled again.
		if (this.peakAnswers > 0 && oldest != this.stalled) {
			this.limiter.slowDown(this.peakAnswers);
			logger.warn(
					"Session '{}' slows down to {} publishes a second, since the broker may discard messages "
							+ "above a rate. The rate grows again while the broker answers",
					this.session, this.limiter.rate());
		}

		// The broker has kept the connection open, so no message in flight makes it
		// disconnect. Clear that suspicion (see Suspects). Otherwise a suspected message
		// would be sent alone, and would block all other messages while it is unanswered.
		this.inFlight.stream().forEach((pending) -> pending.lostConnections = 0);
		resend(oldest, wait, "If the broker discards messages above a rate, set " + this.degradations.keys().own()
				+ "publish.rate-limit");
	}

	private void resend(PendingPublish oldest, AnswerWait wait, String advice) {
		this.stalled = oldest;
		this.inFlight.timedOut();
		Problem problem = new Problem(ProblemKind.PUBLISH_UNANSWERED, SUBJECT,
				"the broker has not answered a message to " + TopicNames.printable(oldest.topic()) + " for "
						+ wait.seconds() + " s",
				"Reconnecting to resend it. " + advice + "; if it is only slow, raise "
						+ this.degradations.keys().common() + "publish.ack-timeout.");
		if (oldest.kept != null) {
			this.degradations.begin(problem);
		}
		else {
			logger.warn("Session '{}': {}", this.session, problem.show().text());
		}
		reconnect();
	}

	/**
	 * Whether the broker's answers may be late because other incoming data has to be read
	 * first.
	 */
	boolean isIncomingAhead() {
		return this.incomingAhead;
	}

	/** Whether this client is closing the connection in order to reconnect. */
	boolean isReconnecting() {
		return this.reconnecting;
	}

	void clearStall() {
		this.stalled = null;
		this.degradations.end(ProblemKind.PUBLISH_UNANSWERED, SUBJECT);
	}

	void reconnect() {
		if (!this.reconnecting) {
			this.reconnecting = true;
			this.reconnect.run();
		}
	}

	void disconnected() {
		this.incomingAhead = false;
		this.reconnecting = false;
		this.peakAnswers = 0;
		this.answers = this.inFlight.answers();
	}

}
