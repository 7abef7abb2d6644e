package io.gobridge.mqtt.actuate;

import java.util.function.ToDoubleFunction;

import io.gobridge.mqtt.runtime.TagValue;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/**
 * Registers meters of one session in one registry.
 */
final class MeterBinding {

	static final String PREFIX = "gobridge.mqtt.";

	static final String SESSION = "session";

	private final MeterRegistry registry;

	private final MqttSessionParts parts;

	private final Tags tags;

	MeterBinding(MeterRegistry registry, MqttSessionParts parts) {
		this.registry = registry;
		this.parts = parts;
		this.tags = Tags.of(SESSION, parts.name());
	}

	MqttSessionParts parts() {
		return this.parts;
	}

	/** An enum constant as a tag value. */
	static String tag(Enum<?> value) {
		return TagValue.of(value.name());
	}

	/** Thousands of routes have the same meters, and need not have a name each. */
	private static String name(String name) {
		return (PREFIX + name).intern();
	}

	/**
	 * Registers a counter.
	 * @param unit what is counted; Prometheus appends it to the name of the meter, unless
	 * the name ends with it already
	 */
	void counter(String name, String unit, String description, Tags more, ToDoubleFunction<MqttSessionParts> value) {
		FunctionCounter.builder(name(name), this.parts, value)
			.baseUnit(unit)
			.description(description)
			.tags(this.tags.and(more))
			.register(this.registry);
	}

	void counter(String name, String unit, String description, ToDoubleFunction<MqttSessionParts> value) {
		counter(name, unit, description, Tags.empty(), value);
	}

	/** Registers a gauge. */
	void gauge(String name, String unit, String description, Tags more, ToDoubleFunction<MqttSessionParts> value) {
		Gauge.builder(name(name), this.parts, value)
			.baseUnit(unit)
			.description(description)
			.tags(this.tags.and(more))
			.strongReference(true)
			.register(this.registry);
	}

	void gauge(String name, String unit, String description, ToDoubleFunction<MqttSessionParts> value) {
		gauge(name, unit, description, Tags.empty(), value);
	}

}
