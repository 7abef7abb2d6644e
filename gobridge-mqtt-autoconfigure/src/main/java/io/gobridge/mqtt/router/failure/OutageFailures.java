package io.gobridge.mqtt.router.failure;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.util.List;
import java.util.stream.Collectors;

import io.gobridge.mqtt.publish.OfflineFailures;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.transaction.DatabaseFailures;

/**
 * The exceptions that mean that a dependency is unavailable, anywhere in a chain of
 * causes.
 */
final class OutageFailures {

	/** By name, since its module is optional. */
	private static final String HTTP_CONNECT_TIMEOUT = "java.net.http.HttpConnectTimeoutException";

	private final List<Class<? extends Throwable>> configured;

	OutageFailures(List<Class<? extends Throwable>> configured) {
		this.configured = configured;
	}

	boolean contains(Throwable failure) {
		return DatabaseFailures.isOutage(failure) || DatabaseFailures.causes(failure)
			.stream()
			.anyMatch((cause) -> isUnreachable(cause) || OfflineFailures.contains(cause)
					|| this.configured.stream().anyMatch((type) -> type.isInstance(cause)));
	}

	private static boolean isUnreachable(Throwable failure) {
		return failure instanceof ConnectException || failure instanceof NoRouteToHostException
				|| failure.getClass().getName().equals(HTTP_CONNECT_TIMEOUT);
	}

	/**
	 * Names a failure for health and endpoints. Most messages are left out: those of
	 * drivers and HTTP clients can quote a statement's values or a URL with a secret.
	 */
	static String describe(Throwable failure) {
		return DatabaseFailures.causes(Futures.unwrap(failure))
			.stream()
			.map(OutageFailures::name)
			.distinct()
			.collect(Collectors.joining(", caused by "));
	}

	private static String name(Throwable failure) {
		String type = failure.getClass().getName();
		String state = DatabaseFailures.sqlState(failure);
		if (state != null) {
			return type + " (SQL state " + state + ")";
		}
		if (OfflineFailures.contains(failure)) {
			return type + " (no connection to the broker)";
		}
		return (isUnreachable(failure) && failure.getMessage() != null) ? type + ": " + failure.getMessage() : type;
	}

}
