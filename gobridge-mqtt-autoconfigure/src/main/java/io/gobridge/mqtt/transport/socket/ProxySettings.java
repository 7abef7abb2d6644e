package io.gobridge.mqtt.transport.socket;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;

/**
 * Which proxy a session uses, and its credentials there.
 *
 * @param server the proxy, or {@code null} to ask the JVM before each attempt
 * @param username the user name, or {@code null} for none
 * @param password the password, empty for none
 */
public record ProxySettings(@Nullable ProxyServer server, @Nullable String username, String password) {

	/**
	 * The longest user name or password, since SOCKS5 has one byte for each length (RFC
	 * 1929).
	 */
	private static final int MAX_SOCKS_BYTES = 255;

	public ProxySettings {
		if (server != null) {
			checkCredentials(server, username, password);
		}
	}

	/**
	 * Reads the configured values.
	 * @param url the address of a proxy, or {@code system}
	 * @throws InvalidSettingException if they cannot work
	 */
	public static ProxySettings of(String url, @Nullable String username, String password) {
		return new ProxySettings(url.strip().equalsIgnoreCase("system") ? null : ProxyServer.parse(url), username,
				password);
	}

	private static void checkCredentials(ProxyServer server, @Nullable String username, String password) {
		if (username == null) {
			return;
		}
		if (server.socks()) {
			checkFitsSocks("proxy.username", username);
			checkFitsSocks("proxy.password", password);
		}
		else if (username.indexOf(':') >= 0) {
			throw new InvalidSettingException("proxy.username",
					"has a colon, which HTTP's Basic authentication does not allow",
					"Set only the user name here, and the password in proxy.password.");
		}
	}

	private static void checkFitsSocks(String key, String value) {
		if (value.getBytes(StandardCharsets.UTF_8).length > MAX_SOCKS_BYTES) {
			throw new InvalidSettingException(key, "has more than the 255 bytes that SOCKS5 allows",
					"Set a shorter one.");
		}
	}

	/**
	 * Chooses the proxy of one attempt. May block, since the JVM may ask the operating
	 * system.
	 * @return the tunnel to open, or {@code null} to connect directly
	 */
	public @Nullable Tunnel select(BrokerAddress broker) {
		ProxyServer chosen = (this.server != null) ? this.server : ProxyServer.ofJvm(broker);
		if (chosen == null) {
			return null;
		}
		if (this.server == null) {
			checkCredentials(chosen, this.username, this.password);
		}
		return chosen.socks() ? new SocksTunnel(chosen, broker, this.username, this.password)
				: new HttpTunnel(chosen, broker, this.username, this.password);
	}

	/** Never shows the credentials. */
	@Override
	public String toString() {
		return Objects.toString(this.server, "system");
	}

}
