package io.gobridge.mqtt.sample.telemetry;

import java.sql.SQLException;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * Stops and starts the database, and compares its rows with what the simulator has sent.
 */
@RestController
class DatabaseController {

	private final EmbeddedDatabase database;

	private final @Nullable Simulator simulator;

	private final LastKnown<Long> rows;

	private final long rowsAtStart;

	DatabaseController(EmbeddedDatabase database, ReadingRepository readings, @Nullable Simulator simulator) {
		this.database = database;
		this.simulator = simulator;
		this.rows = new LastKnown<>(database, readings::count);
		this.rowsAtStart = this.rows.get();
	}

	@GetMapping("/database")
	Status status() {
		long rows = this.rows.get();
		Simulator simulator = this.simulator;
		return new Status(this.database.isUp(), rows, rows - this.rowsAtStart,
				(simulator != null) ? simulator.sent() : null, (simulator != null) ? simulator.resent() : null);
	}

	@PutMapping("/database")
	Status change(@RequestBody Change change) throws SQLException {
		if (change.up()) {
			this.database.start();
		}
		else {
			// Caches the row count, which is shown while the database is down.
			this.rows.get();
			this.database.stop();
		}
		return status();
	}

	record Change(@JsonProperty(required = true) boolean up) {
	}

	/**
	 * The state of the database, and the counts since the application started.
	 *
	 * @param up whether the database runs
	 * @param rows all rows, those of earlier runs included
	 * @param stored the rows added
	 * @param sent the readings that the broker has acknowledged, each counted once;
	 * {@code null} without the simulator
	 * @param resent the deliberate duplicates that the broker has acknowledged
	 */
	record Status(boolean up, long rows, long stored, @Nullable Long sent, @Nullable Long resent) {
	}

}
