package io.gobridge.mqtt.replica;

import org.jspecify.annotations.Nullable;

/**
 * A lease as the database has it. It holds no time, so no clocks are compared.
 *
 * @param number rises with each tenure; 0 if there has been none
 * @param beat rises with each renewal
 * @param holder the leader, or {@code null} if the lease is free
 * @param imported the value of {@code store.import-from} whose import is complete
 */
public record LeaseRow(long number, long beat, @Nullable String holder, @Nullable String imported) {

	static final LeaseRow ABSENT = new LeaseRow(0, 0, null, null);

}
