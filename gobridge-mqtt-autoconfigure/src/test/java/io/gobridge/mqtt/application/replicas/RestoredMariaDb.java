package io.gobridge.mqtt.application.replicas;

import java.net.URI;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.store.MariaDb;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.gobridge.mqtt.application.replicas.EventSize.await;

/** MariaDB, on which a consistent dump and its restore stand in for a failover. */
final class RestoredMariaDb extends ReplicatedDatabase {

	private final MariaDb database;

	private final JdbcTemplate jdbc;

	/**
	 * The transaction for dump and restore. With MariaDB's default of repeatable read,
	 * the dump sees all tables at the same moment.
	 */
	private final TransactionTemplate transaction;

	private final Map<String, List<Object[]>> dump = new HashMap<>();

	RestoredMariaDb(MariaDb database) {
		super(port(database));
		this.database = database;
		this.jdbc = new JdbcTemplate(database.dataSource());
		this.transaction = new TransactionTemplate(new JdbcTransactionManager(this.jdbc.getDataSource()));
	}

	private static int port(MariaDb database) {
		return URI.create(database.url().substring("jdbc:".length())).getPort();
	}

	@Override
	String url() {
		return this.database.url().replace(":" + port(this.database), ":" + this.link.port());
	}

	@Override
	ReadingTable createTable(String name) {
		return ReadingTable.createOnMariaDb(this.jdbc, name);
	}

	@Override
	void lag() {
		this.transaction.executeWithoutResult((status) -> {
			for (String table : this.jdbc.queryForList("show tables", String.class)) {
				this.dump.put(table,
						this.jdbc.queryForList("select * from " + table)
							.stream()
							.map((row) -> row.values().toArray())
							.toList());
			}
		});
	}

	@Override
	void promote() {
		// The server finishes a statement even if its client has gone, which must not
		// happen after the restore.
		await("the end of all connections").until(() -> this.jdbc.queryForObject(
				"select count(*) from information_schema.processlist where db = database() and id <> connection_id()",
				Integer.class) == 0);
		this.transaction.executeWithoutResult((status) -> this.dump.forEach(this::restore));
	}

	private void restore(String table, List<Object[]> rows) {
		this.jdbc.update("delete from " + table);
		if (!rows.isEmpty()) {
			String values = String.join(", ", Collections.nCopies(rows.get(0).length, "?"));
			this.jdbc.batchUpdate("insert into " + table + " values (" + values + ")", rows);
		}
	}

	@Override
	public void close() {
		super.close();
		this.database.close();
	}

}
