package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import io.gobridge.mqtt.route.payload.ContentTypes;
import io.gobridge.mqtt.route.payload.RouteWarnings;
import io.gobridge.mqtt.route.payload.TokenLimit;
import io.gobridge.mqtt.runtime.ClassNames;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

import org.springframework.util.function.SingletonSupplier;

/**
 * Reads CBOR with Jackson, with the same warnings and errors as JSON. Refers to no class
 * of Jackson's CBOR module, which is an optional dependency.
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
		this.watchable = SingletonSupplier.of(() -> WatchedReader.watchable(mapper));
	}

	@Override
	public boolean accepts(@Nullable String contentType) {
		return ContentTypes.isCbor(contentType);
	}

	@Override
	public Decoder decoder(Type type) {
		return decoder(type, new RouteWarnings("An MQTT handler"));
	}

	@Override
	public Decoder decoder(Type type, RouteWarnings warnings) {
		// The reader is created lazily: every route has this decoder, but few receive
		// CBOR.
		SingletonSupplier<WatchedReader> reader = SingletonSupplier
			.of(() -> new WatchedReader(this.watchable.obtain(), type, warnings));
		return (payload) -> read(reader.obtain(), payload);
	}

	private static @Nullable Object read(WatchedReader watched, byte[] payload) {
		ObjectReader reader = watched.jackson();
		int maxDepth = reader.parserFactory().streamReadConstraints().getMaxNestingDepth();
		TokenLimit.check(payload, () -> reader.createParser(payload), CborTags.check(payload, maxDepth));
		return watched.read(payload);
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
