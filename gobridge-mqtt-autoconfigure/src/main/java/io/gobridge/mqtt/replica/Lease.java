package io.gobridge.mqtt.replica;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One tenure of a replica as the leader. A thread renews it several times a second. While
 * that fails the lease <i>lapses</i>, which only pauses the tenure. It is over when
 * another replica has taken the lease, or this one gives it up. Safe for any thread.
 */
public final class Lease {

	/** How long the standbys wait for a renewal. */
	public static final Duration DURATION = Duration.ofSeconds(3);

	/** The pause between two renewals, and before a failed statement is repeated. */
	static final Duration BEAT = Duration.ofMillis(250);

	private static final Logger logger = LoggerFactory.getLogger(Lease.class);

	/** Less than the duration, since the clocks of two machines run apart. */
	private static final long TRUSTED_NANOS = DURATION.toNanos() * 3 / 4;

	/** A standby has taken a free lease by then, if there is one. */
	private static final int LOOKS_FOR_SUCCESSOR = 10;

	final DataSource source;

	final ReplicaIdentity identity;

	final Fence fence;

	final SessionClock clock;

	/** Why a statement of the inbox is being repeated. */
	volatile @Nullable String obstacle;

	private final Consumer<@Nullable SQLException> renewals;

	private final CountDownLatch over = new CountDownLatch(1);

	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	private final CompletableFuture<Boolean> succeeded = new CompletableFuture<>();

	/** Just before the request for the last successful renewal. */
	private volatile long askedAt;

	/** Nothing renews it: that is what {@link #begin} adds. */
	Lease(DataSource source, ReplicaIdentity identity, Fence fence, SessionClock clock, long askedAt,
			Consumer<@Nullable SQLException> renewals) {
		this.source = source;
		this.identity = identity;
		this.fence = fence;
		this.clock = clock;
		this.askedAt = askedAt;
		this.renewals = renewals;
	}

	static Lease begin(DataSource source, ReplicaIdentity identity, Fence fence, SessionClock clock, long askedAt,
			Consumer<@Nullable SQLException> renewals) {
		Lease lease = new Lease(source, identity, fence, clock, askedAt, renewals);
		Threads.daemon("gobridge-mqtt-lease", null, lease::keep).start();
		return lease;
	}

	/** For reading an inbox without its lease. The first attempt to write ends it. */
	static Lease onlooker(DataSource source, ReplicaIdentity identity) {
		return new Lease(source, identity, new Fence(identity.inbox(), 0, ""), SessionClock.SYSTEM, 0, (failure) -> {
		});
	}

	boolean isOnlooker() {
		return number() == 0;
	}

	public long number() {
		return this.fence.number();
	}

	/** Whether it was renewed so recently that no other replica can have taken it. */
	public boolean isConfirmed() {
		return !isOver() && this.clock.nanoTime() - this.askedAt < TRUSTED_NANOS;
	}

	/** Why a statement of its inbox is being repeated, or {@code null}. */
	public @Nullable String obstacle() {
		return this.obstacle;
	}

	public boolean isOver() {
		return this.over.getCount() == 0;
	}

	/** Fails if the tenure is over. */
	public void checkTenure() throws IOException {
		if (isOver()) {
			throw new IOException("this replica no longer has the lease");
		}
	}

	/** Completes when the tenure is over, on the thread that finds that out. */
	public CompletableFuture<Void> ended() {
		return this.ended;
	}

	/**
	 * Ends the tenure at once, and frees the lease unless another replica has it.
	 * @return completes with whether a successor is to be expected
	 */
	public CompletableFuture<Boolean> release() {
		this.over.countDown();
		this.ended.complete(null);
		return this.succeeded;
	}

	/** Waits for some time, or until the tenure is over. Keeps an interrupt. */
	public void pause(Duration time) {
		boolean interrupted = Thread.interrupted();
		try {
			this.clock.await(this.over, time);
		}
		catch (InterruptedException ex) {
			interrupted = true;
		}
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	private void keep() {
		try (LeaseTable table = new LeaseTable(this.source, this.identity)) {
			while (!isOver()) {
				renew(table);
				pause(BEAT);
			}
			table.release(this.fence);
			this.succeeded.complete(awaitSuccessor(table));
		}
		catch (SQLException ex) {
			logger.debug("The lease could not be freed, so it runs out", ex);
		}
		finally {
			// The others may well reach the database.
			release().complete(true);
		}
	}

	private void renew(LeaseTable table) {
		long now = this.clock.nanoTime();
		try {
			if (table.renew(this.fence)) {
				this.askedAt = now;
				this.renewals.accept(null);
			}
			else {
				release();
			}
		}
		catch (SQLException ex) {
			if (!isConfirmed() && !isOver()) {
				this.renewals.accept(ex);
			}
		}
	}

	private boolean awaitSuccessor(LeaseTable table) throws SQLException {
		for (int look = 0; look < LOOKS_FOR_SUCCESSOR; look++) {
			if (table.read().holder() != null) {
				return true;
			}
			LockSupport.parkNanos(this.clock.realTime(LeaseCandidate.LOOK_INTERVAL).toNanos());
		}
		return false;
	}

}
