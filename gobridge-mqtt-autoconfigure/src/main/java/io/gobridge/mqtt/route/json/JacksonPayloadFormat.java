package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import io.gobridge.mqtt.route.payload.RouteWarnings;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.ObjectMapper;

import org.springframework.util.function.SingletonSupplier;

/** Base class of the formats that read JSON and CBOR with Jackson. */
abstract class JacksonPayloadFormat implements BuiltInPayloadFormat {

	final DeclaredProperties properties;

	private final SingletonSupplier<ObjectMapper> checkingMapper;

	JacksonPayloadFormat(ObjectMapper mapper) {
		this.properties = new DeclaredProperties(mapper);
		this.checkingMapper = SingletonSupplier.of(() -> CheckingReader.withChecks(mapper));
	}

	@Override
	public Decoder decoder(Type type) {
		return decoder(type, new RouteWarnings("An MQTT handler"));
	}

	@Override
	public Decoder decoder(Type type, RouteWarnings warnings) {
		// Create the reader when the first payload arrives, since its creation is the
		// slowest part of setting up a route. Creating it earlier would reveal no error,
		// because Jackson rejects a type only when it reads a value.
		SingletonSupplier<CheckingReader> reader = SingletonSupplier
			.of(() -> new CheckingReader(this.checkingMapper.obtain(), type, warnings));
		return (payload) -> read(reader.obtain(), payload);
	}

	abstract @Nullable Object read(CheckingReader reader, byte[] payload);

	@Override
	public boolean isValueFree(Exception failure) {
		return !(failure instanceof JacksonException jackson) || JsonFailures.isValueFree(jackson, this.properties);
	}

	@Override
	public boolean exceedsLimit(Exception failure) {
		return failure instanceof StreamConstraintsException;
	}

}
