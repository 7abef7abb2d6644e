package io.gobridge.mqtt.route;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Reads one payload in several ways, which must all have the same outcome. */
final class Ways {

	private final Map<String, Callable<Object>> ways = new LinkedHashMap<>();

	private Ways() {
	}

	/** Reads a whole payload as JSON, as CBOR and in a batch. */
	static Ways atRoot(PayloadApplication application, Class<?> type, String json) {
		Ways root = new Ways();
		root.ways.put("JSON", () -> application.convert(type, json));
		root.ways.put("CBOR", () -> application.convert(type, Carrier.cbor(json)));
		root.ways.put("batch", () -> Carrier.batch(application, type, json));
		return root;
	}

	/** Also reads the value inside other objects, one of which has an inexact name. */
	static Ways anywhere(PayloadApplication application, Class<?> type, String json) {
		Ways all = atRoot(application, type, json);
		for (Carrier carrier : List.of(Carrier.SETTERS, Carrier.LIST, Carrier.MAP)) {
			all.ways.put(carrier.name(), () -> carrier.read(application, type, json));
		}
		all.ways.put("below an inexact name", () -> ((Carrier.InRecord<?>) application
			.convert(Carrier.generic(Carrier.InRecord.class, type), "{'Level':" + json + "}")).level());
		return all;
	}

	void allSatisfy(Consumer<Object> expectation) {
		this.ways.forEach((name, way) -> {
			try {
				expectation.accept(way.call());
			}
			catch (Exception | AssertionError ex) {
				throw new AssertionError(name + ": " + ex.getMessage(), ex);
			}
		});
	}

	Ways areRefused(String... words) {
		this.ways.forEach((name, way) -> assertThatExceptionOfType(MqttConversionException.class).as(name)
			.isThrownBy(way::call)
			.withMessageContainingAll(words));
		return this;
	}

	/** Checks that no refusal repeats these parts of the payload. */
	void hide(String... values) {
		this.ways.forEach((name, way) -> assertThatThrownBy(way::call).as(name).hasMessageNotContainingAny(values));
	}

}
