package io.gobridge.mqtt.route;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.payload.PayloadDecoder;
import org.jspecify.annotations.Nullable;

/**
 * Decodes payloads of one type with a {@link PayloadFormat}.
 */
final class FormatDecoder implements PayloadDecoder {

	private final PayloadFormat format;

	private final boolean json;

	private final PayloadFormat.Decoder decoder;

	FormatDecoder(PayloadFormat format, Type type, String owner) {
		this.format = format;
		this.json = format instanceof BuiltInPayloadFormat && format.accepts("application/json");
		this.decoder = (format instanceof BuiltInPayloadFormat jackson) ? jackson.decoder(type, owner)
				: format.decoder(type);
	}

	@Override
	public boolean accepts(@Nullable String contentType) {
		return this.format.accepts(contentType);
	}

	@Override
	public @Nullable Object decode(byte[] payload) throws Exception {
		return this.decoder.decode(payload);
	}

	@Override
	public String describe(Exception failure) {
		return this.format.describe(failure);
	}

	@Override
	public boolean isValueFree(Exception failure) {
		return this.format instanceof BuiltInPayloadFormat json && json.isValueFree(failure);
	}

	@Override
	public boolean isJson() {
		return this.json;
	}

	@Override
	public boolean hasOtherShape(@Nullable Exception failure) {
		return this.format instanceof BuiltInPayloadFormat json && json.hasOtherShape(failure);
	}

}
