package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import org.jspecify.annotations.Nullable;

/**
 * Collects the durable publishes that a handler makes on its own thread. Its message must
 * not be acknowledged before each is stored, or the handler has seen that it was not.
 * Also tells whether a failed publish of any kind is a loss: not if the route repeats the
 * call. Internal.
 */
public final class IgnoredPublishes {

	private static final ThreadLocal<IgnoredPublishes> CURRENT = ThreadLocal.withInitial(IgnoredPublishes::new);

	private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

	private boolean collecting;

	/** Completes when the call will not be repeated. Created by its first publish. */
	private @Nullable CompletableFuture<Void> lastAttempt;

	private @Nullable List<DurablePublishFuture> publishes;

	/** Whether the publish under way is stored by the commit of a transaction. */
	private boolean joining;

	/** Those of the publishes that do not wait for a commit. */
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
	 * Returns what the caller completes if the stopped call is not repeated, or
	 * {@code null} if it has not published.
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

	/** The calling handler's work so far has taken effect, whatever fails afterwards. */
	public static void committed() {
		IgnoredPublishes current = CURRENT.get();
		CompletableFuture<Void> attempt = current.lastAttempt;
		// Later publishes belong to other work: a lookup may commit ahead of the handler.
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

	/** The publish that the calling thread is making has joined its transaction. */
	public static void joinsTransaction() {
		CURRENT.get().joining = true;
	}

	/** The calling handler's transaction has rolled back, and its call is repeated. */
	public static void forgetRolledBack() {
		IgnoredPublishes current = CURRENT.get();
		current.publishes = null;
		current.independent = null;
		current.lastAttempt = null;
	}

	/**
	 * Waits for the calling handler's publishes that are stored outside its transaction.
	 * Once its key has committed, no redelivery would repeat a lost one.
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
			// Unwrapped, since the handler is rolled back and can be retried.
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

	/** Never retried, because the handler itself has succeeded. */
	public static final class NotStoredException extends RuntimeException {

		NotStoredException(Throwable cause) {
			super("The handler succeeded, but ignored a failed durable publish. To have it retried, return the "
					+ "result or publish inside the transaction. " + cause.getMessage(), cause);
		}

	}

}
