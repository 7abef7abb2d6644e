package io.gobridge.mqtt.route.json;

import java.text.DateFormat;
import java.text.SimpleDateFormat;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.Date;
import java.util.List;
import java.util.TimeZone;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.gobridge.mqtt.route.payload.Guess;
import io.gobridge.mqtt.route.payload.Place;
import io.gobridge.mqtt.route.payload.TimeGuesses;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ContextualKeyDeserializer;
import tools.jackson.databind.util.StdDateFormat;

/**
 * Warns if Jackson has read a time from a number whose unit is probably wrong, or from
 * text without an offset.
 */
final class CheckingTimeDeserializer extends CheckingDeserializer {

	/**
	 * The check for text without an offset. It is {@code null} unless the target type is
	 * {@code Date} or {@code Calendar}. For the other types, Jackson refuses such text,
	 * or the type needs no offset, like {@code LocalDate}.
	 */
	private final @Nullable Offsets offsets;

	CheckingTimeDeserializer(ValueDeserializer<?> deserializer, @Nullable Place property, @Nullable Offsets offsets) {
		super(deserializer, property);
		this.offsets = offsets;
	}

	/** Whether a type is a date or time that Jackson can read from a number. */
	static boolean appliesTo(Class<?> type) {
		return isLegacy(type)
				|| List.of(Instant.class, OffsetDateTime.class, ZonedDateTime.class, LocalDate.class).contains(type);
	}

	private static boolean isLegacy(Class<?> type) {
		return Date.class.isAssignableFrom(type) || Calendar.class.isAssignableFrom(type);
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new CheckingTimeDeserializer(deserializer, this.property, this.offsets);
	}

	@Override
	CheckingDeserializer at(ValueDeserializer<?> deserializer, DeserializationContext context,
			@Nullable BeanProperty property) {
		return new CheckingTimeDeserializer(deserializer, placeOf(property), isLegacy(handledType())
				? Offsets.of(context.getConfig(), findFormatOverrides(context, property, handledType())) : null);
	}

	@Override
	public Object deserialize(JsonParser parser, DeserializationContext context) {
		CheckingContext.noteValue(context);
		Object value = this._delegatee.deserialize(parser, context);
		if (TimeGuesses.isImplausible(value)) {
			checkUnit(context, this.property, value, parser.getValueAsString(""));
		}
		if (this.offsets != null && value != null && parser.hasToken(JsonToken.VALUE_STRING)) {
			this.offsets.check(context, this.property, parser.getString());
		}
		return value;
	}

	private static void checkUnit(DeserializationContext context, @Nullable Place property, Object time, String text) {
		CheckingReader reader = CheckingReader.of(context);
		if (reader != null && reader.warnings().isNew(Guess.TIME_UNIT, reader.place(property))) {
			TimeGuesses.checkUnit(reader.warnings(), reader.place(property), time, text.strip());
		}
	}

	/**
	 * Whether the time zone is known when text is read as a {@code Date} or
	 * {@code Calendar}.
	 */
	enum Offsets {

		/**
		 * The application has configured the zone or parses dates itself, or the date
		 * pattern has a zone.
		 */
		KNOWN,

		/** The date pattern has no zone, so Jackson always has to assume UTC. */
		MISSING,

		/**
		 * Jackson's default format reads times with and without an offset, so the zone is
		 * known only if the text has an offset.
		 */
		OPTIONAL;

		static Offsets of(DeserializationConfig config, JsonFormat.Value format) {
			if (format.hasTimeZone() || config.hasExplicitTimeZone()) {
				return KNOWN;
			}
			if (format.hasPattern()) {
				return of(format.getPattern());
			}
			DateFormat own = config.getDateFormat();
			if (!(own instanceof StdDateFormat || own instanceof SimpleDateFormat)) {
				return KNOWN;
			}
			TimeZone zone = own.getTimeZone();
			if (zone != null && !zone.hasSameRules(config.getTimeZone())) {
				return KNOWN;
			}
			return (own instanceof SimpleDateFormat simple) ? of(simple.toPattern()) : OPTIONAL;
		}

		/**
		 * Classifies a date pattern. A literal 'Z' at the end of the pattern counts as a
		 * zone: it means UTC, which is also the zone that Jackson assumes.
		 */
		private static Offsets of(String pattern) {
			return (TimeGuesses.readsZone(pattern) || pattern.endsWith("Z'")) ? KNOWN : MISSING;
		}

		void check(DeserializationContext context, @Nullable Place property, String text) {
			boolean guessed = this == MISSING || (this == OPTIONAL && TimeGuesses.lacksOffset(text.strip()));
			CheckingReader reader = guessed ? CheckingReader.of(context) : null;
			if (reader != null && reader.warnings().isNew(Guess.TIME_ZONE, reader.place(property))) {
				TimeGuesses.announceZone(reader.warnings(), reader.place(property), "as UTC",
						"name the zone in spring.jackson.time-zone, or with @JsonFormat(timezone = ...) on the property");
			}
		}

	}

	/**
	 * Checks the times in the keys of a map, to which {@code @JsonFormat} does not apply.
	 */
	static final class Keys extends KeyDeserializer implements ContextualKeyDeserializer {

		private final KeyDeserializer deserializer;

		private final @Nullable Place property;

		Keys(KeyDeserializer deserializer, @Nullable Place property) {
			this.deserializer = deserializer;
			this.property = property;
		}

		@Override
		public KeyDeserializer createContextual(DeserializationContext context, @Nullable BeanProperty property) {
			return new Keys(this.deserializer, placeOf(property));
		}

		@Override
		public @Nullable Object deserializeKey(String key, DeserializationContext context) {
			Object value = this.deserializer.deserializeKey(key, context);
			if (value != null && isLegacy(value.getClass())) {
				if (TimeGuesses.isImplausible(value)) {
					checkUnit(context, this.property, value, key);
				}
				Offsets.of(context.getConfig(), JsonFormat.Value.empty()).check(context, this.property, key);
			}
			return value;
		}

	}

}
