package io.gobridge.mqtt.route;

import java.lang.reflect.Type;

import io.gobridge.mqtt.route.payload.PayloadDecoder;
import io.gobridge.mqtt.route.payload.RouteWarnings;
import org.jspecify.annotations.Nullable;

/**
 * Decodes payloads of one type with a {@link PayloadFormat}.
 */
final class FormatDecoder implements PayloadDecoder {

	private final PayloadFormat format;

	private final PayloadFormat.Decoder decoder;

	FormatDecoder(PayloadFormat format, Type type, RouteWarnings warnings) {
		this.format = format;
		this.decoder = (format instanceof BuiltInPayloadFormat json) ? json.decoder(type, warnings)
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
		return this.format instanceof BuiltInPayloadFormat && this.format.accepts("application/json");
	}

	@Override
	public boolean exceedsLimit(Exception failure) {
		return this.format instanceof BuiltInPayloadFormat json && json.exceedsLimit(failure);
	}

}
