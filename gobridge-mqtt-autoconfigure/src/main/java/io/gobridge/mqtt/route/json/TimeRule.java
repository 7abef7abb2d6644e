package io.gobridge.mqtt.route.json;

import java.math.BigDecimal;
import java.text.DateFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.util.function.Predicate;

import com.fasterxml.jackson.annotation.JsonFormat;
import io.gobridge.mqtt.route.payload.TimeRules;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.util.StdDateFormat;

/**
 * Applies the {@link TimeRules} to a property, unless the application has set its pattern
 * or unit. A pattern is checked by {@link TimePattern}. Also reads a time that has a
 * space in place of its T.
 */
final class TimeRule extends DelegatingDeserializer {

	private final JsonFormat.Value format;

	private final boolean unitIsSet;

	private final Predicate<String> configured;

	private final @Nullable TimePattern pattern;

	/**
	 * Creates the rule.
	 * @param configured whether the application has set a property below
	 * {@code spring.jackson}
	 */
	TimeRule(ValueDeserializer<?> deserializer, Predicate<String> configured) {
		this(deserializer, configured, JsonFormat.Value.empty(), null);
	}

	private TimeRule(ValueDeserializer<?> deserializer, Predicate<String> configured, JsonFormat.Value format,
			@Nullable TimePattern pattern) {
		super(deserializer);
		this.configured = configured;
		this.format = format;
		this.pattern = pattern;
		this.unitIsSet = configured.test("datatype.datetime.read-date-timestamps-as-nanoseconds")
				|| format.getFeature(JsonFormat.Feature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS) != null;
	}

	@Override
	protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
		return new TimeRule(deserializer, this.configured, this.format, this.pattern);
	}

	@Override
	public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
		JsonFormat.Value format = findFormatOverrides(context, property, handledType());
		return new TimeRule(super.createContextual(context, property).getDelegatee(), this.configured, format,
				TimePattern.of(handledType(), format, property, context, this.configured.test("date-format")));
	}

	@Override
	public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
		if (this._valueClass == Instant.class && parser.isExpectedNumberIntToken()
				&& parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER && readsUnits(context)
				&& !this.format.hasPattern()) {
			// The most common time needs no text, and Jackson agrees on seconds.
			long number = parser.getLongValue();
			if (number >= 1_000_000_000L && number < 10_000_000_000L) {
				return Instant.ofEpochSecond(number);
			}
			if (context.getAttribute(PayloadJsonReader.Purpose.class) == null) {
				RuleContext.findings(context).retimed = true;
				return TimeRules.read(Instant.class, BigDecimal.valueOf(number), null,
						() -> usual(parser, context, ""));
			}
		}
		return read(MemberParser.unwrap(parser), context);
	}

	private boolean readsUnits(DeserializationContext context) {
		return !this.unitIsSet && context.isEnabled(DateTimeFeature.READ_DATE_TIMESTAMPS_AS_NANOSECONDS);
	}

	private @Nullable Object read(JsonParser parser, DeserializationContext context) {
		boolean string = parser.hasToken(JsonToken.VALUE_STRING);
		if (!string && !parser.currentToken().isNumeric()) {
			return super.deserialize(parser, context);
		}
		Class<?> type = handledType();
		String text = parser.getString().strip();
		boolean number = TimeRules.isNumber(text);
		if (number || (type != Instant.class && type != LocalDateTime.class)) {
			RuleContext.findings(context).retimed = true;
			if (context.getAttribute(PayloadJsonReader.Purpose.class) != null) {
				try {
					return usual(parser, context, text);
				}
				catch (JacksonException | DateTimeException ex) {
					// No key was ever made from a time that Jackson refuses.
				}
			}
		}
		if (number && !string && this.format.getPattern().length() == text.length()
				&& this.format.getPattern().chars().allMatch(Character::isLetter)) {
			// Jackson would apply a pattern such as yyyyMMdd only to a string.
			return checked(ValueRules.parserOf(text, context), context, text);
		}
		if (type == OffsetTime.class || (string && hasPattern(context, number)) || (number && !readsUnits(context))) {
			return usual(parser, context, text);
		}
		return TimeRules.read(type, text, zone(context), () -> usual(parser, context, text));
	}

	/** Whether the application has said how text is read. */
	private boolean hasPattern(DeserializationContext context, boolean number) {
		if (this.format.hasPattern()) {
			return true;
		}
		if (TimeRules.isDate(handledType())) {
			DateFormat dates = context.getConfig().getDateFormat();
			return !(dates instanceof StdDateFormat) || (!number && dates.getTimeZone() != null
					&& !dates.getTimeZone().hasSameRules(context.getTimeZone()));
		}
		return !number && context.isEnabled(DateTimeFeature.USE_TIME_ZONE_FOR_LENIENT_DATE_PARSING);
	}

	private @Nullable ZoneId zone(DeserializationContext context) {
		if (this.format.hasTimeZone()) {
			return this.format.getTimeZone().toZoneId();
		}
		return context.getConfig().hasExplicitTimeZone() ? context.getTimeZone().toZoneId() : null;
	}

	/**
	 * The space is only replaced after a refusal, since a module may have set a pattern.
	 */
	private @Nullable Object usual(JsonParser parser, DeserializationContext context, String text) {
		try {
			return checked(parser, context, text);
		}
		catch (DatabindException refusal) {
			String standard = TimeRules.withT(text);
			if (standard.equals(text)) {
				throw refusal;
			}
			return checked(ValueRules.parserOf(standard, context), context, standard);
		}
	}

	private @Nullable Object checked(JsonParser parser, DeserializationContext context, String text) {
		return (this.pattern != null && parser.hasToken(JsonToken.VALUE_STRING))
				? this.pattern.read(text, () -> super.deserialize(parser, context))
				: super.deserialize(parser, context);
	}

}
