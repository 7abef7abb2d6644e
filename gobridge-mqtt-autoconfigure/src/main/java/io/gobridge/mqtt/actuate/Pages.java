package io.gobridge.mqtt.actuate;

import org.jspecify.annotations.Nullable;

/** Parses the paging parameters of the endpoints' listings. */
final class Pages {

	static final int MAX_LIMIT = 1000;

	private static final int DEFAULT_LIMIT = 100;

	private Pages() {
	}

	/**
	 * Reads the field {@code limit}.
	 * @throws IllegalArgumentException if it is out of range
	 */
	static int size(@Nullable Integer limit) {
		if (limit != null && (limit < 1 || limit > MAX_LIMIT)) {
			throw new IllegalArgumentException("Field 'limit' is " + limit + "; it may be 1 to " + MAX_LIMIT);
		}
		return (limit != null) ? limit : DEFAULT_LIMIT;
	}

	/**
	 * Reads the field {@code after} of a listing of messages.
	 * @throws IllegalArgumentException if the value is not a message id
	 */
	static long messageId(String after) {
		if (!after.matches("\\d{1,18}")) {
			throw new IllegalArgumentException(
					"Field 'after' must be the id of a message, such as the 'next' of a page");
		}
		return Long.parseLong(after);
	}

}
