package io.gobridge.mqtt.replica.lease;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.SessionClock;

import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica from recreating a provided session that has been erased. The replica
 * may not know of the removal yet, if its last answer from the topology providers is
 * outdated. The lease's row can vanish through an erasure or through a database failover.
 * To tell which has happened, the guard asks the providers again whether they still have
 * the session. Thread-safe.
 */
public final class ErasureGuard {

	private static final CompletableFuture<Boolean> PROVIDED = CompletableFuture.completedFuture(true);

	private final SessionClock clock;

	private volatile Supplier<CompletableFuture<Boolean>> question = () -> PROVIDED;

	/**
	 * The lease number at which the guard last asked the providers, because the lease's
	 * row was missing or held by an erasure. {@code null} if the row was a normal lease
	 * when it was last seen.
	 */
	private @Nullable Long doubted;

	private volatile CompletableFuture<Boolean> answer = PROVIDED;

	/**
	 * The providers' answer that must arrive before this replica creates the session's
	 * first row.
	 */
	private @Nullable CompletableFuture<Boolean> beforeCreation;

	private volatile long answeredAt;

	ErasureGuard(SessionClock clock) {
		this.clock = clock;
	}

	/**
	 * Makes this the guard of a provided session. Other sessions cannot be erased.
	 * @param question asks the providers whether they still have the session
	 */
	public void askWith(Supplier<CompletableFuture<Boolean>> question) {
		this.question = question;
	}

	/** Whether the session may have been erased. If so, it must not lead or publish. */
	public boolean isInDoubt() {
		return !this.answer.getNow(false);
	}

	/**
	 * Examines the row of a lease that this replica has seen before.
	 * @return completes with whether the session still exists
	 */
	synchronized CompletableFuture<Boolean> saw(LeaseRow row) {
		String holder = row.holder();
		if (!LeaseRow.ABSENT.equals(row) && (holder == null || !holder.startsWith(ErasureLease.HOLDER_PREFIX))) {
			this.doubted = null;
			this.answer = PROVIDED;
		}
		else if (!Objects.equals(this.doubted, row.number())) {
			this.doubted = row.number();
			this.answer = this.question.get();
		}
		return this.answer;
	}

	/**
	 * Whether this replica may write the session's lease or {@link BrokerRow} now. If the
	 * lease has no row, the providers must first confirm that the session still exists:
	 * another replica may have led the session and then erased it, before this replica
	 * ever saw a row.
	 * @param wanted whether this replica is about to write. If not, an unused answer of
	 * the providers is dropped
	 */
	public synchronized boolean allowsWrite(LeaseRow row, boolean wanted) {
		if (!wanted || !LeaseRow.ABSENT.equals(row)) {
			this.beforeCreation = null;
			return wanted;
		}
		CompletableFuture<Boolean> asked = Objects.requireNonNullElseGet(this.beforeCreation,
				() -> this.question.get().whenComplete((provided, failure) -> this.answeredAt = this.clock.nanoTime()));
		boolean provided = asked.getNow(false);
		this.beforeCreation = provided ? null : asked;
		return provided && this.clock.nanoTime() - this.answeredAt < this.clock.leaseTime(Lease.DURATION).toNanos();
	}

}
