package io.gobridge.mqtt.route.payload;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.Supplier;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Bounds the objects that are built from one payload, by counting its tokens first.
 * Jackson's {@code maxTokenCount} wins where the application has set it. We cannot: it is
 * fixed with the factory of a mapper, and our bound grows with the payload. Only loaded
 * if Jackson is on the class path.
 */
public final class TokenLimit {

	/** A mebibyte of one-digit numbers in JSON. Larger payloads may be as dense. */
	private static final int LEAST = 1 << 19;

	/** What a token takes in the heap, about. */
	private static final int BYTES_PER_TOKEN = 32;

	private TokenLimit() {
	}

	/**
	 * Checks a payload. One that is malformed is left to the reading that follows.
	 * @param parsers opens the payload
	 * @param references whether it refers to earlier values, each of which may be built
	 * again, so that their length counts too
	 * @throws StreamConstraintsException if it has too many tokens
	 */
	public static void check(byte[] payload, Supplier<JsonParser> parsers, boolean references) {
		// No byte is more than the start and the end of a container.
		if (!references && payload.length <= LEAST / 2) {
			return;
		}
		long limit = Math.max(LEAST, payload.length / 2);
		long count = 0;
		try (JsonParser parser = parsers.get()) {
			StreamReadConstraints own = parser.streamReadConstraints();
			limit = own.hasMaxTokenCount() ? own.getMaxTokenCount() : limit;
			while (count <= limit && parser.nextToken() != null && !parser.streamReadContext().inRoot()) {
				count += 1 + (references ? length(parser) / BYTES_PER_TOKEN : 0);
			}
		}
		catch (JacksonException ex) {
			return;
		}
		if (count > limit) {
			throw new StreamConstraintsException("Token count exceeds the maximum allowed (" + limit
					+ "). Send smaller messages, or set maxTokenCount in the StreamReadConstraints of the mapper");
		}
	}

	private static int length(JsonParser parser) {
		JsonToken token = parser.currentToken();
		if (token.isNumeric()) {
			Number number = parser.getNumberValue();
			Number digits = (number instanceof BigDecimal decimal) ? decimal.unscaledValue() : number;
			return (digits instanceof BigInteger big) ? big.bitLength() / Byte.SIZE : 0;
		}
		return (parser.getEmbeddedObject() instanceof byte[] bytes) ? bytes.length : parser.getString().length();
	}

}
