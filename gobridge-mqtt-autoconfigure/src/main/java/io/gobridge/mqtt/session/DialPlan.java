package io.gobridge.mqtt.session;

import java.time.Duration;
import java.util.function.DoubleSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * Where a session dials next, and after what delay. Each round goes through the addresses
 * in order until one answers.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class DialPlan {

	private final SessionSettings settings;

	private final SessionHandle handle;

	private final SessionClock clock;

	private final SessionJournal journal;

	private final ReconnectPolicy policy;

	private final ProtocolChoice protocol;

	private int next;

	private long upSince;

	private boolean sessionEnded;

	DialPlan(SessionSettings settings, SessionHandle handle, SessionClock clock, SessionJournal journal,
			DoubleSupplier random) {
		this.settings = settings;
		this.handle = handle;
		this.clock = clock;
		this.journal = journal;
		this.policy = new ReconnectPolicy(settings.reconnect(), clock, random);
		this.protocol = new ProtocolChoice(settings, handle);
	}

	String address() {
		return this.settings.addresses().get(this.next);
	}

	/**
	 * Whether the old session was ended by a connection of its own, and there has been
	 * none since.
	 */
	boolean hasEndedSession() {
		return this.sessionEnded;
	}

	/**
	 * Chooses what the next attempt speaks.
	 * @return why there must be none, or {@code null}
	 */
	@Nullable MigrationRequired contradiction(SessionHistory history, boolean cleanStart) {
		return this.protocol.choose(history, cleanStart);
	}

	/** The next attempt, to be dialled now. */
	Attempt attempt(boolean cleanStart, Attempt.Handlers handlers) {
		this.journal.dialling(address());
		return new Attempt(address(), this.handle.protocol(), cleanStart, this.sessionEnded, handlers,
				this.handle.tenure());
	}

	/** The next round begins with the first address. */
	void restart(boolean resumes) {
		this.sessionEnded = false;
		this.next = 0;
		if (!resumes) {
			this.protocol.renew();
		}
	}

	void connected() {
		this.upSince = this.clock.nanoTime();
		this.sessionEnded = false;
		this.next = 0;
		this.protocol.connected();
	}

	/**
	 * A connection has ended.
	 * @param atOnce whether nothing was wrong with it
	 * @return when to dial again
	 */
	Duration afterConnection(Disconnection reason, boolean atOnce) {
		this.policy.connectionEnded(reason, Duration.ofNanos(this.clock.nanoTime() - this.upSince));
		Duration delay = atOnce ? Duration.ZERO : this.policy.nextDelay();
		Guard.run("tell of the end of a connection", () -> this.journal.disconnected(reason, this.policy, delay));
		return delay;
	}

	/**
	 * An attempt has failed.
	 * @return when to make the next one
	 */
	Duration afterAttempt(Attempt attempt, Disconnection reason) {
		if (attempt.hasEndedSession()) {
			this.sessionEnded = true;
			return Duration.ZERO;
		}
		if (this.protocol.adapts(attempt, reason)) {
			return Duration.ZERO;
		}
		Disconnection explained = this.protocol.explain(attempt, reason);
		this.policy.attemptFailed(reason);
		this.next = (this.next + 1) % this.settings.addresses().size();
		// Within a round, the next address is tried at once, from the first to the last.
		Duration delay = (this.next != 0) ? Duration.ZERO : this.policy.nextDelay();
		Guard.run("tell of a failed attempt", () -> this.journal.attemptFailed(attempt, explained, delay));
		return delay;
	}

}
