package io.gobridge.mqtt.deadletter;

import org.jspecify.annotations.Nullable;

/**
 * Selects dead letters by a {@link DeadLetterFilter}, and by further conditions on their
 * exception and route. These conditions are not in the filter, since an application's own
 * {@link MqttDeadLetters} could ignore them there, and select too many dead letters.
 *
 * @param filter the conditions on session, route, code, topic and time
 * @param exceptionClass the full name of the exception's class; subclasses do not match
 * @param routeAbsent whether to select only dead letters without a route
 * @param exceptionAbsent whether to select only dead letters without an exception class
 */
public record DeadLetterQuery(DeadLetterFilter filter, @Nullable String exceptionClass, boolean routeAbsent,
		boolean exceptionAbsent) {

	/** All dead letters. */
	public static final DeadLetterQuery ALL = of(DeadLetterFilter.ALL);

	/**
	 * Creates a query.
	 * @throws IllegalArgumentException if the query asks for a route or an exception
	 * class, and also for its absence
	 */
	public DeadLetterQuery {
		if (routeAbsent && filter.route() != null) {
			throw new IllegalArgumentException("Field 'route' contradicts 'without'; leave one out");
		}
		if (exceptionAbsent && exceptionClass != null) {
			throw new IllegalArgumentException("Field 'exceptionClass' contradicts 'without'; leave one out");
		}
	}

	/**
	 * Creates a query that selects the same dead letters as a filter.
	 * @param filter the filter
	 * @return a query without further conditions
	 */
	public static DeadLetterQuery of(DeadLetterFilter filter) {
		return new DeadLetterQuery(filter, null, false, false);
	}

	/**
	 * Narrows the query to one exception class.
	 * @param exceptionClass the full name of the exception's class
	 * @return a new query
	 */
	public DeadLetterQuery withExceptionClass(String exceptionClass) {
		return new DeadLetterQuery(this.filter, exceptionClass, this.routeAbsent, this.exceptionAbsent);
	}

	/**
	 * Narrows the query to the dead letters of one group.
	 * @param group a group in the summary of this query
	 * @return a new query that selects the dead letters that the group counts, and any
	 * that join the group later
	 */
	public DeadLetterQuery withGroup(DeadLetterGroup group) {
		return new DeadLetterQuery(
				new DeadLetterFilter(group.session(), group.route(), group.code(), this.filter.topicFilter(),
						this.filter.from(), this.filter.until()),
				group.exceptionClass(), group.route() == null, group.exceptionClass() == null);
	}

	DeadLetterQuery withFilter(DeadLetterFilter filter) {
		return new DeadLetterQuery(filter, this.exceptionClass, this.routeAbsent, this.exceptionAbsent);
	}

	/** Whether a record meets the conditions that the filter cannot express. */
	boolean matchesCause(DeadLetterMetadata metadata) {
		if (this.routeAbsent && metadata.route() != null) {
			return false;
		}
		if (this.exceptionAbsent) {
			return metadata.exceptionClass() == null;
		}
		return this.exceptionClass == null || this.exceptionClass.equals(metadata.exceptionClass());
	}

	/**
	 * Converts this query to an equivalent filter.
	 * @throws UnsupportedOperationException if it has conditions that a filter cannot
	 * express
	 */
	DeadLetterFilter asFilter() {
		if (!equals(of(this.filter))) {
			throw new UnsupportedOperationException("This MqttDeadLetters bean does not implement '"
					+ ((this.exceptionClass != null) ? "exceptionClass" : "without") + "' for runs");
		}
		return this.filter;
	}

}
