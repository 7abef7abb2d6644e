package io.gobridge.mqtt.deadletter;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterTopics.Count;
import io.gobridge.mqtt.store.JdbcStatements;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.JdbcText;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.util.StringUtils;

/**
 * Lets the database select, count and group dead letters, one {@link JdbcSlice} at a
 * time. Reads no payloads.
 */
final class JdbcDeadLetterSearch implements DeadLetterSearch {

	private static final String GROUP = "SESSION_NAME, ROUTE, ERROR_CODE, EXCEPTION_CLASS";

	private static final String SINGLE_ROW = GROUP + ", 1 AS RECORDS, FAILED_AT AS FIRST_AT, FAILED_AT AS LAST_AT";

	private static final int ROWS_PER_STATEMENT = 500;

	/**
	 * Topics up to this length are read with one query for a whole slice. Longer topics
	 * are read a page at a time, to limit memory.
	 */
	private static final int SHORT_TOPIC = 200;

	/**
	 * Times are clamped to this many seconds, so that their milliseconds fit into a long.
	 */
	private static final long MAX_SECONDS = Long.MAX_VALUE / 1000 - 1;

	private final JdbcStore store;

	private final JdbcDeadLetterTable table;

	private final DeadLetterQuery query;

	/** The only slice that is searched, or {@code null} for the whole table. */
	private final @Nullable JdbcSlice only;

	private final StringBuilder conditions = new StringBuilder("1 = 1");

	private final List<Object> parameters = new ArrayList<>();

	/**
	 * For a topic filter that has a {@code +} and ends in {@code /#}, the LIKE pattern
	 * for the levels before the {@code #}. Otherwise {@code null}.
	 */
	private @Nullable String firstLevels;

	JdbcDeadLetterSearch(JdbcStore store, JdbcDeadLetterTable table, DeadLetterQuery query) {
		this(store, table, query, null);
	}

	private JdbcDeadLetterSearch(JdbcStore store, JdbcDeadLetterTable table, DeadLetterQuery query,
			@Nullable JdbcSlice only) {
		this.query = query;
		this.only = only;
		this.store = store;
		this.table = table;
		DeadLetterFilter filter = query.filter();
		requireText("SESSION_NAME", filter.session());
		requireText("ROUTE", filter.route());
		requireText("EXCEPTION_CLASS", query.exceptionClass());
		requireCode(filter.code());
		requireTime("FAILED_AT >= ?", filter.from());
		requireTime("FAILED_AT < ?", filter.until());
		if (filter.topicFilter() != null) {
			requireTopic(TopicFilter.of(filter.topicFilter()).matchFilter());
		}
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
		if (value != null) {
			JdbcText text = JdbcDeadLetterTable.text(column, value);
			// Compare the lengths too, because MySQL and MariaDB ignore trailing spaces
			// when they compare texts.
			require(column + " = ? AND CHAR_LENGTH(" + column + ") = CHAR_LENGTH(?)", text, text);
		}
	}

	private void requireCode(@Nullable DeadLetterCode code) {
		if (code == DeadLetterCode.UNKNOWN) {
			Object[] known = Stream.of(DeadLetterCode.values()).filter((any) -> any != code).map(Enum::name).toArray();
			require("ERROR_CODE NOT " + JdbcStatements.in(known.length), known);
		}
		else if (code != null) {
			require("ERROR_CODE = ?", code.name());
		}
	}

	/**
	 * Translates a topic filter into LIKE conditions. A {@code +} becomes {@code %}.
	 * Unlike {@code +}, a {@code %} also matches slashes, so the number of levels has to
	 * be checked too.
	 */
	private void requireTopic(String filter) {
		if (filter.startsWith("+") || filter.startsWith("#")) {
			require("TOPIC LIKE '_%' AND TOPIC NOT LIKE '$%'");
		}
		String pattern = filter.replaceAll("[!%_]", "!$0").replace('+', '%');
		if (filter.endsWith("/#")) {
			String parent = pattern.substring(0, pattern.length() - 2);
			require("(TOPIC LIKE ? ESCAPE '!' OR TOPIC LIKE ? ESCAPE '!') AND TOPIC LIKE '_%'", topic(parent),
					topic(parent + "/%"));
			this.firstLevels = filter.contains("+") ? parent : null;
		}
		else if (!"#".equals(filter)) {
			require("TOPIC LIKE ? ESCAPE '!' AND CHAR_LENGTH(TOPIC) - CHAR_LENGTH(REPLACE(TOPIC, '/', '')) = ?",
					topic(pattern), StringUtils.countOccurrencesOf(filter, "/"));
		}
	}

	private static JdbcText topic(String pattern) {
		return JdbcDeadLetterTable.text("TOPIC", pattern);
	}

	/**
	 * Adds a condition on the time of the failure. The given time is rounded up to whole
	 * milliseconds, which is the precision of the column.
	 */
	private void requireTime(String condition, @Nullable Instant time) {
		if (time != null) {
			long seconds = Math.max(-MAX_SECONDS, Math.min(time.getEpochSecond(), MAX_SECONDS));
			require(condition, seconds * 1000 + (time.getNano() + 999_999) / 1_000_000);
		}
	}

	private JdbcClient.StatementSpec select(JdbcTemplate template, JdbcSlice slice, String columns, String rest) {
		String where = slice.condition() + " AND " + this.conditions;
		List<Object> values = new ArrayList<>(this.parameters);
		String pattern = this.firstLevels;
		if (pattern != null) {
			int count = StringUtils.countOccurrencesOf(pattern, "/") + 1;
			where += " AND " + JdbcDeadLetterTable.sql(template).firstLevels().apply(count) + " LIKE ? ESCAPE '!'";
			values.add(topic(pattern));
		}
		return this.table.ownRows(template, "SELECT " + columns, where + rest).params(slice.arguments()).params(values);
	}

	Stream<JdbcSlice> slices(@Nullable String after) {
		JdbcSlice slice = this.only;
		String start = (after != null) ? JdbcDeadLetterTable.comparable(after) : (slice != null) ? slice.after() : "";
		return (slice != null) ? Stream.of(new JdbcSlice(start, slice.last())) : JdbcSlice.all(this.store, start);
	}

	@Override
	public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
		List<DeadLetterMetadata> found = new ArrayList<>();
		Iterator<JdbcSlice> slices = slices(after).iterator();
		while (found.size() < limit && slices.hasNext()) {
			JdbcSlice slice = slices.next();
			found.addAll(this.store.<List<DeadLetterMetadata>>call(
					(template) -> select(template, slice, JdbcDeadLetterTable.METADATA, " ORDER BY ID LIMIT ?")
						.param(limit - found.size())
						.query((row, number) -> JdbcDeadLetterTable.metadata(row))
						.list()));
		}
		return found;
	}

	@Override
	public long count() {
		return slices(null)
			.mapToLong((slice) -> this.store
				.<Long>call((template) -> select(template, slice, "COUNT(*)", "").query(Long.class).single()))
			.sum();
	}

	@Override
	public List<DeadLetterGroup> groups() {
		GroupTally tally = new GroupTally();
		slices(null).forEach((slice) -> this.store.call((template) -> groups(template, slice)).forEach(tally::add));
		return tally.groups();
	}

	/** Returns this search restricted to one slice. */
	DeadLetterSearch within(JdbcSlice slice) {
		return new JdbcDeadLetterSearch(this.store, this.table, this.query, slice);
	}

	private List<DeadLetterGroup> groups(JdbcTemplate template, JdbcSlice slice) {
		GroupTally tally = new GroupTally();
		Set<Long> redriveTimes = new TreeSet<>();
		RowCallbackHandler add = (row) -> {
			tally.add(group(row, null));
			if (row.getObject("LATEST_REDRIVE") != null) {
				redriveTimes.add(row.getLong("LATEST_REDRIVE"));
			}
		};
		select(template, slice, GROUP + ", COUNT(*) AS RECORDS, MIN(FAILED_AT) AS FIRST_AT, MAX(FAILED_AT) AS LAST_AT, "
				+ "MAX(REDRIVE_AT) AS LATEST_REDRIVE", " GROUP BY " + GROUP)
			.query(add);
		// Read the latest failed redrives of all groups together. A statement per group
		// would scan the slice each time.
		RowCallbackHandler addRedrive = (row) -> tally.addRedrive(group(row, JdbcDeadLetterTable.redrive(row)));
		for (List<Long> part : JdbcStatements.parts(List.copyOf(redriveTimes), ROWS_PER_STATEMENT)) {
			select(template, slice, SINGLE_ROW + ", " + JdbcDeadLetterTable.REDRIVE,
					" AND REDRIVE_AT " + JdbcStatements.in(part.size()))
				.params(part)
				.query(addRedrive);
		}
		return tally.groups();
	}

	@Override
	public DeadLetterTopics topics(int limit) {
		String key = this.store.call(JdbcDeadLetterTable::sql).topicKey();
		if (key == null) {
			return DeadLetterSearch.super.topics(limit);
		}
		List<Count> largest;
		try {
			largest = this.store.call((template) -> topics(template, key, limit));
		}
		catch (StoreException ex) {
			// Ranking in the database is one statement over the whole table, and may time
			// out. Count slice by slice instead. If the failure was not a timeout, the
			// query of the first slice throws it again.
			return DeadLetterSearch.super.topics(limit);
		}
		return TopicTally.largest(largest, limit, count());
	}

	/**
	 * Lets the database rank the topics by their number of dead letters. Topics may be
	 * long, so the ranking returns only one row identifier for each topic. The topics are
	 * then read from these rows, a page at a time.
	 */
	private List<Count> topics(JdbcTemplate template, String key, int limit) {
		Map<String, Long> counts = new LinkedHashMap<>();
		RowCallbackHandler add = (row) -> counts.put(row.getString("NEWEST"), row.getLong("RECORDS"));
		select(template, new JdbcSlice("", null), "MAX(ID) AS NEWEST, COUNT(*) AS RECORDS",
				" GROUP BY " + key + " ORDER BY RECORDS DESC, NEWEST LIMIT ?")
			.param(Math.max(0, limit))
			.query(add);
		List<String> ids = List.copyOf(counts.keySet());
		List<Count> topics = new ArrayList<>();
		long chars = 0;
		for (int from = 0; from < ids.size() && chars < TopicTally.MAX_LISTED_CHARS; from += DeadLetterCatalog.PAGE) {
			List<String> part = ids.subList(from, Math.min(from + DeadLetterCatalog.PAGE, ids.size()));
			List<Count> page = this.table.ownRows(template, "SELECT ID, TOPIC", "ID " + JdbcStatements.in(part.size()))
				.params(part)
				.query((row, number) -> new Count(JdbcText.read(row, "TOPIC"),
						Objects.requireNonNull(counts.get(row.getString("ID")))))
				.list();
			topics.addAll(page);
			chars += page.stream().mapToLong((count) -> count.topic().length()).sum();
		}
		return topics;
	}

	@Override
	public void forEachTopic(Consumer<String> visitor) {
		String columns = "ID, CASE WHEN CHAR_LENGTH(TOPIC) <= " + SHORT_TOPIC + " THEN TOPIC END AS TOPIC";
		slices(null).forEach((slice) -> {
			List<String> longOnes = new ArrayList<>();
			// Call the visitor outside the transaction, since a transaction that is
			// retried would visit topics twice.
			this.store
				.call((template) -> select(template, slice, columns, "").query((row, number) -> Map
					.entry(row.getString("ID"), Optional.ofNullable(JdbcText.readOptional(row, "TOPIC")))).list())
				.forEach((row) -> row.getValue().ifPresentOrElse(visitor, () -> longOnes.add(row.getKey())));
			JdbcStatements.parts(longOnes, DeadLetterCatalog.PAGE).forEach((ids) -> topicsOf(ids).forEach(visitor));
		});
	}

	private List<String> topicsOf(List<String> ids) {
		return this.store
			.call((template) -> this.table.ownRows(template, "SELECT TOPIC", "ID " + JdbcStatements.in(ids.size()))
				.params(ids)
				.query((row, number) -> JdbcText.read(row, "TOPIC"))
				.list());
	}

	private static DeadLetterGroup group(ResultSet row, @Nullable FailedRedrive redrive) throws SQLException {
		return new DeadLetterGroup(JdbcText.read(row, "SESSION_NAME"), JdbcText.readOptional(row, "ROUTE"),
				DeadLetterCode.ofStored(row.getString("ERROR_CODE")), JdbcText.readOptional(row, "EXCEPTION_CLASS"),
				row.getLong("RECORDS"), Instant.ofEpochMilli(row.getLong("FIRST_AT")),
				Instant.ofEpochMilli(row.getLong("LAST_AT")), redrive);
	}

}
