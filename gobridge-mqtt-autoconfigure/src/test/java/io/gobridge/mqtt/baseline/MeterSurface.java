package io.gobridge.mqtt.baseline;

import java.util.Set;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;

/**
 * Describes meters with their types, tags and names in Prometheus.
 */
final class MeterSurface {

	static final String PROMETHEUS = "prometheus ";

	/** Tags whose values depend on the application or on what has happened. */
	private static final Set<String> OPEN_TAGS = Set.of("session", "route", "reason.code", "error");

	private MeterSurface() {
	}

	static Surface of(MeterRegistry registry) {
		Surface surface = new Surface();
		for (Meter meter : registry.getMeters()) {
			Meter.Id id = meter.getId();
			if (id.getName().startsWith("gobridge.")) {
				surface.add(id.getName(), id.getType().name(), PROMETHEUS + prometheusName(id));
				id.getTags()
					.forEach((tag) -> surface.add(id.getName(),
							"tag " + tag.getKey() + (isOpen(tag) ? "" : "=" + tag.getValue())));
			}
		}
		return surface;
	}

	/** The session {@code @application} is the starter's name, on which alerts rely. */
	private static boolean isOpen(Tag tag) {
		return OPEN_TAGS.contains(tag.getKey()) && !tag.getValue().equals("@application");
	}

	private static String prometheusName(Meter.Id id) {
		String name = id.getName().replace('.', '_');
		String unit = (id.getBaseUnit() != null) ? "_" + id.getBaseUnit() : "";
		return name + (name.endsWith(unit) ? "" : unit) + ((id.getType() == Meter.Type.COUNTER) ? "_total" : "");
	}

}
