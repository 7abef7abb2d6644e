package io.gobridge.mqtt.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The application's table in an {@link InboxRun}, to which each successful call adds a
 * row. A row also says whether a route with {@code deduplicateBy} would have written it,
 * so one run checks both kinds of route.
 */
final class Rows {

	private final List<Row> present = new ArrayList<>();

	/** All rows, including the deleted ones. */
	private final List<Row> written = new ArrayList<>();

	private final Set<Key> keys = new HashSet<>();

	Row add(DeployedHandler handler, HandlerInput input) {
		InboxMessage message = input.message();
		boolean newKey = handler.ids()
			.stream()
			.noneMatch((id) -> this.keys.contains(new Key(id, message.number, input.round())));
		// A replay stores the plain key too, so that a device's copy stays a duplicate.
		this.keys.add(new Key(handler.id, message.number, input.round()));
		this.keys.add(new Key(handler.id, message.number, 0));
		Row row = new Row(handler, handler.id, message.number, message.topic, input.receivedAt(), newKey);
		this.present.add(row);
		this.written.add(row);
		return row;
	}

	List<Row> present(Predicate<Row> selected) {
		return this.present.stream().filter(selected).toList();
	}

	List<Row> everWritten(Predicate<Row> selected) {
		return this.written.stream().filter(selected).toList();
	}

	void delete(Predicate<Row> selected) {
		this.present.removeIf(selected);
	}

	/** Returns what restores the present state, as a failover does. */
	Runnable save() {
		List<Runnable> parts = List.of(Saved.of(this.present), Saved.of(this.written), Saved.of(this.keys));
		return () -> parts.forEach(Runnable::run);
	}

	/**
	 * The result of one successful call.
	 *
	 * @param newKey whether the row also exists with {@code deduplicateBy}
	 */
	record Row(DeployedHandler handler, String route, int message, String topic, Instant receivedAt, boolean newKey) {
	}

	private record Key(String route, int message, long round) {
	}

}
