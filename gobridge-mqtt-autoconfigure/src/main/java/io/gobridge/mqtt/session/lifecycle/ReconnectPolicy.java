package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.function.DoubleSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnectionProgress;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.session.ReconnectSettings;

/**
 * How long to wait before the next round of attempts. A round tries every address once.
 * <p>
 * What was learned is forgotten only after a connection that stayed up for 30 seconds: a
 * CONNACK alone proves nothing if the broker closes the connection right after it, as it
 * does when two clients share an identifier or when a stored message breaks the protocol
 * again and again. Four things add up:
 * <ul>
 * <li>the back-off, growing with every round that ended without a stable connection;
 * <li>a base of 30 seconds instead of the configured one if the broker refused us for
 * good (credentials, rights, client identifier), since trying often does not help and may
 * lock an account;
 * <li>1 s, 2 s, 4 s … 64 s from the second consecutive takeover on, while the last one is
 * less than 30 seconds ago;
 * <li>also a growing extra delay after each protocol violation that we detected
 * ourselves.
 * </ul>
 * Unless a maximum is set, the back-off ends at five seconds, because a broker that is
 * back drops what its queue cannot hold. It grows further only while every round ends
 * with a reported takeover, or with a connection that is cut before a new message got
 * through.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class ReconnectPolicy {

	static final Duration STABLE = Duration.ofSeconds(30);

	/** After this many consecutive cut connections, the log names likely causes. */
	static final int SUSPICIOUS = 3;

	private static final Duration REFUSED_BASE = Duration.ofSeconds(30);

	private static final Duration TAKEOVER_BASE = Duration.ofSeconds(1);

	private static final Duration TAKEOVER_MAX = Duration.ofSeconds(64);

	private final ReconnectSettings settings;

	private final SessionClock clock;

	private final DoubleSupplier random;

	/** Rounds since the last stable connection. */
	private int rounds;

	/** Of those, the ones in which the broker refused us for good. */
	private int refusals;

	private boolean refusedInRound;

	/**
	 * The last rounds in a row whose connection was taken over, or cut without progress.
	 */
	private int cuts;

	private boolean cutInRound;

	private ConnectionProgress previous = new ConnectionProgress();

	private int shortLived;

	private int takeovers;

	private long lastTakeover;

	private int violations;

	private long lastViolation;

	/**
	 * Creates the policy.
	 * @param random numbers from 0 (inclusive) to 1 (exclusive)
	 */
	ReconnectPolicy(ReconnectSettings settings, SessionClock clock, DoubleSupplier random) {
		this.settings = settings;
		this.clock = clock;
		this.random = random;
	}

	/**
	 * A connection that was up has ended.
	 * @param reason why
	 * @param up how long it had been up
	 * @param progress what got through on it
	 */
	void connectionEnded(Disconnection reason, Duration up, ConnectionProgress progress) {
		if (up.compareTo(STABLE) >= 0) {
			forget();
		}
		else if (reason.kind() == Disconnection.Kind.LOST) {
			this.shortLived++;
		}
		this.cutInRound = isTakeover(reason)
				|| (reason.kind() == Disconnection.Kind.LOST && !progress.isBeyond(this.previous));
		this.previous = progress;
		if (isTakeover(reason)) {
			this.takeovers++;
			this.lastTakeover = this.clock.nanoTime();
		}
		attemptFailed(reason);
	}

	/** Notes why an attempt or a connection has ended. */
	void attemptFailed(Disconnection reason) {
		if (reason.kind() == Disconnection.Kind.PROTOCOL_ERROR) {
			this.violations++;
			this.lastViolation = this.clock.nanoTime();
		}
		boolean byBroker = reason.kind() == Disconnection.Kind.REFUSED
				|| reason.kind() == Disconnection.Kind.SERVER_DISCONNECT;
		if (byBroker && isPermanent(reason.reasonCode())) {
			this.refusedInRound = true;
		}
	}

	static boolean isTakeover(Disconnection reason) {
		return reason.kind() == Disconnection.Kind.SERVER_DISCONNECT
				&& reason.reasonCode() == ReasonCodes.SESSION_TAKEN_OVER;
	}

	/**
	 * Whether waiting alone is unlikely to help: somebody has to change credentials,
	 * rights, the configuration or the broker. The session keeps trying, but seldom.
	 */
	static boolean isPermanent(int reasonCode) {
		return switch (reasonCode) {
			case ReasonCodes.MALFORMED_PACKET, ReasonCodes.PROTOCOL_ERROR, ReasonCodes.UNSUPPORTED_PROTOCOL_VERSION,
					ReasonCodes.CLIENT_IDENTIFIER_NOT_VALID, ReasonCodes.BAD_USER_NAME_OR_PASSWORD,
					ReasonCodes.NOT_AUTHORIZED, ReasonCodes.BANNED, ReasonCodes.BAD_AUTHENTICATION_METHOD,
					ReasonCodes.TOPIC_NAME_INVALID, ReasonCodes.PACKET_TOO_LARGE, ReasonCodes.PAYLOAD_FORMAT_INVALID,
					ReasonCodes.RETAIN_NOT_SUPPORTED, ReasonCodes.QOS_NOT_SUPPORTED ->
				true;
			default -> false;
		};
	}

	private void forget() {
		this.rounds = 0;
		this.refusals = 0;
		this.cuts = 0;
		this.shortLived = 0;
		this.takeovers = 0;
		this.violations = 0;
	}

	/**
	 * Returns how long to wait before the next round, and counts the round that ended.
	 * @return the delay, never zero
	 */
	Duration nextDelay() {
		double multiplier = this.settings.multiplier();
		Duration delay = Backoff.delay(this.settings.initialDelay(), multiplier, this.rounds++,
				this.settings.maxDelayInOutage());
		Duration longest = this.settings.maxDelay();
		if (this.cutInRound) {
			delay = longer(delay, Backoff.delay(this.settings.initialDelay(), multiplier, this.cuts++, longest));
			this.cutInRound = false;
		}
		else {
			this.cuts = 0;
		}
		if (this.refusedInRound) {
			Duration base = longer(REFUSED_BASE, this.settings.initialDelay());
			delay = longer(delay, Backoff.delay(base, multiplier, this.refusals++, longer(base, longest)));
			this.refusedInRound = false;
		}
		Duration total = jitter(delay);
		if (this.takeovers >= 2 && isRecent(this.lastTakeover)) {
			total = total.plus(Backoff.delay(TAKEOVER_BASE, 2, this.takeovers - 2, TAKEOVER_MAX));
		}
		if (this.violations >= 1 && isRecent(this.lastViolation)) {
			total = total.plus(jitter(Backoff.delay(this.settings.initialDelay(), 2, this.violations - 1, longest)));
		}
		return total;
	}

	/**
	 * Returns how many takeovers there were without a stable connection between them.
	 * @return the streak
	 */
	int takeovers() {
		return this.takeovers;
	}

	/**
	 * Returns how many connections were cut without a DISCONNECT within 30 seconds of
	 * their CONNACK, in a row. Brokers that do not send 0x8E treat two clients with the
	 * same identifier this way, but a bad network looks the same.
	 * @return the streak
	 */
	int shortLived() {
		return this.shortLived;
	}

	private boolean isRecent(long nanoTime) {
		return this.clock.nanoTime() - nanoTime < STABLE.toNanos();
	}

	private Duration jitter(Duration delay) {
		long half = delay.toNanos() / 2;
		return Duration.ofNanos(half + (long) (half * this.random.getAsDouble()));
	}

	private static Duration longer(Duration one, Duration other) {
		return (one.compareTo(other) >= 0) ? one : other;
	}

}
