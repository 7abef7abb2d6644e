package io.gobridge.mqtt.deadletter;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;

import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.transaction.Database;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Gives access to one application's rows in the table of dead letters. */
final class JdbcDeadLetterTable {

	static final String METADATA = "ID, SESSION_NAME, ROUTE, TOPIC, REMOVED_FILTER, QOS, RETAINED, PAYLOAD_SIZE, "
			+ "ERROR_CODE, EXCEPTION_CLASS, EXCEPTION_MESSAGE, ATTEMPTS, RECEIVED_AT, FAILED_AT, DIRECTION";

	static final String REDRIVE = "REDRIVE_AT, REDRIVE_MESSAGE, REDRIVE_EXCEPTION_CLASS, REDRIVE_EXCEPTION_MESSAGE, "
			+ "REDRIVE_VALUE_FREE";

	private final @Nullable String application;

	private final boolean includeUnowned;

	JdbcDeadLetterTable(@Nullable String application, boolean includeUnowned) {
		this.application = application;
		this.includeUnowned = includeUnowned;
	}

	JdbcText application() {
		return text("APPLICATION_NAME", this.application);
	}

	/** Prepares a SELECT or DELETE that is restricted to the rows of this application. */
	JdbcClient.StatementSpec ownRows(JdbcTemplate template, String command, String condition) {
		return restrict(template, command + " FROM GOBRIDGE_DEAD_LETTER", condition);
	}

	/**
	 * Prepares a statement that is restricted to the rows of this application. With
	 * {@code includeUnowned}, they include the rows that name no application.
	 * @param statement the part of the statement before WHERE
	 * @param parameters the parameters of that part
	 */
	JdbcClient.StatementSpec restrict(JdbcTemplate template, String statement, String condition, Object... parameters) {
		String unowned = this.includeUnowned ? " OR APPLICATION_NAME IS NULL" : "";
		return JdbcClient.create(template)
			.sql(statement + " WHERE (APPLICATION_NAME = ?" + unowned + ") AND " + condition)
			.params(parameters)
			.param(application());
	}

	static JdbcText text(String column, @Nullable String value) {
		return JdbcText.of("GOBRIDGE_DEAD_LETTER", column, value);
	}

	static Database.Sql sql(JdbcTemplate template) {
		return template.execute((Connection connection) -> Database.of(connection).sql());
	}

	/**
	 * Reduces an identifier to printable ASCII, since MySQL and MariaDB refuse to compare
	 * the ASCII column {@code ID} with other characters.
	 */
	static String comparable(String id) {
		return id.replaceAll("[^ -~]", "~");
	}

	static DeadLetterMetadata metadata(ResultSet row) throws SQLException {
		return new DeadLetterMetadata(row.getString("ID"), JdbcText.read(row, "SESSION_NAME"),
				JdbcText.readOptional(row, "ROUTE"), JdbcText.read(row, "TOPIC"),
				JdbcText.readOptional(row, "REMOVED_FILTER"), row.getInt("QOS"), row.getBoolean("RETAINED"),
				row.getInt("PAYLOAD_SIZE"), DeadLetterCode.ofStored(row.getString("ERROR_CODE")),
				JdbcText.readOptional(row, "EXCEPTION_CLASS"), JdbcText.readOptional(row, "EXCEPTION_MESSAGE"),
				row.getInt("ATTEMPTS"), Instant.ofEpochMilli(row.getLong("RECEIVED_AT")),
				Instant.ofEpochMilli(row.getLong("FAILED_AT")),
				DeadLetterDirection.OUT.name().equals(row.getString("DIRECTION")) ? DeadLetterDirection.OUT
						: DeadLetterDirection.IN);
	}

	static FailedRedrive redrive(ResultSet row) throws SQLException {
		return new FailedRedrive(Instant.ofEpochMilli(row.getLong("REDRIVE_AT")),
				String.valueOf(JdbcText.readOptional(row, "REDRIVE_MESSAGE")),
				JdbcText.readOptional(row, "REDRIVE_EXCEPTION_CLASS"),
				JdbcText.readOptional(row, "REDRIVE_EXCEPTION_MESSAGE"), row.getBoolean("REDRIVE_VALUE_FREE"));
	}

}
