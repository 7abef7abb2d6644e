package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ScriptUtils;

/**
 * Measures the highest rate that the database allows, by running a route's statements on
 * one connection without broker, JSON or Spring. The de-duplicating variants add the
 * statements of the engine's {@code KeyTable}. In the variants where several rows share a
 * transaction, each row is still a statement of its own.
 */
final class JdbcLoop extends RateTrack {

	static final String PLAIN = "jdbc";

	static final String WITH_KEYS = "jdbc-dedup";

	static final String SHARED = "jdbc-tx";

	static final String SHARED_WITH_KEYS = "jdbc-tx-dedup";

	static final String KEY_TABLE = "gobridge_message_key";

	private static final String KEY_SCHEMA = "io/gobridge/mqtt/store/jdbc/deduplication/postgresql/R__gobridge_deduplication_001.sql";

	private static final String INSERT_KEYS = "insert into " + KEY_TABLE
			+ " (claim, expires_at, key_digest, payload_digest) %s on conflict (key_digest) do nothing";

	private static final String ONE_KEY = INSERT_KEYS.formatted("values (?, ?, ?, ?)");

	private static final String MANY_KEYS = INSERT_KEYS
		.formatted("select ?, ?, k, p from unnest(?, ?) as batch (k, p)");

	private static final String FIND_KEYS = "select found.* from unnest('{%s}'::text[]) as wanted (k), lateral "
			+ "(select key_digest, payload_digest, claim from " + KEY_TABLE
			+ " where key_digest = decode(k, 'hex') limit 1) as found";

	private static final int DIGEST_SIZE = 32;

	private final PostgreSql database;

	private final DatabaseLink link;

	private final ReadingTable table;

	private final int size;

	private final boolean withKeys;

	private final boolean batched;

	private final Connection connection;

	JdbcLoop(String id, Testbed testbed, Ingest ingest) throws SQLException, IOException {
		super(id);
		this.database = testbed.database();
		this.link = new DatabaseLink(testbed.newDirectory(id).toString());
		this.table = new ReadingTable(this.database);
		this.batched = ingest == Ingest.BATCH;
		this.size = (this.batched || id.startsWith(SHARED)) ? Ingest.BATCH_SIZE : 1;
		this.withKeys = id.equals(WITH_KEYS) || id.equals(SHARED_WITH_KEYS);
		this.connection = DriverManager.getConnection(this.link.through(this.table.url()));
	}

	static List<String> names(Ingest ingest) {
		return (ingest == Ingest.ROW) ? List.of(WITH_KEYS, PLAIN, SHARED_WITH_KEYS, SHARED) : List.of(WITH_KEYS, PLAIN);
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() throws IOException {
		return Map.of(Role.APPLICATION, List.of(ProcessHandle.current()), Role.POSTGRESQL, this.database.processes());
	}

	@Override
	double requests() {
		return this.link.requests();
	}

	@Override
	void connect() throws SQLException {
		if (this.withKeys) {
			ScriptUtils.executeSqlScript(this.connection, new ClassPathResource(KEY_SCHEMA));
		}
		this.connection.setAutoCommit(this.size == 1 && !this.withKeys);
	}

	@Override
	void transfer(int messages) throws SQLException {
		try (PreparedStatement rows = this.connection.prepareStatement(Readings.INSERT);
				PreparedStatement keys = this.connection.prepareStatement((this.size == 1) ? ONE_KEY : MANY_KEYS);
				Statement known = this.connection.createStatement()) {
			for (long first = 1; first <= messages; first += this.size) {
				if (id().startsWith(SHARED)) {
					shareTransaction(rows, keys, known, first);
				}
				else if (this.withKeys) {
					insertKeys(keys, digests());
					insertRows(rows, first);
				}
				else {
					insertRows(rows, first);
				}
				if (!this.connection.getAutoCommit()) {
					this.connection.commit();
				}
			}
		}
	}

	/**
	 * Runs the statements of a shared transaction in the engine's order: look up the
	 * de-duplication keys, insert the rows inside a savepoint, and insert the keys.
	 */
	private void shareTransaction(PreparedStatement rows, PreparedStatement keys, Statement known, long first)
			throws SQLException {
		byte[][] digests = this.withKeys ? digests() : new byte[0][];
		if (this.withKeys) {
			String wanted = Arrays.stream(digests).map(HexFormat.of()::formatHex).collect(Collectors.joining(","));
			known.executeQuery(FIND_KEYS.formatted(wanted)).close();
		}
		Savepoint guard = this.connection.setSavepoint();
		insertRows(rows, first);
		this.connection.releaseSavepoint(guard);
		if (this.withKeys) {
			insertKeys(keys, digests);
		}
	}

	private void insertRows(PreparedStatement rows, long first) throws SQLException {
		for (long id = first; id < first + this.size; id++) {
			rows.setLong(1, id);
			rows.setString(2, Ingest.site(id));
			rows.setDouble(3, Workload.CELSIUS);
			if (this.batched) {
				rows.addBatch();
			}
			else {
				rows.executeUpdate();
			}
		}
		if (this.batched) {
			rows.executeBatch();
		}
	}

	private void insertKeys(PreparedStatement keys, byte[][] keyDigests) throws SQLException {
		keys.setLong(1, ThreadLocalRandom.current().nextLong());
		keys.setLong(2, System.currentTimeMillis());
		for (int parameter = 3; parameter <= 4; parameter++) {
			byte[][] digests = (parameter == 3) ? keyDigests : digests();
			keys.setObject(parameter, (this.size == 1) ? digests[0] : this.connection.createArrayOf("bytea", digests));
		}
		keys.executeUpdate();
	}

	/**
	 * Returns random bytes in place of digests, which makes no difference to the index.
	 * They are sorted, as the engine's digests are.
	 */
	private byte[][] digests() {
		byte[][] digests = new byte[this.size][DIGEST_SIZE];
		for (byte[] digest : digests) {
			ThreadLocalRandom.current().nextBytes(digest);
		}
		Arrays.sort(digests, Arrays::compareUnsigned);
		return digests;
	}

	@Override
	void finish(int messages) throws Exception {
		this.table.verifyAndClear(messages);
	}

	@Override
	void disconnect() throws SQLException {
		this.connection.close();
	}

}
