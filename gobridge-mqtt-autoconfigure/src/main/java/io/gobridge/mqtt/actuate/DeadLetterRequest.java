package io.gobridge.mqtt.actuate;

import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterQuery;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a request that select dead letters.
 */
record DeadLetterRequest(@Nullable String session, @Nullable String route, @Nullable DeadLetterCode code,
		@Nullable String exceptionClass, @Nullable String without, @Nullable String topicFilter,
		@Nullable OffsetDateTime from, @Nullable OffsetDateTime until) {

	private static final String ROUTE = "route";

	private static final String EXCEPTION_CLASS = "exceptionClass";

	/**
	 * Converts the fields to a query.
	 * @throws IllegalArgumentException if a field is invalid
	 */
	DeadLetterQuery query() {
		List<String> absent = (this.without != null) ? List.of(this.without.split("\\s*,\\s*", -1)) : List.of();
		if (!List.of(ROUTE, EXCEPTION_CLASS).containsAll(absent)) {
			throw new IllegalArgumentException(
					"Field 'without' may be 'route', 'exceptionClass' or 'route,exceptionClass'");
		}
		DeadLetterFilter filter = new DeadLetterFilter(this.session, this.route, this.code, this.topicFilter,
				(this.from != null) ? this.from.toInstant() : null,
				(this.until != null) ? this.until.toInstant() : null);
		return new DeadLetterQuery(filter, this.exceptionClass, absent.contains(ROUTE),
				absent.contains(EXCEPTION_CLASS));
	}

	/** Converts a query back to the request fields that would select it. */
	static Map<String, Object> fields(DeadLetterQuery query) {
		List<String> absent = new ArrayList<>();
		if (query.routeAbsent()) {
			absent.add(ROUTE);
		}
		if (query.exceptionAbsent()) {
			absent.add(EXCEPTION_CLASS);
		}
		DeadLetterFilter filter = query.filter();
		Map<String, @Nullable Object> fields = new LinkedHashMap<>();
		fields.put("session", filter.session());
		fields.put(ROUTE, filter.route());
		fields.put("code", filter.code());
		fields.put(EXCEPTION_CLASS, query.exceptionClass());
		fields.put("without", absent.isEmpty() ? null : String.join(",", absent));
		fields.put("topicFilter", filter.topicFilter());
		fields.put("from", filter.from());
		fields.put("until", filter.until());
		fields.values().removeIf(Objects::isNull);
		return fields;
	}

}
