package io.gobridge.mqtt.application.stores;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.gobridge.mqtt.application.Analyses;
import io.gobridge.mqtt.autoconfigure.stores.MqttSchemaInitializer;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcSchemaHints;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.Releases;
import io.gobridge.mqtt.store.TestDatabase;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.sql.init.DatabaseInitializationMode;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.DigestUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/**
 * Tests that every way of creating or upgrading the tables leads to the same schema.
 */
@Timeout(120)
@Tag("slow")
@Tag("promise")
class SchemaMigrationTests {

	private static final String MIGRATIONS = "io/gobridge/mqtt/store/jdbc/migration/";

	private static final List<String> RELEASES = List.of("f8974e9", "0fc4182");

	private static final Map<DatabaseKind, Set<String>> CURRENT = new ConcurrentHashMap<>();

	@ParameterizedTest
	@EnumSource
	void alwaysUpgradesReleasedTablesWithoutAutoCommit(DatabaseKind kind) {
		for (String release : RELEASES) {
			DataSource database = kind.createAsOf(release);
			try (HikariDataSource pool = new HikariDataSource()) {
				pool.setDataSource(database);
				pool.setAutoCommit(false);
				pool.setMaximumPoolSize(1);
				assertThat(initialize(pool)).isTrue();
				assertCurrent(kind, database);
				assertThat(initialize(pool)).as("changed at the second start").isFalse();
			}
		}
	}

	@ParameterizedTest
	@EnumSource
	void instancesCanStartAtOnce(DatabaseKind kind) throws Exception {
		int instances = 6;
		ExecutorService threads = Executors.newFixedThreadPool(instances);
		try {
			for (DataSource database : List.of(kind.createEmpty(), kind.createAsOf("f8974e9"))) {
				CyclicBarrier barrier = new CyclicBarrier(instances);
				Callable<Boolean> start = () -> {
					barrier.await();
					return initialize(database);
				};
				for (Future<Boolean> started : threads.invokeAll(Collections.nCopies(instances, start))) {
					started.get();
				}
				assertCurrent(kind, database);
			}
		}
		finally {
			threads.shutdownNow();
		}
	}

	@ParameterizedTest
	@CsvSource({ "H2, h2", "POSTGRESQL, postgresql", "MARIADB, mariadb", "MARIADB, mysql" })
	void migrationsCompletePartlyUpgradedTablesAndAreRepeatable(DatabaseKind kind, String platform) {
		assumeFalse(MariaDb.isMySql() && "mariadb".equals(platform), "MySQL cannot run MariaDB's scripts");
		DataSource database = kind.createAsOf("f8974e9");
		new JdbcTemplate(database).execute("ALTER TABLE GOBRIDGE_LEDGER ADD COLUMN LAST_SEEN_AT BIGINT");
		TestDatabase.create(database, platform);
		TestDatabase.create(database, platform);
		assertCurrent(kind, database);
	}

	@Test
	void mySqlMigrationsMatchThoseOfMariaDb() {
		DataSource migrated = DatabaseKind.MARIADB.createEmpty();
		TestDatabase.create(migrated, "mysql");
		assertCurrent(DatabaseKind.MARIADB, migrated);

	}

	@ParameterizedTest
	@EnumSource
	void flywayAppliesMigrationsBesideThoseOfTheApplication(DatabaseKind kind) {
		DataSource database = kind.createEmpty();
		String ours = MIGRATIONS + kind.platform();
		assertThat(flyway(database, "flyway/first", ours)).isEqualTo(8);
		assertCurrent(kind, database);
		assertThat(flyway(database, "flyway/first", "flyway/second", ours)).isEqualTo(1);
		assertThat(new JdbcTemplate(database).queryForList("SELECT CELSIUS FROM READING")).isEmpty();
		assertThat(initialize(database)).isFalse();
	}

	@ParameterizedTest
	@EnumSource
	void flywayAdoptsReleasedTablesAndAllowsARollback(DatabaseKind kind) {
		for (String release : RELEASES) {
			DataSource database = kind.createEmpty();
			flyway(database, "flyway/first");
			new ResourceDatabasePopulator(kind.released(release + "/schema")).execute(database);
			assertThat(flyway(database, "flyway/first", MIGRATIONS + kind.platform())).isEqualTo(7);
			assertCurrent(kind, database);
			Flyway previous = Flyway.configure()
				.dataSource(database)
				.locations("flyway/first")
				.ignoreMigrationPatterns("*:future", "*:missing")
				.load();
			assertThat(previous.migrate().success).isTrue();
		}
	}

	/**
	 * Liquibase refuses to start when a migration that it has applied has changed.
	 */
	@ParameterizedTest
	@CsvSource({ "migration/%s/R__gobridge_001.sql, 87e84812e64552eaaaa5dfc817fe4bb7",
			"migration/%s/R__gobridge_002.sql, 142b8cc0d759807c794bdff18716b6d1",
			"migration/%s/R__gobridge_003.sql, ec8fee0bee3fd7d368582886d22459fb",
			"migration/%s/R__gobridge_004.sql, a39ee912c46bc9372e276a02d5430efd",
			"migration/%s/R__gobridge_005.sql, 9af0bb14d6c0f4df9ac8f7e1c51e3f24",
			"migration/%s/R__gobridge_006.sql, 1b0673190bd4ca371ca89dbe9993a2f3",
			"migration/%s/R__gobridge_007.sql, 46ef734a9cb5c76cefd759644039d8df",
			"deduplication/%s/R__gobridge_deduplication_001.sql, 53d3ce452f9b08834bc629b479e8eea3" })
	@Tag("smoke")
	void shippedScriptsNeverChange(String path, String checksum) throws IOException {
		StringBuilder scripts = new StringBuilder();
		for (String platform : List.of("h2", "mariadb", "mysql", "postgresql")) {
			scripts.append(new ClassPathResource("io/gobridge/mqtt/store/jdbc/" + path.formatted(platform))
				.getContentAsString(StandardCharsets.UTF_8)
				.replace("\r", ""));
		}
		assertThat(DigestUtils.md5DigestAsHex(scripts.toString().getBytes(StandardCharsets.UTF_8)))
			.as("add a migration instead of editing one")
			.isEqualTo(checksum);
	}

	@ParameterizedTest
	@EnumSource
	void theTablesOfEveryReleaseAreRefusedUntilTheyAreCurrent(DatabaseKind kind) {
		Map<String, Integer> lacking = Map.of("f8974e9", 2, "0fc4182", 3, "21927824", 5, "c798cb40", 6, "c43941ba", 7);
		lacking.forEach((release, version) -> {
			DataSource database = kind.createAsOf(release);
			assertThat(Analyses.of(catchThrowable(() -> check(database))).getDescription())
				.contains(migration(kind.platform(), version).getPath());
			initialize(database);
			assertCurrent(kind, database);
			assertThat(check(database)).isFalse();
		});
		for (String release : Releases.since("2658347e").toList()) {
			DataSource database = kind.createAsOf(release);
			assertThat(check(database)).isFalse();
			assertCurrent(kind, database);
		}
	}

	@Test
	void aUserWhoMayNotReadTheVersionStarts() {
		DataSource database = DatabaseKind.H2.create();
		new JdbcTemplate(database).execute("CREATE USER LIMITED PASSWORD ''; GRANT ALL ON GOBRIDGE_LEDGER TO LIMITED");
		String url = ((DriverManagerDataSource) database).getUrl().split(";")[0];
		assertThat(check(new DriverManagerDataSource(url, "LIMITED", ""))).isFalse();
	}

	@Test
	void droppedTableIsCreatedAgain() {
		DataSource database = DatabaseKind.H2.create();
		new JdbcTemplate(database).execute("DROP TABLE GOBRIDGE_DEAD_LETTER");
		initialize(database);
		assertCurrent(DatabaseKind.H2, database);
	}

	@Test
	void laterSchemaIsLeftAlone() {
		DataSource database = DatabaseKind.H2.create();
		new JdbcTemplate(database).execute("INSERT INTO GOBRIDGE_SCHEMA_VERSION VALUES (99)");
		assertThat(initialize(database)).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "0fc4182" })
	void startDoesNotWaitForAnOpenTransactionOnTheOutbox(String release) throws SQLException {
		DatabaseKind kind = DatabaseKind.POSTGRESQL;
		DataSource database = release.isEmpty() ? kind.create() : kind.createAsOf(release);
		initializeDuring("DELETE FROM GOBRIDGE_OUTBOX", database);
		assertCurrent(kind, database);
	}

	@ParameterizedTest
	@EnumSource(names = { "POSTGRESQL", "MARIADB" })
	void aMigrationGivesWayToALongReaderAndFailsTheStart(DatabaseKind kind) {
		DataSource database = kind.createAsOf("0fc4182");
		assertThat(catchThrowable(() -> initializeDuring("SELECT * FROM GOBRIDGE_DEAD_LETTER", database)))
			.hasMessageContaining("migration 3 failed");
		initialize(database);
		assertCurrent(kind, database);
	}

	@Test
	void userWithoutAlterPrivilegeStartsOnlyOnCurrentTables() {
		assertThat(initialize(withoutAlter(DatabaseKind.MARIADB.create()))).isFalse();
		DataSource unusable = withoutAlter(DatabaseKind.MARIADB.createAsOf("0fc4182"));
		FailureAnalysis analysis = Analyses.of(catchThrowable(() -> initialize(unusable)));
		assertThat(analysis.getDescription()).contains("migration 3", "ALTER command denied");
		assertThat(analysis.getAction()).contains(MIGRATIONS + MariaDb.platform());
	}

	@ParameterizedTest
	@ValueSource(strings = { "Oracle", "Unheard Of" })
	void databaseWithoutScriptsIsExplained(String product) {
		DataSource database = reportingProduct(product);
		FailureAnalysis analysis = Analyses.of(catchThrowable(() -> initialize(database)));
		assertThat(analysis.getDescription()).contains(product, "gobridge.mqtt.jdbc.initialize-schema");
		assertThat(analysis.getAction()).contains("PostgreSQL, MySQL, MariaDB or H2");
	}

	@Test
	void migrationsAreInANativeImage() {
		RuntimeHints hints = new RuntimeHints();
		new JdbcSchemaHints().registerHints(hints, null);
		assertThat(RuntimeHintsPredicates.resource().forResource(migration("h2", 7).getPath())).accepts(hints);
	}

	private static ClassPathResource migration(String platform, int version) {
		return new ClassPathResource(MIGRATIONS + platform + "/R__gobridge_00" + version + ".sql");
	}

	private static boolean initialize(DataSource database) {
		return new MqttSchemaInitializer(database, DatabaseInitializationMode.ALWAYS).initializeDatabase();
	}

	private static boolean check(DataSource database) {
		return new MqttSchemaInitializer(database, DatabaseInitializationMode.NEVER).initializeDatabase();
	}

	private static void initializeDuring(String sql, DataSource database) throws SQLException {
		try (Connection connection = database.getConnection(); Statement statement = connection.createStatement()) {
			connection.setAutoCommit(false);
			statement.execute(sql);
			CompletableFuture.supplyAsync(() -> initialize(database)).orTimeout(30, TimeUnit.SECONDS).join();
		}
	}

	private static int flyway(DataSource database, String... locations) {
		return Flyway.configure().dataSource(database).locations(locations).load().migrate().migrationsExecuted;
	}

	private static DataSource withoutAlter(DataSource database) {
		JdbcTemplate template = new JdbcTemplate(database);
		template.execute("CREATE USER IF NOT EXISTS limited@'127.0.0.1'");
		template.execute("GRANT SELECT, INSERT, UPDATE, DELETE, CREATE ON * TO limited@'127.0.0.1'");
		return new DriverManagerDataSource(
				((DriverManagerDataSource) database).getUrl().replace("user=root", "user=limited"));
	}

	private static DataSource reportingProduct(String product) {
		return new DelegatingDataSource(DatabaseKind.H2.createEmpty()) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				return override(Connection.class, connection, "getMetaData",
						override(DatabaseMetaData.class, connection.getMetaData(), "getDatabaseProductName", product));
			}

		};
	}

	private static <T> T override(Class<T> type, T target, String name, Object result) {
		return type
			.cast(Proxy.newProxyInstance(SchemaMigrationTests.class.getClassLoader(), new Class<?>[] { type }, (proxy,
					method, arguments) -> name.equals(method.getName()) ? result : method.invoke(target, arguments)));
	}

	private static void assertCurrent(DatabaseKind kind, DataSource database) {
		assertThat(describe(database)).isNotEmpty()
			.containsExactlyElementsOf(CURRENT.computeIfAbsent(kind, (key) -> describe(key.create())));
		assertThat(version(database)).isEqualTo(7);
	}

	private static Integer version(DataSource database) {
		return new JdbcTemplate(database).queryForObject("SELECT MAX(VERSION) FROM GOBRIDGE_SCHEMA_VERSION",
				Integer.class);
	}

	private static Set<String> describe(DataSource database) {
		return new JdbcTemplate(database).execute((Connection connection) -> {
			DatabaseMetaData metadata = connection.getMetaData();
			String catalog = connection.getCatalog();
			String schema = connection.getSchema();
			String pattern = metadata.storesLowerCaseIdentifiers() ? "gobridge%" : "GOBRIDGE%";
			Set<String> lines = rows(metadata.getColumns(catalog, schema, pattern, "%"), "TABLE_NAME", "COLUMN_NAME",
					"TYPE_NAME", "COLUMN_SIZE", "IS_NULLABLE");
			for (String table : rows(metadata.getTables(catalog, schema, pattern, new String[] { "TABLE" }),
					"TABLE_NAME")) {
				lines.addAll(rows(metadata.getIndexInfo(catalog, schema, table, false, true), "TABLE_NAME",
						"COLUMN_NAME", "ORDINAL_POSITION", "NON_UNIQUE"));
			}
			return lines;
		});
	}

	private static Set<String> rows(ResultSet result, String... columns) throws SQLException {
		try (result) {
			Set<String> rows = new TreeSet<>();
			while (result.next()) {
				List<String> values = new ArrayList<>();
				for (String column : columns) {
					values.add(result.getString(column));
				}
				rows.add(String.join(" ", values));
			}
			return rows;
		}
	}

}
