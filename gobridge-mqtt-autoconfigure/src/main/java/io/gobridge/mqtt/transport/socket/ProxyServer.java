package io.gobridge.mqtt.transport.socket;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URL;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.InvalidSettingException;
import org.jspecify.annotations.Nullable;

/**
 * The address of a proxy.
 *
 * @param socks whether it speaks SOCKS5 rather than HTTP CONNECT
 * @param host the host name or literal address, without brackets
 * @param port the port
 */
public record ProxyServer(boolean socks, String host, int port) {

	/**
	 * The syntax of a proxy's URL. {@link URI} is not used, because it does not accept a
	 * host with an underscore.
	 */
	private static final Pattern URL = Pattern
		.compile("(?i)(http|socks5h?)://(?:\\[([0-9a-f:.]+)]|([\\w.-]+))(?::(\\d{1,5}))?/?");

	private static final String FORM = "Write it like http://host:3128 or socks5://host:1080, or set it to 'system' "
			+ "for the JVM's settings.";

	/**
	 * Parses a proxy's URL. Errors never quote the URL, since it may contain a password.
	 */
	static ProxyServer parse(String url) {
		if (url.indexOf('@') >= 0) {
			throw new InvalidSettingException("proxy.url", "has credentials, and addresses are shown in logs",
					"Move them to the keys proxy.username and proxy.password.");
		}
		if (url.strip().regionMatches(true, 0, "https:", 0, 6)) {
			throw new InvalidSettingException("proxy.url",
					"has the scheme https, but TLS to the proxy is not supported",
					"Use its http port. TLS to the broker passes through the tunnel.");
		}
		Matcher parts = URL.matcher(url.strip());
		if (!parts.matches()) {
			throw new InvalidSettingException("proxy.url", "is not the address of an HTTP or SOCKS5 proxy", FORM);
		}
		boolean socks = !parts.group(1).equalsIgnoreCase("http");
		int port = (parts.group(4) != null) ? Integer.parseInt(parts.group(4)) : (socks ? 1080 : 80);
		if (port < 1 || port > 65535) {
			throw new InvalidSettingException("proxy.url", "has a port that is not a number from 1 to 65535", FORM);
		}
		return new ProxyServer(socks, (parts.group(2) != null) ? parts.group(2) : parts.group(3), port);
	}

	/**
	 * Asks the JVM's {@link ProxySelector} for a proxy. The JVM has no setting for MQTT,
	 * so its proxies for HTTPS and HTTP are both accepted, HTTPS first if the broker uses
	 * TLS. A SOCKS proxy is looked up with the scheme {@code socket}, so that
	 * {@code socksNonProxyHosts} applies.
	 * @return the proxy, or {@code null} if the broker is reached directly
	 */
	static @Nullable ProxyServer ofJvm(BrokerAddress broker) {
		ProxySelector selector = ProxySelector.getDefault();
		if (selector == null) {
			return null;
		}
		for (String scheme : broker.tls() ? List.of("https", "http", "socket") : List.of("http", "https", "socket")) {
			for (Proxy proxy : selector.select(URI.create(scheme + "://" + broker))) {
				boolean socks = proxy.type() == Proxy.Type.SOCKS;
				if (proxy.address() instanceof InetSocketAddress address && (!socks || scheme.equals("socket"))) {
					return new ProxyServer(socks, address.getHostString(), address.getPort());
				}
			}
		}
		return null;
	}

	@Override
	public String toString() {
		String host = (this.host.indexOf(':') >= 0) ? "[" + this.host + "]" : this.host;
		return (this.socks ? "socks5://" : "http://") + host + ":" + this.port;
	}

}
