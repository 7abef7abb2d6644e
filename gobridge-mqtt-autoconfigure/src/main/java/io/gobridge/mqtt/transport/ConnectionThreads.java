package io.gobridge.mqtt.transport;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerConnection;
import org.jspecify.annotations.Nullable;

/**
 * Starts and bounds the threads of one session's connections. A thread that hangs in a
 * name lookup or in the application's code outlives its connection, and each further
 * attempt would leave another. Thread-safe.
 */
final class ConnectionThreads {

	/** Attempts wait while this many ended connections still have a thread. */
	static final int MAX_HANGING = 3;

	private final String prefix;

	private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

	private final Map<Thread, BrokerConnection> running = new HashMap<>();

	private final Map<BrokerConnection, Runnable> waiting = new LinkedHashMap<>();

	ConnectionThreads(String prefix) {
		this.prefix = prefix;
	}

	/** Starts an attempt's first thread once the bound allows it, unless it has ended. */
	synchronized void startReader(BrokerConnection connection, Runnable task) {
		this.waiting.put(connection, task);
		admit();
	}

	/** Whether the bound keeps this attempt from starting. */
	synchronized boolean isHeldBack(BrokerConnection connection) {
		return isFull() && !this.running.containsValue(connection);
	}

	private boolean isFull() {
		return this.running.values().stream().filter(BrokerConnection::isOver).distinct().count() >= MAX_HANGING;
	}

	/** Starts a further thread of a connection that has its reader. */
	synchronized Thread start(BrokerConnection connection, String role, Runnable task) {
		Thread thread = Threads.daemon(this.prefix + "-" + role, this.loader, () -> {
			try {
				task.run();
			}
			finally {
				leave();
			}
		});
		Threads.start(thread);
		this.running.put(thread, connection);
		return thread;
	}

	private synchronized void leave() {
		this.running.remove(Thread.currentThread());
		admit();
	}

	private void admit() {
		this.waiting.keySet().removeIf(BrokerConnection::isOver);
		if (!isFull()) {
			for (BrokerConnection connection : List.copyOf(this.waiting.keySet())) {
				start(connection, "reader", Objects.requireNonNull(this.waiting.remove(connection)));
			}
		}
	}

}
