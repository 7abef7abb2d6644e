package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;

/**
 * Reports the routes of a session that wait out an outage. Each route is reported as a
 * separate problem, up to {@link #NAMED_ROUTES} routes. Further routes that were added at
 * run time share a summary: one problem, and one log line a minute. Safe for any thread.
 */
public final class OutageReports {

	static final int NAMED_ROUTES = 20;

	private static final String SUMMARY = "";

	/**
	 * The delay before the first log line of the summary, so that the line's count of
	 * routes includes the routes that fail a little later.
	 */
	private static final Duration FIRST_LINE = Duration.ofSeconds(5);

	private static final Logger logger = LoggerFactory.getLogger(OutageReports.class);

	private final RouterContext context;

	private final Degradations degradations;

	private final Mutex lock = new Mutex();

	private final Set<String> summarized = new HashSet<>();

	private Report latest = new Report("", "", "", null);

	private boolean lineScheduled;

	public OutageReports(RouterContext context) {
		this.context = context;
		this.degradations = context.ports().degradations();
	}

	/** Forgets the summary when the session starts, since its routes begin anew. */
	public void reset() {
		this.lock.run(() -> {
			this.summarized.clear();
			this.lineScheduled = false;
			updateSummary();
		});
	}

	/**
	 * Reports that a route waits, or updates its report.
	 * @param mayShare whether the route may be counted in the shared problem, instead of
	 * getting its own
	 */
	void begin(String route, boolean mayShare, Report report) {
		this.lock.run(() -> {
			if (mayShare && !this.degradations.has(ProblemKind.OUTAGE, route) && namedRoutes() >= NAMED_ROUTES) {
				this.summarized.add(route);
				this.latest = report;
				updateSummary();
				scheduleLine(FIRST_LINE);
			}
			else {
				this.degradations.begin(report.toProblem(route, report.problem).withDetail(report.exception));
				leaveSummary(route);
			}
		});
	}

	void end(String route) {
		this.lock.run(() -> {
			this.degradations.end(ProblemKind.OUTAGE, route);
			leaveSummary(route);
		});
	}

	private long namedRoutes() {
		return this.degradations.subjects(ProblemKind.OUTAGE)
			.stream()
			.filter((route) -> !SUMMARY.equals(route))
			.count();
	}

	private void leaveSummary(String route) {
		if (this.summarized.remove(route)) {
			updateSummary();
		}
	}

	private void updateSummary() {
		if (this.summarized.isEmpty()) {
			this.degradations.end(ProblemKind.OUTAGE, SUMMARY);
		}
		else {
			this.degradations.begin(this.latest.toProblem(SUMMARY, summary()));
		}
	}

	private String summary() {
		int count = this.summarized.size();
		return count + ((count == 1) ? " more route waits" : " more routes wait")
				+ " for a dependency that is unavailable. The latest failure is " + this.latest.exception;
	}

	private void scheduleLine(Duration delay) {
		if (!this.lineScheduled) {
			this.lineScheduled = true;
			this.context.loop().schedule(() -> this.lock.run(this::logSummary), delay);
		}
	}

	private void logSummary() {
		this.lineScheduled = false;
		if (!this.summarized.isEmpty()) {
			logger.warn("Session '{}': {} routes wait for an outage to end. The latest failure is {}",
					this.context.settings().session(), namedRoutes() + this.summarized.size(), this.latest.exception);
			scheduleLine(LogLimit.WINDOW);
		}
	}

	/**
	 * The report of one route.
	 *
	 * @param exception the class names of the exception and its causes
	 * @param causeText the exceptions' messages, which may quote application data
	 */
	record Report(String problem, String exception, String remedy, @Nullable String causeText) {

		private Problem toProblem(String subject, String summary) {
			return new Problem(ProblemKind.OUTAGE, subject, summary, this.remedy).withExceptionText(this.causeText);
		}

	}

}
