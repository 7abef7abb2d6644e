package io.gobridge.mqtt.replica;

import java.util.stream.Stream;

/**
 * What a leader's statements require of the lease.
 *
 * @param inbox which lease
 * @param number its number
 * @param holder tells two tenures apart that got one number, because a failover of the
 * database has lost the first
 */
record Fence(long inbox, long number, String holder) {

	/** The arguments of a statement that ends with {@link LeaseTable#HELD}. */
	Object[] arguments(Object... before) {
		return Stream
			.concat(Stream.of(before), Stream.of(this.inbox, this.number, LeaseTable.text("HOLDER", this.holder)))
			.toArray();
	}

}
