package io.gobridge.mqtt.ledger;

import java.net.URI;
import java.net.URISyntaxException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;

import io.gobridge.mqtt.store.FieldWriter;
import org.jspecify.annotations.Nullable;

/**
 * Which broker session a history belongs to: the broker's address, or the id of its
 * cluster, and the client identifier. Nothing else counts, so changing the mode, expiry
 * or credentials keeps the history. Different spellings of one address are equal:
 * {@code mqtt} and {@code tcp}; {@code mqtts}, {@code ssl} and {@code tls}; upper and
 * lower case; with or without the scheme's default port. The query of a WebSocket
 * address, which may hold a token, is left out. Host names are not resolved.
 *
 * @param key the SHA-256 of both, in hexadecimal digits
 */
public record LedgerIdentity(String key) {

	private static final String DEFAULT_WEB_SOCKET_PATH = "/mqtt";

	/**
	 * Creates an identity from its key.
	 */
	public LedgerIdentity {
		if (key.length() != 64 || !key.chars().allMatch((c) -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f')) {
			throw new IllegalArgumentException("Not the key of a ledger identity");
		}
	}

	/**
	 * Returns the identity of a session.
	 * @param url the address of the broker
	 * @param clientId the client identifier as it is sent
	 * @return the identity
	 * @throws IllegalArgumentException if the address is invalid or the client identifier
	 * is empty; the message contains neither
	 */
	public static LedgerIdentity of(String url, String clientId) {
		if (clientId.isEmpty()) {
			throw new IllegalArgumentException("A ledger needs a client identifier");
		}
		return new LedgerIdentity(hash(canonical(url), clientId));
	}

	/**
	 * Returns the identity of a session in a cluster, whichever addresses it has.
	 * @param clusterId the value of {@code cluster-id}
	 * @param clientId the client identifier as it is sent
	 * @return the identity, which is never that of an address
	 * @throws IllegalArgumentException if one of them is empty
	 */
	public static LedgerIdentity ofCluster(String clusterId, String clientId) {
		if (clusterId.isEmpty() || clientId.isEmpty()) {
			throw new IllegalArgumentException("A ledger needs a cluster id and a client identifier");
		}
		return new LedgerIdentity(hash("cluster:" + clusterId, clientId));
	}

	/**
	 * Returns the identity under which earlier versions recorded a session: it included
	 * the query.
	 * @param url the address of the broker
	 * @param clientId the client identifier as it is sent
	 * @return the identity, or {@code null} if it is the same as now
	 */
	public static @Nullable LedgerIdentity earlier(String url, String clientId) {
		String query = URI.create(url.trim()).getRawQuery();
		return (query != null) ? new LedgerIdentity(hash(canonical(url) + "?" + query, clientId)) : null;
	}

	static String canonical(String url) {
		URI uri;
		try {
			uri = new URI(url.trim());
		}
		catch (URISyntaxException ex) {
			throw new IllegalArgumentException("The address of the broker cannot be parsed");
		}
		String scheme = (uri.getScheme() != null) ? uri.getScheme().toLowerCase(Locale.ROOT) : "";
		return switch (scheme) {
			case "mqtt", "tcp" -> "tcp://" + endpoint(uri, 1883);
			case "mqtts", "ssl", "tls" -> "ssl://" + endpoint(uri, 8883);
			case "ws" -> "ws://" + endpoint(uri, 80) + target(uri);
			case "wss" -> "wss://" + endpoint(uri, 443) + target(uri);
			default -> throw new IllegalArgumentException("The address of the broker has an unknown scheme");
		};
	}

	/**
	 * Parsed by hand: {@link URI} does not accept a host with an underscore.
	 */
	private static String endpoint(URI uri, int defaultPort) {
		String authority = (uri.getRawAuthority() != null) ? uri.getRawAuthority() : "";
		String address = authority.substring(authority.lastIndexOf('@') + 1);
		int colon = address.lastIndexOf(':');
		boolean hasPort = colon > address.lastIndexOf(']');
		String host = hasPort ? address.substring(0, colon) : address;
		String port = hasPort ? address.substring(colon + 1) : "";
		if (host.isEmpty() || port.length() > 5 || !port.chars().allMatch((c) -> c >= '0' && c <= '9')) {
			throw new IllegalArgumentException("The address of the broker has no host or an invalid port");
		}
		return host.toLowerCase(Locale.ROOT) + ":" + (port.isEmpty() ? defaultPort : Integer.parseInt(port));
	}

	private static String target(URI uri) {
		String path = uri.getRawPath();
		return (path == null || path.isEmpty()) ? DEFAULT_WEB_SOCKET_PATH : path;
	}

	/**
	 * Both are hashed with their lengths, so that no two pairs look alike.
	 */
	private static String hash(String address, String clientId) {
		return sha256(new FieldWriter(128).writeText(address).writeText(clientId).toByteArray());
	}

	static String sha256(byte[] bytes) {
		try {
			return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException("Every Java platform has SHA-256", ex);
		}
	}

	@Override
	public String toString() {
		return "ledger identity";
	}

}
