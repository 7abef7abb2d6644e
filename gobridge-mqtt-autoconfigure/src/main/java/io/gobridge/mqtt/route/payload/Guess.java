package io.gobridge.mqtt.route.payload;

/**
 * The ways in which a value is read although its publisher may have meant another. The
 * endpoint shows these names.
 */
public enum Guess {

	/** An object has members, and none of them is a property of its type. */
	NO_PROPERTY,

	/** A number was taken for the position of an enum constant. */
	ENUM_POSITION,

	/** A number lost its fraction. */
	FRACTION,

	/** A number other than 0 and 1 became {@code true}. */
	BOOLEAN_NUMBER,

	/** A number from 128 to 255 became a negative {@code byte}. */
	UNSIGNED_BYTE,

	/** Text became a number without its last letter, or without the spaces in it. */
	NUMBER_TEXT,

	/** A number became a time that is only plausible in another unit. */
	TIME_UNIT,

	/** A time without an offset was placed in a zone that nobody chose for it. */
	TIME_ZONE,

	/** The locale decided which number of a date is the month. */
	DATE_ORDER,

	/** A converter from text got a JSON document that Jackson had refused. */
	REFUSED_JSON,

	/** A type was read without the mapping annotations of another JSON library. */
	IGNORED_ANNOTATION

}
