package io.gobridge.mqtt.deadletter;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.JdbcStore;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;

/**
 * Lets the database select, count and group dead letters. Only a topic filter that LIKE
 * cannot express is applied here, to rows that are read in pages. Reads no payloads.
 */
final class JdbcDeadLetterSearch implements DeadLetterSearch {

	private static final String GROUP = "SESSION_NAME, ROUTE, ERROR_CODE, EXCEPTION_CLASS";

	private static final String SINGLE_ROW = GROUP
			+ ", TOPIC, 1 AS RECORDS, FAILED_AT AS FIRST_AT, FAILED_AT AS LAST_AT";

	private static final int ROWS_PER_STATEMENT = 500;

	/** Beyond the times that a long can hold in milliseconds. */
	private static final long MAX_SECONDS = Long.MAX_VALUE / 1000 - 1;

	private final JdbcStore store;

	private final JdbcDeadLetterTable table;

	private final Predicate<String> topics;

	private final StringBuilder conditions = new StringBuilder("1 = 1");

	private final List<Object> parameters = new ArrayList<>();

	/** Whether the conditions alone select exactly what the query does. */
	private final boolean exact;

	JdbcDeadLetterSearch(JdbcStore store, JdbcDeadLetterTable table, DeadLetterQuery query, Predicate<String> topics) {
		this.store = store;
		this.table = table;
		this.topics = topics;
		DeadLetterFilter filter = query.filter();
		requireText("SESSION_NAME", filter.session());
		requireText("ROUTE", filter.route());
		requireText("EXCEPTION_CLASS", query.exceptionClass());
		requireCode(filter.code());
		requireTime("FAILED_AT >= ?", filter.from());
		requireTime("FAILED_AT < ?", filter.until());
		this.exact = filter.topicFilter() == null || requireTopic(filter.topicFilter());
		if (query.routeAbsent()) {
			require("ROUTE IS NULL");
		}
		if (query.exceptionAbsent()) {
			require("EXCEPTION_CLASS IS NULL");
		}
	}

	private void require(String condition, Object... values) {
		this.conditions.append(" AND ").append(condition);
		this.parameters.addAll(List.of(values));
	}

	private void requireText(String column, @Nullable String value) {
		if (value == null) {
			return;
		}
		if (value.indexOf(0) >= 0) {
			// No row has it, and PostgreSQL refuses to look for it.
			require("1 = 0");
		}
		else {
			// MySQL and MariaDB ignore trailing spaces in a comparison.
			require(column + " = ? AND CHAR_LENGTH(" + column + ") = CHAR_LENGTH(?)", value, value);
		}
	}

	private void requireCode(@Nullable DeadLetterCode code) {
		if (code == DeadLetterCode.UNKNOWN) {
			Object[] known = Stream.of(DeadLetterCode.values()).filter((any) -> any != code).map(Enum::name).toArray();
			require("ERROR_CODE NOT " + JdbcDeadLetterTable.in(known.length), known);
		}
		else if (code != null) {
			require("ERROR_CODE = ?", code.name());
		}
	}

	/**
	 * Narrows the rows to those whose topic may match a valid filter.
	 * @return whether all of those do
	 */
	private boolean requireTopic(String filter) {
		if (filter.startsWith("$")) {
			// It may be a shared subscription, whose prefix is no part of a topic.
			return false;
		}
		require("TOPIC NOT LIKE '$%'");
		if ("#".equals(filter)) {
			return true;
		}
		String pattern = filter.replaceAll("[!%_]", "!$0").replace('+', '%');
		if (filter.endsWith("/#")) {
			String parent = pattern.substring(0, pattern.length() - 2);
			require("(TOPIC LIKE ? ESCAPE '!' OR TOPIC LIKE ? ESCAPE '!')", parent, parent + "/%");
			// Here a % may stand for several levels.
			return !filter.contains("+");
		}
		require("TOPIC LIKE ? ESCAPE '!' AND CHAR_LENGTH(TOPIC) - CHAR_LENGTH(REPLACE(TOPIC, '/', '')) = ?", pattern,
				filter.chars().filter((character) -> character == '/').count());
		return true;
	}

	/** Rounds up, since rows have whole milliseconds. */
	private void requireTime(String condition, @Nullable Instant time) {
		if (time != null) {
			long seconds = Math.max(-MAX_SECONDS, Math.min(time.getEpochSecond(), MAX_SECONDS));
			require(condition, seconds * 1000 + (time.getNano() + 999_999) / 1_000_000);
		}
	}

	private JdbcClient.StatementSpec select(JdbcTemplate template, String columns, String rest) {
		return this.table.ownRows(template, "SELECT " + columns, this.conditions + rest).params(this.parameters);
	}

	/** A page of what meets the conditions; the topic filter may select less. */
	List<DeadLetterMetadata> candidates(@Nullable String after, int limit) {
		if (limit <= 0) {
			return List.of();
		}
		return this.store
			.call((template) -> select(template, JdbcDeadLetterTable.METADATA, " AND ID > ? ORDER BY ID LIMIT ?")
				.param((after != null) ? JdbcDeadLetterTable.comparable(after) : "")
				.param(limit)
				.query((row, number) -> JdbcDeadLetterTable.metadata(row))
				.list());
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		return new PagedSearch(this::candidates, (metadata) -> this.topics.test(metadata.topic()), (ids) -> Map.of())
			.list(after, limit);
	}

	@Override
	public long count() {
		if (!this.exact) {
			return groupsByTopic().stream().mapToLong(DeadLetterGroup::count).sum();
		}
		return this.store.<Long>call((template) -> select(template, "COUNT(*)", "").query(Long.class).single());
	}

	@Override
	public List<DeadLetterGroup> groups() {
		return this.exact ? this.store.call(this::groups) : groupsByTopic();
	}

	private List<DeadLetterGroup> groups(JdbcTemplate template) {
		GroupTally tally = new GroupTally();
		Set<Long> redriveTimes = new TreeSet<>();
		String latest = this.table.recordsRedrives(template) ? "MAX(REDRIVE_AT)" : "NULL";
		RowCallbackHandler add = (row) -> {
			tally.add(group(row, null));
			if (row.getObject("LATEST_REDRIVE") != null) {
				redriveTimes.add(row.getLong("LATEST_REDRIVE"));
			}
		};
		select(template, GROUP + ", COUNT(*) AS RECORDS, MIN(FAILED_AT) AS FIRST_AT, MAX(FAILED_AT) AS LAST_AT, "
				+ latest + " AS LATEST_REDRIVE", " GROUP BY " + GROUP)
			.query(add);
		// One more pass for all groups; a statement per group would scan the table each.
		RowCallbackHandler addRedrive = (row) -> tally.addRedrive(group(row, JdbcDeadLetterTable.redrive(row)));
		List<Long> times = List.copyOf(redriveTimes);
		for (int from = 0; from < times.size(); from += ROWS_PER_STATEMENT) {
			List<Long> part = times.subList(from, Math.min(from + ROWS_PER_STATEMENT, times.size()));
			select(template, SINGLE_ROW + ", " + JdbcDeadLetterTable.REDRIVE,
					" AND REDRIVE_AT " + JdbcDeadLetterTable.in(part.size()))
				.params(part)
				.query(addRedrive);
		}
		return tally.groups();
	}

	private List<DeadLetterGroup> groupsByTopic() {
		GroupTally tally = new GroupTally();
		String after = "";
		while (after != null) {
			String position = after;
			Page page = this.store.call((template) -> page(template, position));
			page.selected.forEach(tally::add);
			after = page.next;
		}
		return tally.groups();
	}

	private Page page(JdbcTemplate template, String after) {
		boolean redrives = this.table.recordsRedrives(template);
		List<DeadLetterGroup> selected = new ArrayList<>();
		AtomicInteger rows = new AtomicInteger();
		AtomicReference<String> last = new AtomicReference<>(after);
		RowCallbackHandler add = (row) -> {
			rows.incrementAndGet();
			last.set(row.getString("ID"));
			if (this.topics.test(row.getString("TOPIC"))) {
				boolean redriven = redrives && row.getObject("REDRIVE_AT") != null;
				selected.add(group(row, redriven ? JdbcDeadLetterTable.redrive(row) : null));
			}
		};
		select(template, "ID, " + SINGLE_ROW + (redrives ? ", " + JdbcDeadLetterTable.REDRIVE : ""),
				" AND ID > ? ORDER BY ID LIMIT " + ROWS_PER_STATEMENT)
			.param(after)
			.query(add);
		return new Page(selected, (rows.get() == ROWS_PER_STATEMENT) ? last.get() : null);
	}

	private static DeadLetterGroup group(ResultSet row, @Nullable FailedRedrive redrive) throws SQLException {
		return new DeadLetterGroup(row.getString("SESSION_NAME"), row.getString("ROUTE"),
				DeadLetterCode.ofStored(row.getString("ERROR_CODE")), row.getString("EXCEPTION_CLASS"),
				row.getLong("RECORDS"), Instant.ofEpochMilli(row.getLong("FIRST_AT")),
				Instant.ofEpochMilli(row.getLong("LAST_AT")), redrive);
	}

	/**
	 * The selected rows of one statement, each as a group of one.
	 *
	 * @param next where the next statement begins, or {@code null} after the last
	 */
	private record Page(List<DeadLetterGroup> selected, @Nullable String next) {
	}

}
