package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.inbox.queue.FailoverBuffer;
import io.gobridge.mqtt.runtime.MemoryBudget;
import org.jspecify.annotations.Nullable;

/**
 * Where an inbox is, and what it may use.
 *
 * @param session the name of the session
 * @param directory holds its files and nothing else
 * @param maxSize the bytes on disk at which it takes no more messages
 * @param window how many messages a route may have unsettled
 * @param memory the bytes that all readers together may hold in memory
 * @param frameLimit lowers the bytes of one commit, while many inboxes share the heap
 * @param sleeper lets time pass while a start or an import waits for unreadable bytes
 * @param failover keeps its last messages, if it is in a database
 * @param damage is told the names of all files that damage has left behind
 */
public record InboxSettings(String session, Path directory, long maxSize, int window, MemoryBudget memory,
		LongSupplier frameLimit, Consumer<Duration> sleeper, @Nullable FailoverBuffer failover,
		Consumer<List<String>> damage) {

	/** For an inbox that reports no losses. */
	public InboxSettings(String session, Path directory, long maxSize, int window, long memory,
			Consumer<Duration> sleeper) {
		this(session, directory, maxSize, window, MemoryBudget.fixed(memory), () -> Long.MAX_VALUE, sleeper, null,
				(evidence) -> {
				});
	}

	/** Waits in real time. */
	public InboxSettings(String session, Path directory, long maxSize, int window, long memory) {
		this(session, directory, maxSize, window, memory, (time) -> LockSupport.parkNanos(time.toNanos()));
	}

}
