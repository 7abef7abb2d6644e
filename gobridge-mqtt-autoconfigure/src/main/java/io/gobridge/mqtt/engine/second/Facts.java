package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.SessionState;
import org.jspecify.annotations.Nullable;

import static io.gobridge.mqtt.engine.second.Mark.ACCEPTED;
import static io.gobridge.mqtt.engine.second.Mark.COEXISTED;
import static io.gobridge.mqtt.engine.second.Mark.ENABLED;
import static io.gobridge.mqtt.engine.second.Mark.EVICTED_ONCE;
import static io.gobridge.mqtt.engine.second.Mark.LOOKED;
import static io.gobridge.mqtt.engine.second.Mark.LOOK_FAILED;
import static io.gobridge.mqtt.engine.second.Mark.RECHECK_DUE;
import static io.gobridge.mqtt.engine.second.Mark.REFUSED;
import static io.gobridge.mqtt.engine.second.Mark.SESSION_FAILED;
import static io.gobridge.mqtt.engine.second.Mark.SESSION_PAUSES;
import static io.gobridge.mqtt.engine.second.Mark.STARTING;
import static io.gobridge.mqtt.engine.second.Mark.TLS_FAILED;
import static io.gobridge.mqtt.engine.second.Mark.TURNED_AWAY;
import static io.gobridge.mqtt.engine.second.Mark.WATCHING;

/**
 * Everything that an instance knows when it makes an {@link ElectionDecision}. Immutable:
 * each event is a method that returns the facts after that event.
 * <p>
 * The <i>second connection</i> is only for publishing, and a {@link ClientIdProbe}
 * precedes it. Replicas compete for a lease, whose holder leads and informs the standbys
 * through a {@link BrokerRow}.
 *
 * @param verdict how the broker treats the second connection
 * @param failure why the second connection is down, or {@code null} if that is no problem
 * @param look the last successful one
 * @param adopted the row whose verdict was last taken over from a leader
 * @param observed the current state of the session and its connections
 * @param flags the conditions that events have set
 * @param lease the result of the last successful read of the lease
 * @param adoptedRow the leader's row whose verdict this replica has last copied
 * @param deadlines the time limits for taking and keeping the lease
 */
public record Facts(Observation observed, Verdict verdict, Set<Mark> marks, @Nullable String failure, Look look,
		@Nullable BrokerRow adopted, Deadlines deadlines) {

	/**
	 * The facts before the first event. Their observation is a placeholder, which the
	 * first event replaces.
	 */
	static Facts initial(boolean enabled, long now) {
		Observation none = new Observation(now, Role.STANDBY, SessionState.STOPPED, false, 0, Observation.Link.DOWN,
				false);
		return new Facts(none, Verdict.PENDING, enabled ? Set.of(ENABLED) : Set.of(), null, Look.NONE, null,
				new Deadlines(now, now, 0));
	}

	boolean has(Mark mark) {
		return this.marks.contains(mark);
	}

	/**
	 * Whether the broker refuses the second connection. Always {@code false} while the
	 * verdict keeps that connection closed anyway.
	 */
	boolean isRefused() {
		return has(REFUSED) && !this.verdict.closes();
	}

	boolean hasConnectedAsLeader() {
		return this.observed.epoch() != this.deadlines.epoch();
	}

	Facts observing(Observation now) {
		return new Facts(now, this.verdict, this.marks, this.failure, this.look, this.adopted, this.deadlines);
	}

	Facts with(boolean hold, Mark first, Mark... more) {
		Set<Mark> next = EnumSet.of(first, more);
		next.addAll(this.marks);
		next.removeAll(hold ? Set.of() : EnumSet.of(first, more));
		return new Facts(this.observed, this.verdict, Collections.unmodifiableSet(next), this.failure, this.look,
				this.adopted, this.deadlines);
	}

	private Facts with(Verdict next, @Nullable String why) {
		return new Facts(this.observed, next, this.marks, why, this.look, this.adopted, this.deadlines);
	}

	private Facts with(Look next, @Nullable BrokerRow taken, Deadlines due) {
		return new Facts(this.observed, this.verdict, this.marks, this.failure, next, taken, due);
	}

	/** The second connection is started. */
	Facts started() {
		return roleChanged().with(this.verdict, null).with(!this.verdict.closes(), STARTING);
	}

	/**
	 * The startup no longer waits for the broker, which has answered or is not expected
	 * to answer.
	 */
	public Facts startEnded() {
		return with(false, STARTING);
	}

	Facts startTimedOut(String why) {
		return (has(STARTING) && !this.observed.secondConnected()) ? lost(why).startEnded() : startEnded();
	}

	/** The second connection is down. */
	public Facts lost(String why) {
		return this.verdict.closes() ? this : with(this.verdict, why);
	}

	/**
	 * The second connection has failed at every address.
	 * @param hopeless whether waiting alone is unlikely to help
	 */
	public Facts roundFailed(Disconnection reason, boolean hopeless) {
		if (reason.kind() == Disconnection.Kind.CLOSED || this.verdict.closes()) {
			return this;
		}
		Facts down = lost(reason.message()).startEnded();
		boolean tls = reason.kind() == Disconnection.Kind.TLS_FAILED;
		return hopeless ? down.with(true, REFUSED).with(tls, TLS_FAILED) : down;
	}

	/** The broker has accepted some connection of this process. */
	Facts accepted() {
		return with(true, ACCEPTED);
	}

	/**
	 * The second connection is up, or the probe has succeeded where only a probe was
	 * allowed.
	 */
	public Facts connected() {
		return accepted().resolved();
	}

	private Facts resolved() {
		return with(this.verdict, null).with(false, REFUSED).startEnded();
	}

	/**
	 * The broker has not accepted a probe.
	 * @param turnedAway whether the probe's client identifier may be the reason
	 * @param besideSession whether the session is connected with the same credentials
	 */
	Facts probeFailed(boolean turnedAway, boolean besideSession) {
		Facts next = with(turnedAway, TURNED_AWAY);
		return (turnedAway && besideSession) ? next.found(Verdict.REFUSED) : next;
	}

	/**
	 * The broker has ended one of our connections when it accepted the next. Without a
	 * stated takeover, this must happen twice to prove that the broker treats both as one
	 * client, since a restart of a broker or proxy also ends connections.
	 * @param takeover whether the broker gave the reason "session taken over"
	 */
	Facts evicted(boolean takeover) {
		return (takeover || has(EVICTED_ONCE)) ? found(Verdict.SAME_CLIENT) : with(true, EVICTED_ONCE);
	}

	/**
	 * An attempt of this process has shown how the broker treats the second connection.
	 */
	Facts found(Verdict found) {
		// Once both connections have worked together, a refusal more likely means that
		// the credentials have changed.
		if (found == Verdict.REFUSED && has(COEXISTED)) {
			return this;
		}
		return accepted().with(has(COEXISTED) || found == Verdict.COEXISTS, COEXISTED)
			.with(false, EVICTED_ONCE)
			.concluded(found);
	}

	private Facts concluded(Verdict next) {
		Facts facts = with(next, this.failure).with(false, RECHECK_DUE);
		return next.closes() ? facts.resolved() : facts;
	}

	/** The durable session has failed at every address. */
	public Facts sessionFailed() {
		return with(true, SESSION_PAUSES, SESSION_FAILED);
	}

	/** A standby has read the lease. */
	Facts looked(Look next) {
		Facts facts = with(next, this.adopted, this.deadlines).with(true, LOOKED, WATCHING)
			.with(false, LOOK_FAILED)
			.adopting(next.rowOfSameBroker());
		// A leader that cannot connect will record no verdict, so the startup stops
		// waiting.
		return (next.leaderIs(Connection.DISCONNECTED) && next.leaderForbidsProbes()) ? facts.startEnded() : facts;
	}

	/**
	 * Copies the verdict from a leader's row. Each verdict of a leader is copied only
	 * once, or it would overwrite a newer result of this replica's own probe.
	 */
	private Facts adopting(@Nullable BrokerRow row) {
		BrokerRow last = this.adopted;
		if (row == null || !has(ENABLED) || this.observed.secondConnected()
				|| !(row.verdict().closes() || row.verdict() == Verdict.COEXISTS)
				|| (last != null && last.holder().equals(row.holder()) && last.verdict() == row.verdict())) {
			return this;
		}
		Facts facts = with(this.look, row, this.deadlines);
		return (row.verdict() != this.verdict) ? facts.concluded(row.verdict()) : facts;
	}

	public Facts lookFailed() {
		return with(true, LOOK_FAILED).startEnded();
	}

	/** The replica begins or ceases to lead, or stops. */
	Facts roleChanged() {
		return with(false, WATCHING, TURNED_AWAY, SESSION_PAUSES).with(true, RECHECK_DUE);
	}

	/**
	 * The replica has taken the lease.
	 * @param trial how long its session has for the first connection
	 */
	Facts tookLease(Duration trial) {
		Deadlines due = new Deadlines(this.deadlines.rest(), this.observed.now() + trial.toNanos(),
				this.observed.epoch());
		return with(this.look, this.adopted, due).with(false, SESSION_FAILED);
	}

	/** The leader has renewed its lease. */
	Facts renewed() {
		return this.observed.connected() ? with(false, SESSION_FAILED) : this;
	}

	/** The leader gives up its lease, so that another replica tries. */
	Facts yielded() {
		return with(this.look, this.adopted, new Deadlines(this.observed.now() + Lease.DURATION.toNanos(),
				this.deadlines.trial(), this.deadlines.epoch()));
	}

	/**
	 * Builds the row with which this leader informs its standbys. Earlier results come
	 * from the row that it read before its takeover.
	 */
	BrokerRow ownRow() {
		BrokerRow earlier = this.look.rowOfSameBroker();
		boolean reached = has(ACCEPTED) || hasConnectedAsLeader()
				|| (earlier != null && earlier.reached() && earlier.broker().equals(this.look.broker()));
		boolean failed = has(SESSION_FAILED) || this.observed.state() == SessionState.MIGRATION_REQUIRED;
		Connection connection = this.observed.connected() ? Connection.CONNECTED
				: failed ? Connection.DISCONNECTED : Connection.DIALLING;
		// A leader without a second connection cannot probe, so it repeats the verdict of
		// the previous row.
		Verdict known = has(ENABLED) ? this.verdict
				: (earlier != null && earlier.verdict() != Verdict.PENDING) ? earlier.verdict() : Verdict.UNKNOWN;
		return new BrokerRow(this.look.self(), this.look.broker(), reached, connection, known);
	}

	/**
	 * The time limits of the election, in nanoseconds of the monotonic clock.
	 *
	 * @param yieldUntil until when a replica that has given up the lease does not take it
	 * again
	 * @param connectBy when the session of a new leader must have connected
	 * @param epochAtTakeover the session's connection number when the lease was taken; a
	 * different number shows that the session has connected since
	 */
	record Deadlines(long rest, long trial, long epoch) {
	}

}
