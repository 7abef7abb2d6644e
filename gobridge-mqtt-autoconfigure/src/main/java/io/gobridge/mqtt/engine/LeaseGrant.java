package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

import io.gobridge.mqtt.engine.election.RenewalReporter;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.volume.InboxVolume;
import org.jspecify.annotations.Nullable;

/**
 * A replica's right to run a session as its leader, with the inbox in the database. The
 * grant spans one or more tenures, each of which is one {@link Lease}. If the database
 * loses commits, the tenure ends, and a recovery takes the lease again and reopens the
 * inbox. Thread-safe.
 */
final class LeaseGrant implements Grant {

	/**
	 * Completes when the session has opened its stores and activated its routes. From
	 * then on, a stop hands the lease over in an orderly way.
	 */
	final CompletableFuture<Void> activation = new CompletableFuture<>();

	/** The lease as it was before this replica took it. */
	final LeaseRow before;

	final RenewalReporter renewalReporter;

	/** Whether the leader has freed the lease on purpose, and has not lost it. */
	volatile boolean handedOver;

	private final LeaseLeadership.Precondition precondition;

	private final Function<BooleanSupplier, @Nullable Lease> nextTenure;

	private final CompletableFuture<Void> ended = new CompletableFuture<>();

	private volatile Lease lease;

	/**
	 * Completes when the current tenure has ended. By then, {@link #isOver} tells whether
	 * the grant has ended too.
	 */
	private volatile CompletableFuture<Void> interrupted;

	/** Completes when the running or next recovery from lost commits ends. */
	private volatile CompletableFuture<Void> recovery = new CompletableFuture<>();

	/**
	 * The lease that was current when the last recovery ended, or the first lease if
	 * there has been no recovery.
	 */
	private volatile Lease recoveredWith;

	private @Nullable InboxVolume volume;

	/**
	 * Creates a grant for a lease that has just been taken.
	 * @param nextTenure takes the lease again for a recovery; its argument tells it when
	 * to give up
	 */
	LeaseGrant(Lease lease, LeaseRow before, LeaseLeadership.Precondition precondition, RenewalReporter renewalReporter,
			Function<BooleanSupplier, @Nullable Lease> nextTenure) {
		this.before = before;
		this.precondition = precondition;
		this.renewalReporter = renewalReporter;
		this.nextTenure = nextTenure;
		this.lease = lease;
		this.recoveredWith = lease;
		this.interrupted = watch(lease);
	}

	/** Returns the lease of the latest tenure. */
	Lease lease() {
		return this.lease;
	}

	boolean isLeading() {
		return this.activation.isDone();
	}

	private CompletableFuture<Void> watch(Lease tenure) {
		// The grant outlasts a tenure only if a leader has to recover from lost commits.
		// A replica that does not lead yet has acknowledged no message, so it can end its
		// grant and compete for the lease again.
		return tenure.ended().thenRun(() -> {
			if (!tenure.wentBack() || !isLeading()) {
				this.ended.complete(null);
			}
		});
	}

	@Override
	public void prepare() throws IOException {
		if (isLeading()) {
			takeAgain();
		}
		this.volume = InboxVolume.open(this.lease);
		if (!isLeading()) {
			this.precondition.fulfil(this.before, this.volume);
		}
	}

	private void takeAgain() {
		Lease next = this.nextTenure.apply(this::isOver);
		if (next != null) {
			this.lease = next;
			this.interrupted = watch(next);
		}
		if (next == null || isOver()) {
			release();
		}
	}

	@Override
	public void recovered() {
		// Set recoveredWith before replacing the future, so that whenWhole() never sees
		// the new future together with the old value.
		this.recoveredWith = this.lease;
		CompletableFuture<Void> done = this.recovery;
		this.recovery = new CompletableFuture<>();
		done.complete(null);
	}

	/** Completes when no recovery from lost commits is due or under way. */
	CompletableFuture<Void> whenWhole() {
		CompletableFuture<Void> next = this.recovery;
		Lease current = this.lease;
		return (isOver() || (current == this.recoveredWith && !current.wentBack()))
				? CompletableFuture.completedFuture(null) : next.thenCompose((none) -> whenWhole());
	}

	@Override
	public Path inbox(Path local) {
		return Objects.requireNonNull(this.volume).directory();
	}

	@Override
	public void activated() {
		this.activation.complete(null);
	}

	@Override
	public long tenure() {
		return isOver() ? 0 : this.lease.number();
	}

	@Override
	public boolean isOver() {
		return this.ended.isDone();
	}

	@Override
	public CompletableFuture<Void> ended() {
		return this.ended;
	}

	@Override
	public CompletableFuture<Void> interrupted() {
		if (this.lease.isOver()) {
			// Wait for the callback in watch(): the thread that has ended the lease may
			// not have run it yet.
			this.interrupted.join();
		}
		return this.interrupted;
	}

	@Override
	public void release() {
		this.ended.complete(null);
		this.lease.release();
	}

}
