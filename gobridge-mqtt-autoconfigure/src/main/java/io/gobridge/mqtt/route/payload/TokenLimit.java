package io.gobridge.mqtt.route.payload;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.function.Supplier;

import io.gobridge.mqtt.runtime.Overdraft;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;

/**
 * Limits how many objects are built from one payload, by counting its tokens first. If
 * the application has set Jackson's {@code maxTokenCount}, that limit applies instead.
 * This class cannot use {@code maxTokenCount} for its own limit, because that setting is
 * fixed for a mapper, whereas the limit grows with the payload. Only loaded if Jackson is
 * on the class path.
 * <p>
 * A token is a value, a name, or the start or end of an object or array. If a CBOR
 * payload has string references, which repeat earlier values, every 32 bytes of a value
 * count as a further token.
 */
public final class TokenLimit {

	/**
	 * The lowest token limit: enough for 1 MiB of one-digit numbers in JSON. A larger
	 * payload may have one token per two bytes, as far as {@link #MOST} allows.
	 */
	private static final int LEAST = 1 << 19;

	/** The approximate size of one token's object in the heap. */
	private static final int BYTES_PER_TOKEN = 32;

	/** The tokens whose objects would fill a quarter of the heap. */
	private static final long MOST = Runtime.getRuntime().maxMemory() / 4 / BYTES_PER_TOKEN;

	private TokenLimit() {
	}

	/**
	 * Checks the token count of a payload in UTF-8 JSON. Its punctuation bounds the
	 * count, and spares most large payloads the parsing.
	 */
	public static void checkJson(byte[] payload, Supplier<JsonParser> parsers) {
		if (payload.length <= LEAST / 2) {
			return;
		}
		long most = 1;
		for (byte next : payload) {
			most += (next == ',' || next == ':') ? 1 : (next == '{' || next == '[') ? 2 : 0;
		}
		if (most > LEAST) {
			check(payload, parsers, false);
		}
		else {
			Overdraft.CONVERSIONS.hold(most * BYTES_PER_TOKEN);
		}
	}

	/**
	 * Checks the token count of a payload. A malformed payload passes, since the actual
	 * decoding reports it.
	 * @param parsers creates a parser for the payload
	 * @param references whether the payload has CBOR references to earlier values. Each
	 * reference may build its value again, so the length of values counts too
	 * @throws StreamConstraintsException if it has too many tokens
	 */
	public static void check(byte[] payload, Supplier<JsonParser> parsers, boolean references) {
		// One byte gives at most two tokens, the start and end of a container, so a small
		// payload cannot exceed the limit.
		if (!references && payload.length <= LEAST / 2) {
			return;
		}
		long limit = Math.max(LEAST, Math.min(payload.length / 2, MOST));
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
		Overdraft.CONVERSIONS.hold(count * BYTES_PER_TOKEN);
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
