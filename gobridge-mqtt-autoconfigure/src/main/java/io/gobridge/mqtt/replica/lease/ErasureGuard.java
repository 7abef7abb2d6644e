package io.gobridge.mqtt.replica.lease;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.SessionClock;

import org.jspecify.annotations.Nullable;

/**
 * Keeps a replica with an outdated answer of the topology providers from bringing an
 * erased session back. An erasure and a database failover can both make the lease's row
 * vanish, and only a fresh answer tells them apart. Thread-safe.
 */
public final class ErasureGuard {

	private static final CompletableFuture<Boolean> PROVIDED = CompletableFuture.completedFuture(true);

	private final SessionClock clock;

	private volatile Supplier<CompletableFuture<Boolean>> question = () -> PROVIDED;

	/** The lease number of the row that has raised the present doubt. */
	private @Nullable Long doubted;

	private volatile CompletableFuture<Boolean> answer = PROVIDED;

	/** The answer for which the session's first row waits. */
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

	/** Whether the session may be erased, so that it must not lead or publish. */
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
	 * Whether this replica may write the lease or its broker row now. Without a lease,
	 * that needs a fresh answer too, since a replica can miss a whole tenure and erasure.
	 * @param wanted whether it is about to write. If not, an unused answer is dropped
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
