package io.gobridge.mqtt.store;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.runtime.Futures;

/**
 * Lets several members, such as the outboxes of different sessions, poll a database with
 * one shared statement. A member gets the result of the last poll if that result is
 * recent and the member has not received it yet. Otherwise the member runs a new poll for
 * all members. So all members together poll about as often as one would, and a member
 * that is alone always gets a fresh result. Internal. Thread-safe.
 *
 * @param <M> the members
 * @param <A> the answer for all of them
 */
public final class JointPoll<M, A> {

	private final LongSupplier nanoTime;

	private final Set<M> members = new LinkedHashSet<>();

	/** The members that have not yet received the last answer. */
	private final Set<M> untold = new HashSet<>();

	private @Nullable CompletableFuture<A> last;

	private long answeredAt;

	/**
	 * Creates a poll without members.
	 * @param nanoTime a monotonic clock
	 */
	public JointPoll(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Returns the next answer for a member, and adds the member to the poll if necessary.
	 * @param maxAge how old the answer may be, which is the member's poll interval
	 * @param question polls the database for the given members; called on the calling
	 * thread
	 */
	public CompletableFuture<A> next(M member, Duration maxAge, Function<List<M>, CompletableFuture<A>> question) {
		CompletableFuture<A> answer = new CompletableFuture<>();
		List<M> asked;
		synchronized (this) {
			if (this.untold.remove(member) && this.last != null
					&& (!this.last.isDone() || this.nanoTime.getAsLong() - this.answeredAt < maxAge.toNanos())) {
				return this.last;
			}
			this.members.add(member);
			this.untold.addAll(this.members);
			this.untold.remove(member);
			this.last = answer;
			asked = List.copyOf(this.members);
		}
		// Poll inside a stage, so that a thrown exception also reaches all waiting
		// members.
		CompletableFuture.completedFuture(asked).thenCompose(question).whenComplete((result, failure) -> {
			synchronized (this) {
				this.answeredAt = this.nanoTime.getAsLong();
			}
			Futures.complete(answer, result, failure);
		});
		return answer;
	}

	/** Adds a member, so that the next poll includes it. */
	public synchronized void join(M member) {
		this.members.add(member);
	}

	/**
	 * Removes a member. If it asks again, it gets the answer of a poll that begins after
	 * this call.
	 */
	public synchronized void leave(M member) {
		this.members.remove(member);
		this.untold.remove(member);
	}

}
