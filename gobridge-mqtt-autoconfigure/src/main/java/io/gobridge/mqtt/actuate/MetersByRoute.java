package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import org.jspecify.annotations.Nullable;

/**
 * The meters of all sessions and their routes in one registry, including the timers that
 * observations add to it. A registry can only be searched meter by meter, and has more
 * than a hundred thousand when there are thousands of routes.
 */
final class MetersByRoute {

	/** Follows a session's name in the timers of its connection for publishing. */
	private static final String PUBLISHING = "/publishing";

	private final MeterRegistry registry;

	/** By session and route. Each inner map is used only while its entry is locked. */
	private final Map<String, Map<Optional<String>, List<Meter>>> meters = new ConcurrentHashMap<>();

	private volatile boolean closed;

	/** Finds what the registry has, and what it gets from now on. */
	MetersByRoute(MeterRegistry registry) {
		this.registry = registry;
		registry.config().onMeterAdded(this::added).onMeterRemoved(this::removed);
		registry.getMeters().forEach(this::added);
	}

	MeterRegistry registry() {
		return this.registry;
	}

	/** Returns {@code null} for a meter that is not one of a session. */
	static @Nullable String session(Meter.Id id) {
		String name = id.getName().startsWith(MeterBinding.PREFIX) ? id.getTag(MeterBinding.SESSION) : null;
		return (name != null && name.endsWith(PUBLISHING)) ? name.substring(0, name.length() - PUBLISHING.length())
				: name;
	}

	private void added(Meter meter) {
		change(session(meter.getId()), meter.getId().getTag("route"), (known) -> {
			if (!known.contains(meter)) {
				known.add(meter);
			}
		});
	}

	private void removed(Meter meter) {
		change(session(meter.getId()), meter.getId().getTag("route"), (known) -> known.remove(meter));
	}

	private void change(@Nullable String session, @Nullable String route, Consumer<List<Meter>> change) {
		if (session == null || this.closed) {
			return;
		}
		this.meters.compute(session, (name, known) -> {
			Map<Optional<String>, List<Meter>> routes = (known != null) ? known : new HashMap<>();
			Optional<String> key = Optional.ofNullable(route);
			change.accept(routes.computeIfAbsent(key, (any) -> new ArrayList<>()));
			routes.remove(key, List.of());
			return routes.isEmpty() ? null : routes;
		});
	}

	/** Removes the meters of a route from the registry. */
	void remove(String session, String route) {
		List<Meter> gone = new ArrayList<>();
		change(session, route, gone::addAll);
		gone.forEach(this.registry::remove);
	}

	/** Removes the meters of a session and its routes from the registry. */
	void remove(String session) {
		Map<Optional<String>, List<Meter>> gone = this.meters.remove(session);
		if (gone != null) {
			gone.values().forEach((route) -> route.forEach(this.registry::remove));
		}
	}

	void removeSessions(Predicate<String> chosen) {
		this.meters.keySet().stream().filter(chosen).forEach(this::remove);
	}

	/** Stops following the registry, which may outlive the application. */
	void close() {
		this.closed = true;
		this.meters.clear();
	}

}
