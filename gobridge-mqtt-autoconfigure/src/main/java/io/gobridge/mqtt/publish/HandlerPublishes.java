package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import org.jspecify.annotations.Nullable;

/**
 * Collects the durable publishes that a handler makes on its own thread, in case the
 * handler ignores their results. The handler's message must not be acknowledged until
 * each publish is stored, or the handler has seen its failure. Its other publishes go to
 * the call's {@link IgnoredPublishes}.
 * <p>
 * Also tells whether a failed publish, durable or not, counts as a loss. It is not a loss
 * if the route calls the handler again, because the handler then repeats the publish.
 * Internal.
 */
public final class HandlerPublishes {

	private static final ThreadLocal<HandlerPublishes> CURRENT = ThreadLocal.withInitial(HandlerPublishes::new);

	private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

	private boolean collecting;

	/**
	 * Completes once it is certain that the handler's call will not be repeated. It is
	 * {@code null} until the call's first publish.
	 */
	private @Nullable CompletableFuture<Void> lastAttempt;

	private @Nullable List<DurablePublishFuture> publishes;

	/**
	 * Whether the publish that is being made has joined a transaction, and so is stored
	 * when that transaction commits.
	 */
	private boolean joining;

	/** The collected publishes that are stored outside the handler's transaction. */
	private @Nullable List<DurablePublishFuture> independent;

	private @Nullable IgnoredPublishes ignored;

	private HandlerPublishes() {
	}

	/**
	 * Starts collecting on the calling thread.
	 * @param ignored if given, the publishes that are not durable are collected too
	 */
	public static HandlerPublishes start(@Nullable IgnoredPublishes ignored) {
		HandlerPublishes current = CURRENT.get();
		current.collecting = true;
		current.ignored = ignored;
		current.lastAttempt = null;
		return current;
	}

	/** Stops collecting, and returns the publishes, or {@code null} for none. */
	public @Nullable List<DurablePublishFuture> stop() {
		List<DurablePublishFuture> publishes = this.publishes;
		this.collecting = false;
		this.ignored = null;
		this.publishes = null;
		this.independent = null;
		return publishes;
	}

	/**
	 * Returns a future that the caller must complete once the handler's call is certain
	 * not to be repeated, or {@code null} if the handler has not published. Call this
	 * after {@link #stop()}.
	 */
	public @Nullable CompletableFuture<Void> lastAttempt() {
		return this.lastAttempt;
	}

	/**
	 * Returns a future that completes once it is certain that no retry of a handler will
	 * repeat the calling thread's current publish. Outside a handler, the future is
	 * already complete. If the handler's call fails, it never completes.
	 */
	static CompletableFuture<Void> unrepeated() {
		HandlerPublishes current = CURRENT.get();
		if (!current.collecting) {
			return AT_ONCE;
		}
		if (current.lastAttempt == null) {
			current.lastAttempt = new CompletableFuture<>();
		}
		return current.lastAttempt;
	}

	/**
	 * Records that the calling handler's transaction has committed. The publishes that
	 * the handler has made so far will not be repeated, even if something fails
	 * afterwards.
	 */
	public static void committed() {
		HandlerPublishes current = CURRENT.get();
		CompletableFuture<Void> attempt = current.lastAttempt;
		// Later publishes need a new future: the committed transaction may only have
		// looked up de-duplication keys, with the handler still to run.
		current.lastAttempt = null;
		if (current.ignored != null) {
			current.ignored.keep();
		}
		if (attempt != null) {
			attempt.complete(null);
		}
	}

	/** Whether the calling thread is in a handler whose route takes care of publishes. */
	static boolean isCollecting() {
		return CURRENT.get().ignored != null;
	}

	static void add(IgnoredPublish publish) {
		Objects.requireNonNull(CURRENT.get().ignored).add(publish);
	}

	static void add(DurablePublishFuture publish) {
		HandlerPublishes current = CURRENT.get();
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
		HandlerPublishes current = CURRENT.get();
		current.publishes = null;
		current.independent = null;
		current.lastAttempt = null;
		if (current.ignored != null) {
			current.ignored.forget();
		}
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
			// Throw the cause, because a route never retries a NotStoredException. A
			// retry is safe here, since the handler's transaction rolls back.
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
	 * Signals that a durable publish could not be stored, and that the handler has
	 * ignored this failure. The incoming message is not retried, because the handler
	 * itself has succeeded.
	 */
	public static final class NotStoredException extends RuntimeException {

		NotStoredException(Throwable cause) {
			super("The handler succeeded, but ignored a failed durable publish. To have it retried, return the "
					+ "result or publish inside the transaction. " + cause.getMessage(), cause);
		}

	}

}
