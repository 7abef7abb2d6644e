package io.gobridge.mqtt.deadletter;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.JdbcStore;
import org.jspecify.annotations.Nullable;

/**
 * A range of identifiers in the table of dead letters. Only the identifiers are indexed,
 * so a search of a large table in one transaction could time out. A search therefore
 * reads one slice at a time. Internal.
 *
 * @param after the exclusive lower bound
 * @param last the last identifier, or {@code null} for the rest of the table
 */
public record JdbcSlice(String after, @Nullable String last) {

	/** The first slice is small, since it usually suffices for one page of a listing. */
	private static final int FIRST_ROWS = 1_000;

	private static final int ROWS = 10_000;

	/**
	 * Divides the rows after an identifier into slices. The end of the first slice is
	 * queried at once, and that of each later slice when the stream reaches it.
	 */
	public static Stream<JdbcSlice> all(JdbcStore store, String after) {
		return Stream
			.iterate(Optional.of(next(store, after, FIRST_ROWS)), Optional::isPresent,
					(slice) -> slice.map(JdbcSlice::last).map((last) -> next(store, last, ROWS)))
			.map(Optional::orElseThrow);
	}

	private static JdbcSlice next(JdbcStore store, String after, int rows) {
		List<String> last = store.call((template) -> template.query(
				"SELECT ID FROM GOBRIDGE_DEAD_LETTER WHERE ID > ? ORDER BY ID LIMIT 1 OFFSET " + (rows - 1),
				(row, number) -> row.getString(1), after));
		return new JdbcSlice(after, last.isEmpty() ? null : last.get(0));
	}

	/**
	 * The SQL condition for the rows of this slice. Its parameters are the
	 * {@link #arguments}.
	 */
	public String condition() {
		return (this.last != null) ? "ID > ? AND ID <= ?" : "ID > ?";
	}

	/** Returns the bounds of this slice, as the parameters of the {@link #condition}. */
	public Object[] arguments() {
		return (this.last != null) ? new Object[] { this.after, this.last } : new Object[] { this.after };
	}

}
