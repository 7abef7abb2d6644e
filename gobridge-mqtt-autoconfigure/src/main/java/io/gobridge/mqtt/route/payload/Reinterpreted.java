package io.gobridge.mqtt.route.payload;

import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * A converted payload that Jackson alone would have read differently. Stored
 * de-duplication keys are made from Jackson's readings, so these stay available.
 *
 * @param value what the handler gets
 * @param forKey reads the payload with its times as Jackson reads them
 * @param forAlias reads it with exact member names too. Returns {@code null} if that
 * makes no difference, or fails
 */
public record Reinterpreted(Object value, Supplier<@Nullable Object> forKey, Supplier<@Nullable Object> forAlias) {

	/** Returns what the handler gets for the result of a conversion. */
	public static @Nullable Object unwrap(@Nullable Object converted) {
		return (converted instanceof Reinterpreted reinterpreted) ? reinterpreted.value : converted;
	}

}
