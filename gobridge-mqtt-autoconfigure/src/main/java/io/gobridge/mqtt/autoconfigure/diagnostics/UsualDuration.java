package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.Conventions;

/**
 * The unit in which a duration property is usually written, judged by the property's
 * default. A user who writes a number without a unit most likely means that unit.
 *
 * @param byDefault the property's default, or {@code null} if it has none
 * @param unit the unit in which the default is written
 */
record UsualDuration(@Nullable Duration byDefault, ChronoUnit unit) {

	static UsualDuration of(ConfigurationPropertyName name) {
		String key = keyOfSession(name);
		BeanWrapper defaults = PropertyAccessorFactory.forBeanPropertyAccess(new ConnectionProperties());
		String path = Conventions.attributeNameToPropertyName(key);
		if (defaults.isReadableProperty(path) && defaults.getPropertyValue(path) instanceof Duration duration) {
			return new UsualDuration(duration, unitOf(duration));
		}
		return new UsualDuration(null, switch (key) {
			case "dead-letter.retention" -> ChronoUnit.DAYS;
			case "inbox.retention" -> ChronoUnit.HOURS;
			default -> ChronoUnit.SECONDS;
		});
	}

	/**
	 * Returns the key of {@link ConnectionProperties} that supplies a property's default.
	 * The result lacks the prefix {@code gobridge.mqtt} and the name of any session or
	 * route.
	 */
	private static String keyOfSession(ConfigurationPropertyName name) {
		int first = KnownKeys.ROOT.getNumberOfElements();
		return switch (name.getElement(first, Form.UNIFORM)) {
			case "sessions", "retired" -> name.subName(first + 2).toString();
			case "routes" -> "route." + name.subName(first + 2);
			default -> name.subName(first).toString();
		};
	}

	/**
	 * Returns the largest unit that divides the duration evenly. For exactly one day, the
	 * unit is hours, as in 24h.
	 */
	private static ChronoUnit unitOf(Duration duration) {
		return Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)
			.filter((unit) -> duration.toMillis() % unit.getDuration().toMillis() == 0)
			.filter((unit) -> unit != ChronoUnit.DAYS || duration.toDays() > 1)
			.findFirst()
			.orElse(ChronoUnit.MILLIS);
	}

	/** Whether the property is usually given in hours or days. */
	boolean isLong() {
		return this.unit.compareTo(ChronoUnit.HOURS) >= 0;
	}

	/** Appends the unit's suffix to a number, as in {@code 30d}. */
	String write(Object number) {
		return number + print(this.unit.getDuration()).substring(1);
	}

	String print(Duration duration) {
		return DurationStyle.SIMPLE.print(duration, this.unit);
	}

	String unitName() {
		return this.unit.name().toLowerCase(Locale.ROOT);
	}

}
