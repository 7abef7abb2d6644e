package io.gobridge.mqtt.router;

import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.runtime.Futures;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes each attempt of a handler, from its start to the end of what it returned.
 * Whatever goes wrong with observing is logged and does not count as a failure of the
 * handler: a message must not become a dead letter because of what it carries for a
 * tracer.
 */
final class ObservedReceive implements ReceiveObservations {

	private static final Logger logger = LoggerFactory.getLogger(ObservedReceive.class);

	private final ObservationRegistry registry;

	private final @Nullable MqttReceiveObservationConvention convention;

	ObservedReceive(ObservationRegistry registry, @Nullable MqttReceiveObservationConvention convention) {
		this.registry = registry;
		this.convention = convention;
	}

	@Override
	public @Nullable CompletionStage<?> attempt(HandlerAttempt attempt) throws Exception {
		Observation observation = this.registry.isNoop() ? null : start(attempt);
		if (observation == null) {
			return attempt.attempt();
		}
		attempt.observed(observation);
		CompletionStage<?> stage;
		Observation.Scope scope = open(observation);
		DeliveryContext.open(attempt.named());
		try {
			stage = attempt.attempt();
		}
		catch (Throwable ex) {
			stop(observation, ex);
			throw ex;
		}
		finally {
			DeliveryContext.close();
			close(scope);
		}
		if (stage == null) {
			stop(observation, null);
			return null;
		}
		return stage
			.whenComplete((value, failure) -> stop(observation, (failure != null) ? Futures.unwrap(failure) : null));
	}

	private @Nullable Observation start(HandlerAttempt attempt) {
		try {
			return Observation
				.createNotStarted(this.convention, MqttReceiveObservationConvention.DEFAULT,
						() -> new MqttReceiveContext(attempt), this.registry)
				.start();
		}
		catch (RuntimeException ex) {
			logger.warn("A handler of route '{}' runs without an observation, as none could be started",
					attempt.routeId(), ex);
			return null;
		}
	}

	/**
	 * Makes an observation the current one of this thread.
	 * @return to be closed by {@link #close}, or {@code null} if that failed
	 */
	static Observation.@Nullable Scope open(Observation observation) {
		ObservationRegistry registry = observation.getObservationRegistry();
		Observation.@Nullable Scope before = registry.getCurrentObservationScope();
		try {
			return observation.openScope();
		}
		catch (RuntimeException ex) {
			// It is already current when the observation handlers are told.
			registry.setCurrentObservationScope(before);
			logger.warn("The observation of a handler could not be made the current one", ex);
			return null;
		}
	}

	static void close(Observation.@Nullable Scope scope) {
		if (scope == null) {
			return;
		}
		try {
			scope.close();
		}
		catch (RuntimeException ex) {
			logger.warn("The scope of an observation of a handler could not be closed", ex);
		}
	}

	private static void stop(Observation observation, @Nullable Throwable failure) {
		try {
			if (failure != null) {
				observation.error(failure);
			}
			observation.stop();
		}
		catch (RuntimeException ex) {
			logger.warn("An observation of a handler could not be ended", ex);
		}
	}

}
