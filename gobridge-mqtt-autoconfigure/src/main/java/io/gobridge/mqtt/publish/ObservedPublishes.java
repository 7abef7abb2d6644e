package io.gobridge.mqtt.publish;

import java.util.function.Supplier;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.ObservationView;
import io.micrometer.observation.transport.ReceiverContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes each publish, until its future completes, as a child of the caller's current
 * observation. A tracer adds its headers. Without a tracer, those of the message being
 * handled are passed on unchanged, so that a trace does not end at an application that
 * does not take part in it.
 */
final class ObservedPublishes implements PublishObservations {

	private static final Logger logger = LoggerFactory.getLogger(ObservedPublishes.class);

	private final ObservationRegistry registry;

	private final @Nullable MqttPublishObservationConvention convention;

	private final Supplier<CallerContext> callers;

	ObservedPublishes(ObservationRegistry registry, @Nullable MqttPublishObservationConvention convention) {
		this.registry = registry;
		this.convention = convention;
		this.callers = CallerContext.capturing(registry);
	}

	@Override
	public @Nullable PublishWatch begin(String session, String topic, PublishOptions options) {
		if (this.registry.isNoop()) {
			return NONE.begin(session, topic, options);
		}
		CallerContext caller = CallerContext.NONE;
		try {
			caller = this.callers.get();
			MqttPublishContext context = new MqttPublishContext(session, topic, options);
			Observation observation = Observation
				.createNotStarted(this.convention, MqttPublishObservationConvention.DEFAULT, () -> context,
						this.registry)
				.start();
			MqttDelivery handled = handled();
			if (handled != null && context.trace().isEmpty()) {
				context.trace().passOn(handled);
			}
			return new ObservedPublish(observation, context, caller, (handled != null) ? handled.payload().length : 0);
		}
		catch (RuntimeException ex) {
			logger.warn("A publish of session '{}' is not observed, because the observation could not be started",
					session, ex);
			return caller::run;
		}
	}

	/**
	 * The message being handled by the publishing thread, or {@code null}.
	 */
	private @Nullable MqttDelivery handled() {
		for (ObservationView view = this.registry.getCurrentObservation(); view != null; view = view.getContextView()
			.getParentObservation()) {
			if (view.getContextView() instanceof ReceiverContext<?> receiver
					&& receiver.getCarrier() instanceof MqttDelivery delivery) {
				return CallDelivery.originalOf(delivery);
			}
		}
		return null;
	}

}
