package io.gobridge.mqtt.comparison;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;

/** Runs the cases of one platform side by side, in both applications. */
final class Comparison implements AutoCloseable {

	private static final int WORKERS = 6;

	/**
	 * The connections that a call can hold at once: those of the handler, the inner
	 * transactions, and a listener's transaction.
	 */
	private static final int CONNECTIONS_PER_CALL = StepGenerator.DEPTH + 2;

	/** With more busy lanes, calls could wait for each other's connections forever. */
	private static final int BUSY_LANES = 3 * CaseGenerator.MOST_KEYS;

	private static final int STARTER_CONNECTIONS = 8;

	private final Semaphore lanes = new Semaphore(BUSY_LANES, true);

	private final Reference reference;

	private final RouteApplication application;

	Comparison(Platform platform) {
		DataSource database = platform.database.createEmpty();
		Entry.SCHEMA.forEach(new JdbcTemplate(database)::execute);
		this.reference = new Reference(database, platform.jpa, WORKERS * CONNECTIONS_PER_CALL);
		this.application = new RouteApplication(database, platform.jpa,
				BUSY_LANES * CONNECTIONS_PER_CALL + STARTER_CONNECTIONS);
	}

	/** Returns a report for each case in which the route differs from plain Spring. */
	List<String> differences(List<Case> cases) {
		try (ExecutorService workers = Executors.newFixedThreadPool(WORKERS)) {
			List<CompletableFuture<String>> reports = cases.stream()
				.map((subject) -> CompletableFuture.supplyAsync(() -> report(subject), workers))
				.toList();
			return reports.stream().map(CompletableFuture::join).filter((report) -> !report.isEmpty()).toList();
		}
	}

	private String report(Case subject) {
		List<String> findings = new ArrayList<>();
		try (RouteRun route = new RouteRun(this.application, subject)) {
			List<Phase> phases = phases(route, Math.min(subject.route().lanes(), subject.keys()));
			Run.Effects effects = route.effects();
			for (Phase phase : phases) {
				findings.addAll(new Verdict(subject, phase, effects, this.reference).findings());
				findings.addAll(new LaneRules(subject, phase).findings());
			}
		}
		catch (RuntimeException | AssertionError ex) {
			findings.add("did not finish: " + ex);
		}
		return findings.isEmpty() ? ""
				: findings.stream().collect(Collectors.joining("\n  - ", subject + "\n  - ", ""));
	}

	private List<Phase> phases(RouteRun route, int busyLanes) {
		this.lanes.acquireUninterruptibly(busyLanes);
		try {
			return route.phases();
		}
		finally {
			this.lanes.release(busyLanes);
		}
	}

	@Override
	public void close() {
		this.application.close();
		this.reference.close();
	}

}
