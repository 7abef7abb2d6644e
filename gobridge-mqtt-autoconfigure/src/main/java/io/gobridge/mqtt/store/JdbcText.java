package io.gobridge.mqtt.store;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.support.SqlValue;

import io.gobridge.mqtt.transaction.Database;

/**
 * A text parameter of a statement, for a column whose encoding may lack some of the
 * characters. In format 1, each such character is stored as U+001F and its code point in
 * braces, such as <code>{1F600}</code>. Internal.
 * <p>
 * All other characters stay as they are, so the rows of earlier releases still match. An
 * escape has no slash or wildcard, so this class can also be used for {@code LIKE}
 * patterns. The first non-ASCII text on a connection costs a query for the column's
 * encoding.
 * <p>
 * An escape is up to nine characters long, and counts towards the size of its column. A
 * column for names holds 200 characters. On MariaDB and MySQL, a column for topics holds
 * 64 KB.
 */
public final class JdbcText implements SqlValue {

	private static final char ESCAPE = 0x1F;

	private static final Pattern ESCAPED = Pattern.compile(ESCAPE + "\\{((?:10|[0-9A-F])?[0-9A-F]{1,4})}");

	private static final IntPredicate ASCII = (c) -> c < 0x80;

	private static final IntPredicate UNICODE = (c) -> true;

	/**
	 * Excludes NUL, which PostgreSQL refuses, and unpaired surrogates, which no encoding
	 * has.
	 */
	private static final IntPredicate STORABLE = (c) -> c != 0 && Character.getType(c) != Character.SURROGATE;

	/**
	 * A test character: an encoding that can store this emoji can store all of Unicode.
	 */
	private static final String EMOJI = Character.toString(0x1F600);

	/**
	 * Caches the results of encoding queries for each physical connection. The data
	 * source cannot be the key, since a routing data source leads to several databases.
	 * Nor can the pool's proxy, since a pool hands out a new proxy each time.
	 */
	private static final Map<Connection, Map<String, String>> ANSWERS = Collections
		.synchronizedMap(new WeakHashMap<>());

	private final String table;

	private final String column;

	private final @Nullable String text;

	private JdbcText(String table, String column, @Nullable String text) {
		this.table = table;
		this.column = column;
		this.text = text;
	}

	/** A value to store in a column, or to compare it with. */
	public static JdbcText of(String table, String column, @Nullable String text) {
		return new JdbcText(table, column, text);
	}

	/** Reads a column that is never null. */
	public static String read(ResultSet row, String column) throws SQLException {
		return Objects.requireNonNull(readOptional(row, column));
	}

	/** Reads a column that may be null. */
	public static @Nullable String readOptional(ResultSet row, String column) throws SQLException {
		String stored = row.getString(column);
		if (stored == null || stored.indexOf(ESCAPE) < 0) {
			return stored;
		}
		return ESCAPED.matcher(stored)
			.replaceAll(
					(escape) -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(escape.group(1), 16))));
	}

	@Override
	public void setValue(PreparedStatement statement, int index) throws SQLException {
		if (this.text == null) {
			statement.setNull(index, Types.VARCHAR);
			return;
		}
		int[] wanted = this.text.codePoints().filter(ASCII.negate().and(STORABLE)).distinct().toArray();
		IntPredicate fits = (wanted.length == 0) ? ASCII
				: repertoire(statement.getConnection(), new String(wanted, 0, wanted.length));
		statement.setObject(index, escape(this.text, fits));
	}

	private static String escape(String text, IntPredicate fits) {
		StringBuilder stored = new StringBuilder(text.length());
		for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
			int c = text.codePointAt(at);
			boolean ambiguous = c == ESCAPE && text.startsWith("{", at + 1);
			if (ambiguous || !STORABLE.test(c) || !fits.test(c)) {
				stored.append(ESCAPE).append('{').append(Integer.toHexString(c).toUpperCase(Locale.ROOT)).append('}');
			}
			else {
				stored.appendCodePoint(c);
			}
		}
		return stored.toString();
	}

	private IntPredicate repertoire(Connection connection, String wanted) throws SQLException {
		return switch (Database.of(connection).named().tables().encoding()) {
			case OF_DATABASE -> ofDatabase(connection);
			case OF_COLUMN -> ofColumn(connection, wanted);
			case UNICODE -> UNICODE;
		};
	}

	/**
	 * The characters that PostgreSQL can store, derived from its encoding. Converting the
	 * text as a test is not possible here, since a failure would abort the transaction.
	 */
	private static IntPredicate ofDatabase(Connection connection) throws SQLException {
		String encoding = askOnce(connection, "", "SELECT current_setting('server_encoding')");
		return switch (encoding) {
			// SQL_ASCII stores any bytes unchanged.
			case "UTF8", "SQL_ASCII" -> UNICODE;
			// Java lacks these encodings or their names, so ask the server for their
			// characters.
			case "LATIN6", "LATIN7", "LATIN8", "LATIN10", "WIN866" ->
				among(askOnce(connection, "", "SELECT string_agg(chr(c), '') FROM generate_series(128, 255) AS c"));
			// Allow only letters, since Java's versions of these encodings have symbols
			// that PostgreSQL's versions lack. For EUC_TW, exclude rare letters for the
			// same reason.
			case "EUC_JP" -> ASCII.or(ofJava(encoding).and(Character::isLetter));
			case "EUC_TW" -> ASCII.or(ofJava(encoding).and(ofJava("Big5"))
				.and(Character::isLetter)
				.and((c) -> Character.toString(c).getBytes(Charset.forName(encoding)).length == 2));
			default ->
				ofJava(encoding.replace("WIN", "windows-").replace("ISO_8859_", "ISO-8859-").replace("KOI8", "KOI8-"));
		};
	}

	/**
	 * The characters that the column can store, found by letting the server convert the
	 * text. That also detects characters which the connection's encoding lacks.
	 */
	private IntPredicate ofColumn(Connection connection, String wanted) throws SQLException {
		String characterSet = askOnce(connection, connection.getCatalog(),
				"SELECT CHARSET(MAX(" + this.column + ")) FROM " + this.table + " WHERE 1 = 0");
		String trial = "SELECT CONVERT(? USING " + characterSet + ")";
		if (characterSet.equals("utf8mb4") && askOnce(connection, "", trial, EMOJI).equals(EMOJI)) {
			return UNICODE;
		}
		return among(ask(connection, trial, wanted));
	}

	/**
	 * Runs a query once per physical connection. The scope, such as the catalog, is an
	 * extra part of the cache key.
	 */
	private static String askOnce(Connection connection, String scope, String query, Object... arguments)
			throws SQLException {
		Map<String, String> answers = ANSWERS.computeIfAbsent(connection.unwrap(Connection.class),
				(physical) -> new ConcurrentHashMap<>());
		String answer = answers.get(scope + query);
		if (answer == null) {
			answer = ask(connection, query, arguments);
			answers.put(scope + query, answer);
		}
		return answer;
	}

	private static String ask(Connection connection, String query, Object... arguments) throws SQLException {
		return JdbcStatements.query(connection, query, (row) -> String.valueOf(row.getString(1)), arguments).get(0);
	}

	private static IntPredicate among(String characters) {
		return ASCII.or(characters.codePoints().boxed().collect(Collectors.toSet())::contains);
	}

	private static IntPredicate ofJava(String name) {
		Charset charset = Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.US_ASCII;
		// Test the round trip, since some encoders replace a character with a similar
		// one.
		return ASCII.or((c) -> {
			String character = Character.toString(c);
			return character.equals(new String(character.getBytes(charset), charset));
		});
	}

	@Override
	public void cleanup() {
		// Holds no resources.
	}

}
