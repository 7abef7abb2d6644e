package io.gobridge.mqtt.integration;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.Election;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.util.function.SingletonSupplier;

/**
 * The lock of an exclusive session, as the leader initiator sees it: each {@code tryLock}
 * of the holder is a renewal. It adds what the initiator lacks. The lock is only unlocked
 * once the session has left its connection. A renewal that fails with an exception, and
 * not because another instance has the lock, is retried while the lock lives. A renewal
 * that comes too late is a loss, whatever the lock says: a reentrant lock may not have
 * asked the shared store. And a lost lock is released, or it would never be unlocked
 * again.
 * <p>
 * Used by a single thread, except for {@link #close()}.
 */
final class LeaderLock implements Lock {

	private static final Logger logger = LoggerFactory.getLogger(LeaderLock.class);

	private static final Duration RENEWAL = Duration.ofMillis(200);

	private final LockRegistry<?> registry;

	private final String key;

	/** Obtained on the initiator's thread, since the registry may block. */
	private final SingletonSupplier<Lock> lock;

	private final Duration timeToLive;

	private final SessionClock clock;

	private final Election.Candidate candidate;

	private @Nullable Tenure tenure;

	/**
	 * How often the initiator still has to unlock: once for the lock and once for each
	 * renewal.
	 */
	private int holds;

	private volatile boolean closed;

	/**
	 * Creates the lock.
	 * @param registry has the lock shared by all instances, which is reentrant
	 * @param timeToLive how long it lives without a renewal
	 */
	LeaderLock(LockRegistry<?> registry, String key, Duration timeToLive, SessionClock clock,
			Election.Candidate candidate) {
		this.registry = registry;
		this.key = key;
		this.lock = SingletonSupplier.of(() -> registry.obtain(key));
		this.timeToLive = timeToLive;
		this.clock = clock;
		this.candidate = candidate;
	}

	/**
	 * The session has no connection any more, and need not be asked to leave it.
	 */
	void close() {
		this.closed = true;
	}

	/**
	 * The tenure that began with the lock.
	 */
	Tenure tenure() {
		Tenure won = this.tenure;
		if (won == null) {
			throw new IllegalStateException("The lock is not held");
		}
		return won;
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		Duration wait = Duration.of(time, unit.toChronoUnit());
		Tenure held = this.tenure;
		boolean locked = (held != null) ? renew(held, wait) : win(wait);
		this.holds += locked ? 1 : 0;
		return locked;
	}

	private boolean win(Duration wait) throws InterruptedException {
		long asked = this.clock.nanoTime();
		try {
			if (!ask(wait)) {
				this.candidate.reachable(null);
				return false;
			}
		}
		catch (RuntimeException ex) {
			this.candidate.reachable(ex);
			throw ex;
		}
		this.candidate.reachable(null);
		this.tenure = new Tenure(this.clock::nanoTime, this.timeToLive, asked);
		return true;
	}

	private boolean renew(Tenure held, Duration wait) throws InterruptedException {
		long asked = this.clock.nanoTime();
		boolean renewed;
		try {
			renewed = extend(held, wait);
			this.candidate.reachable(null);
		}
		catch (RuntimeException ex) {
			this.candidate.reachable(ex);
			if (held.isValid()) {
				return true;
			}
			renewed = false;
		}
		if (renewed && held.isValid()) {
			held.extend(asked);
			return true;
		}
		held.end();
		this.candidate.lost();
		release();
		return false;
	}

	private boolean extend(Tenure held, Duration wait) throws InterruptedException {
		if (this.registry instanceof RenewableLockRegistry<?> renewable) {
			// Locking again would make a Redis registry start another renewal task.
			try {
				renewable.renewLock(this.key, this.timeToLive);
				return true;
			}
			catch (IllegalStateException ex) {
				logger.debug("The lock is no longer held by this instance", ex);
				return false;
			}
		}
		// ZooKeeper's lock refuses even its holder if the server outlasts the wait.
		boolean locked = ask((this.lock.obtain() instanceof DistributedLock) ? wait : held.left());
		if (locked) {
			// Keep a hold count of one, however often the lock is renewed.
			this.lock.obtain().unlock();
		}
		return locked;
	}

	private boolean ask(Duration wait) throws InterruptedException {
		try {
			return tryShared(wait);
		}
		catch (Error ex) {
			// The initiator survives exceptions only.
			throw new IllegalStateException("Failed to request the leader lock", ex);
		}
	}

	private boolean tryShared(Duration wait) throws InterruptedException {
		return (this.lock.obtain() instanceof DistributedLock distributed) ? distributed.tryLock(wait, this.timeToLive)
				: this.lock.obtain().tryLock(wait.toMillis(), TimeUnit.MILLISECONDS);
	}

	@Override
	public void unlock() {
		Tenure held = this.tenure;
		if (held == null || --this.holds > 0) {
			return;
		}
		// Stopping the initiator interrupts this thread, which database drivers may not
		// tolerate.
		boolean interrupted = Thread.interrupted();
		try {
			interrupted |= awaitLeft(held);
			if (this.tenure != null) {
				held.end();
				release();
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	/**
	 * Keeps the lock until the session has left its connection.
	 * @return whether the thread was interrupted
	 */
	private boolean awaitLeft(Tenure held) {
		boolean interrupted = false;
		CompletableFuture<Void> left = this.closed ? CompletableFuture.completedFuture(null) : this.candidate.leave();
		while (!left.isDone() && !this.closed && this.tenure != null) {
			try {
				left.get(RENEWAL.toMillis(), TimeUnit.MILLISECONDS);
			}
			catch (InterruptedException ex) {
				interrupted = true;
			}
			catch (ExecutionException ex) {
				logger.debug("The session could not leave its connection", ex);
			}
			catch (TimeoutException ex) {
				interrupted |= renewWhileLeaving(held);
			}
		}
		return interrupted;
	}

	private boolean renewWhileLeaving(Tenure held) {
		try {
			renew(held, RENEWAL);
			return false;
		}
		catch (InterruptedException ex) {
			return true;
		}
	}

	private void release() {
		this.tenure = null;
		this.holds = 0;
		try {
			this.lock.obtain().unlock();
		}
		catch (RuntimeException ex) {
			logger.debug("The lock could not be unlocked: it is lost, or will expire", ex);
		}
	}

	@Override
	public boolean tryLock() {
		throw new UnsupportedOperationException();
	}

	@Override
	public void lock() {
		throw new UnsupportedOperationException();
	}

	@Override
	public void lockInterruptibly() {
		throw new UnsupportedOperationException();
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException();
	}

}
