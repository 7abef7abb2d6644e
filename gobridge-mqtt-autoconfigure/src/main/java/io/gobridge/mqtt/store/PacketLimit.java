package io.gobridge.mqtt.store;

import java.sql.Connection;
import java.sql.SQLException;

import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.StringUtils;

/**
 * Keeps statements within {@code max_allowed_packet}. MariaDB's driver does not check
 * that limit, and the server closes the connection if a statement exceeds it. That looks
 * like an outage, so the statement would be retried forever. Internal.
 */
public final class PacketLimit {

	/**
	 * Up to this size, the server's limit is not queried: the statement fits into 1 MiB
	 * even when it is escaped.
	 */
	private static final int UNCHECKED_BYTES = 384 << 10;

	/** The bytes allowed for a statement's SQL text, numbers and identifiers. */
	private static final int OVERHEAD_BYTES = 1024;

	private static final int ER_NET_PACKET_TOO_LARGE = 1153;

	private PacketLimit() {
	}

	/**
	 * Fails a {@link JdbcStore} operation as {@code TOO_LARGE} if values do not fit into
	 * one statement.
	 * @param template the template of the operation
	 * @param text the text values of unbounded length
	 * @param content the binary values
	 */
	public static void check(JdbcTemplate template, String text, byte[]... content) {
		long size = OVERHEAD_BYTES + 3L * text.length();
		for (byte[] value : content) {
			size += value.length;
		}
		if (size <= UNCHECKED_BYTES) {
			return;
		}
		String url = template
			.execute((Connection connection) -> connection.getMetaData().getDriverName().startsWith("MariaDB")
					? connection.getMetaData().getURL() : "");
		if (!StringUtils.hasLength(url)) {
			return;
		}
		if (!url.contains("useServerPrepStmts=true")) {
			size += countEscapes(content);
		}
		Long limit = template.queryForObject("SELECT @@max_allowed_packet", Long.class);
		if (limit != null && size > limit) {
			throw new UncategorizedSQLException("Checking the size", null,
					new SQLException("The statement exceeds max_allowed_packet", "08S01", ER_NET_PACKET_TOO_LARGE));
		}
	}

	private static long countEscapes(byte[][] content) {
		long escapes = 0;
		for (byte[] value : content) {
			for (byte octet : value) {
				if (octet == 0 || octet == '\'' || octet == '"' || octet == '\\') {
					escapes++;
				}
			}
		}
		return escapes;
	}

}
