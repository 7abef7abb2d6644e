package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginProvider;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.Resource;

/**
 * Warns about a value that is bound differently from what the user probably meant. The
 * value is not corrected, since it may be intended. It may also be a client identifier
 * for which the broker already has a session.
 */
public final class ValueAdvisor implements ConfigurationPropertiesBindHandlerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(ValueAdvisor.class);

	/**
	 * Matches a value that is safe to log, because it is a single placeholder. The
	 * placeholder must name an environment variable or a key of several words. Any other
	 * value may be a password.
	 */
	private static final Pattern LOGGABLE = Pattern
		.compile("\\$\\{([A-Z][A-Z0-9_]*|[a-z][a-zA-Z0-9]*([._-][a-zA-Z0-9]+)++)}");

	private static final int HOUR = 3600;

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
					Object result) {
				ConfigurationProperty property = context.getConfigurationProperty();
				if (property != null && name.equals(property.getName()) && isTextKey(name, target.getType())) {
					checkText(property, result, context);
				}
				if (result instanceof Duration duration && KnownKeys.ROOT.isAncestorOf(name)) {
					checkDuration(name, duration, context);
				}
				return super.onSuccess(name, target, context, result);
			}

		};
	}

	private static boolean isTextKey(ConfigurationPropertyName name, ResolvableType type) {
		return KnownKeys.ROOT.isAncestorOf(name)
				&& (type.resolve() == String.class || type.asCollection().resolveGeneric() == String.class);
	}

	private static void checkText(ConfigurationProperty property, Object bound, BindContext context) {
		ConfigurationPropertyName key = property.getName();
		warnIfUnquoted(key, property);
		List<String> unset = new ArrayList<>();
		Placeholders.lookUp(property.getValue().toString(), context.getSources())
			.forEach((name, found) -> found.ifPresentOrElse((referenced) -> warnIfUnquoted(key, referenced),
					() -> unset.add(name)));
		Collection<?> values = (bound instanceof Collection<?> list) ? list : List.of(bound);
		values.forEach((value) -> warnIfUnresolved(key, String.valueOf(value), unset));
	}

	/** Warns of an unresolved placeholder, which Spring Boot binds as literal text. */
	private static void warnIfUnresolved(ConfigurationPropertyName key, String bound, List<String> unset) {
		// Search only for the placeholders in 'unset', which the raw value uses and no
		// property defines. A search for any placeholder would also find those that the
		// user has escaped.
		if (unset.stream().anyMatch((name) -> bound.contains("${" + name + "}"))) {
			logger.warn(
					"Property '{}' has an unresolved placeholder{}, which is used as literal text. Set that "
							+ "variable or property, or put a backslash before the $ if the text is meant",
					key, LOGGABLE.matcher(bound).matches() ? " " + bound : "");
		}
	}

	/**
	 * Warns of a text property that YAML has read as a number or boolean. YAML turns
	 * 012345 into 5349, for example, and OFF into false. The value is never logged.
	 */
	private static void warnIfUnquoted(ConfigurationPropertyName key, ConfigurationProperty property) {
		Object value = property.getValue();
		if ((value instanceof Number || value instanceof Boolean) && !isAsWritten(property)) {
			logger.warn(
					"Property '{}' is text, but its value{} was read as a {} and may differ from what was written. "
							+ "Put it in quotes",
					key, (property.getOrigin() != null) ? " (" + property.getOrigin() + ")" : "",
					(value instanceof Number) ? "number" : "boolean");
		}
	}

	/**
	 * Whether the text in the configuration file equals the parsed value, as with
	 * {@code protocol: 5}. Returns {@code false} if the file cannot be read.
	 */
	private static boolean isAsWritten(ConfigurationProperty property) {
		Origin origin = property.getOrigin();
		while (origin instanceof OriginProvider wrapper) {
			origin = wrapper.getOrigin();
		}
		if (!(origin instanceof TextResourceOrigin file)) {
			return false;
		}
		Resource resource = file.getResource();
		TextResourceOrigin.Location place = file.getLocation();
		if (resource == null || place == null) {
			return false;
		}
		Pattern written = Pattern.compile(
				".{" + place.getColumn() + "}" + Pattern.quote(property.getValue().toString()) + "([\\s,\\]}].*)?");
		try {
			return resource.getContentAsString(StandardCharsets.UTF_8)
				.lines()
				.skip(place.getLine())
				.limit(1)
				.anyMatch(written.asMatchPredicate());
		}
		catch (IOException | RuntimeException ex) {
			return false;
		}
	}

	/**
	 * Warns of a duration that has no unit and is therefore read as seconds, if the user
	 * probably meant another unit. Examples are {@code keep-alive=30000} for
	 * milliseconds, and {@code deduplication-retention=30} for days.
	 */
	private static void checkDuration(ConfigurationPropertyName name, Duration duration, BindContext context) {
		long number = duration.toSeconds();
		if (number <= 0 || !isBare(name, context)) {
			return;
		}
		UsualDuration usual = UsualDuration.of(name);
		Duration byDefault = usual.byDefault();
		if (looksLikeMillis(number, usual.isLong() || name.toString().endsWith(".will.delay"))) {
			warnOfUnit(name, duration, number + "ms", "milliseconds");
		}
		// A value that is at most a thousandth of the default was probably meant in the
		// default's unit.
		else if (usual.isLong() && byDefault != null && number <= byDefault.toSeconds() / 1000) {
			warnOfUnit(name, duration, usual.write(number), usual.unitName());
		}
	}

	private static void warnOfUnit(ConfigurationPropertyName name, Duration duration, String meant, String unit) {
		long number = duration.toSeconds();
		logger.warn("Property '{}' has no unit, so {} means seconds ({}). Write {} if you meant {}, or {}s to keep it",
				name, number, duration, meant, unit, number);
	}

	static boolean looksLikeMillis(long number, boolean hoursAreOrdinary) {
		if (hoursAreOrdinary) {
			// Large numbers of seconds are normal for this key, so suspect milliseconds
			// in only two cases. Either the number, read as milliseconds, gives whole
			// minutes. Or it is a multiple of 1000 that, read as seconds, does not give
			// whole hours.
			return number % 60_000 == 0 || (number % 1000 == 0 && number % HOUR != 0);
		}
		return number % 500 == 0 || number > HOUR;
	}

	/**
	 * Whether the value is a number without a unit. The key is bound again to resolve any
	 * placeholder in it.
	 */
	private static boolean isBare(ConfigurationPropertyName name, BindContext context) {
		return context.getBinder().bind(name, Bindable.of(Object.class)).get().toString().strip().matches("\\+?\\d+");
	}

}
