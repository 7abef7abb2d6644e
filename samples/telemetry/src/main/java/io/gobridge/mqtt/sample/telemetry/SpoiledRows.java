package io.gobridge.mqtt.sample.telemetry;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.HttpClientErrorException;

/**
 * Spoils the newest rows as a bug would, and repairs them by the procedure of
 * {@code docs/replay.md}. The step of a repair commits together with its change to the
 * rows, so a repair can continue after an outage or a restart.
 */
@Component
class SpoiledRows {

	private static final Duration SPAN = Duration.ofSeconds(30);

	private final ReadingRepository readings;

	private final JdbcClient jdbc;

	private final TransactionTemplate transaction;

	private final LastKnown<Step> step;

	SpoiledRows(ReadingRepository readings, JdbcClient jdbc, TransactionTemplate transaction,
			EmbeddedDatabase database) {
		this.readings = readings;
		this.jdbc = jdbc;
		this.transaction = transaction;
		this.step = new LastKnown<>(database, () -> find().map(Repair::step).orElse(Step.NONE));
	}

	Step step() {
		return this.step.get();
	}

	/** Does nothing while earlier rows wait for their repair. */
	synchronized void spoil() {
		if (find().isEmpty()) {
			Instant from = Instant.now().minus(SPAN).truncatedTo(ChronoUnit.MILLIS);
			this.transaction.executeWithoutResult((status) -> {
				this.readings.divideByThousand(from);
				this.jdbc.sql("insert into repair values (?, ?, false)").params(from, Step.SPOILED.name()).update();
			});
		}
	}

	/**
	 * Begins or continues the repair. Returns {@code false} if it is given up, since the
	 * inbox may lack some of the rows' messages.
	 */
	synchronized boolean repair(RouteEndpoint route) {
		Repair repair = find().orElse(null);
		if (repair == null) {
			return true;
		}
		boolean complete = repair.step() == Step.DELETED || replayAndDelete(repair, route);
		if (complete) {
			route.resume();
		}
		this.jdbc.sql("delete from repair").update();
		return complete;
	}

	private boolean replayAndDelete(Repair repair, RouteEndpoint route) {
		boolean interrupted = repair.step() == Step.REPLAYING;
		boolean paused = route.isPaused();
		boolean pausedByRepair = interrupted ? repair.pausesRoute() : !paused;
		if (interrupted) {
			// Somebody may have resumed the route since, so the replay starts afresh. No
			// row was deleted for the earlier one.
			route.stopReplay();
		}
		try {
			RouteEndpoint.Count count = route.count(repair.from());
			if (!count.complete()) {
				restore(route, interrupted && pausedByRepair);
				return false;
			}
			advance(Step.REPLAYING, pausedByRepair);
			if (!paused) {
				route.pause();
			}
			route.confirm(count);
		}
		catch (HttpClientErrorException refusal) {
			restore(route, pausedByRepair);
			throw refusal;
		}
		this.transaction.executeWithoutResult((status) -> {
			this.readings.delete(repair.from());
			advance(Step.DELETED, pausedByRepair);
		});
		return true;
	}

	/** Leaves the route as it was before the repair. */
	private void restore(RouteEndpoint route, boolean resume) {
		if (resume) {
			route.resume();
		}
		advance(Step.SPOILED, false);
	}

	private void advance(Step next, boolean pausesRoute) {
		this.jdbc.sql("update repair set step = ?, pauses_route = ?").params(next.name(), pausesRoute).update();
		// Caches the step, which is shown while the database is down.
		this.step.get();
	}

	private Optional<Repair> find() {
		return this.jdbc.sql("select spoiled_from, step, pauses_route from repair")
			.query((row, number) -> new Repair(row.getTimestamp(1).toInstant(), Step.valueOf(row.getString(2)),
					row.getBoolean(3)))
			.optional();
	}

	enum Step {

		/** No rows wait for a repair. */
		NONE,

		/** The rows are spoiled, and the route is untouched. */
		SPOILED,

		/** The route may be paused, and its replay stored. The rows are still there. */
		REPLAYING,

		/** The replay is stored, and the rows are deleted. The route has to resume. */
		DELETED

	}

	private record Repair(Instant from, Step step, boolean pausesRoute) {
	}

}
