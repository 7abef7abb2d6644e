package io.gobridge.mqtt.actuate;

import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Splits a JSON object into its fields, each with its type and exact text. Spring Boot's
 * JSON parsers report neither the type nor the exact text, and Jackson is an optional
 * dependency. The content of nested objects and arrays is not validated.
 */
final class JsonFieldScanner {

	private static final Pattern LITERAL = Pattern
		.compile("true|false|null|-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?(?:[eE][+-]?\\d++)?");

	private static final Pattern CODE_UNIT = Pattern.compile("\\p{XDigit}{4}");

	private final String json;

	private int position;

	private @Nullable String field;

	JsonFieldScanner(String json) {
		this.json = json;
	}

	/**
	 * Passes the fields to the consumer, in order. Blank text and the JSON literal
	 * {@code null} have no fields.
	 * @throws IllegalArgumentException if the text is no JSON object
	 */
	void scan(BiConsumer<String, Value> fields) {
		if (this.json.isBlank() || "null".equals(this.json.strip())) {
			return;
		}
		expect('{');
		if (!accept('}')) {
			do {
				this.field = null;
				String name = string();
				this.field = name;
				expect(':');
				fields.accept(name, value());
			}
			while (accept(','));
			expect('}');
		}
		this.field = null;
		skipSpace();
		require(this.position == this.json.length());
	}

	/**
	 * Returns the name of the field in which scanning has failed, or {@code null} if it
	 * has failed outside a field.
	 */
	@Nullable String field() {
		return this.field;
	}

	private Value value() {
		skipSpace();
		return switch (peek()) {
			case '"' -> new Value(Type.STRING, string());
			case '{' -> new Value(Type.OBJECT, nested());
			case '[' -> new Value(Type.ARRAY, nested());
			default -> {
				String literal = match(LITERAL);
				yield switch (literal) {
					case "null" -> new Value(Type.NULL, null);
					case "true", "false" -> new Value(Type.BOOLEAN, literal);
					default -> new Value(Type.NUMBER, literal);
				};
			}
		};
	}

	private String nested() {
		int start = this.position;
		int depth = 0;
		do {
			if (peek() == '"') {
				string();
				continue;
			}
			depth += switch (next()) {
				case '{', '[' -> 1;
				case '}', ']' -> -1;
				default -> 0;
			};
		}
		while (depth > 0);
		return this.json.substring(start, this.position);
	}

	private String string() {
		expect('"');
		StringBuilder text = new StringBuilder();
		for (char character = next(); character != '"'; character = next()) {
			require(character >= ' ');
			text.append((character == '\\') ? escaped() : character);
		}
		return text.toString();
	}

	private char escaped() {
		char escape = next();
		if (escape == 'u') {
			return (char) Integer.parseInt(match(CODE_UNIT), 16);
		}
		int index = "\"\\/bfnrt".indexOf(escape);
		require(index >= 0);
		return "\"\\/\b\f\n\r\t".charAt(index);
	}

	private String match(Pattern pattern) {
		Matcher matcher = pattern.matcher(this.json).region(this.position, this.json.length());
		require(matcher.lookingAt());
		this.position = matcher.end();
		return matcher.group();
	}

	private void expect(char character) {
		require(accept(character));
	}

	private boolean accept(char character) {
		skipSpace();
		if (peek() != character) {
			return false;
		}
		this.position++;
		return true;
	}

	private void skipSpace() {
		while (this.position < this.json.length() && " \t\r\n".indexOf(peek()) >= 0) {
			this.position++;
		}
	}

	private char next() {
		char character = peek();
		this.position++;
		return character;
	}

	private char peek() {
		require(this.position < this.json.length());
		return this.json.charAt(this.position);
	}

	private void require(boolean valid) {
		if (!valid) {
			throw new IllegalArgumentException("at character " + this.position);
		}
	}

	enum Type {

		STRING, NUMBER, BOOLEAN, NULL, ARRAY, OBJECT

	}

	/**
	 * The value of a field.
	 *
	 * @param type its type
	 * @param text the content of a string, the JSON text of any other value, or
	 * {@code null} for a JSON null
	 */
	record Value(Type type, @Nullable String text) {
	}

}
