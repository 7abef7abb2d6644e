package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.function.ToLongFunction;

import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.ReadOnlyConnections;
import io.gobridge.mqtt.transaction.TransactionRefusals;
import org.jspecify.annotations.Nullable;

/**
 * Reports the outage of one route to operators. Every method except {@link #prepare}
 * needs the lock of the {@link RouteScheduler}.
 */
final class RouteOutageReport {

	private final Route route;

	private final OutageReports reports;

	/** The inferred outage that operators see. */
	private @Nullable Inferred inferred;

	/**
	 * The last failed call of this outage that blocked its lane for a long time, or
	 * {@code null}. The call is reported only if a message of a working key turns out to
	 * have waited behind it.
	 */
	private @Nullable LongCall longCall;

	/** Further advice, set once a long call has delayed a healthy key. */
	private String delayRemedy = "";

	RouteOutageReport(Route route, OutageReports reports) {
		this.route = route;
		this.reports = reports;
	}

	/**
	 * Returns an action that reports the session as degraded. The exception is read now,
	 * so that its methods are not called under a lock.
	 * @param inferred {@code null} if the exception itself means an outage
	 */
	Runnable prepare(Throwable failure, boolean inInbox, @Nullable FailureCause inferred) {
		String exception = OutageFailures.describeWithoutText(failure);
		String line = (inferred != null && inferred.line() != null) ? " at " + inferred.line() : "";
		String reason = "route '" + this.route.id() + "' waits" + ((inferred != null)
				? ", since most of its keys fail" + line : " for a dependency that is unavailable");
		String remedy = ((inferred != null) ? "Fix it, roll back, or give these messages up. They wait "
				: "Restore the dependency; the route resumes by itself. Its messages wait ")
				+ (inInbox ? "in the inbox." : "at the broker, up to its queue limit.")
				+ (DatabaseFailures.isReadOnly(failure) ? " " + ReadOnlyConnections.REMEDY : "")
				+ ((this.route.registration().deduplicates() && TransactionRefusals.contains(failure))
						? " " + TransactionRefusals.REMEDY : "");
		String text = OutageFailures.text(failure);
		// An inferred outage is never merged into the summary of many routes. An operator
		// needs the route's own report in order to give up the waiting messages.
		boolean mayShare = inferred == null && this.route.registration().isDynamic();
		return () -> this.reports.begin(this.route.id(), mayShare,
				new OutageReports.Report(reason, exception, remedy + this.delayRemedy, text));
	}

	/**
	 * Notes the cause of an inferred outage, and returns the outage to show. Of several
	 * causes, operators see the cause for which most keys wait.
	 */
	Inferred infer(Inferred latest, ToLongFunction<FailureCause> waitingKeys) {
		Inferred known = this.inferred;
		boolean replaces = known == null || (known.cause.matches(latest.cause) ? known.cause.line() == null
				: waitingKeys.applyAsLong(latest.cause) > waitingKeys.applyAsLong(known.cause));
		this.inferred = replaces ? latest : known;
		return Objects.requireNonNull(this.inferred);
	}

	@Nullable Inferred inferred() {
		return this.inferred;
	}

	void endInferred() {
		this.inferred = null;
	}

	/** Notes a call that has blocked its lane before it failed with a known outage. */
	void blockedLane(int lane, Duration length, Instant end, Runnable report) {
		if (length.compareTo(Outages.LONGEST_DELAY) >= 0) {
			this.longCall = new LongCall(lane, length, end, report);
		}
	}

	/**
	 * Reports the last long call if it has delayed this successful message. A long call
	 * is not reported before then, since it does no harm while all keys fail.
	 */
	void healthyKeySucceeded(int lane, Instant arrival) {
		LongCall call = this.longCall;
		if (call != null && call.lane == lane && arrival.isBefore(call.end)) {
			this.longCall = null;
			this.delayRemedy = " A failed call has held its lane for " + call.length.toSeconds()
					+ " s, which delays the keys that still work: shorten the pool's timeout "
					+ "(HikariCP's connectionTimeout), or that of the client.";
			call.report.run();
		}
	}

	void end() {
		this.inferred = null;
		this.longCall = null;
		this.delayRemedy = "";
		this.reports.end(this.route.id());
	}

	/** An inferred outage, with the action that reports it. */
	record Inferred(FailureCause cause, Throwable failure, Runnable report) {
	}

	private record LongCall(int lane, Duration length, Instant end, Runnable report) {
	}

}
