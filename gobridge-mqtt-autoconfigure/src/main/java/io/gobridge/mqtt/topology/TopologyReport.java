package io.gobridge.mqtt.topology;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import io.gobridge.mqtt.topology.TopologyStatus.Refusal;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Reports failed topology providers and their refused entries as problems of one session,
 * or of the application. Each gets only its {@link StatusShares share} of the
 * {@link TopologyStatus}. Internal, thread-safe.
 */
public final class TopologyReport {

	/**
	 * The maximum number of refused entries that are each reported as a separate problem.
	 * Further refusals share one problem, and the endpoint lists them all.
	 */
	private static final int NAMED = 10;

	private static final int LONGEST_ID = 200;

	private final Degradations problems;

	private final Instant created;

	private volatile BooleanSupplier standby = () -> false;

	private volatile @Nullable TopologyStatus status;

	/** Creates a report that is empty until {@link #show} is called. */
	public TopologyReport(Degradations problems, SessionClock clock) {
		this.problems = problems;
		this.created = clock.now();
		problems.list().poll(() -> Stream.ofNullable(unready()).toList());
	}

	/**
	 * Sets the supplier that tells whether the session waits to take over from another
	 * instance.
	 */
	public void standsByWhile(BooleanSupplier standby) {
		this.standby = standby;
	}

	/**
	 * Returns the status last passed to {@link #show}, or {@code null} if there is no
	 * provider.
	 */
	public @Nullable TopologyStatus status() {
		return this.status;
	}

	/**
	 * Returns a problem if this instance is a standby whose providers have not answered
	 * yet, and so is not ready; otherwise {@code null}. Every standby starts in this
	 * state, so it is not logged as a warning.
	 */
	public @Nullable Problem unready() {
		TopologyStatus current = this.status;
		if (current == null || current.answeredAt() != null || !this.standby.getAsBoolean()) {
			return null;
		}
		return new Problem(ProblemKind.PROVIDER_AWAITED, "readiness",
				"this instance is not ready, since it would take over without its provided routes: "
						+ "its providers have not answered yet",
				"Keep the running instance until they have.")
			.since(this.created);
	}

	/** Updates the reported problems to match a new status. Does not block. */
	public synchronized void show(TopologyStatus own) {
		this.status = own;
		showRefusals(withoutConsequences(own.refused()));
		Cause failure = own.failure();
		if (failure == null) {
			this.problems.end(ProblemKind.PROVIDER_FAILING, "");
			return;
		}
		this.problems.begin(new Problem(ProblemKind.PROVIDER_FAILING, "",
				((own.answeredAt() != null) ? "the provided routes and sessions stay as they were, since "
						: "no provided route or session runs yet, since ") + failure.summary(),
				"Restore what the provider reads, and give its queries a timeout.")
			.withExceptionText(failure.text()));
	}

	/**
	 * Leaves out the routes of refused sessions, since they need no remedy of their own.
	 */
	private static List<Refusal> withoutConsequences(List<Refusal> refused) {
		Set<String> sessions = refused.stream()
			.filter(StatusShares::isSession)
			.map(Refusal::id)
			.collect(Collectors.toSet());
		return refused.stream()
			.filter((entry) -> StatusShares.isSession(entry) || !sessions.contains(entry.named()))
			.toList();
	}

	private static String effect(Refusal entry) {
		if (entry.runsIn() != null) {
			return "Its previous version runs";
		}
		return StatusShares.isSession(entry) ? "It does not connect, and its routes do not run,"
				: "It has no previous version, so its filters are unknown, and no inherited run-time "
						+ "filter is removed";
	}

	private static String subject(Refusal entry) {
		return (StatusShares.isSession(entry) ? "session '" : "route '") + StringUtils.truncate(entry.id(), LONGEST_ID)
				+ "'";
	}

	private static Problem problem(Refusal entry) {
		// An entry that would move a route to another session belongs to the customer of
		// that other session. The customer of the route's current session must not see
		// why the entry was refused.
		boolean own = entry.runsIn() == null || entry.runsIn().equals(entry.named());
		return new Problem(ProblemKind.ENTRY_REFUSED, subject(entry), "the provided " + subject(entry) + " is refused",
				effect(entry) + " until you correct or remove the entry.")
			.withDetail(entry.cause().summary())
			.withCustomerDetail(own ? entry.cause().forCustomer() : null)
			.withExceptionText(entry.cause().text());
	}

	private void showRefusals(List<Refusal> refused) {
		Set<String> shown = new HashSet<>();
		for (Refusal entry : refused.subList(0, Math.min(NAMED, refused.size()))) {
			shown.add(subject(entry));
			this.problems.begin(problem(entry));
		}
		if (refused.size() > NAMED) {
			shown.add("");
			this.problems.begin(ProblemKind.ENTRY_REFUSED, "",
					refused.size() + " provided "
							+ (refused.stream().anyMatch(StatusShares::isSession) ? "entries" : "routes")
							+ " are refused in all",
					"The endpoint 'mqtt' lists each with its reason. While one has no previous version, no "
							+ "inherited run-time filter is removed from its own or a configured session.");
		}
		this.problems.endAllExcept(ProblemKind.ENTRY_REFUSED, shown);
	}

}
