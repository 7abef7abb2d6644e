package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import org.jspecify.annotations.Nullable;

/**
 * Collects the durable publishes that a handler makes on its own thread, in case the
 * handler ignores their results. The handler's message must not be acknowledged until
 * each publish is stored, or the handler has seen its failure.
 * <p>
 * Also tells whether a failed publish, durable or not, counts as a loss. It is not a loss
 * if the route calls the handler again. Internal.
 */
public final class IgnoredPublishes {

	private static final ThreadLocal<IgnoredPublishes> CURRENT = ThreadLocal.withInitial(IgnoredPublishes::new);

	private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

	private boolean collecting;

	/**
	 * Completes once it is certain that the handler's call will not be repeated. Created
	 * by the call's first publish.
	 */
	private @Nullable CompletableFuture<Void> lastAttempt;

	private @Nullable List<DurablePublishFuture> publishes;

	/** Whether the publish under way is stored by the commit of a transaction. */
	private boolean joining;

	/** The collected publishes that are stored outside the handler's transaction. */
	private @Nullable List<DurablePublishFuture> independent;

	private IgnoredPublishes() {
	}

	/** Starts collecting on the calling thread. */
	public static IgnoredPublishes start() {
		IgnoredPublishes current = CURRENT.get();
		current.collecting = true;
		current.lastAttempt = null;
		return current;
	}

	/** Stops collecting, and returns the publishes, or {@code null} for none. */
	public @Nullable List<DurablePublishFuture> stop() {
		List<DurablePublishFuture> publishes = this.publishes;
		this.collecting = false;
		this.publishes = null;
		this.independent = null;
		return publishes;
	}

	/**
	 * After {@link #stop()}, returns the future to complete if the handler's call will
	 * not be repeated, or {@code null} if the handler has not published.
	 */
	public @Nullable CompletableFuture<Void> lastAttempt() {
		return this.lastAttempt;
	}

	/**
	 * Completes once nothing will repeat the publish that the calling thread is making:
	 * at once outside a handler, and never if the handler's call fails.
	 */
	static CompletableFuture<Void> unrepeated() {
		IgnoredPublishes current = CURRENT.get();
		if (!current.collecting) {
			return AT_ONCE;
		}
		if (current.lastAttempt == null) {
			current.lastAttempt = new CompletableFuture<>();
		}
		return current.lastAttempt;
	}

	/**
	 * Records that the calling handler's transaction has committed, so its publishes so
	 * far will not be repeated, whatever fails afterwards.
	 */
	public static void committed() {
		IgnoredPublishes current = CURRENT.get();
		CompletableFuture<Void> attempt = current.lastAttempt;
		// Later publishes need a new future: the committed transaction may only have
		// looked up de-duplication keys, with the handler still to run.
		current.lastAttempt = null;
		if (attempt != null) {
			attempt.complete(null);
		}
	}

	static void add(DurablePublishFuture publish) {
		IgnoredPublishes current = CURRENT.get();
		if (current.collecting) {
			if (current.publishes == null) {
				current.publishes = new ArrayList<>();
			}
			current.publishes.add(publish);
			if (!current.joining) {
				if (current.independent == null) {
					current.independent = new ArrayList<>();
				}
				current.independent.add(publish);
			}
		}
		current.joining = false;
	}

	/**
	 * Records that the calling thread's current publish has joined the thread's
	 * transaction.
	 */
	public static void joinsTransaction() {
		CURRENT.get().joining = true;
	}

	/**
	 * Forgets the calling handler's publishes, because its transaction has rolled back
	 * and its call will be repeated.
	 */
	public static void forgetRolledBack() {
		IgnoredPublishes current = CURRENT.get();
		current.publishes = null;
		current.independent = null;
		current.lastAttempt = null;
	}

	/**
	 * Waits until the calling handler's publishes outside its transaction are stored.
	 * This must precede the commit of the message's de-duplication key. After that commit
	 * a redelivery is skipped, so a lost publish would not be repeated.
	 * @throws Exception the failure of a publish that the handler has not seen
	 */
	public static void awaitIndependent() throws Exception {
		List<DurablePublishFuture> independent = CURRENT.get().independent;
		try {
			if (independent != null) {
				stored(independent).get();
			}
		}
		catch (ExecutionException ex) {
			// Unwrap NotStoredException, which is never retried: here the transaction
			// rolls back, so the handler can be retried.
			throw (ex.getCause() instanceof NotStoredException ignored && ignored.getCause() instanceof Exception cause)
					? cause : ex;
		}
	}

	/**
	 * Completes when each publish is stored, known to be rolled back, or has failed in a
	 * way that the handler has seen. Otherwise fails with a {@link NotStoredException}.
	 */
	public static CompletableFuture<Void> stored(List<DurablePublishFuture> publishes) {
		return CompletableFuture
			.allOf(publishes.stream().map((publish) -> publish.outcome.stored.exceptionally((failure) -> {
				if (publish.outcome.isFailureSeen() || (failure instanceof MqttPublishException ex
						&& ex.getKind() == MqttPublishException.Kind.ROLLED_BACK && !ex.isOutcomeUnknown())) {
					return null;
				}
				throw new NotStoredException(failure);
			})).toArray(CompletableFuture[]::new));
	}

	/**
	 * A handler has ignored that a durable publish could not be stored. Its message is
	 * not retried, because the handler itself has succeeded.
	 */
	public static final class NotStoredException extends RuntimeException {

		NotStoredException(Throwable cause) {
			super("The handler succeeded, but ignored a failed durable publish. To have it retried, return the "
					+ "result or publish inside the transaction. " + cause.getMessage(), cause);
		}

	}

}
