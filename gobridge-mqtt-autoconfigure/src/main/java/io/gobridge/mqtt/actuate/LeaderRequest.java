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
 * A request that a standby has authorised, as it is stored for the leader in JSON. An
 * operation is named by its shape, which stays when a later version adds a field.
 *
 * @param format the number of this format and that of the {@link LeaderAnswer}
 * @param selectors how many segments the path has after the endpoint's
 * @param hasBody whether it is the variant of a write that takes fields
 * @param arguments only the operation's own: a request may also have an access token
 * @param partOf the divided bulk run that it starts a part of
 */
record LeaderRequest(int format, String endpoint, OperationType type, int selectors, boolean hasBody,
		Map<String, String> arguments, Caller caller, RunParts.@Nullable Whole partOf) {

	static final int FORMAT = 1;

	boolean isFor(WebOperation operation) {
		return operation.getType() == this.type
				&& StringUtils.countOccurrencesOf(operation.getRequestPredicate().getPath(), "{") == this.selectors
				&& operation.getRequestPredicate().getConsumes().isEmpty() != this.hasBody;
	}

	/** A read of the same endpoint, for the same caller. */
	LeaderRequest read(int selectors, Map<String, String> arguments) {
		return new LeaderRequest(this.format, this.endpoint, OperationType.READ, selectors, false, arguments,
				this.caller, null);
	}

	/** One part of a divided bulk run. */
	LeaderRequest part(RunParts.Whole run, long rate) {
		Map<String, String> fields = new LinkedHashMap<>(this.arguments);
		fields.put("rate", Long.toString(rate));
		return new LeaderRequest(this.format, this.endpoint, this.type, this.selectors, this.hasBody, fields,
				this.caller, run);
	}

	/**
	 * The user of a request.
	 *
	 * @param name {@code null} for an anonymous one
	 * @param roles those of the endpoint's {@code roles} that the user has
	 * @param masking why the standby shows this user no values, or {@code null}
	 */
	record Caller(@Nullable String name, List<String> roles, @Nullable String masking) {
	}

	/** The caller on the leader. A request with such a caller is never passed on. */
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
