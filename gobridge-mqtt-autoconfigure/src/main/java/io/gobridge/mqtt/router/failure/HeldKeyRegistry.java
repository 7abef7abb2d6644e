package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import org.jspecify.annotations.Nullable;

/**
 * The held keys of one route, which the inbox bounds. Those that wait out an outage take
 * one place in the {@link ProbeScheduler} together, and keep the session degraded.
 */
final class HeldKeyRegistry implements ProbeScheduler.Waiter {

	private final Route route;

	private final Outages outages;

	private final ProbeScheduler scheduler;

	private final HandlerLife life;

	private final SessionClock clock;

	/** Guards all changes. Holds are resumed outside it. */
	private final Mutex lock = new Mutex();

	private final Map<String, KeyWait> waits = new ConcurrentHashMap<>();

	private final KeyProbeOrder order;

	/** Told of a key whose held message will have no outcome. */
	private final Consumer<String> voided;

	/** Every call and every success reads it, without the lock. */
	private volatile int outageWaits;

	private boolean scheduled;

	private ProbeScheduler.@Nullable Turn turn;

	HeldKeyRegistry(Route route, Outages outages, ProbeScheduler scheduler, HandlerLife life, SessionClock clock,
			Consumer<String> voided) {
		this.voided = voided;
		this.route = route;
		this.outages = outages;
		this.scheduler = scheduler;
		this.life = life;
		this.clock = clock;
		this.order = new KeyProbeOrder(clock::nanoTime);
	}

	/**
	 * Adds a wait, which replaces the key's last one.
	 * @param hold holds the message; under the lock, since the futures of a key may fail
	 * on several threads
	 * @param outage the failure to report if the wait is for an outage, if any
	 * @return the key's wait, which is an earlier one if it was held already, or
	 * {@code null} if the message cannot be held
	 */
	@Nullable KeyWait add(Supplier<@Nullable KeyWait> hold, @Nullable Throwable outage) {
		KeyWait added = this.lock.<@Nullable KeyWait>get(() -> {
			KeyWait wait = hold.get();
			return (wait != null) ? put(wait, outage) : null;
		});
		if (added != null && added.isForOutage()) {
			scheduleIfNeeded();
		}
		return added;
	}

	private KeyWait put(KeyWait wait, @Nullable Throwable outage) {
		KeyWait last = this.waits.get(wait.hold.key());
		if (last != null && last.hold == wait.hold) {
			return last;
		}
		wait.since = (last != null) ? last.since : this.clock.now();
		wait.begun = this.clock.nanoTime();
		this.waits.put(wait.hold.key(), wait);
		if (wait.isForOutage()) {
			beginOutageWait(wait, outage);
		}
		if (last != null) {
			forget(last);
		}
		wait.hold.whenVoid(() -> {
			this.lock.run(() -> remove(wait));
			this.voided.accept(wait.hold.key());
		});
		return wait;
	}

	private void beginOutageWait(KeyWait wait, @Nullable Throwable outage) {
		if (this.outageWaits == 0) {
			this.order.reset();
			this.outages.keysWait();
		}
		this.outageWaits++;
		this.order.add(wait);
		if (outage != null) {
			this.outages.reportKeys(outage, wait.cause == Cause.INFERRED_OUTAGE);
		}
	}

	private void remove(KeyWait wait) {
		if (this.waits.remove(wait.hold.key(), wait)) {
			forget(wait);
		}
	}

	private void forget(KeyWait wait) {
		if (wait.isForOutage()) {
			this.order.remove(wait);
			endProbe(wait);
			if (--this.outageWaits == 0) {
				this.outages.keysContinue();
			}
		}
	}

	private void endProbe(KeyWait wait) {
		if (this.order.isProbe(wait)) {
			this.order.probeEnded();
			endTurn();
		}
	}

	private void endTurn() {
		if (this.turn != null) {
			this.turn.end(false);
			this.turn = null;
		}
	}

	void resume(KeyWait wait) {
		this.lock.run(() -> {
			wait.resumed = true;
			this.order.remove(wait);
		});
		wait.hold.resume();
	}

	/**
	 * A key has succeeded, which may end the waits of others.
	 * @param inSlowBranch whether its branch had been found unavailable
	 */
	void succeeded(String key, boolean inSlowBranch) {
		if (this.outageWaits == 0) {
			ended(key);
			return;
		}
		this.lock.get(() -> {
			KeyWait wait = removeResumed(key);
			this.order.served(key);
			List<KeyWait> next = new ArrayList<>(inSlowBranch ? this.order.takeUntried() : List.of());
			next.addAll(this.order.succeeded(inSlowBranch || (wait != null && wait.cause == Cause.OUTAGE)));
			return next;
		}).forEach(this::resume);
	}

	/** Tries all keys that wait for an inferred outage. */
	void resumeInferred() {
		this.lock.get(this.order::takeInferred).forEach(this::resume);
	}

	/** A message of the key is done, or waits in place. */
	void ended(String key) {
		if (this.waits.containsKey(key)) {
			this.lock.run(() -> removeResumed(key));
		}
	}

	private @Nullable KeyWait removeResumed(String key) {
		KeyWait wait = this.waits.get(key);
		if (wait == null || !wait.resumed) {
			return null;
		}
		remove(wait);
		return wait;
	}

	boolean isProbe(String key) {
		KeyWait wait = this.waits.get(key);
		return wait != null && this.lock.get(() -> this.order.isProbe(wait));
	}

	/**
	 * Times the call of a probe without its wait in the lane.
	 * @return whether it is the probe
	 */
	boolean callBegins(String key) {
		boolean probe = isProbe(key);
		if (probe) {
			this.lock.run(this.order::probeBegins);
		}
		return probe;
	}

	/** Lets another key probe, although this one has no outcome yet. */
	void passTurn(String key) {
		this.lock.run(() -> {
			KeyWait wait = this.waits.get(key);
			if (wait != null) {
				endProbe(wait);
			}
		});
	}

	boolean hasOutage() {
		return this.outageWaits > 0;
	}

	int size() {
		return this.waits.size();
	}

	/** The keys that have waited longest. */
	List<HeldKey> describe(int limit) {
		return this.lock.get(() -> List.copyOf(this.waits.values()))
			.stream()
			.sorted(Comparator.comparing((KeyWait wait) -> wait.since).thenComparing((wait) -> wait.hold.key()))
			.limit(limit)
			.map(KeyWait::describe)
			.toList();
	}

	private void scheduleIfNeeded() {
		boolean needed = this.lock.get(() -> {
			boolean begins = !this.scheduled && hasOutage();
			this.scheduled |= begins;
			return begins;
		});
		if (needed) {
			this.scheduler.schedule(this, this.route.id(), Duration.ZERO);
		}
	}

	private boolean routeEnds() {
		return this.life.isStopping() || this.route.isRemoved();
	}

	@Override
	public boolean mustEnd() {
		return !hasOutage() || routeEnds();
	}

	@Override
	public boolean mayProbe() {
		return !this.route.lane(0).isPaused() && this.lock.get(() -> this.order.next() != null);
	}

	@Override
	public void resume(ProbeScheduler.Turn turn) {
		KeyWait probe = this.lock.<@Nullable KeyWait>get(() -> {
			this.scheduled = false;
			if (routeEnds()) {
				// The messages stay in the inbox.
				List.copyOf(this.waits.values()).forEach(this::remove);
			}
			KeyWait next = mayProbe() ? this.order.takeProbe() : null;
			if (next == null) {
				turn.end(false);
			}
			else {
				endTurn();
				this.turn = turn;
			}
			return next;
		});
		if (probe != null) {
			resume(probe);
		}
		scheduleIfNeeded();
	}

}
