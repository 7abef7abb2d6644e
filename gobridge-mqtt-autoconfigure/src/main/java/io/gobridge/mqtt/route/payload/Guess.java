package io.gobridge.mqtt.route.payload;

/**
 * The kinds of lenient conversion that may give a handler another value than the
 * publisher meant. The actuator endpoint shows these names in its warnings.
 */
public enum Guess {

	/**
	 * A JSON object has members, but none of them matches a property of the target type.
	 */
	NO_PROPERTY,

	/** A number was read as the ordinal of an enum constant. */
	ENUM_POSITION,

	/** A number lost its fraction. */
	FRACTION,

	/** A number other than 0 and 1 became {@code true}. */
	BOOLEAN_NUMBER,

	/** A number from 128 to 255 became a negative {@code byte}. */
	UNSIGNED_BYTE,

	/**
	 * Text was read as a number by dropping a final letter or inner spaces, as in "70F"
	 * or "21 5".
	 */
	NUMBER_TEXT,

	/**
	 * A number was read as an implausible time, so the publisher probably uses another
	 * unit, such as milliseconds.
	 */
	TIME_UNIT,

	/** A time without an offset was read in a default time zone. */
	TIME_ZONE,

	/** The locale decided which number of a date is the month. */
	DATE_ORDER,

	/**
	 * Jackson refused a JSON document, so it was passed to the application's converter
	 * from {@code String}.
	 */
	REFUSED_JSON,

	/**
	 * The target type has mapping annotations of another JSON library, which Jackson
	 * ignores.
	 */
	IGNORED_ANNOTATION

}
