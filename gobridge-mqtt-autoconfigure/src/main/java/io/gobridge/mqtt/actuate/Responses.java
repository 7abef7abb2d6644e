package io.gobridge.mqtt.actuate;

import java.util.Map;
import java.util.function.Supplier;

import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * The responses that the endpoints have in common.
 */
final class Responses {

	static final int ACCEPTED = 202;

	static final int FORBIDDEN = 403;

	static final int CONFLICT = 409;

	static final int CONTENT_TOO_LARGE = 413;

	private Responses() {
	}

	static WebEndpointResponse<Object> notFound() {
		return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
	}

	static WebEndpointResponse<Object> notFound(String message) {
		return message(WebEndpointResponse.STATUS_NOT_FOUND, message);
	}

	static WebEndpointResponse<Object> badRequest(@Nullable String message) {
		return message(WebEndpointResponse.STATUS_BAD_REQUEST, message);
	}

	static WebEndpointResponse<Object> conflict(@Nullable String message) {
		return message(CONFLICT, message);
	}

	static WebEndpointResponse<Object> unavailable(@Nullable String message) {
		return message(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, message);
	}

	/**
	 * Runs an operation, or refers it to the leader if the session is replicated and this
	 * replica does not lead it.
	 */
	static WebEndpointResponse<Object> onLeader(MqttSessionParts parts,
			Supplier<WebEndpointResponse<Object>> operation) {
		return parts.isLedElsewhere() ? Referral.to(parts.name()) : operation.get();
	}

	/**
	 * Like {@link #onLeader}, for an operation that needs the session's stores. Answers
	 * 503 on a standby that does not have the store directory yet.
	 */
	static WebEndpointResponse<Object> withStore(MqttSessionParts parts,
			Supplier<WebEndpointResponse<Object>> operation) {
		return onLeader(parts, () -> {
			StoreException refusal = parts.storeRefusal().get();
			if (refusal != null) {
				return unavailable(refusal.getMessage());
			}
			if (parts.session().state() == SessionState.STANDBY) {
				return unavailable("This instance is still taking over its store directory. Try again");
			}
			return operation.get();
		});
	}

	static WebEndpointResponse<Object> message(int status, @Nullable String message) {
		return new WebEndpointResponse<>(Map.of("message", String.valueOf(message)), status);
	}

}
