package io.gobridge.mqtt.deadletter;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.gobridge.mqtt.deadletter.RedriveResult.Outcome;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * Redrives dead letters, never the same one twice at a time, and deletes those that were
 * handled.
 */
final class DeadLetterRedriver {

	private final Map<String, Redrive> redrives;

	/** The routes that match a topic, as session names by route id. */
	private final Function<String, Map<String, String>> routes;

	private final Executor threads;

	/** Two operators at the same time would cause it to be handled twice. */
	private final Set<String> running = ConcurrentHashMap.newKeySet();

	/**
	 * Creates it.
	 * @param redrives gives a dead letter to its route, by the name of the session
	 * @param threads run what blocks on the stores
	 */
	DeadLetterRedriver(Map<String, Redrive> redrives, Function<String, Map<String, String>> routes, Executor threads) {
		this.routes = routes;
		this.redrives = Map.copyOf(redrives);
		this.threads = threads;
	}

	/**
	 * Completes when the handler has finished, never exceptionally.
	 */
	CompletableFuture<RedriveResult> redrive(DeadLetterCatalog.Found found, @Nullable String targetRoute) {
		DeadLetter deadLetter = found.deadLetter();
		if (targetRoute == null) {
			return deliver(found, deadLetter);
		}
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT) {
			return refused(deadLetter.id(), "It is outbound: redrive it without a targetRoute");
		}
		String topic = deadLetter.metadata().topic();
		String session = this.routes.apply(topic).get(targetRoute);
		return (session != null) ? deliver(found, deadLetter.reassign(session, targetRoute))
				: refused(deadLetter.id(), "Route '" + targetRoute + "' does not exist or does not match topic '"
						+ LogText.escaped(topic) + "'" + remedy(deadLetter));
	}

	private CompletableFuture<RedriveResult> deliver(DeadLetterCatalog.Found found, DeadLetter deadLetter) {
		String id = deadLetter.id();
		String session = deadLetter.metadata().session();
		// One that was ended is named after the one that it belonged to.
		int slash = session.indexOf('/');
		Redrive redrive = this.redrives.get((slash > 0) ? session.substring(0, slash) : session);
		if (redrive == null) {
			return refused(id, "There is no session '" + session + "' in this application" + remedy(deadLetter));
		}
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT
				&& deadLetter.metadata().code() == DeadLetterCode.CONVERSION_FAILED) {
			return refused(id,
					"It only describes a reply that could not be built. Publish a corrected one, then delete it");
		}
		if (deadLetter.isCut()) {
			return refused(id, "Only " + deadLetter.delivery().payload().length + " of "
					+ deadLetter.metadata().payloadSize() + " bytes of its payload were kept");
		}
		if (!this.running.add(id)) {
			return refused(id, "It is being redriven");
		}
		return begin(redrive, deadLetter)
			.handleAsync((handled, thrown) -> (thrown != null) ? failed(deadLetter, thrown) : delete(found),
					this.threads)
			// The executor rejects tasks when the application ends.
			.exceptionally((ex) -> notDeleted(id, ex))
			.whenComplete((result, ex) -> this.running.remove(id));
	}

	private static CompletableFuture<Void> begin(Redrive redrive, DeadLetter deadLetter) {
		try {
			return redrive.redrive(deadLetter);
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private static CompletableFuture<RedriveResult> refused(String id, String message) {
		return CompletableFuture.completedFuture(new RedriveResult(id, Outcome.FAILED, message, null));
	}

	private String remedy(DeadLetter deadLetter) {
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT) {
			return ". If the session was renamed, set its store.import-from";
		}
		Set<String> candidates = new TreeSet<>(this.routes.apply(deadLetter.metadata().topic()).keySet());
		return candidates.isEmpty() ? "" : ". Candidates for targetRoute: " + candidates;
	}

	private RedriveResult failed(DeadLetter deadLetter, Throwable thrown) {
		String id = deadLetter.id();
		Throwable failure = Futures.unwrap(thrown);
		if (failure instanceof RedriveException ex && ex.reason() != RedriveException.Reason.REJECTED) {
			String remedy = (ex.reason() == RedriveException.Reason.NO_ROUTE) ? remedy(deadLetter) : "";
			return new RedriveResult(id, Outcome.FAILED, ex.getMessage() + remedy, null);
		}
		if (failure instanceof NotHandledException step) {
			return new RedriveResult(id, Outcome.FAILED, step.getMessage(), step.getCause());
		}
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT) {
			return new RedriveResult(id, Outcome.FAILED, "It could not be published", failure);
		}
		return new RedriveResult(id, Outcome.FAILED,
				(failure instanceof RedriveException) ? "The handler rejected it" : "The handler failed", failure);
	}

	private static RedriveResult delete(DeadLetterCatalog.Found found) {
		String id = found.deadLetter().id();
		try {
			found.store().delete(id);
			return new RedriveResult(id, Outcome.HANDLED, null, null);
		}
		catch (StoreException ex) {
			return notDeleted(id, ex);
		}
	}

	private static RedriveResult notDeleted(String id, Throwable ex) {
		return new RedriveResult(id, Outcome.NOT_DELETED, "It was handled, but cannot be deleted: " + ex.getMessage(),
				null);
	}

}
