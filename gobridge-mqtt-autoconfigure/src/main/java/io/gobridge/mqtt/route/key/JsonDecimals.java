package io.gobridge.mqtt.route.key;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.route.payload.TokenLimit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.payload.PayloadRemedies;
import io.gobridge.mqtt.route.payload.PayloadText;
import io.gobridge.mqtt.route.payload.UnreadablePayloadException;

/**
 * A JSON payload that has a decimal with more digits than a {@code double} holds, parsed
 * once with rounding and once exactly. The exact version gives different de-duplication
 * keys to numbers that round to the same {@code double}. Only loaded if Jackson is on the
 * class path.
 *
 * @param rounded the document with every decimal as a {@code double}
 * @param exact the same document, except that the decimals that do not fit a
 * {@code double} have all their digits
 */
record JsonDecimals(@Nullable Object rounded, @Nullable Object exact) {

	/** A {@code double} holds every decimal of this many digits within its range. */
	private static final int SAFE_DIGITS = 15;

	private static final int SAFE_EXPONENT_DIGITS = 2;

	/**
	 * This mapper accepts all non-standard JSON that Jackson can read, since the
	 * application's own mapper may have accepted such a payload.
	 */
	private static final JsonMapper MAPPER = JsonMapper.builder().enable(JsonReadFeature.values()).build();

	private static final PayloadText TEXT = new PayloadText(PayloadRemedies.NONE, false);

	/**
	 * Parses a payload with rounded and with exact decimals.
	 * @param converted the payload as the key expression sees it. If it is a
	 * {@link JsonNode}, both parsed documents are {@code JsonNode}s too. Otherwise they
	 * consist of maps and lists
	 * @return {@code null} if the payload is not JSON, or rounding loses nothing
	 * @throws MissingKeyException if the payload has too many tokens to parse, and may
	 * have been rounded
	 */
	static @Nullable JsonDecimals of(MqttDelivery delivery, @Nullable Object converted, String expression) {
		if (!mayHaveLongNumber(delivery.payload())) {
			return null;
		}
		try (JsonParser parser = MAPPER.createParser(TEXT.decode(delivery))) {
			if (exceedsLimit(delivery)) {
				if (converted != null && KeyExpression.isRaw(converted.getClass())) {
					return null;
				}
				throw new MissingKeyException(expression, "cannot be evaluated (the payload has too many tokens)");
			}
			parser.nextToken();
			JsonDecimals document = read(parser);
			if (document.rounded == null || document.rounded.equals(document.exact)) {
				return null;
			}
			if (converted instanceof JsonNode) {
				return new JsonDecimals(MAPPER.valueToTree(document.rounded), MAPPER.valueToTree(document.exact));
			}
			return document;
		}
		catch (JacksonException | UnreadablePayloadException ex) {
			return null;
		}
	}

	private static boolean exceedsLimit(MqttDelivery delivery) {
		try {
			TokenLimit.check(delivery.payload(), () -> MAPPER.createParser(TEXT.decode(delivery)), false);
			return false;
		}
		catch (StreamConstraintsException ex) {
			return true;
		}
	}

	/**
	 * Scans for a long run of digits, so that most payloads need not be parsed again.
	 * Skips the zero bytes of UTF-16.
	 */
	private static boolean mayHaveLongNumber(byte[] payload) {
		int digitsLeft = SAFE_DIGITS;
		for (byte next : payload) {
			if (next >= '0' && next <= '9') {
				if (--digitsLeft < 0) {
					return true;
				}
			}
			else if (next == 'e' || next == 'E') {
				digitsLeft = SAFE_EXPONENT_DIGITS;
			}
			else if (next != '.' && next != '+' && next != '-' && next != 0) {
				digitsLeft = SAFE_DIGITS;
			}
		}
		return false;
	}

	private static JsonDecimals read(JsonParser parser) {
		JsonToken token = parser.currentToken();
		if (token == null) {
			return same(null);
		}
		return switch (token) {
			case START_OBJECT -> readObject(parser);
			case START_ARRAY -> readArray(parser);
			case VALUE_NUMBER_FLOAT -> readDecimal(parser.getString(), parser.getDoubleValue());
			case VALUE_NUMBER_INT -> same(parser.getNumberValue());
			case VALUE_TRUE, VALUE_FALSE -> same(parser.getBooleanValue());
			case VALUE_STRING -> same(parser.getString());
			default -> same(null);
		};
	}

	private static JsonDecimals readObject(JsonParser parser) {
		Map<String, @Nullable Object> rounded = new LinkedHashMap<>();
		Map<String, @Nullable Object> exact = new LinkedHashMap<>();
		boolean differs = false;
		for (String name = parser.nextName(); name != null; name = parser.nextName()) {
			parser.nextToken();
			JsonDecimals entry = read(parser);
			rounded.put(name, entry.rounded);
			exact.put(name, entry.exact);
			differs |= entry.differs();
		}
		return new JsonDecimals(rounded, differs ? exact : rounded);
	}

	private static JsonDecimals readArray(JsonParser parser) {
		List<@Nullable Object> rounded = new ArrayList<>();
		List<@Nullable Object> exact = new ArrayList<>();
		boolean differs = false;
		while (parser.nextToken() != JsonToken.END_ARRAY) {
			JsonDecimals element = read(parser);
			rounded.add(element.rounded);
			exact.add(element.exact);
			differs |= element.differs();
		}
		return new JsonDecimals(rounded, differs ? exact : rounded);
	}

	/**
	 * Whether rounding has lost digits. Comparing references is enough: if nothing was
	 * rounded, both fields refer to the same object.
	 */
	private boolean differs() {
		return this.rounded != this.exact;
	}

	private static JsonDecimals readDecimal(String text, double rounded) {
		BigDecimal exact;
		try {
			exact = new BigDecimal(text).stripTrailingZeros();
		}
		catch (NumberFormatException | ArithmeticException ex) {
			// BigDecimal cannot hold NaN, infinity or an exponent beyond an int, so keep
			// the double.
			return same(rounded);
		}
		boolean inRange = Double.isFinite(rounded) && Math.abs(rounded) >= Double.MIN_NORMAL;
		if (!inRange && exact.signum() != 0) {
			// Keep a number outside the range of double as text, since arithmetic on
			// 1e999999999 would exhaust the heap.
			return new JsonDecimals(rounded, exact.toString());
		}
		if (exact.precision() <= SAFE_DIGITS || BigDecimal.valueOf(rounded).compareTo(exact) == 0) {
			return same(rounded);
		}
		return new JsonDecimals(rounded, exact);
	}

	private static JsonDecimals same(@Nullable Object value) {
		return new JsonDecimals(value, value);
	}

}
