package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.TokenLimit;
import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

import org.springframework.util.function.SingletonSupplier;

/**
 * Reads CBOR with Jackson, with the same warnings and errors as JSON. Names no class of
 * the optional module.
 */
public final class CborPayloadFormat implements BuiltInPayloadFormat {

	private final SingletonSupplier<ObjectMapper> watchable;

	private final DeclaredProperties properties;

	/**
	 * Creates a format with the CBOR mapper of the application.
	 * @param mapper reads the payloads; thread-safe
	 */
	public CborPayloadFormat(ObjectMapper mapper) {
		this.properties = new DeclaredProperties(mapper);
		this.watchable = SingletonSupplier.of(() -> LossyNumbers.watchable(mapper));
	}

	@Override
	public boolean accepts(@Nullable String contentType) {
		return ContentTypes.isCbor(contentType);
	}

	@Override
	public Decoder decoder(Type type) {
		return decoder(type, "An MQTT handler");
	}

	@Override
	public Decoder decoder(Type type, String owner) {
		// Every route has this decoder, and few get CBOR.
		SingletonSupplier<ObjectReader> reader = SingletonSupplier
			.of(() -> LossyNumbers.reader(this.watchable.obtain(), type, owner));
		return (payload) -> read(reader.obtain(), payload);
	}

	private static @Nullable Object read(ObjectReader reader, byte[] payload) {
		int maxDepth = reader.parserFactory().streamReadConstraints().getMaxNestingDepth();
		TokenLimit.check(payload, () -> reader.createParser(payload), CborTags.check(payload, maxDepth));
		return reader.readValue(payload);
	}

	@Override
	public String describe(Exception failure) {
		return (failure instanceof JacksonException jackson) ? JsonFailures.describeCbor(jackson)
				: ClassNames.ofInstance(failure);
	}

	@Override
	public boolean isValueFree(Exception failure) {
		return !(failure instanceof JacksonException jackson) || JsonFailures.isValueFree(jackson, this.properties);
	}

	@Override
	public boolean exceedsLimit(Exception failure) {
		return failure instanceof StreamConstraintsException;
	}

}
