package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcText;

/**
 * Lists and reads the inboxes of all applications and sessions in one database. Methods
 * block. Thread-safe.
 */
public final class InboxCatalog {

	private static final String LIST = "SELECT " + LeaseRow.COLUMNS + ", CLIENT_ID, APPLICATION_NAME "
			+ "FROM GOBRIDGE_SESSION_LEASE";

	/**
	 * The timeout of {@link #read}, which would otherwise repeat its statements for as
	 * long as the database is down.
	 */
	private static final long READ_SECONDS = 30;

	private final SessionClock clock;

	private final DataSource dataSource;

	private final DataSource unpooled;

	/**
	 * Creates a catalog without opening a connection.
	 * @param unpooled opens connections to the same database outside the pool, since
	 * reading an inbox may abort its connection
	 */
	public InboxCatalog(DataSource dataSource, DataSource unpooled, SessionClock clock) {
		this.clock = clock;
		this.dataSource = dataSource;
		this.unpooled = unpooled;
	}

	/** Reads all leases, and locks none. */
	public List<Entry> list() throws SQLException {
		return StatementRunner.once(this.dataSource,
				(runner) -> runner.query(LIST, (row) -> new Entry(
						new ReplicaIdentity(JdbcText.read(row, "CLIENT_ID"), JdbcText.read(row, "APPLICATION_NAME")),
						LeaseRow.of(row))));
	}

	/**
	 * Reads an inbox without its lease, and changes nothing.
	 * @param reader gets the inbox's directory, in which every write fails
	 */
	public <T> T read(ReplicaIdentity identity, Function<Path, T> reader) throws IOException {
		Lease readOnly = Lease.readOnly(this.unpooled, identity);
		CompletableFuture.delayedExecutor(READ_SECONDS, TimeUnit.SECONDS, CallerThreads.SHARED)
			.execute(readOnly::release);
		try {
			return reader.apply(InboxVolume.open(readOnly).directory());
		}
		finally {
			readOnly.release();
		}
	}

	/** Returns a handle for importing an inbox once its replicas have abandoned it. */
	public FormerInbox former(ReplicaIdentity identity) {
		return new FormerInbox(this.unpooled, identity, this.clock);
	}

	/** An inbox and its lease. */
	public record Entry(ReplicaIdentity identity, LeaseRow lease) {
	}

}
