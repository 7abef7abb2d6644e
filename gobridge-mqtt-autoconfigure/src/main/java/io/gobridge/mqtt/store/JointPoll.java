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

/**
 * Lets members that each ask a database the same at intervals share one statement. A
 * member gets the last answer if that is recent and new to it, and otherwise asks for
 * all. So the database is asked as often as by one member, and a lone member never gets
 * an old answer. Internal. Thread-safe.
 *
 * @param <M> the members
 * @param <A> the answer for all of them
 */
public final class JointPoll<M, A> {

	private final LongSupplier nanoTime;

	private final Set<M> members = new LinkedHashSet<>();

	/** Those to whom the last answer is new. */
	private final Set<M> untold = new HashSet<>();

	private @Nullable CompletableFuture<A> last;

	private long answeredAt;

	/** Creates it without members, on a monotonic clock. */
	public JointPoll(LongSupplier nanoTime) {
		this.nanoTime = nanoTime;
	}

	/**
	 * Returns the next answer for a member, which is one from now on.
	 * @param maxAge how old the answer may be; the member's interval
	 * @param question asks for these members, on the calling thread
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
		// In a stage, so that whatever it throws reaches all who wait.
		CompletableFuture.completedFuture(asked).thenCompose(question).whenComplete((result, failure) -> {
			synchronized (this) {
				this.answeredAt = this.nanoTime.getAsLong();
			}
			if (failure != null) {
				answer.completeExceptionally(failure);
			}
			else {
				answer.complete(result);
			}
		});
		return answer;
	}

	/** The next question includes it. */
	public synchronized void join(M member) {
		this.members.add(member);
	}

	/** Its next answer will be to a question that is asked after this. */
	public synchronized void leave(M member) {
		this.members.remove(member);
		this.untold.remove(member);
	}

}
