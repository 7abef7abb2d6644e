package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

import io.gobridge.mqtt.autoconfigure.properties.RetryLaterProperties;
import io.gobridge.mqtt.autoconfigure.properties.RetryProperties;
import io.gobridge.mqtt.autoconfigure.properties.RouteOverride;
import io.gobridge.mqtt.route.MqttRetry;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/**
 * Creates the retry settings from their properties.
 */
final class RetryMapper {

	private static final String KEYS = "route.retry.";

	private RetryMapper() {
	}

	static RouterSettings.Retry map(RetryProperties retry) {
		List<Class<? extends Throwable>> notRetryable = exceptions(KEYS + "not-retryable", retry.getNotRetryable());
		List<Class<? extends Throwable>> retryable = exceptions(KEYS + "retryable", retry.getRetryable());
		checkApart(KEYS, notRetryable, retryable);
		return new RouterSettings.Retry(retry.getMaxRetries(), retry.getInitialInterval(), retry.getMultiplier(),
				retry.getMaxInterval(), notRetryable, retryable);
	}

	static RouterSettings.Retry map(RetryLaterProperties later) {
		return delays("route.retry-later.", later.getMaxRetries(), later.getInitialInterval(), later.getMultiplier(),
				later.getMaxInterval());
	}

	/**
	 * Maps the retries of a single route.
	 * @param keys what its keys begin with
	 */
	static MqttRetry map(String keys, RouteOverride.@Nullable Retry retry) {
		if (retry == null) {
			return MqttRetry.DEFAULT;
		}
		List<Class<? extends Throwable>> notRetryable = (retry.notRetryable() != null)
				? exceptions(keys + "not-retryable", retry.notRetryable()) : null;
		List<Class<? extends Throwable>> retryable = (retry.retryable() != null)
				? exceptions(keys + "retryable", retry.retryable()) : null;
		// Only a check; anything not set here was checked with the session.
		RetryProperties defaults = new RetryProperties();
		delays(keys, Objects.requireNonNullElse(retry.maxRetries(), defaults.getMaxRetries()),
				Objects.requireNonNullElse(retry.initialInterval(), defaults.getInitialInterval()),
				Objects.requireNonNullElse(retry.multiplier(), defaults.getMultiplier()),
				Objects.requireNonNullElse(retry.maxInterval(), defaults.getMaxInterval()));
		if (notRetryable != null && retryable != null) {
			checkApart(keys, notRetryable, retryable);
		}
		return new MqttRetry(retry.maxRetries(), retry.initialInterval(), retry.multiplier(), retry.maxInterval(),
				notRetryable, retryable);
	}

	private static RouterSettings.Retry delays(String keys, int maxRetries, Duration initial, double multiplier,
			Duration max) {
		try {
			return new RouterSettings.Retry(maxRetries, initial, multiplier, max);
		}
		catch (InvalidSettingException ex) {
			throw new InvalidSettingException(ex.key().replace(KEYS, keys), ex.reason(), ex.remedy());
		}
	}

	/**
	 * An exception in both lists would be ambiguous.
	 */
	private static void checkApart(String keys, List<Class<? extends Throwable>> notRetryable,
			List<Class<? extends Throwable>> retryable) {
		Set<Class<?>> both = new HashSet<>(notRetryable);
		both.retainAll(retryable);
		if (!both.isEmpty()) {
			throw new InvalidSettingException(keys + "retryable",
					"has '" + both.iterator().next().getName() + "', and so has " + keys + "not-retryable",
					"Remove it from one of them.");
		}
	}

	/**
	 * Finds the classes of exceptions.
	 * @param key the key that has their names
	 */
	static List<Class<? extends Throwable>> exceptions(String key, List<String> names) {
		List<Class<? extends Throwable>> classes = new ArrayList<>();
		for (String name : names) {
			Class<?> found;
			try {
				found = ClassUtils.forName(name.strip(), null);
			}
			catch (ClassNotFoundException | LinkageError ex) {
				throw new InvalidSettingException(key, "has '" + name + "', which is not a class of this application",
						"Write the full name of an exception, as a stack trace has it.");
			}
			if (!Throwable.class.isAssignableFrom(found)) {
				throw new InvalidSettingException(key, "has '" + name + "', which is not an exception",
						"Write the full name of an exception, as a stack trace has it.");
			}
			classes.add(found.asSubclass(Throwable.class));
		}
		return classes;
	}

}
