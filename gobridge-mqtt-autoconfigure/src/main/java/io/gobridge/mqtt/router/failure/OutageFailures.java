package io.gobridge.mqtt.router.failure;

import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.gobridge.mqtt.publish.OfflineFailures;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.HttpRefusals;
import io.gobridge.mqtt.transaction.OutageTable;
import io.gobridge.mqtt.transaction.OutageTable.Sign;
import org.jspecify.annotations.Nullable;

/**
 * The exceptions that mean that a dependency is unavailable, anywhere in a chain of
 * causes.
 */
record OutageFailures(List<Class<? extends Throwable>> configured, boolean http) {

	boolean contains(Throwable failure) {
		// The classes that the user has configured are not matched against a converter's
		// exception. A converter may throw a class such as IOException for a bad payload
		// too.
		return isInTable(reasonOf(failure))
				|| (this.http && DatabaseFailures.causes(reasonOf(failure)).stream().anyMatch(HttpRefusals::contains))
				|| DatabaseFailures.causes(failure)
					.stream()
					.anyMatch((cause) -> OfflineFailures.contains(cause) || isConfigured(cause));
	}

	/**
	 * For a failed conversion, returns the converter's own exception, which the failure's
	 * chain of causes omits. The converter's exception can mean an outage, since a
	 * converter may use a database too. Any other failure is returned unchanged.
	 */
	private static Throwable reasonOf(Throwable failure) {
		Throwable reason = (Futures.unwrap(failure) instanceof MqttConversionException conversion) ? conversion.reason()
				: null;
		return (reason != null) ? reason : failure;
	}

	private static boolean isInTable(Throwable failure) {
		List<Sign> signs = DatabaseFailures.causes(failure).stream().map(OutageTable::signOf).toList();
		boolean refuses = signs.contains(Sign.NO_SERVICE) && !signs.contains(Sign.BAD_REQUEST);
		boolean unreachable = signs.contains(Sign.UNREACHABLE) && !signs.contains(Sign.UNKNOWN_HOST);
		return refuses || unreachable || DatabaseFailures.isOutage(failure);
	}

	private boolean isConfigured(Throwable failure) {
		// If the user has configured UnknownHostException, it also matches the different
		// exception that the JDK's HTTP client throws for an unknown host.
		boolean unknownHost = OutageTable.signOf(failure) == Sign.UNKNOWN_HOST;
		return this.configured.stream()
			.anyMatch((type) -> type.isInstance(failure) || (unknownHost && type == UnknownHostException.class));
	}

	/**
	 * Describes a failure so that failures of one dependency get the same text. An
	 * exception's message is included only if it names an address.
	 */
	static String describe(Throwable failure) {
		return describe(failure, true);
	}

	/**
	 * Describes a failure for health and endpoints, without exception messages, which may
	 * quote application data.
	 */
	static String describeWithoutText(Throwable failure) {
		return describe(failure, false);
	}

	/**
	 * Joins the exception messages, for the log and for users who may see application
	 * data. A converter's messages quote the payload, so they are included only if they
	 * name an address.
	 */
	static @Nullable String text(Throwable failure) {
		Throwable reason = reasonOf(failure);
		List<String> texts = new ArrayList<>();
		for (Throwable cause : DatabaseFailures.causes(Futures.unwrap(reason))) {
			String text = (reason == failure || namesAddress(cause)) ? cause.getMessage() : null;
			if (text != null && texts.stream().noneMatch((outer) -> outer.contains(text))) {
				texts.add(text);
			}
		}
		return texts.stream().reduce((outer, inner) -> outer.replaceFirst("\\.$", "") + "; " + inner).orElse(null);
	}

	private static boolean namesAddress(Throwable failure) {
		return OutageTable.signOf(failure) == Sign.UNREACHABLE && failure.getMessage() != null;
	}

	private static String describe(Throwable failure, boolean withAddress) {
		return DatabaseFailures.causes(Futures.unwrap(reasonOf(failure)))
			.stream()
			.map((cause) -> name(cause, withAddress))
			.distinct()
			.collect(Collectors.joining(", caused by "));
	}

	private static String name(Throwable failure, boolean withAddress) {
		String type = failure.getClass().getName();
		String state = OutageTable.sqlState(failure);
		if (state != null) {
			return type + " (SQL state " + state + ")";
		}
		if (OfflineFailures.contains(failure)) {
			return type + " (no connection to the broker)";
		}
		return (withAddress && namesAddress(failure)) ? type + ": " + failure.getMessage() : type;
	}

}
