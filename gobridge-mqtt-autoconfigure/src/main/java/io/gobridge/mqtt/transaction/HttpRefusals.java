package io.gobridge.mqtt.transaction;

import java.util.Set;

import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClientResponseException;
import org.springframework.web.reactive.function.client.WebClientResponseException;

/**
 * Recognizes the exceptions of Spring's HTTP clients which mean that a service is
 * temporarily unavailable or overloaded. The clients are optional dependencies.
 */
public final class HttpRefusals {

	private static final Set<Integer> STATUSES = Set.of(429, 502, 503, 504);

	private static final boolean REST_CLIENT = isPresent("org.springframework.web.client.RestClientResponseException");

	private static final boolean WEB_CLIENT = isPresent(
			"org.springframework.web.reactive.function.client.WebClientResponseException");

	private HttpRefusals() {
	}

	/**
	 * Whether an exception reports an unavailable or overloaded service. Its causes are
	 * not examined.
	 * @param failure any exception
	 * @return whether it reports the HTTP status 429, 502, 503 or 504
	 */
	public static boolean contains(Throwable failure) {
		if (REST_CLIENT && failure instanceof RestClientResponseException answer) {
			return STATUSES.contains(answer.getStatusCode().value());
		}
		return WEB_CLIENT && failure instanceof WebClientResponseException answer
				&& STATUSES.contains(answer.getStatusCode().value());
	}

	private static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, HttpRefusals.class.getClassLoader());
	}

}
