package io.gobridge.mqtt.transport;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerConnection;
import org.jspecify.annotations.Nullable;

/**
 * Starts the threads of one session's connections, and limits how many hanging threads
 * pile up. Thread-safe.
 * <p>
 * A thread that hangs in a name lookup or in the application's code outlives its
 * connection, and each further attempt could add another. The attempts cannot simply wait
 * for those threads, since the threads may never return. Instead, once
 * {@link #MAX_HANGING} is reached, an attempt gets a thread only if its number is a power
 * of two: 8, 16, 32 and so on. The numbering restarts whenever the last thread of any
 * connection ends.
 */
final class ConnectionThreads {

	/** Attempts are limited while this many ended connections still have a thread. */
	static final int MAX_HANGING = 4;

	private final String prefix;

	private final Executor readers;

	private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

	/** The connections that have threads, with one entry for each thread. */
	private final List<BrokerConnection> running = new ArrayList<>();

	private final Map<BrokerConnection, Runnable> waiting = new LinkedHashMap<>();

	/**
	 * The number of connection attempts since a connection's last thread most recently
	 * ended.
	 */
	private long attempts;

	ConnectionThreads(String prefix, Executor readers) {
		this.prefix = prefix;
		this.readers = readers;
	}

	/**
	 * Starts the reader of a connection attempt as soon as the limit allows it. If the
	 * attempt ends before that, no thread is started.
	 */
	synchronized void startReader(BrokerConnection connection, Runnable task) {
		this.attempts++;
		this.waiting.put(connection, task);
		admit();
	}

	/** Whether the limit keeps this attempt from starting. */
	synchronized boolean isHeldBack(BrokerConnection connection) {
		return isLimited() && !this.running.contains(connection);
	}

	private boolean isLimited() {
		return Long.bitCount(this.attempts) > 1
				&& this.running.stream().filter(BrokerConnection::isOver).distinct().count() >= MAX_HANGING;
	}

	/**
	 * Starts another thread, such as the writer, for a connection whose reader has been
	 * started.
	 */
	synchronized Thread start(BrokerConnection connection, String role, Runnable task) {
		Thread thread = Threads.daemon(this.prefix, null, () -> run(connection, role, task));
		Threads.start(thread);
		this.running.add(connection);
		return thread;
	}

	private void run(BrokerConnection connection, String role, Runnable task) {
		try {
			Thread.currentThread().setName(this.prefix + "-" + role);
			Thread.currentThread().setContextClassLoader(this.loader);
			task.run();
		}
		finally {
			leave(connection);
		}
	}

	private synchronized void leave(BrokerConnection connection) {
		this.running.remove(connection);
		if (!this.running.contains(connection)) {
			this.attempts = 0;
			admit();
		}
	}

	private void admit() {
		this.waiting.keySet().removeIf(BrokerConnection::isOver);
		if (!isLimited()) {
			for (BrokerConnection connection : List.copyOf(this.waiting.keySet())) {
				Runnable task = Objects.requireNonNull(this.waiting.remove(connection));
				this.readers.execute(() -> run(connection, "reader", task));
				this.running.add(connection);
			}
		}
	}

}
