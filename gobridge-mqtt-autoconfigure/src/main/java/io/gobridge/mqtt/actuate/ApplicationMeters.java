package io.gobridge.mqtt.actuate;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * Reports the problems that belong to no session. They use the gauge
 * {@code session.degradations}, like the problems of a session, so that the same alerts
 * fire for both.
 */
public final class ApplicationMeters implements MeterBinder, AutoCloseable {

	private final ApplicationParts application;

	private final List<Runnable> removals = new CopyOnWriteArrayList<>();

	public ApplicationMeters(ApplicationParts application) {
		this.application = application;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		for (Degradation.Reason reason : Degradation.Reason.values()) {
			this.application.onceShown(() -> bind(registry, reason));
		}
	}

	private void bind(MeterRegistry registry, Degradation.Reason reason) {
		Gauge gauge = Gauge
			.builder(MeterBinding.PREFIX + "session.degradations",
					() -> this.application.problems().stream().filter((any) -> any.kind().reason() == reason).count())
			.baseUnit("degradations")
			.description(SessionMeters.DEGRADATIONS)
			.tags(MeterBinding.SESSION, Degradations.APPLICATION, "reason", reason.tag())
			.register(registry);
		this.removals.add(() -> registry.remove(gauge));
	}

	/** Removes the gauges, since a registry may outlive the application. */
	@Override
	public void close() {
		this.removals.forEach(Runnable::run);
	}

}
