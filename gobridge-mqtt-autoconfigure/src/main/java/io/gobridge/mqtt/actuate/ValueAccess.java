package io.gobridge.mqtt.actuate;

import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Decides which users of an endpoint may see the values of messages, such as payloads.
 * Tells the other users which setting or role they lack.
 */
final class ValueAccess {

	private final String prefix;

	private final Show show;

	private final Set<String> roles;

	/**
	 * Creates the access rule of one endpoint.
	 * @param endpoint the id of the endpoint
	 * @param show the endpoint's property {@code show-values}
	 * @param roles the endpoint's property {@code roles}; empty to allow all
	 * authenticated users
	 */
	ValueAccess(String endpoint, Show show, Set<String> roles) {
		this.prefix = "management.endpoint." + endpoint + ".";
		this.show = show;
		this.roles = new TreeSet<>(roles);
	}

	boolean isShown(SecurityContext security) {
		return this.show.isShown(security, this.roles) && standbysMasking(security) == null;
	}

	private static @Nullable String standbysMasking(SecurityContext security) {
		return (security instanceof LeaderRequest.Remote remote) ? remote.request().caller().masking() : null;
	}

	/**
	 * Describes the caller of a request that is forwarded to the leader. The leader then
	 * shows values only if both this replica's access rule and its own rule allow it.
	 */
	LeaderRequest.Caller caller(SecurityContext security) {
		Principal principal = security.getPrincipal();
		return new LeaderRequest.Caller((principal != null) ? String.valueOf(principal.getName()) : null,
				this.roles.stream().filter((role) -> Show.WHEN_AUTHORIZED.isShown(security, Set.of(role))).toList(),
				isShown(security) ? null : remedy(security));
	}

	/**
	 * Returns the field {@code values} of a response. It says whether the caller may see
	 * values, and otherwise what the caller lacks.
	 */
	Map<String, @Nullable Object> describe(SecurityContext security) {
		boolean shown = isShown(security);
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("shown", shown);
		described.put("remedy", shown ? null : remedy(security));
		return described;
	}

	/**
	 * Returns the advice for a caller who may not see values. The advice names the
	 * setting, role or login that is missing.
	 */
	String remedy(SecurityContext security) {
		String ofStandby = standbysMasking(security);
		if (ofStandby != null) {
			return ofStandby;
		}
		if (this.show == Show.NEVER) {
			return "Set " + this.prefix + "show-values to always, or to when-authorized with " + this.prefix + "roles";
		}
		String role = "one of the roles " + this.roles + " (" + this.prefix + "roles)";
		if (security.getPrincipal() != null) {
			return "You need " + role;
		}
		return "Sign in" + (this.roles.isEmpty() ? "" : " with " + role) + ": " + this.prefix
				+ "show-values is when-authorized";
	}

	/**
	 * The 403 for a caller who sees no values.
	 * @param request what was asked for, such as "A corrected payload"
	 */
	WebEndpointResponse<Object> forbidden(String request, SecurityContext security) {
		return forbidden(request + " needs the right to see values", remedy(security));
	}

	static WebEndpointResponse<Object> forbidden(String problem, String remedy) {
		return new WebEndpointResponse<>(Map.of("message", problem + ". " + remedy, "remedy", remedy),
				Responses.FORBIDDEN);
	}

}
