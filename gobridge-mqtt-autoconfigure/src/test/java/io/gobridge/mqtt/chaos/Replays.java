package io.gobridge.mqtt.chaos;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.gobridge.mqtt.chaos.Rows.Row;

/**
 * Checks the results of each {@link Procedure}. An accepted replay delivers all its
 * messages, and each message whose row was deleted gets a new one.
 */
final class Replays {

	private final Path handled;

	/** The messages that have an expiry. */
	private final Set<Integer> expiring;

	/** The accepted replays that have not passed their check yet. */
	private final List<Replay> open = new ArrayList<>();

	private int repairs;

	private int refusedRepairs;

	private int deletedRows;

	/** How many of those belonged to messages with an expiry. */
	private long expiringRows;

	Replays(Path handled, Set<Integer> expiring) {
		this.handled = handled;
		this.expiring = expiring;
	}

	/** Takes the answer of {@link Procedure#run()}. */
	void add(Kind route, String answer) {
		String[] words = answer.split(" ");
		boolean started = words[0].equals("started");
		int rows = started ? Integer.parseInt(words[5]) : Procedure.NO_DELETION;
		Set<Integer> deleted = new TreeSet<>();
		if (rows == Procedure.NO_DELETION) {
			this.refusedRepairs++;
		}
		else {
			Rows.read(this.handled)
				.subList(0, rows)
				.stream()
				.filter((row) -> row.number() > 0 && Kind.of(row.number()) == route
						&& Long.parseLong(words[3]) <= row.receivedAt() && row.receivedAt() < Long.parseLong(words[4]))
				.forEach((row) -> deleted.add(row.number()));
			this.repairs++;
			this.deletedRows += deleted.size();
			this.expiringRows += deleted.stream().filter(this.expiring::contains).count();
		}
		if (started) {
			this.open.add(new Replay(route, Long.parseLong(words[1]), Integer.parseInt(words[2]), rows, deleted));
		}
	}

	boolean hasDeletedRows(boolean withExpiry) {
		return (withExpiry ? this.expiringRows : this.deletedRows) > 0;
	}

	/** Describes what the replays have yet to deliver, or have wrongly delivered. */
	String problems() {
		this.open.removeIf((replay) -> problemOf(replay).isEmpty());
		return this.open.stream()
			.map((replay) -> "The replay " + replay.number + " of " + replay.route + problemOf(replay))
			.collect(Collectors.joining("\n"));
	}

	private String problemOf(Replay replay) {
		List<Integer> numbers = Numbers.read(Application.replayed(this.handled, replay.number));
		if (numbers.stream().anyMatch((number) -> number < 0 || Kind.of(number) != replay.route)) {
			return " delivered messages of another route";
		}
		if (numbers.size() < replay.total) {
			return " delivered only " + numbers.size() + " of " + replay.total;
		}
		Set<Integer> missing = new TreeSet<>(replay.deleted);
		Rows.read(this.handled).stream().skip(Math.max(0, replay.rows)).map(Row::number).forEach(missing::remove);
		return missing.isEmpty() ? "" : " left these messages without a row: " + missing;
	}

	@Override
	public String toString() {
		return "%d repairs with %d deleted rows, %d of them with an expiry; %d refused".formatted(this.repairs,
				this.deletedRows, this.expiringRows, this.refusedRepairs);
	}

	/**
	 * An accepted replay.
	 *
	 * @param rows how many rows the table had at the deletion
	 * @param deleted the messages whose rows count as deleted
	 */
	private record Replay(Kind route, long number, int total, int rows, Set<Integer> deleted) {
	}

}
