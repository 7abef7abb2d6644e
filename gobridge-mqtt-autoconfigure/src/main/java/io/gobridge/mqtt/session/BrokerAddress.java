package io.gobridge.mqtt.session;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The address of a broker, taken apart. Parsed here rather than by Paho, whose parser
 * fails on a host name with an underscore (it may not patch {@link URI} by reflection)
 * and on a TLS address with an IPv6 literal.
 *
 * @param tls whether the socket is wrapped in TLS
 * @param webSocket whether MQTT is carried in WebSocket frames
 * @param host the host name or literal address, without brackets
 * @param port the port
 * @param target what the WebSocket handshake asks for: path and query, which may hold
 * secrets
 */
public record BrokerAddress(boolean tls, boolean webSocket, String host, int port, String target) {

	private static final String KEY = "url";

	private static final String FORM = "Write it like mqtt://host:1883, with one of the schemes mqtt, tcp, mqtts, ssl, "
			+ "tls, ws and wss.";

	private static final String DEFAULT_TARGET = "/mqtt";

	/** All before the last "@", unless that is in the path of a WebSocket. */
	private static final Pattern USER_INFO = Pattern
		.compile("(?is)^(?!\\s*wss?://(?:\\[[^/@]*]|[^/@:]*)(?::\\d*)?/)(\\s*\\w+://)?.*@");

	private static final Pattern LOOPBACK = Pattern
		.compile("localhost|.+\\.localhost|127(\\.\\d{1,3}){1,3}|::1|0:0:0:0:0:0:0:1", Pattern.CASE_INSENSITIVE);

	/**
	 * Parses an address.
	 * @param address the address
	 * @return the parts
	 * @throws InvalidSettingException if it is not valid; the message does not repeat
	 * what could be a secret
	 */
	public static BrokerAddress parse(String address) {
		if (!address.contains("://")) {
			throw new InvalidSettingException(KEY, "has no scheme such as mqtt:// at its start", FORM);
		}
		URI uri = uri(address);
		String authority = (uri.getRawAuthority() != null) ? uri.getRawAuthority() : "";
		if (authority.indexOf('@') >= 0) {
			throw new InvalidSettingException(KEY,
					"is one with credentials, and addresses are shown in logs and health",
					"Move them to the keys username and password.");
		}
		String scheme = (uri.getScheme() != null) ? uri.getScheme().toLowerCase(Locale.ROOT) : "";
		return switch (scheme) {
			case "mqtt", "tcp" -> of(uri, authority, false, false, 1883);
			case "mqtts", "ssl", "tls" -> of(uri, authority, true, false, 8883);
			case "ws" -> of(uri, authority, false, true, 80);
			case "wss" -> of(uri, authority, true, true, 443);
			default -> throw refused(uri, "has an unknown scheme");
		};
	}

	private static URI uri(String address) {
		try {
			return new URI(address.trim());
		}
		catch (URISyntaxException ex) {
			// Neither quoted nor kept as the cause: what cannot be parsed may hold a
			// password.
			throw new InvalidSettingException(KEY,
					"is not an address: " + ex.getReason() + " at character " + (ex.getIndex() + 1), FORM);
		}
	}

	private static BrokerAddress of(URI uri, String authority, boolean tls, boolean webSocket, int defaultPort) {
		int colon = authority.lastIndexOf(':');
		boolean hasPort = colon > authority.lastIndexOf(']');
		String host = hasPort ? authority.substring(0, colon) : authority;
		if (host.startsWith("[") && host.endsWith("]")) {
			host = host.substring(1, host.length() - 1);
		}
		if (host.isEmpty()) {
			throw refused(uri, "has no host");
		}
		int port = hasPort ? port(authority.substring(colon + 1), defaultPort) : defaultPort;
		if (port < 1 || port > 65535) {
			throw refused(uri, "has a port that is not a number from 1 to 65535");
		}
		String path = uri.getRawPath();
		if (!webSocket && path != null && !path.isEmpty() && !"/".equals(path)) {
			throw refused(uri, "has a path, which only ws and wss may have");
		}
		return new BrokerAddress(tls, webSocket, host, port, webSocket ? target(uri) : "");
	}

	/**
	 * No port, or nothing after the colon, means the default.
	 */
	private static int port(String text, int defaultPort) {
		if (text.isEmpty()) {
			return defaultPort;
		}
		boolean digits = text.length() <= 5 && text.chars().allMatch((c) -> c >= '0' && c <= '9');
		return digits ? Integer.parseInt(text) : 0;
	}

	private static String target(URI uri) {
		String path = uri.getRawPath();
		String target = (path == null || path.isEmpty()) ? DEFAULT_TARGET : path;
		return (uri.getRawQuery() != null) ? target + "?" + uri.getRawQuery() : target;
	}

	private static InvalidSettingException refused(URI uri, String what) {
		// A "?" in a password makes its first part look like a port.
		String text = uri.toString();
		if (text.contains("?") && text.indexOf('?') < text.lastIndexOf('@')) {
			return new InvalidSettingException(KEY, what,
					FORM + " Credentials belong in the keys username and password.");
		}
		return new InvalidSettingException(KEY, "is '" + shown(text) + "', which " + what, FORM);
	}

	/**
	 * An address as it may appear in a log, without what could be a secret: user
	 * information, and a query, which may hold a token.
	 * @param address the address
	 * @return the address to show
	 */
	public static String shown(String address) {
		return USER_INFO.matcher(address.replaceFirst("(?s)\\?.*", "?…")).replaceFirst("$1…@");
	}

	/**
	 * Whether it leads to this machine, as far as the address itself tells.
	 * @return whether nothing leaves the machine
	 */
	public boolean isLoopback() {
		return LOOPBACK.matcher(this.host).matches();
	}

	/**
	 * Refuses to send credentials that anyone on the way could read.
	 * @param address a valid address
	 * @param session the name of the session that has credentials
	 * @throws InvalidSettingException if they would leave this machine without TLS
	 */
	public static void checkSafeForCredentials(String address, String session) {
		BrokerAddress parsed = parse(address);
		if (!parsed.tls && !parsed.isLoopback()) {
			throw new InvalidSettingException(KEY,
					"is '" + shown(address) + "', which is not encrypted and would send the credentials in plain text",
					"Use an address with TLS (mqtts or wss). If the network is trusted, set "
							+ SessionSettings.prefix(session) + "allow-plaintext-credentials=true.");
		}
	}

	/**
	 * Returns the host as written in an address or a Host header.
	 * @return the host, an IPv6 literal in brackets
	 */
	public String bracketedHost() {
		return (this.host.indexOf(':') >= 0) ? "[" + this.host + "]" : this.host;
	}

	/**
	 * Returns the address without its target.
	 * @return host and port with one of the schemes tcp, ssl, ws and wss
	 */
	public String uri() {
		String scheme = this.webSocket ? (this.tls ? "wss" : "ws") : (this.tls ? "ssl" : "tcp");
		return scheme + "://" + bracketedHost() + ":" + this.port;
	}

	@Override
	public String toString() {
		return bracketedHost() + ":" + this.port;
	}

}
