package io.gobridge.mqtt.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.EmbeddedOutbox;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.runtime.SessionClock;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.FileSystemUtils;

/**
 * A fresh copy of the embedded store or database that an earlier release wrote, opened
 * with the current code on first use. Releases are named by their commit. See
 * {@code released-data/README.md}.
 */
public final class ReleasedData implements AutoCloseable {

	/**
	 * The broker URL from which the stored ledger keys are derived. No test connects to
	 * it.
	 */
	public static final String BROKER = "mqtt://127.0.0.1";

	public static final Instant TIME = Instant.parse("2020-05-01T10:15:30.123Z");

	private static final String OWNER = "billing/default";

	private final String release;

	private final DatabaseKind kind;

	private final boolean migrated;

	private Path directory;

	private EmbeddedStore embedded;

	private HikariDataSource database;

	/**
	 * Selects the data of a release, without copying it yet.
	 * @param release the directory below {@code released-data}
	 * @param kind the database, or {@code null} for the embedded store
	 * @param migrated whether to apply the migrations after loading the rows
	 */
	public ReleasedData(String release, DatabaseKind kind, boolean migrated) {
		this.release = release;
		this.kind = kind;
		this.migrated = migrated;
	}

	public static Stream<ReleasedData> all() {
		return Releases.since("f8974e9").flatMap(ReleasedData::stores);
	}

	/** Returns the data of the second and all later releases, in every kind of store. */
	public static Stream<ReleasedData> second() {
		return Releases.since("0fc4182").flatMap(ReleasedData::stores);
	}

	public static Stream<ReleasedData> secondInDatabases() {
		return Releases.since("0fc4182").flatMap((release) -> databases(release, true));
	}

	/** Returns the data of the third and all later releases, in every kind of store. */
	public static Stream<ReleasedData> third() {
		return Releases.since("21927824").flatMap(ReleasedData::stores);
	}

	public static Stream<ReleasedData> fourth() {
		return stores("c798cb40");
	}

	/** Returns the data of the fifth and all later releases, in every kind of store. */
	public static Stream<ReleasedData> fifth() {
		return Releases.since("c43941ba").flatMap(ReleasedData::stores);
	}

	/**
	 * Returns the data of the sixth and all later releases, in every kind of database.
	 */
	public static Stream<ReleasedData> sixthInDatabases() {
		return Releases.since("2658347e").flatMap((release) -> databases(release, true));
	}

	public static Stream<ReleasedData> seventhInDatabases() {
		return Releases.since("5448114b").flatMap((release) -> databases(release, true));
	}

	private static Stream<ReleasedData> stores(String release) {
		return Stream.concat(Stream.of(new ReleasedData(release, null, false)), databases(release, true));
	}

	private static Stream<ReleasedData> databases(String release, boolean migrated) {
		return Stream.of(DatabaseKind.values()).map((kind) -> new ReleasedData(release, kind, migrated));
	}

	public boolean isFirstRelease() {
		return "f8974e9".equals(this.release);
	}

	public boolean isThirdRelease() {
		return "21927824".equals(this.release);
	}

	public boolean isFourthRelease() {
		return "c798cb40".equals(this.release);
	}

	public boolean isFromFifthRelease() {
		return Releases.isAtLeast(this.release, "c43941ba");
	}

	public boolean isEmbedded() {
		return this.kind == null;
	}

	public SubscriptionLedger ledger() {
		return (this.kind != null) ? new JdbcSubscriptionLedger(jdbc()) : new EmbeddedSubscriptionLedger(embedded());
	}

	public DeadLetterStore deadLetters() {
		return (this.kind != null) ? new JdbcDeadLetterStore(jdbc(), () -> 0, "billing", true)
				: new EmbeddedDeadLetterStore(embedded(), 100, "");
	}

	public RetryStore retries() {
		return retries(OWNER);
	}

	public RetryStore retries(String owner) {
		return (this.kind != null) ? new JdbcRetryStore(jdbc(), owner) : new EmbeddedRetryStore(embedded(), owner);
	}

	public Outbox outbox() {
		return (this.kind != null) ? new JdbcOutbox(jdbc(), OWNER, 100, "", SessionClock.SYSTEM)
				: new EmbeddedOutbox(embedded(), OWNER, 100, "", new EmbeddedOutbox.Place());
	}

	public JdbcStore jdbc() {
		return new JdbcStore(database(), Runnable::run);
	}

	public DataSource database() {
		if (this.database == null) {
			this.database = new HikariDataSource();
			this.database.setMinimumIdle(0);
			this.database.setDataSource(this.kind.createAsOf(this.release));
			new ResourceDatabasePopulator(false, false, "UTF-8", this.kind.released(this.release + "/data"))
				.execute(this.database);
			if (this.migrated) {
				new JdbcTemplate(this.database).execute(new JdbcSchemaMigrator(this.kind.platform())::migrate);
			}
		}
		return this.database;
	}

	public Path directory() {
		if (this.directory == null) {
			try {
				this.directory = Files.createTempDirectory("gobridge-released");
				Files.write(this.directory.resolve("gobridge.store"),
						resource("gobridge.store").getContentAsByteArray());
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}
		return this.directory;
	}

	private EmbeddedStore embedded() {
		if (this.embedded == null) {
			this.embedded = new EmbeddedStore(directory());
		}
		return this.embedded;
	}

	private ClassPathResource resource(String name) {
		return new ClassPathResource("released-data/" + this.release + "/" + name);
	}

	@Override
	public void close() throws IOException {
		if (this.embedded != null) {
			this.embedded.close();
		}
		if (this.database != null) {
			this.database.close();
		}
		FileSystemUtils.deleteRecursively(this.directory);
	}

	@Override
	public String toString() {
		return this.release + " " + ((this.kind != null) ? this.kind : "embedded") + (this.migrated ? " migrated" : "");
	}

}
