package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * Decides whether to reconnect with fresh credentials and retry a message that the broker
 * has refused as not authorized. The reason code is the same for an expired token and a
 * forbidden topic. Reconnects are therefore restricted, so that not every forbidden topic
 * causes a reconnect.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class CredentialRenewal {

	/**
	 * How long reconnects are restricted after fresh credentials did not help. During
	 * this time, a refusal causes a reconnect only if the broker has accepted its topic
	 * before.
	 */
	private static final long SUSPENSION = Duration.ofMinutes(5).toNanos();

	private static final int MAX_TOPICS = 4096;

	private final boolean enabled;

	private final SessionClock clock;

	/** The keys of the messages that have used up their single retry. */
	private final Set<String> retried = new HashSet<>();

	/** Hash codes of topics that the broker has accepted. */
	private final Set<Integer> allowed = new HashSet<>();

	private long suspendedUntil;

	CredentialRenewal(boolean enabled, SessionClock clock) {
		this.enabled = enabled;
		this.clock = clock;
		this.suspendedUntil = clock.nanoTime();
	}

	void accepted(Outbox.Entry entry) {
		if (this.enabled) {
			this.retried.remove(entry.key());
			if (this.allowed.size() == MAX_TOPICS) {
				this.allowed.clear();
			}
			this.allowed.add(topicHash(entry));
		}
	}

	/**
	 * Decides whether to retry a message that the broker has refused as not authorized.
	 * @param renewing whether the session is already reconnecting
	 */
	boolean shouldRetry(Outbox.Entry entry, boolean renewing) {
		long now = this.clock.nanoTime();
		if (this.retried.remove(entry.key())) {
			this.allowed.remove(topicHash(entry));
			this.suspendedUntil = now + SUSPENSION;
			return false;
		}
		boolean retry = this.enabled
				&& (renewing || this.suspendedUntil - now <= 0 || this.allowed.contains(topicHash(entry)));
		if (retry) {
			this.retried.add(entry.key());
		}
		return retry;
	}

	private static int topicHash(Outbox.Entry entry) {
		return entry.record().publish().topic().hashCode();
	}

}
