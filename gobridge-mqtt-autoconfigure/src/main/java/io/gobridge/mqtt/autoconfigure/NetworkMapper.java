package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Objects;

import io.gobridge.mqtt.autoconfigure.properties.ProxyProperties;
import io.gobridge.mqtt.autoconfigure.properties.RetiredProperties;
import io.gobridge.mqtt.autoconfigure.properties.SslProperties;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.transport.socket.NetworkSettings;
import io.gobridge.mqtt.transport.socket.ProxySettings;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Creates the proxy and ALPN settings of a connection from its properties. For an invalid
 * value, each method throws an {@link InvalidSettingException} that names the key.
 */
final class NetworkMapper {

	private NetworkMapper() {
	}

	static NetworkSettings map(ProxyProperties proxy, SslProperties ssl, SessionSettings session) {
		return new NetworkSettings(proxy(proxy, null), alpn(ssl, session));
	}

	/**
	 * Maps the settings of the connection that ends a retired session, which is the
	 * broker session of a former client identifier or address. The proxy defaults to the
	 * current session's proxy. The ALPN protocols are specific to a broker. They default
	 * to those of the current session only if the retired session has no URL of its own.
	 */
	static NetworkSettings map(RetiredProperties retired, NetworkSettings used, SessionSettings session) {
		boolean sameAlpn = retired.getUrl() == null && retired.getSsl().getAlpn().isEmpty();
		return new NetworkSettings(proxy(retired.getProxy(), used.proxy()),
				sameAlpn ? used.alpn() : alpn(retired.getSsl(), session));
	}

	private static @Nullable ProxySettings proxy(ProxyProperties proxy, @Nullable ProxySettings fallback) {
		// Empty values count as unset, so that placeholders can have an empty default.
		String username = StringUtils.hasLength(proxy.getUsername()) ? proxy.getUsername() : null;
		String password = Objects.requireNonNullElse(proxy.getPassword(), "");
		String url = proxy.getUrl();
		if (url == null) {
			if (username != null || !password.isEmpty()) {
				throw new InvalidSettingException("proxy.url", "is missing, but credentials for a proxy are set",
						"Set it, or remove proxy.username and proxy.password.");
			}
			return fallback;
		}
		if (url.isBlank()) {
			return null;
		}
		if (username == null && !password.isEmpty()) {
			throw new InvalidSettingException("proxy.password", "is set without proxy.username",
					"Set both, or neither.");
		}
		return ProxySettings.of(url, username, password);
	}

	private static List<String> alpn(SslProperties ssl, SessionSettings session) {
		List<String> alpn = ssl.getAlpn();
		if (!alpn.isEmpty() && !session.addresses().stream().map(BrokerAddress::parse).allMatch(BrokerAddress::tls)) {
			throw new InvalidSettingException("ssl.alpn",
					"is set, but " + SessionSettings.prefix(session.name()) + "url leads to an address without TLS",
					"Use an address with TLS (mqtts or wss), or remove it.");
		}
		return alpn;
	}

}
