package io.gobridge.mqtt.replica.lease;

import java.sql.ResultSet;
import java.sql.SQLException;

import io.gobridge.mqtt.store.JdbcText;
import org.jspecify.annotations.Nullable;

/**
 * The row of a lease in the database. It has no timestamp, so the replicas need not
 * compare their clocks. A new tenure begins whenever the lease is taken.
 *
 * @param number rises with each tenure; 0 if there has been none
 * @param beat a counter whose lower 32 bits count the renewals of this tenure, and whose
 * upper 32 bits hold the final count of the previous tenure
 * @param holder the leader, or {@code null} if the lease is free
 * @param imported the value of {@code store.import-from} whose import is complete, or
 * {@code null} if no import was recorded
 */
public record LeaseRow(long number, long beat, @Nullable String holder, @Nullable String imported) {

	static final LeaseRow ABSENT = new LeaseRow(0, 0, null, null);

	public static final String COLUMNS = "LEASE_NUMBER, BEAT, HOLDER, IMPORTED";

	/** Reads a row that begins with the {@link #COLUMNS}. */
	public static LeaseRow of(ResultSet row) throws SQLException {
		return new LeaseRow(row.getLong(1), row.getLong(2), JdbcText.readOptional(row, "HOLDER"),
				JdbcText.readOptional(row, "IMPORTED"));
	}

	/** Extracts the number of renewals from a {@code beat} counter. */
	public static long renewals(long beat) {
		return beat & 0xFFFF_FFFFL;
	}

	/** The value of the counter with which the next tenure begins. */
	long firstBeatOfNext() {
		return this.beat << Integer.SIZE;
	}

	/**
	 * How many renewals of a tenure the database still has.
	 * @param refused the fence that a statement of that tenure has not passed
	 * @return {@link Long#MAX_VALUE} unless this row shows that commits were lost
	 */
	long survivingRenewals(Fence refused) {
		if (this.number == refused.number() && refused.holder().equals(this.holder)) {
			return renewals(this.beat);
		}
		if (this.number <= refused.number()) {
			// The database has lost the whole tenure, unless the row has the tenure's
			// number and no holder. That only means that the leader has freed the lease.
			return (this.number == refused.number() && this.holder == null) ? Long.MAX_VALUE : 0;
		}
		long before = this.beat >>> Integer.SIZE;
		// The upper 32 bits hold the refused tenure's renewal count only if this row
		// belongs to the very next tenure, and that tenure's leader has set them.
		boolean known = this.number == refused.number() + 1 && before != refused.beat() >>> Integer.SIZE;
		return (known && before < renewals(refused.beat())) ? before : Long.MAX_VALUE;
	}

}
