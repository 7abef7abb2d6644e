package io.gobridge.mqtt.transaction;

import java.sql.SQLException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * What one transaction has attempted, and which errors it has met. In doubt, a statement
 * counts as a write. Confined to the transaction's thread.
 */
final class StatementLog {

	private static final Pattern SELECT = Pattern.compile("(?:[\\s(]|/\\*.*?\\*/|--.*?\\n)*+select\\b",
			Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

	/** The words before a parenthesis that cannot call a function that writes. */
	private static final Set<String> READING = Set.of("", "select", "distinct", "from", "join", "lateral", "on",
			"using", "where", "and", "or", "not", "in", "any", "all", "exists", "as", "by", "having", "union", "over",
			"filter", "when", "then", "else", "cast", "coalesce", "nullif", "count", "sum", "min", "max", "avg",
			"lower", "upper", "now", "nextval", "pg_advisory_xact_lock");

	/** The ways in which one statement gets a list of rows. */
	private static final Pattern ROWS = Pattern.compile("\\)\\s*,\\s*\\(|unnest|_recordset|_array_elements|json_table",
			Pattern.CASE_INSENSITIVE);

	private int writes;

	private boolean commitSent;

	private @Nullable String firstWrite;

	private @Nullable SQLException lastError;

	private @Nullable SQLException rollback;

	private @Nullable SQLException lockTimeout;

	/**
	 * Records a statement, or one row of a JDBC batch.
	 * @param sql {@code null} for other work that may write, such as {@code COPY}
	 */
	void attempted(@Nullable String sql) {
		// Only the first two writes matter, which spares a large transaction the parsing.
		if (this.writes < 2 && (sql == null || !isPlainSelect(sql)) && this.writes++ == 0) {
			this.firstWrite = sql;
		}
	}

	private static boolean isPlainSelect(String sql) {
		int semicolon = sql.indexOf(';');
		if (!SELECT.matcher(sql).lookingAt() || (semicolon >= 0 && !sql.substring(semicolon + 1).isBlank())) {
			return false;
		}
		String text = sql.toLowerCase(Locale.ROOT);
		for (int open = text.indexOf('('); open >= 0; open = text.indexOf('(', open + 1)) {
			if (!READING.contains(wordBefore(text, open))) {
				return false;
			}
		}
		return !text.contains("into");
	}

	private static String wordBefore(String text, int index) {
		int end = index;
		while (end > 0 && Character.isWhitespace(text.charAt(end - 1))) {
			end--;
		}
		int start = end;
		while (start > 0 && (Character.isJavaIdentifierPart(text.charAt(start - 1)) || text.charAt(start - 1) == '"')) {
			start--;
		}
		return text.substring(start, end);
	}

	void commits() {
		this.commitSent = true;
	}

	boolean isCommitSent() {
		return this.commitSent;
	}

	void failed(SQLException error) {
		if (DatabaseFailures.has(error, SqlError.INNODB_LOCK_TIMEOUT::is)) {
			this.lockTimeout = error;
		}
		else if (DatabaseFailures.isRollback(error)) {
			this.rollback = error;
		}
		if (!DatabaseFailures.has(error, SqlError.TRANSACTION_ABORTED::is)) {
			this.lastError = error;
		}
	}

	/**
	 * Whether a statement has failed, but undoing the whole transaction loses nothing.
	 * Either nothing was written, or the only write has met a row that exists.
	 * @param singleRow whether that write must have had no other rows
	 */
	boolean hasNothingToLose(boolean singleRow) {
		if (this.lastError == null) {
			return false;
		}
		if (this.writes == 0) {
			return !UndoneTransactionException.mayPass(this.lastError);
		}
		return this.writes == 1 && this.firstWrite != null && !(singleRow && ROWS.matcher(this.firstWrite).find())
				&& DatabaseFailures.has(this.lastError, SqlError.DUPLICATE_KEY::is);
	}

	/** Returns an error after which the database has begun a new transaction. */
	@Nullable SQLException rollback() {
		return this.rollback;
	}

	@Nullable SQLException lockTimeout() {
		return this.lockTimeout;
	}

	/** Forgets the writes and their last error, which were the engine's own. */
	void clear() {
		this.writes = 0;
		this.lastError = null;
	}

}
