package io.gobridge.mqtt.actuate;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpHeaders;

/**
 * Decides whether a request to a write or delete operation is refused as cross-origin, on
 * any web stack. CORS alone does not stop such a request, because any web page can make a
 * browser send a plain POST to another origin without a preflight. The page cannot read
 * the answer, but the operation would still run.
 *
 * @param method the method that the client has sent, before any filter replaced it
 * @param headers the headers of the request
 * @param authority the host and port by which the server believes it was addressed
 * @param allowedOrigin the {@code Access-Control-Allow-Origin} that the application's
 * CORS configuration has put on the response
 */
record WriteRequest(String method, HttpHeaders headers, String authority, @Nullable String allowedOrigin) {

	static final String REFUSAL = "A page of another origin sent this request. Add that origin to "
			+ "management.endpoints.web.cors.allowed-origins, and POST to allowed-methods. If the page is your own, "
			+ "or CORS is handled elsewhere, let it send the header X-Requested-With: XMLHttpRequest";

	/**
	 * The JSON content types, which a browser sends to another origin only after a CORS
	 * preflight. It would not be enough to refuse only the content types of forms.
	 * Browsers also send pings and reports without a preflight, and those have other
	 * content types.
	 */
	private static final Pattern JSON = Pattern
		.compile("(?i)application/(vnd\\.spring-boot\\.actuator\\.v\\d\\+)?json\\s*(;.*)?");

	/**
	 * Headers that only a script can set. A cross-origin request with such a header must
	 * have passed a CORS preflight. {@code Authorization} is not listed, since a proxy
	 * may add it.
	 */
	private static final List<String> SCRIPT_HEADERS = List.of("X-Requested-By", "X-CSRF-TOKEN", "X-XSRF-TOKEN");

	/**
	 * The values of {@code Sec-Fetch-Site} that are not cross-origin. The value
	 * {@code none} means that the user, not a page, has initiated the request.
	 */
	private static final Set<String> OWN_SITES = Set.of("same-origin", "none");

	private static final Pattern FORWARDED_HOST = Pattern.compile("(?i)\\bhost=\"?([^;,\"]+)");

	boolean isRefused() {
		return isFromOtherOrigin() && !neededPreflight() && !isAllowedByCors();
	}

	private boolean isFromOtherOrigin() {
		// Prefer Sec-Fetch-Site, which is correct behind any proxy. Browsers send it only
		// to localhost and over TLS.
		String site = this.headers.getFirst("Sec-Fetch-Site");
		if (site != null) {
			return !OWN_SITES.contains(site);
		}
		String origin = this.headers.getOrigin();
		if (origin == null) {
			return false;
		}
		// A proxy may terminate TLS, so schemes are not compared. An opaque origin
		// ("null") has no scheme, and counts as foreign.
		int scheme = origin.indexOf("://");
		return scheme < 0 || !ownAuthorities().contains(normalize(origin.substring(scheme + 3)));
	}

	/**
	 * Returns the hosts and ports by which the client may have addressed this server. The
	 * forwarding headers can be trusted here, since a page cannot set them without a
	 * preflight.
	 */
	private List<String> ownAuthorities() {
		List<String> hosts = new ArrayList<>(List.of(this.authority));
		hosts.addAll(values(HttpHeaders.HOST));
		hosts.addAll(values("X-Forwarded-Host"));
		values("Forwarded")
			.forEach((hop) -> FORWARDED_HOST.matcher(hop).results().forEach((host) -> hosts.add(host.group(1))));
		Stream<String> withPorts = values("X-Forwarded-Port").stream()
			.flatMap((port) -> hosts.stream().map((host) -> host + ":" + port));
		return Stream.concat(hosts.stream(), withPorts).map(WriteRequest::normalize).toList();
	}

	private List<String> values(String header) {
		return this.headers.getValuesAsList(header);
	}

	private static String normalize(String authority) {
		return authority.strip().toLowerCase(Locale.ROOT).replaceFirst(":(80|443|-1)$", "");
	}

	/**
	 * Whether a browser sends such a request only after a CORS preflight. If so, the
	 * origin has already been allowed, perhaps by a proxy that answers preflights itself.
	 */
	private boolean neededPreflight() {
		// The mere presence of X-Requested-With proves nothing. Android's WebView adds
		// that header by itself, with the name of its app as the value.
		return !"POST".equals(this.method)
				|| JSON.matcher(String.valueOf(this.headers.getFirst(HttpHeaders.CONTENT_TYPE))).matches()
				|| "XMLHttpRequest".equalsIgnoreCase(this.headers.getFirst("X-Requested-With"))
				|| SCRIPT_HEADERS.stream().anyMatch(this.headers::containsHeader);
	}

	private boolean isAllowedByCors() {
		return this.allowedOrigin != null
				&& ("*".equals(this.allowedOrigin) || this.allowedOrigin.equals(this.headers.getOrigin()));
	}

}
