package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.inbox.queue.FailoverBuffer;
import io.gobridge.mqtt.runtime.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * The location and the limits of an inbox.
 *
 * @param session the name of the session
 * @param directory holds the files of the inbox and nothing else
 * @param maxSize the bytes on disk at which the inbox accepts no more messages
 * @param memory the bytes that all readers together may hold in memory
 * @param frameLimit the maximum bytes of one write; this limit is lower while many
 * inboxes share the heap
 * @param sleeper sleeps between the retries of a failed read, during a start or an import
 * @param failover keeps the last stored messages in memory, if the inbox is in a database
 * @param damage receives the names of the files that are kept as evidence of damage
 * @param retention how long handled messages are kept, or {@code null} for not at all
 * @param ago tells the arrival time of a message of an age, for the retention
 */
public record InboxSettings(String session, Path directory, long maxSize, MemoryBudget memory, LongSupplier frameLimit,
		Consumer<Duration> sleeper, @Nullable FailoverBuffer failover, Consumer<List<String>> damage,
		@Nullable Duration retention, Function<Duration, Instant> ago) {

	/**
	 * Settings with a fixed memory limit, and with no failover buffer, damage listener or
	 * retention.
	 */
	public InboxSettings(String session, Path directory, long maxSize, long memory, Consumer<Duration> sleeper) {
		this(session, directory, maxSize, MemoryBudget.fixed(memory), () -> Long.MAX_VALUE, sleeper, null,
				(evidence) -> {
				}, null, (age) -> Instant.EPOCH);
	}

	/**
	 * Settings with a fixed memory limit, and with a sleeper that blocks the thread in
	 * real time.
	 */
	public InboxSettings(String session, Path directory, long maxSize, long memory) {
		this(session, directory, maxSize, memory, (time) -> LockSupport.parkNanos(time.toNanos()));
	}

}
