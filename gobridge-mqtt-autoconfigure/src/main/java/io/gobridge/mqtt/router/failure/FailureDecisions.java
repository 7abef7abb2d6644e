package io.gobridge.mqtt.router.failure;

import java.util.function.UnaryOperator;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.MqttFailure;
import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.route.MqttFailureHandler;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.PayloadValidationException;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.UnreadableFailure;

/**
 * Decides what follows a failed attempt of one route: what the application's failure
 * handler says, otherwise what the settings say.
 */
public final class FailureDecisions {

	private final Route route;

	private final RouterSettings.Retry retry;

	private final RetryableFailures retryable;

	private final OnFailure onFailure;

	private final FailureLog log;

	public FailureDecisions(Route route, RouterSettings settings, FailureLog log) {
		this.route = route;
		this.retry = settings.retry().with(route.definition().retry());
		this.retryable = new RetryableFailures(this.retry.notRetryable(), this.retry.retryable());
		OnFailure declared = route.definition().onFailure();
		this.onFailure = (declared != OnFailure.DEFAULT) ? declared : settings.onFailure();
		this.log = log;
	}

	public RouterSettings.Retry retry() {
		return this.retry;
	}

	/**
	 * Decides about one failure.
	 * @param attempt the number of the attempt, from 1
	 * @param counted the same without the probes of an outage
	 * @param excused whether the failure is an outage that the route waits out
	 * @param review may change what the settings say, but not what the handler says
	 * @return {@link MqttFailureDecision#DEFAULT} only if the route is to wait
	 */
	@RunsOn(RunsOn.Kind.HANDLER)
	MqttFailureDecision decide(MqttDelivery delivery, Throwable failure, int attempt, int counted, boolean excused,
			UnaryOperator<MqttFailureDecision> review) {
		MqttFailureDecision decision = ask(delivery, failure, attempt);
		if (decision == MqttFailureDecision.DEFAULT) {
			return review.apply(excused ? decision : bySettings(failure, counted));
		}
		if (decision == MqttFailureDecision.RETRY && counted > this.retry.maxRetries()) {
			this.log.retriesUsedUp(this.route, this.retry.maxRetries(), end());
			return end();
		}
		return decision;
	}

	private MqttFailureDecision ask(MqttDelivery delivery, Throwable failure, int attempt) {
		try {
			MqttFailureHandler handler = this.route.registration().failureHandler();
			if (handler == null) {
				return MqttFailureDecision.DEFAULT;
			}
			MqttFailureDecision decision = handler.handle(new MqttFailure(this.route.id(), delivery, failure, attempt));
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

	/** Whether the settings retry a first failure. */
	boolean retries(Throwable failure) {
		return bySettings(failure, 1) == MqttFailureDecision.RETRY;
	}

	/** Whether a failure gets the route's retries, if it has any. */
	boolean isRetryable(Throwable failure) {
		return !(failure instanceof MqttDeduplicationException) && this.retryable.contains(failure);
	}

	/** Whether anything but the message itself may have caused a failure. */
	boolean mayBeOutage(Throwable failure) {
		return isRetryable(failure) && !DatabaseFailures.isConstraintViolation(failure)
				&& DatabaseFailures.causes(failure).stream().noneMatch(FailureDecisions::blamesMessage);
	}

	private static boolean blamesMessage(Throwable failure) {
		return failure instanceof MqttConversionException || failure instanceof PayloadValidationException
				|| failure instanceof MqttDeduplicationException;
	}

	private MqttFailureDecision bySettings(Throwable failure, int attempt) {
		if (failure instanceof MqttDeduplicationException) {
			return MqttFailureDecision.DEAD_LETTER;
		}
		boolean retryable = this.retryable.contains(failure);
		if (retryable && attempt <= this.retry.maxRetries()) {
			return MqttFailureDecision.RETRY;
		}
		// What cannot be handled now cannot be handled later either.
		return (this.onFailure == OnFailure.RETRY_LATER && !retryable) ? MqttFailureDecision.DEAD_LETTER : end();
	}

	/** What follows the last retry. */
	public MqttFailureDecision end() {
		return switch (this.onFailure) {
			case DEFAULT, DEAD_LETTER -> MqttFailureDecision.DEAD_LETTER;
			case DROP -> MqttFailureDecision.DROP;
			case REDELIVER -> MqttFailureDecision.REDELIVER;
			case RETRY_LATER -> MqttFailureDecision.RETRY_LATER;
		};
	}

}
