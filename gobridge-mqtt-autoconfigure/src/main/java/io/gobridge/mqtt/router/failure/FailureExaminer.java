package io.gobridge.mqtt.router.failure;

import java.util.EnumSet;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.MqttFailure;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.PayloadValidationException;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.UnreadableFailure;

/**
 * Finds out what a handler's exception means on one route, and asks the route's failure
 * handler. Both tasks run the application's code, so the caller must not hold a lock.
 */
public final class FailureExaminer {

	private final Route route;

	private final RouterSettings.Retry retry;

	private final RetryableFailures retryable;

	private final MqttFailureDecision end;

	private final FailureLog log;

	public FailureExaminer(Route route, RouterSettings settings, FailureLog log) {
		this.route = route;
		this.retry = settings.retry().with(route.definition().retry());
		this.retryable = new RetryableFailures(this.retry.notRetryable(), this.retry.retryable());
		OnFailure declared = route.definition().onFailure();
		this.end = switch ((declared != OnFailure.DEFAULT) ? declared : settings.onFailure()) {
			case DEFAULT, DEAD_LETTER -> MqttFailureDecision.DEAD_LETTER;
			case DROP -> MqttFailureDecision.DROP;
			case REDELIVER -> MqttFailureDecision.REDELIVER;
			case RETRY_LATER -> MqttFailureDecision.RETRY_LATER;
		};
		this.log = log;
	}

	public RouterSettings.Retry retry() {
		return this.retry;
	}

	/** Returns what becomes of a message after its last retry on this route. */
	public MqttFailureDecision end() {
		return this.end;
	}

	/**
	 * Classifies an exception, and returns the facts in a new set.
	 * @param requested the failure handler's answer. Unless it is {@code DEFAULT}, the
	 * verdict needs no facts, and the set is empty. A fact that the history counts would
	 * have to be set in that case too
	 */
	Set<Fact> factsOf(Throwable failure, MqttFailureDecision requested, boolean inOutage) {
		if (requested != MqttFailureDecision.DEFAULT) {
			return EnumSet.noneOf(Fact.class);
		}
		Set<Fact> facts = Fact.shownBy(failure);
		Fact.OUTAGE.addTo(facts, inOutage);
		boolean retryable = isRetryable(failure);
		Fact.RETRYABLE.addTo(facts, retryable);
		Fact.OWN_FAULT.addTo(facts, !retryable || DatabaseFailures.isConstraintViolation(failure)
				|| DatabaseFailures.causes(failure).stream().anyMatch(FailureExaminer::blamesMessage));
		return facts;
	}

	/** Whether the settings retry a first failure with this exception. */
	boolean retries(Throwable failure) {
		return this.retry.maxRetries() > 0 && isRetryable(failure);
	}

	private boolean isRetryable(Throwable failure) {
		return !(failure instanceof MqttDeduplicationException) && this.retryable.contains(failure);
	}

	private static boolean blamesMessage(Throwable failure) {
		return failure instanceof MqttConversionException || failure instanceof PayloadValidationException
				|| failure instanceof MqttDeduplicationException;
	}

	/**
	 * Asks the route's failure handler. Returns {@code DEFAULT} if the route has none, or
	 * if the failure handler throws or returns {@code null}.
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	MqttFailureDecision askFailureHandler(MqttDelivery delivery, Throwable failure, int attempt) {
		try {
			MqttFailureHandler handler = this.route.registration().failureHandler();
			if (handler == null) {
				return MqttFailureDecision.DEFAULT;
			}
			MqttFailureDecision decision = handler
				.handle(new MqttFailure(this.route.id(), CallDelivery.of(delivery), failure, attempt));
			if (decision != null) {
				return decision;
			}
			this.log.undecided(this.route, "returned null", null);
		}
		catch (Throwable ex) {
			this.log.undecided(this.route, "failed", UnreadableFailure.replace(ex));
		}
		return MqttFailureDecision.DEFAULT;
	}

}
