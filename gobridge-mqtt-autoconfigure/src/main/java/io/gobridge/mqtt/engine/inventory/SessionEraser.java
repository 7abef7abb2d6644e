package io.gobridge.mqtt.engine.inventory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.gobridge.mqtt.engine.ProvidedSessions;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs each {@link Erasure} once no instance uses its session any more. One thread runs
 * all erasures, and is free for others while an erasure waits. Thread-safe.
 */
final class SessionEraser implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	private static final Duration PAUSE = Lease.RENEWAL_INTERVAL;

	/**
	 * The longest time that an erasure allows for other instances to ask their providers,
	 * and so to learn that the session is removed.
	 */
	private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(1);

	private final StoreInventory inventory;

	private final ProvidedSessions sessions;

	private final Consumer<Erasure> deletion;

	private final SessionClock clock;

	/**
	 * How long an erasure waits for the session's leader to stop and for its leases to
	 * run out, before the erasure fails.
	 */
	private final Duration patience;

	private final Executor thread = Threads.pool(1, Duration.ofSeconds(1),
			(task) -> Threads.detached("gobridge-mqtt-erasure", null, task));

	private final Map<String, Request> requests = new ConcurrentHashMap<>();

	/**
	 * The erasures that have deleted their records, and wait for the compaction. Only for
	 * the erasures' thread.
	 */
	private final List<Request> deleted = new ArrayList<>();

	private volatile boolean closed;

	SessionEraser(StoreInventory inventory, ProvidedSessions sessions, Consumer<Erasure> deletion,
			Duration refreshInterval, SessionClock clock) {
		this.inventory = inventory;
		this.sessions = sessions;
		this.deletion = deletion;
		this.clock = clock;
		this.patience = Collections.min(List.of(refreshInterval, LONGEST_INTERVAL))
			.plus(inventory.provided().settings().session().drainTimeout())
			.plus(Tenure.STORE_LEASE.multipliedBy(2));
	}

	/**
	 * Begins an erasure, or returns the future of the session's erasure that is already
	 * under way.
	 */
	CompletableFuture<Void> erase(String session) {
		return this.requests.computeIfAbsent(session, (absent) -> {
			Request request = new Request(session);
			this.thread.execute(request::proceed);
			return request;
		}).result;
	}

	boolean isErasing(String session) {
		return this.requests.containsKey(session);
	}

	/**
	 * Queues a compaction behind the erasures that are ready to run, so that they all
	 * share it.
	 */
	private void compactSoon(Request request) {
		// A later call of erase() may have new records to delete, so it must not join
		// this request.
		this.requests.remove(request.session);
		this.deleted.add(request);
		this.thread.execute(this::compact);
	}

	private void compact() {
		List<Request> waiting = List.copyOf(this.deleted);
		this.deleted.clear();
		try {
			if (!waiting.isEmpty() && this.inventory.hasProvidedInboxes(this.inventory.providedDirectory())) {
				Futures.join(this.inventory.provided().directory().store().compact());
			}
			for (Request request : waiting) {
				logger.info("Session '{}' is erased", request.session);
				request.end(null);
			}
		}
		catch (RuntimeException | Error ex) {
			waiting.forEach((request) -> request.end(Futures.unwrap(ex)));
		}
	}

	@Override
	public void close() {
		this.closed = true;
	}

	private final class Request {

		private final CompletableFuture<Void> result = new CompletableFuture<>();

		private final String session;

		private @Nullable Erasure erasure;

		private int pauses;

		/**
		 * The number of consecutive attempts in which this erasure has held the leases.
		 */
		private int held;

		Request(String session) {
			this.session = session;
		}

		void proceed() {
			try {
				if (SessionEraser.this.closed) {
					throw refusal("the application has stopped. Call erase() again");
				}
				if (SessionEraser.this.sessions.whileRemoved(this.session, this::attempt)) {
					compactSoon(this);
				}
				else {
					pause();
				}
			}
			catch (RuntimeException | Error ex) {
				end(Futures.unwrap(ex));
			}
		}

		private boolean attempt() {
			StoreInventory inventory = SessionEraser.this.inventory;
			if (this.erasure == null) {
				this.erasure = new Erasure(inventory, this.session, SessionEraser.this.clock);
			}
			try {
				this.held = this.erasure.hold() ? this.held + 1 : 0;
				if (this.held > this.erasure.noticePauses()) {
					SessionEraser.this.deletion.accept(this.erasure);
					return true;
				}
			}
			catch (StoreException | CompletionException ex) {
				if (!(Futures.unwrap(ex) instanceof StoreException failure)
						|| failure.getKind() != StoreException.Kind.IN_USE) {
					throw ex;
				}
				this.held = 0;
			}
			return false;
		}

		/**
		 * Schedules the next attempt, or fails the erasure if it has waited too long. The
		 * wait is measured in pauses and not by the clock, so that the time that the
		 * shared thread spends on other erasures does not count.
		 */
		private void pause() {
			if (PAUSE.multipliedBy(++this.pauses).compareTo(SessionEraser.this.patience) > 0 && this.held == 0) {
				throw refusal("an instance still runs it, or has the store directory, after "
						+ LogText.duration(SessionEraser.this.patience)
						+ ". Check that the providers of all instances answer without it, and call erase() again");
			}
			CompletableFuture
				.delayedExecutor(SessionEraser.this.clock.realTime(PAUSE).toNanos(), TimeUnit.NANOSECONDS,
						SessionEraser.this.thread)
				.execute(this::proceed);
		}

		private IllegalStateException refusal(String reason) {
			return ProvidedSessions.notErasable(this.session, reason);
		}

		private void end(@Nullable Throwable failure) {
			SessionEraser.this.requests.remove(this.session, this);
			CallerThreads.SINGLE_USE.execute(() -> Futures.complete(this.result, null, failure));
		}

	}

}
