package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiPredicate;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.FaultyStatements;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.Fence;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.ManualLeases;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.DatabaseKind;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * An inbox in a real database, whose leaders have no threads: the test decides when a
 * leader stores its buffered writes, and when the next leader takes over. The clock
 * stands still, so only the {@link Fence} of its statements stops a former leader.
 */
public final class StoredInbox {

	private static final Map<DatabaseKind, DataSource> DATABASES = new EnumMap<>(DatabaseKind.class);

	public final FaultyStatements statements;

	/** Direct access to the database, without injected faults. */
	public final JdbcTemplate sql;

	public final ReplicaIdentity identity;

	private final DataSource database;

	private Tenure current;

	private long staleChanges;

	/** Creates an empty inbox, in a database that other tests share. */
	public StoredInbox(DatabaseKind kind) {
		this(DATABASES.computeIfAbsent(kind, (absent) -> oneConnection(kind.create())), UUID.randomUUID().toString());
	}

	public StoredInbox(DataSource database, String clientId) {
		this.database = database;
		this.identity = new ReplicaIdentity(clientId, "test");
		this.statements = new FaultyStatements(database);
		this.sql = new JdbcTemplate(database);
	}

	/**
	 * Reuses one connection, which saves a login after each injected fault. That changes
	 * no result, since each statement commits by itself.
	 */
	private static DataSource oneConnection(DataSource database) {
		return new DelegatingDataSource(database) {

			private Connection connection;

			@Override
			public Connection getConnection() throws SQLException {
				// Another test may have restarted the server.
				if (this.connection == null || !this.connection.isValid(30)) {
					this.connection = super.getConnection();
				}
				return new SingleConnectionDataSource(this.connection, true).getConnection();
			}

		};
	}

	/** The {@code INBOX_ID} of this inbox's rows. */
	public long id() {
		return this.identity.inbox();
	}

	/** Takes the lease, without telling the leader that has it. */
	public Tenure takeOver() {
		return take(null);
	}

	/**
	 * Lets the same leader take the lease again, as it does after a database failover.
	 */
	public Tenure takeAgain() {
		return take(this.current.lease.fence().holder());
	}

	private Tenure take(String holder) {
		long last = (this.current != null) ? this.current.lease.number() : 0;
		this.current = new Tenure(ManualLeases.take(this.database, this.identity, last, holder));
		return this.current;
	}

	/**
	 * Copies the stored rows to a new inbox, which shows what a leader would find if it
	 * took over now.
	 */
	public StoredInbox copy() {
		StoredInbox copy = new StoredInbox(this.database, UUID.randomUUID().toString());
		this.sql.update(
				"INSERT INTO GOBRIDGE_SESSION_LEASE (INBOX_ID, CLIENT_ID, APPLICATION_NAME, LEASE_NUMBER, BEAT) "
						+ "VALUES (?, ?, 'test', ?, 0)",
				copy.id(), copy.identity.clientId(), this.current.lease.number());
		this.sql.update("INSERT INTO GOBRIDGE_INBOX SELECT ?, FILE_ID, START_AT, CONTENT FROM GOBRIDGE_INBOX "
				+ "WHERE INBOX_ID = ?", copy.id(), id());
		return copy;
	}

	/** How many rows former leaders have changed after they lost the lease. */
	public long staleChanges() {
		return this.staleChanges;
	}

	/** The numbers of the files that have rows, and that the stored listing lacks. */
	public List<Long> unnamedFiles() {
		List<Long> numbers = this.sql.queryForList(
				"SELECT DISTINCT FILE_ID FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? ORDER BY FILE_ID", Long.class, id());
		long newest = numbers.remove(0);
		byte[] listing = this.sql.queryForObject(
				"SELECT CONTENT FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? AND FILE_ID = ?", byte[].class, id(), newest);
		new FileListing(new FrameTable.Row(newest, listing), 0, "test").files()
			.forEach((file) -> numbers.remove(Long.valueOf(file.number)));
		return numbers;
	}

	/** The total size of the inbox's rows. */
	public long bytes() {
		return this.sql.queryForObject(
				"SELECT COALESCE(SUM(OCTET_LENGTH(CONTENT)), 0) FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?", Long.class,
				id());
	}

	/**
	 * Deletes the inbox's rows to free their space, since the database outlives the test.
	 */
	public void delete() {
		this.sql.update("DELETE FROM GOBRIDGE_INBOX WHERE INBOX_ID = ?", id());
	}

	/** One replica's time as the leader, with its lease and its view of the inbox. */
	public final class Tenure {

		private final Lease lease;

		private InboxVolume volume;

		private Runnable stop = () -> {
			throw new AssertionError("A handler waits for a tenure that is over");
		};

		private Tenure(Fence fence) {
			DataSource source = StoredInbox.this.statements
				.source((rows) -> StoredInbox.this.staleChanges += isCurrent() ? 0 : rows);
			this.lease = ManualLeases.of(source, StoredInbox.this.identity, fence, new StandingClock());
		}

		/**
		 * Returns the inbox's directory, and opens the volume at the first call.
		 * @throws UncheckedIOException if the tenure ends before the volume is open
		 */
		public Path directory() {
			try {
				if (this.volume == null) {
					this.volume = new InboxVolume(this.lease, new FrameTable(this.lease));
				}
				return this.volume.directory();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

		public boolean isCurrent() {
			return StoredInbox.this.current == this;
		}

		/** Whether the leader knows that it leads no longer. */
		public boolean isOver() {
			return this.lease.isOver();
		}

		public boolean wentBack() {
			return this.lease.wentBack();
		}

		/**
		 * Whether a database in the given state lacks a commit that was confirmed to this
		 * leader.
		 */
		boolean isAheadOf(long number, long beat, BiPredicate<Long, Long> hasRow) {
			Fence fence = this.lease.fence();
			return fence.number() > number || fence.beat() > beat
					|| (fence.file() != 0 && !hasRow.test(fence.file(), fence.at()));
		}

		/** Renews the lease once, as a background thread does in production. */
		public void renew() {
			if (!isOver()) {
				ManualLeases.renew(this.lease);
			}
		}

		/**
		 * Simulates a crash: the leader sends no further statement, and does not free the
		 * lease in the database.
		 */
		public void vanish() {
			this.lease.release();
		}

		/**
		 * Sets the action that ends a handler's wait for the database once the tenure is
		 * over.
		 */
		public void stopWith(Runnable stop) {
			this.stop = stop;
		}

		/** Stores the buffered writes, as {@link WriteBack} does in production. */
		public void writeBack() {
			unlessOver(InboxVolume::sync);
		}

		/**
		 * Deletes the rows of removed files, as {@link WriteBack} does in production.
		 */
		public void deleteUnneeded() {
			unlessOver(InboxVolume::deleteIfDue);
		}

		private void unlessOver(ThrowingConsumer<InboxVolume> work) {
			try {
				work.acceptWithException(this.volume);
			}
			catch (Exception ex) {
				assertThat(isOver()).as("over after %s", ex).isTrue();
			}
		}

		/** A clock that stands still, and ends each wait at once. */
		private final class StandingClock implements SessionClock {

			@Override
			public long nanoTime() {
				return 0;
			}

			@Override
			public Instant now() {
				return Instant.EPOCH;
			}

			/**
			 * Called when a handler is about to wait for the write-back. There is no
			 * write-back thread, so this method stores the writes itself.
			 */
			@Override
			public Duration realTime(Duration duration) {
				writeBack();
				if (isOver()) {
					Tenure.this.stop.run();
				}
				return Duration.ZERO;
			}

			@Override
			public boolean await(CountDownLatch latch, Duration timeout) {
				return latch.getCount() == 0;
			}

		}

	}

}
