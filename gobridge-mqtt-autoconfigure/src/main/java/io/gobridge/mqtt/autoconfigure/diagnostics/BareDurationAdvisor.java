package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * Warns about a duration without a unit that is read as seconds but looks like
 * milliseconds, such as {@code keep-alive=30000}.
 */
public final class BareDurationAdvisor implements ConfigurationPropertiesBindHandlerAdvisor {

	private static final Logger logger = LoggerFactory.getLogger(BareDurationAdvisor.class);

	private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("gobridge.mqtt");

	/** The keys for which hours or days are ordinary values. */
	private static final List<String> LONG_DURATIONS = List.of(".session.expiry", ".will.delay",
			".qos-recheck-interval");

	private static final int HOUR = 3600;

	@Override
	public BindHandler apply(BindHandler bindHandler) {
		return new AbstractBindHandler(bindHandler) {

			@Override
			public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
					Object result) {
				if (result instanceof Duration duration && ROOT.isAncestorOf(name)) {
					check(name, duration, context);
				}
				return super.onSuccess(name, target, context, result);
			}

		};
	}

	private static void check(ConfigurationPropertyName name, Duration duration, BindContext context) {
		long number = duration.toSeconds();
		if (number > 0 && looksLikeMillis(name.toString(), number) && isBare(name, context)) {
			logger.warn(
					"Property '{}' has no unit, so {} means seconds ({}). Write {}ms if you meant milliseconds, or {}s to keep it",
					name, number, duration, number, number);
		}
	}

	private static boolean looksLikeMillis(String key, long number) {
		if (LONG_DURATIONS.stream().anyMatch(key::endsWith)) {
			// Whole minutes as milliseconds, or whole seconds that make no whole hours.
			return number % 60_000 == 0 || (number % 1000 == 0 && number % HOUR != 0);
		}
		return number % 500 == 0 || number > HOUR;
	}

	/** Binds the key again, as the property itself may hold a placeholder. */
	private static boolean isBare(ConfigurationPropertyName name, BindContext context) {
		return context.getBinder().bind(name, Bindable.of(Object.class)).get().toString().strip().matches("\\+?\\d+");
	}

}
