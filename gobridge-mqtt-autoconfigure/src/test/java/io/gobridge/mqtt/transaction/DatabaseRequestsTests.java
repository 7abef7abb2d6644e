package io.gobridge.mqtt.transaction;

import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

import org.junit.jupiter.api.Test;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.ThrowingConsumer;

import io.gobridge.mqtt.autoconfigure.stores.MqttSchemaInitializer;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import io.gobridge.mqtt.deadletter.JdbcDeadLetterStore;
import io.gobridge.mqtt.outbox.OutboxTransactions;
import io.gobridge.mqtt.replica.SharedConnections.Use;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Fence;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.JdbcTransactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.util.ReflectionTestUtils.getField;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

/**
 * Pins the SQL and JDBC calls that each database product gets, wherever our code treats
 * products differently. The expected requests are in {@code database-requests.txt}.
 */
class DatabaseRequestsTests {

	private static final String PGJDBC = "PostgreSQL JDBC Driver";

	private static final String MARIADB_DRIVER = "MariaDB Connector/J";

	private static final String MYSQL_DRIVER = "MySQL Connector/J";

	private static final List<Server> SERVERS = List.of(new Server("PostgreSQL", "PostgreSQL", PGJDBC, 17, 0),
			new Server("MariaDB 10.6", "MariaDB", MARIADB_DRIVER, 10, 6),
			new Server("MariaDB 10.5", "MariaDB", MARIADB_DRIVER, 10, 5),
			new Server("MariaDB by MySQL's driver", "MySQL", MYSQL_DRIVER, 11, 4),
			new Server("MariaDB by MySQL's driver as 5.5", "MySQL", MYSQL_DRIVER, 5, 5),
			new Server("MySQL 8.0", "MySQL", MYSQL_DRIVER, 8, 0), new Server("MySQL 5.7", "MySQL", MYSQL_DRIVER, 5, 7),
			new Server("MySQL by MariaDB's driver", "MySQL", MARIADB_DRIVER, 8, 4),
			new Server("H2", "H2", "H2 JDBC Driver", 2, 4), new Server("unknown", "Oracle", "Other", 23, 0),
			new Server("unknown by PostgreSQL's driver", "Oracle", PGJDBC, 23, 0),
			new Server("no name", null, "Other", 1, 0), new Server("'POSTGRESQL'", "POSTGRESQL", "Other", 17, 0),
			new Server("'mysql'", "mysql", "Other", 8, 4), new Server("'h2'", "h2", "Other", 2, 4));

	private final StringBuilder actual = new StringBuilder();

	@Test
	void eachDatabaseGetsItsRequests() throws Exception {
		list("The probe of a transaction", (database) -> AbortedTransactions.failIfAborted(database.getConnection()));
		list("The outbox's check of a serializable transaction",
				(database) -> invokeMethod(new OutboxTransactions(new JdbcTransactions(database), true),
						"findSurviving", database.getConnection(), "GOBRIDGE_OUTBOX", List.of("a", "b")));
		list("A transaction of a store", (database) -> new JdbcStore(database, Runnable::run).call((template) -> 0));
		list("The transaction of a publish",
				(database) -> new JdbcStore(database, Runnable::run).join((template) -> 0));
		list("A text beyond ASCII", (database) -> JdbcText.of("T", "C", "\u00e4")
			.setValue(database.getConnection().prepareStatement("?"), 1));
		list("The place of new tables", (database) -> invokeMethod(type("autoconfigure.stores.MigrationConnection"),
				"place", database.getConnection()));
		list("The timeouts of the migrations", "setQueryTimeout|connect",
				(database) -> new MqttSchemaInitializer(database, DatabaseInitializationMode.ALWAYS)
					.initializeDatabase());
		list("Dead letters by topic filter", ".*LIKE.*",
				(database) -> invokeMethod(search(database, DeadLetterFilter.ALL.withTopicFilter("a/+/#")), "count"));
		list("Dead letters per topic", ".*GROUP BY.*",
				(database) -> invokeMethod(search(database, DeadLetterFilter.ALL), "topics", 1));
		listKeys();
		listReplicas();
		Files.writeString(Path.of("target/database-requests.txt"), this.actual);
		assertThat(Path.of("target/database-requests.txt"))
			.hasSameTextualContentAs(Path.of("src/test/resources/database-requests.txt"));
	}

	private void listKeys() {
		Object key = create("deduplication.StoredKey", new byte[] { 1 }, new byte[] { 2 }, null, false, null, 0L,
				false);
		list("The insert of one key, and of two", (database) -> {
			Object table = keyTable(database);
			invokeMethod(table, "insert", List.of(key), 1L, 1L);
			invokeMethod(table, "insert", List.of(key, key), 1L, 1L);
		});
		list("The look-up and the release of a key", (database) -> {
			Object table = keyTable(database);
			invokeMethod(table, "find", List.of(new byte[] { 1 }));
			invokeMethod(table, "release", new byte[] { 1 }, 1L);
			invokeMethod(table, "replaceClaim", List.of(new byte[] { 1 }), 1L);
			database.requests.add("commits implicitly: " + invokeMethod(table, "commitsImplicitly"));
		});
		list("Expired keys", ".*(enable_sort|EXPIRES_AT).*",
				(database) -> invokeMethod(keyTable(database), "findExpired", 0L, 1L, 1));
		list("The remedy for the table of keys",
				(database) -> database.requests.add(invokeMethod(getField(keyTable(database), "schema"), "remedy")));
		list("The effect of a lock timeout", (database) -> database.requests
			.add(String.valueOf(Database.of(database.getConnection()).transactions().timeoutRollbackQuery())));
		list("The idle timeout in the guard of several messages", ".*idle_in.*", (database) -> {
			Object timeout = create("deduplication.HandlerIdleTimeout", "s", Duration.ofMillis(1500),
					SessionClock.SYSTEM);
			invokeMethod(type("deduplication.SavepointGuard"), "set", database.getConnection(),
					Set.of("Other", MYSQL_DRIVER),
					create("deduplication.PendingIdleTimeout", database.getConnection(), timeout));
		});
	}

	private void listReplicas() {
		list("The renewal of a lease", ".*(UPDATE|Isolation).*", (database) -> {
			try (StatementRunner connection = new StatementRunner(database, Duration.ofSeconds(1), Use.STATEMENT)) {
				invokeMethod(type("replica.lease.Renewal"), "run", connection, List.of(lease(database)), true);
			}
		});
		list("A frame of more than one row", ".*INSERT.*", (database) -> {
			try (AutoCloseable table = (AutoCloseable) create("replica.volume.FrameTable", lease(database))) {
				invokeMethod(table, "append", 1L, 0L, new byte[300 << 10]);
			}
		});
		list("Small pieces of two files", ".*INSERT.*", (database) -> {
			try (AutoCloseable table = (AutoCloseable) create("replica.volume.FrameTable", lease(database))) {
				Object first = create("replica.volume.StoredFile$Tail", 1L, 0L, new byte[1]);
				Object second = create("replica.volume.StoredFile$Tail", 2L, 0L, new byte[1]);
				invokeMethod(table, "store", List.of(first, second), null);
			}
		});
	}

	private static Object search(RecordingDatabase database, DeadLetterFilter filter) {
		return invokeMethod(new JdbcDeadLetterStore(new JdbcStore(database, Runnable::run), () -> 0, "", true),
				"search", DeadLetterQuery.of(filter));
	}

	private static Object keyTable(RecordingDatabase database) {
		Predicate<Object> creates = (connection) -> false;
		Object table = create("deduplication.KeyTable", database, creates,
				create("deduplication.KeyCensus", getField(type("deduplication.SortedKeyFormat"), "DIGESTS")));
		invokeMethod(getField(table, "schema"), "prepare");
		database.requests.clear();
		return table;
	}

	private static Object lease(RecordingDatabase database) {
		Consumer<SQLException> renewals = (failure) -> {
		};
		return create("replica.lease.Lease", database, null, new Fence(1, 1, "holder", 0, 0, 0), SessionClock.SYSTEM,
				SessionClock.SYSTEM.nanoTime(), create("replica.lease.ErasureGuard", SessionClock.SYSTEM), renewals);
	}

	private void list(String title, ThrowingConsumer<RecordingDatabase> work) {
		list(title, ".*", work);
	}

	/**
	 * Runs the work against each fake server, and appends the requests that match
	 * {@code wanted} to the report. Servers with equal requests are listed together.
	 */
	private void list(String title, String wanted, ThrowingConsumer<RecordingDatabase> work) {
		Map<List<String>, List<String>> servers = new LinkedHashMap<>();
		for (Server server : SERVERS) {
			RecordingDatabase database = new RecordingDatabase(server.name(), server.driver(), server.major(),
					server.minor());
			String failure = null;
			try {
				work.acceptWithException(database);
			}
			catch (Exception ex) {
				failure = "fails: " + NestedExceptionUtils.getMostSpecificCause(ex).getClass().getSimpleName();
			}
			List<String> requests = new ArrayList<>(database.requests);
			requests.removeIf((request) -> !request.matches(wanted));
			requests.add(failure);
			servers.computeIfAbsent(requests, (key) -> new ArrayList<>()).add(server.label());
		}
		this.actual.append("# ").append(title).append('\n');
		servers.forEach((requests, labels) -> {
			this.actual.append(String.join(", ", labels)).append(":\n");
			requests.stream()
				.filter(Objects::nonNull)
				.forEach((request) -> this.actual.append('\t').append(request).append('\n'));
		});
	}

	/**
	 * Loads a class by name, because most classes under test are private to other
	 * packages.
	 */
	private static Class<?> type(String name) {
		return ClassUtils.resolveClassName("io.gobridge.mqtt." + name, null);
	}

	private static Object create(String type, Object... arguments) {
		Constructor<?> constructor = Arrays.stream(type(type).getDeclaredConstructors())
			.filter((each) -> each.getParameterCount() == arguments.length)
			.findFirst()
			.orElseThrow();
		return BeanUtils.instantiateClass(constructor, arguments);
	}

	private record Server(String label, String name, String driver, int major, int minor) {
	}

}
