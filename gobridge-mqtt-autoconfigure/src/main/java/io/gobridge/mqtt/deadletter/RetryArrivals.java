package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Caches when the messages in a retry store were received. That time can only be found by
 * reading and decoding a whole message. With this cache, each message is read only once.
 */
final class RetryArrivals {

	private volatile Map<String, Instant> known = Map.of();

	/**
	 * Returns the earliest time at which any of the stored retries was received.
	 * @param ids the identifiers of all stored retries
	 * @param content reads the encoded retry with an identifier; its result is empty if
	 * the retry has been removed
	 */
	Optional<Instant> oldest(List<String> ids, Function<String, Optional<byte[]>> content) {
		Map<String, Instant> arrivals = new HashMap<>();
		for (String id : ids) {
			Optional.ofNullable(this.known.get(id))
				.or(() -> content.apply(id).map((bytes) -> DeadLetterCodec.decode(id, bytes).metadata().receivedAt()))
				.ifPresent((arrival) -> arrivals.put(id, arrival));
		}
		this.known = arrivals;
		return arrivals.values().stream().min(Comparator.naturalOrder());
	}

}
