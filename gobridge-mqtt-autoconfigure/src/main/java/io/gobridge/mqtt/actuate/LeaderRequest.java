package io.gobridge.mqtt.actuate;

import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.util.StringUtils;

/**
 * An endpoint request that a standby replica has authorised and forwards to the leader,
 * as JSON in the database. The leader identifies the operation by three properties: its
 * type, its number of selectors and whether it has a body. It does not use the
 * operation's parameters, because a later version may add a parameter.
 *
 * @param format the version of this JSON format and of the {@link LeaderAnswer}
 * @param selectors how many path segments follow the endpoint's own path
 * @param hasBody whether the operation is a write that takes fields in its body
 * @param arguments only the arguments that the operation declares, so that no access
 * token is stored
 * @param partOf the divided bulk redrive, if this request starts one leader's part of it;
 * otherwise {@code null}
 */
record LeaderRequest(int format, String endpoint, OperationType type, int selectors, boolean hasBody,
		Map<String, String> arguments, Caller caller, RunParts.@Nullable Whole partOf) {

	/**
	 * The current version of the format. A new version must not use the number 2, because
	 * {@code RequestRelay.errorRequest()} uses it.
	 */
	static final int FORMAT = 1;

	boolean isFor(WebOperation operation) {
		return operation.getType() == this.type
				&& StringUtils.countOccurrencesOf(operation.getRequestPredicate().getPath(), "{") == this.selectors
				&& operation.getRequestPredicate().getConsumes().isEmpty() != this.hasBody;
	}

	/** Returns a read request to the same endpoint, for the same caller. */
	LeaderRequest read(int selectors, Map<String, String> arguments) {
		return new LeaderRequest(this.format, this.endpoint, OperationType.READ, selectors, false, arguments,
				this.caller, null);
	}

	/**
	 * Returns a copy of this request that starts one leader's part of a bulk redrive, at
	 * the given rate.
	 */
	LeaderRequest part(RunParts.Whole run, long rate) {
		Map<String, String> fields = new LinkedHashMap<>(this.arguments);
		fields.put("rate", Long.toString(rate));
		return new LeaderRequest(this.format, this.endpoint, this.type, this.selectors, this.hasBody, fields,
				this.caller, run);
	}

	/**
	 * The user of a request.
	 *
	 * @param name the user's name, or {@code null} for an anonymous user
	 * @param roles those of the user's roles that the endpoint's property {@code roles}
	 * lists
	 * @param masking the text that tells the user how to get unmasked values from the
	 * standby, or {@code null} if the standby shows values to this user
	 */
	record Caller(@Nullable String name, List<String> roles, @Nullable String masking) {
	}

	/**
	 * The security context with which the leader runs a forwarded request. A request with
	 * this context is never forwarded again.
	 */
	record Remote(LeaderRequest request) implements SecurityContext {

		@Override
		public @Nullable Principal getPrincipal() {
			String name = this.request.caller().name();
			return (name != null) ? () -> name : null;
		}

		@Override
		public boolean isUserInRole(String role) {
			return this.request.caller().roles().contains(role);
		}

	}

}
