package io.gobridge.mqtt.deadletter;

import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;

import io.gobridge.mqtt.deadletter.Redrive.Role;
import io.gobridge.mqtt.deadletter.RedriveResult.Outcome;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Redrives dead letters, never the same one twice at a time, deletes those that were
 * handled, and notes the failure on the others.
 */
final class DeadLetterRedriver {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterRedriver.class);

	private final SessionSet<RedriveTarget> sessions;

	/** The routes that match a topic, as session names by route id. */
	private final Function<String, Map<String, String>> routes;

	private final Executor threads;

	private final InstantSource clock;

	/** Two operators at the same time would cause it to be handled twice. */
	private final Set<String> running = ConcurrentHashMap.newKeySet();

	private final Map<DeadLetterStore, GroupedDeletions> deletions = new ConcurrentHashMap<>();

	/**
	 * Creates it.
	 * @param threads run what blocks on the stores
	 */
	DeadLetterRedriver(SessionSet<RedriveTarget> sessions, Function<String, Map<String, String>> routes,
			Executor threads, InstantSource clock) {
		this.routes = routes;
		this.sessions = sessions;
		this.threads = threads;
		this.clock = clock;
	}

	/**
	 * Redrives one.
	 * @param correction replaces its payload, or {@code null}
	 * @return completes when the handler has finished, never exceptionally
	 * @throws IllegalArgumentException if the correction is too large
	 */
	CompletableFuture<RedriveResult> redrive(DeadLetterCatalog.Found found, @Nullable String targetRoute,
			@Nullable Correction correction) {
		String id = found.deadLetter().id();
		StandbyException standby = standby(found.deadLetter().metadata(), targetRoute);
		if (standby != null) {
			return CompletableFuture
				.completedFuture(new RedriveResult(id, Outcome.FAILED, standby.getMessage(), standby));
		}
		if (!this.running.add(id)) {
			return refused(id, "It is being redriven").thenApply(Attempt::result);
		}
		try {
			return dispatch(found.deadLetter(), targetRoute, correction)
				.thenCompose((attempt) -> settleAsync(found, attempt, correction != null).whenComplete((result, ex) -> {
					this.running.remove(id);
					if (attempt.thrown() instanceof AbandonedRedriveException abandonment) {
						awaitLateEnd(found, abandonment, correction != null);
					}
				}))
				.whenComplete((result, ex) -> {
					if (ex != null) {
						this.running.remove(id);
					}
				});
		}
		catch (RuntimeException ex) {
			this.running.remove(id);
			throw ex;
		}
	}

	/** Why only another instance can redrive a dead letter, or {@code null}. */
	private @Nullable StandbyException standby(DeadLetterMetadata metadata, @Nullable String targetRoute) {
		String session = sessionFor(metadata, targetRoute);
		Redrive redrive = redriveOf(session);
		if (redrive == null || (metadata.direction() == DeadLetterDirection.OUT && redrive.hasOwnConnection())) {
			return null;
		}
		Role role = redrive.role();
		return (role == Role.STANDBY || role == Role.FOLLOWER) ? new StandbyException(session, role == Role.FOLLOWER)
				: null;
	}

	/**
	 * Why a paused route would refuse a dead letter now. Only the instance that runs a
	 * session knows its pauses.
	 */
	Optional<RedriveException> pausedRefusal(DeadLetterMetadata metadata, @Nullable String targetRoute) {
		Redrive redrive = redriveOf(sessionFor(metadata, targetRoute));
		if (redrive == null || metadata.direction() == DeadLetterDirection.OUT
				|| standby(metadata, targetRoute) != null) {
			return Optional.empty();
		}
		return redrive.pausedRefusal(metadata.topic(), (targetRoute != null) ? targetRoute : metadata.route());
	}

	/** See {@link Redrive#window}. */
	int window(DeadLetterMetadata metadata, @Nullable String targetRoute) {
		Redrive redrive = redriveOf(sessionFor(metadata, targetRoute));
		return (redrive == null || metadata.direction() == DeadLetterDirection.OUT) ? Redrive.LEAST_WINDOW
				: redrive.window(metadata.topic(), (targetRoute != null) ? targetRoute : metadata.route());
	}

	private @Nullable Redrive redriveOf(String session) {
		RedriveTarget target = this.sessions.find(session);
		return (target != null) ? target.redrive() : null;
	}

	private String sessionFor(DeadLetterMetadata metadata, @Nullable String targetRoute) {
		String own = SessionSettings.configured(metadata.session());
		return (targetRoute != null) ? this.routes.apply(metadata.topic()).getOrDefault(targetRoute, own) : own;
	}

	boolean hasRole(Role role) {
		return this.sessions.all().stream().anyMatch((target) -> target.redrive().role() == role);
	}

	/**
	 * Whether this replica's run needs no hold on the stores, since its leases keep
	 * others away. The leader of the first session takes what belongs to no leader.
	 * @param selected the only session of the run, if it names one
	 */
	boolean takesOnlyOwnSessions(@Nullable String selected) {
		Redrive only = (selected != null) ? redriveOf(SessionSettings.configured(selected)) : null;
		return hasRole(Role.LEADER) && (only == null || isReplica(only.role()))
				&& this.sessions.all()
					.stream()
					.sorted(Comparator.comparing(RedriveTarget::provided).thenComparing(RedriveTarget::session))
					.map((target) -> target.redrive().role())
					.filter(DeadLetterRedriver::isReplica)
					.findFirst()
					.equals(Optional.of(Role.FOLLOWER));
	}

	private static boolean isReplica(Role role) {
		return role == Role.LEADER || role == Role.FOLLOWER;
	}

	/**
	 * Selects the dead letters that a run on this instance takes. The leaders of other
	 * sessions take theirs.
	 * @param holdsStores whether no other instance takes those of the remaining sessions
	 */
	Predicate<DeadLetterMetadata> share(@Nullable String targetRoute, boolean holdsStores) {
		// As they are now: a run that loses a session has to fail, not to complete.
		Map<String, Role> roles = new HashMap<>();
		this.sessions.all().forEach((target) -> roles.put(target.session(), target.redrive().role()));
		return (metadata) -> switch (roles.getOrDefault(sessionFor(metadata, targetRoute), Role.ACTIVE)) {
			case LEADER -> true;
			case FOLLOWER -> false;
			case ACTIVE -> holdsStores;
			case STANDBY -> holdsStores && standby(metadata, targetRoute) == null;
		};
	}

	boolean isRunning(String id) {
		return this.running.contains(id);
	}

	/** Gives up the redrive of a dead letter, in whichever session has it. */
	void abandon(String id) {
		this.sessions.all().forEach((target) -> target.redrive().abandon(id));
	}

	/** Only after the abandonment was noted, which the end of the call replaces. */
	private void awaitLateEnd(DeadLetterCatalog.Found found, AbandonedRedriveException abandonment, boolean corrected) {
		abandonment.kept().complete(null);
		abandonment.lateEnd()
			.thenAcceptAsync((text) -> record(found,
					new RedriveResult(found.deadLetter().id(), Outcome.FAILED, text, null), corrected), this.threads);
	}

	private CompletableFuture<Attempt> dispatch(DeadLetter deadLetter, @Nullable String targetRoute,
			@Nullable Correction correction) {
		if (targetRoute == null) {
			return deliver(deadLetter, correction);
		}
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT) {
			return refused(deadLetter.id(), "It is outbound: redrive it without a targetRoute");
		}
		String topic = deadLetter.metadata().topic();
		String session = this.routes.apply(topic).get(targetRoute);
		return (session != null) ? deliver(deadLetter.reassign(session, targetRoute), correction)
				: refused(deadLetter.id(), "Route '" + targetRoute + "' does not exist or does not match topic '"
						+ LogText.escaped(topic) + "'" + remedy(deadLetter));
	}

	private CompletableFuture<Attempt> deliver(DeadLetter deadLetter, @Nullable Correction correction) {
		String id = deadLetter.id();
		String session = deadLetter.metadata().session();
		Redrive redrive = redriveOf(SessionSettings.configured(session));
		if (redrive == null) {
			return refused(id, "There is no session '" + session + "' in this application" + remedy(deadLetter));
		}
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT
				&& deadLetter.metadata().code() == DeadLetterCode.CONVERSION_FAILED) {
			return refused(id,
					"It only describes a reply that could not be built. Publish a corrected one, then delete it");
		}
		if (correction == null && deadLetter.isCut()) {
			return refused(id, "Only " + deadLetter.delivery().payload().length + " of "
					+ deadLetter.metadata().payloadSize() + " bytes of its payload were kept" + fetchAgain(deadLetter));
		}
		if (correction != null && correction.payload().length > redrive.maxPayloadSize()) {
			throw new IllegalArgumentException(
					"Field 'payload' has " + correction.payload().length + " bytes, but session '" + session
							+ "' takes " + redrive.maxPayloadSize() + " at most (session.max-payload-size)");
		}
		return begin(redrive, deadLetter, correction).handle(
				(handled, thrown) -> (thrown != null) ? new Attempt(failed(deadLetter, thrown), Futures.unwrap(thrown))
						: new Attempt(new RedriveResult(id, Outcome.HANDLED, null, null), null));
	}

	/**
	 * Whatever its RETAIN flag: a broker clears that on a retained message that it
	 * forwards at once.
	 */
	private String fetchAgain(DeadLetter deadLetter) {
		DeadLetterMetadata metadata = deadLetter.metadata();
		if (metadata.direction() != DeadLetterDirection.IN || metadata.code() != DeadLetterCode.OVER_LIMIT) {
			return "";
		}
		Set<String> routes = this.routes.apply(metadata.topic()).keySet();
		return ". Raise session.max-payload-size, and have it sent again. If it is retained, gobridge.mqtt.routes["
				+ ((routes.size() == 1) ? routes.iterator().next() : "<id>")
				+ "].retain-handling=send fetches it again";
	}

	/** Deletes the record or notes the failure, off the handler's thread. */
	private CompletableFuture<RedriveResult> settleAsync(DeadLetterCatalog.Found found, Attempt attempt,
			boolean corrected) {
		RedriveResult result = attempt.result();
		if (attempt.thrown() instanceof RedriveException ex && (ex.reason() == RedriveException.Reason.STILL_RUNNING
				|| ex.reason() == RedriveException.Reason.PAUSED)) {
			// As a note, the refusal would outlast the call or the pause, and might hide
			// how the last real attempt ended.
			return CompletableFuture.completedFuture(result);
		}
		if (result.outcome() == Outcome.HANDLED) {
			return this.deletions.computeIfAbsent(found.store(), (store) -> new GroupedDeletions(store, this.threads))
				.delete(result.id())
				.handle((none, ex) -> (ex != null) ? notDeleted(result.id(), ex) : result);
		}
		return CompletableFuture.completedFuture(result)
			.thenApplyAsync((same) -> record(found, result, corrected), this.threads)
			// The executor rejects tasks when the application ends.
			.exceptionally((ex) -> result);
	}

	private RedriveResult record(DeadLetterCatalog.Found found, RedriveResult result, boolean corrected) {
		Throwable failure = result.failure();
		String message = result.message() + (corrected ? " (with a corrected payload)" : "");
		FailedRedrive redrive = new FailedRedrive(this.clock.instant(), message, null, null, false);
		if (failure != null) {
			redrive = new FailedRedrive(redrive.at(), message, failure.getClass().getName(), failure.getMessage(),
					ValueFreeText.isMarked(failure));
		}
		try {
			found.store().recordRedrive(result.id(), redrive);
		}
		catch (RuntimeException ex) {
			// A custom store's exception may quote the handler's.
			logger.warn("The failed redrive of {} could not be recorded: {}", found.deadLetter(),
					(ex instanceof StoreException) ? ex.getMessage() : ex.getClass().getName());
		}
		return result;
	}

	private static CompletableFuture<Void> begin(Redrive redrive, DeadLetter deadLetter,
			@Nullable Correction correction) {
		try {
			return (correction != null) ? redrive.redrive(deadLetter.corrected(correction), deadLetter)
					: redrive.redrive(deadLetter);
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
	}

	private static CompletableFuture<Attempt> refused(String id, String message) {
		return CompletableFuture
			.completedFuture(new Attempt(new RedriveResult(id, Outcome.FAILED, message, null), null));
	}

	private String remedy(DeadLetter deadLetter) {
		if (deadLetter.metadata().direction() == DeadLetterDirection.OUT) {
			return ". If the session was renamed, set its store.import-from";
		}
		String own = SessionSettings.configured(deadLetter.metadata().session());
		Set<String> candidates = new TreeSet<>();
		this.routes.apply(deadLetter.metadata().topic()).forEach((route, session) -> {
			RedriveTarget target = this.sessions.find(session);
			if (session.equals(own) ? !route.equals(deadLetter.metadata().route())
					: (target == null || !target.provided())) {
				candidates.add(route);
			}
		});
		return candidates.isEmpty() ? "" : ". Candidates for targetRoute: " + candidates;
	}

	private RedriveResult failed(DeadLetter deadLetter, Throwable thrown) {
		String id = deadLetter.id();
		Throwable failure = Futures.unwrap(thrown);
		if (failure instanceof RedriveException ex && ex.reason() != RedriveException.Reason.REJECTED) {
			String remedy = (ex.reason() == RedriveException.Reason.NO_ROUTE) ? remedy(deadLetter) : "";
			return new RedriveResult(id, Outcome.FAILED, ex.getMessage() + remedy, null);
		}
		if (failure instanceof UnnotedRedriveException) {
			return new RedriveResult(id, Outcome.NOT_DELETED, failure.getMessage(), null);
		}
		if (failure instanceof AbandonedRedriveException) {
			return new RedriveResult(id, Outcome.FAILED, failure.getMessage(), null);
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

	private static RedriveResult notDeleted(String id, Throwable ex) {
		return new RedriveResult(id, Outcome.NOT_DELETED, "It was handled, but cannot be deleted: " + ex.getMessage(),
				null);
	}

	/** What came of a redrive, and what its session has failed it with. */
	private record Attempt(RedriveResult result, @Nullable Throwable thrown) {
	}

}
