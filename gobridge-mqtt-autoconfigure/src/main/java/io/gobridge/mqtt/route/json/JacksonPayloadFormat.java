package io.gobridge.mqtt.route.json;

import java.lang.reflect.Type;
import java.util.function.Predicate;

import io.gobridge.mqtt.route.BuiltInPayloadFormat;
import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.Reinterpreted;
import io.gobridge.mqtt.route.payload.RouteContent;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.exc.InvalidTypeIdException;

import org.springframework.util.function.SingletonSupplier;

/** Base class of the formats that read JSON and CBOR with Jackson. */
abstract class JacksonPayloadFormat implements BuiltInPayloadFormat {

	private final ObjectMapper mapper;

	private final DeclaredProperties properties;

	private final SingletonSupplier<ObjectMapper> withRules;

	private final UnreadableTypes unreadable;

	JacksonPayloadFormat(ObjectMapper mapper, Predicate<String> configured) {
		this.mapper = mapper;
		this.properties = new DeclaredProperties(mapper);
		this.withRules = SingletonSupplier.of(() -> ValueRules.addTo(mapper, configured));
		this.unreadable = new UnreadableTypes(this.withRules::obtain);
	}

	@Override
	public Decoder decoder(Type type) {
		Decoder decoder = decoder(type, RouteContent.NONE.owner());
		return (payload) -> Reinterpreted.unwrap(decoder.decode(payload));
	}

	@Override
	public Decoder decoder(Type type, String owner) {
		// Create the reader when the first payload arrives, since its creation is the
		// slowest part of setting up a route.
		SingletonSupplier<PayloadJsonReader> reader = SingletonSupplier
			.of(() -> new PayloadJsonReader(this.withRules.obtain().readerFor(this.mapper.constructType(type)),
					this.mapper.isEnabled(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE), owner));
		return (payload) -> read(reader.obtain(), payload);
	}

	abstract @Nullable Object read(PayloadJsonReader reader, byte[] payload);

	@Override
	public @Nullable String explainUnreadable(Type type) {
		return this.unreadable.explain(type);
	}

	@Override
	public boolean isValueFree(Exception failure) {
		return !(failure instanceof JacksonException jackson) || JsonFailures.isValueFree(jackson, this.properties);
	}

	@Override
	public boolean hasOtherShape(@Nullable Exception failure) {
		return failure instanceof DatabindException mismatch && mismatch.getPath().isEmpty()
				&& !(failure instanceof InvalidTypeIdException)
				&& (failure instanceof InvalidDefinitionException || RefusedValueException.explain(failure) == null);
	}

}
