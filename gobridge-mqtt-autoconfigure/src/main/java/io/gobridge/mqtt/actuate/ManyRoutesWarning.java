package io.gobridge.mqtt.actuate;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once when so many routes have meters that scrapes become large. Thread-safe. */
final class ManyRoutesWarning {

	private static final Logger logger = LoggerFactory.getLogger(MqttMeters.class);

	private static final int MOST_ROUTES = 1000;

	/**
	 * The meter that is used to count the routes. Each route has exactly one meter of
	 * this name, unless route meters are disabled.
	 */
	private static final String COUNTED = MeterBinding.PREFIX + "route.silence";

	private final AtomicBoolean done = new AtomicBoolean();

	/** Counts the routes that get meters in this registry from now on. */
	void watch(MeterRegistry registry) {
		if (registry instanceof CompositeMeterRegistry composite) {
			// Watch the member registries instead. Spring Boot applies meter filters only
			// to the members, so the composite also contains the meters that the user has
			// disabled.
			composite.getRegistries().forEach(this::watch);
			return;
		}
		AtomicInteger routes = new AtomicInteger();
		registry.config()
			.onMeterAdded((meter) -> count(meter, routes, 1))
			.onMeterRemoved((meter) -> count(meter, routes, -1));
	}

	private void count(Meter meter, AtomicInteger routes, int change) {
		if (meter.getId().getName().equals(COUNTED) && routes.addAndGet(change) > MOST_ROUTES
				&& !this.done.getAndSet(true)) {
			logger.warn("More than {} routes have meters, which take heap and make each scrape large. Set "
					+ "management.metrics.enable.gobridge.mqtt.route=false, or use fewer routes with wildcards. "
					+ "docs/observability.md#meters", MOST_ROUTES);
		}
	}

	/**
	 * Prevents any later warning, since a registry may outlive the application and keep
	 * calling the listeners.
	 */
	void close() {
		this.done.set(true);
	}

}
