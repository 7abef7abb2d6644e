package io.gobridge.mqtt.autoconfigure.properties;

import org.jspecify.annotations.Nullable;

/**
 * The proxy of one connection.
 */
public final class ProxyProperties {

	/**
	 * Proxy to connect through: http://host:port (CONNECT), socks5://host:port, or
	 * 'system' for the JVM's settings. Empty for none.
	 */
	private @Nullable String url;

	/**
	 * User name at the proxy.
	 */
	private @Nullable String username;

	/**
	 * Password at the proxy.
	 */
	private @Nullable String password;

	public @Nullable String getUrl() {
		return this.url;
	}

	public void setUrl(@Nullable String url) {
		this.url = url;
	}

	public @Nullable String getUsername() {
		return this.username;
	}

	public void setUsername(@Nullable String username) {
		this.username = username;
	}

	public @Nullable String getPassword() {
		return this.password;
	}

	public void setPassword(@Nullable String password) {
		this.password = password;
	}

}
