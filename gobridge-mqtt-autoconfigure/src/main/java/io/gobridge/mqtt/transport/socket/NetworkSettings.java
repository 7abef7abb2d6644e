package io.gobridge.mqtt.transport.socket;

import java.util.List;
import java.util.regex.Pattern;
import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;

/**
 * How a session's connections cross the network.
 *
 * @param proxy the proxy, or {@code null} to connect directly
 * @param alpn the protocol names offered in the TLS handshake, or none
 */
public record NetworkSettings(@Nullable ProxySettings proxy, List<String> alpn) {

	/** No proxy and no ALPN. */
	public static final NetworkSettings DIRECT = new NetworkSettings(null, List.of());

	private static final Pattern PROTOCOL_NAME = Pattern.compile("[!-~]{1,255}");

	public NetworkSettings {
		alpn = List.copyOf(alpn);
		for (String name : alpn) {
			if (!PROTOCOL_NAME.matcher(name).matches()) {
				throw new InvalidSettingException("ssl.alpn", "has '" + name + "', which is not a protocol name",
						"Set names of 1 to 255 ASCII characters without spaces, such as x-amzn-mqtt-ca.");
			}
		}
	}

}
