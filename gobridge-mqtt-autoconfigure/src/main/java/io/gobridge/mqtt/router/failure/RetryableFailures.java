package io.gobridge.mqtt.router.failure;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.publish.HandlerPublishes;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.PayloadValidationException;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.UndoneTransactionException;
import org.jspecify.annotations.Nullable;

/**
 * The exceptions after which a retry can help: all but a few. A class stands for its
 * subclasses too, unless they are named themselves. An exception that is not named is
 * judged by its cause, since many only wrap one.
 * <p>
 * Naming one of Spring's exceptions for an unavailable database as retryable covers every
 * such failure, since a failed rollback replaces the original exception.
 */
final class RetryableFailures {

	/** Causes may be circular. */
	private static final int DEPTH = 50;

	private final Map<Class<?>, Boolean> named = new HashMap<>();

	RetryableFailures(List<Class<? extends Throwable>> notRetryable, List<Class<? extends Throwable>> retryable) {
		this.named.put(MqttConversionException.class, false);
		this.named.put(PayloadValidationException.class, false);
		this.named.put(HandlerPublishes.NotStoredException.class, false);
		this.named.put(UndoneTransactionException.class, false);
		notRetryable.forEach((type) -> this.named.put(type, false));
		retryable.forEach((type) -> this.named.put(type, true));
	}

	boolean contains(Throwable failure) {
		@Nullable Throwable cause = failure;
		for (int i = 0; cause != null && i < DEPTH; i++) {
			for (@Nullable
			Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
				Boolean known = this.named.get(type);
				if (known != null) {
					return known || isRetryableOutage(type, failure)
							|| DatabaseFailures.isMisfiledConflict(type, failure);
				}
			}
			cause = cause.getCause();
		}
		return true;
	}

	/** Only an exclusion that is broader than the retryable class gives way to it. */
	private boolean isRetryableOutage(Class<?> excluded, Throwable failure) {
		return this.named.entrySet()
			.stream()
			.anyMatch((entry) -> entry.getValue() && DatabaseFailures.isUnavailableType(entry.getKey())
					&& excluded.isAssignableFrom(entry.getKey()))
				&& DatabaseFailures.isOutage(failure);
	}

}
