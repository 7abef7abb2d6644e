package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.NestedConfigurationProperty;

/**
 * A session that is no longer needed.
 */
public final class RetiredProperties {

	/**
	 * Client identifier that the session was used with.
	 */
	private @Nullable String clientId;

	/**
	 * Name of the configured session that it belongs to: its stores are used, its routes
	 * get dead letters that are redriven and, without a url, its broker and credentials
	 * are meant. The default is the primary session.
	 */
	private @Nullable String session;

	/**
	 * Address of the broker, if it is another one. It has to be written as it was when
	 * the session was in use.
	 */
	private @Nullable String url;

	/**
	 * Cluster id that the session was used with. Without a url, the default is that of
	 * the configured session.
	 */
	private @Nullable String clusterId;

	/**
	 * User name to connect with.
	 */
	private @Nullable String username;

	/**
	 * Password to connect with.
	 */
	private @Nullable String password;

	/**
	 * Whether to send credentials without TLS to a host other than the loopback.
	 */
	private boolean allowPlaintextCredentials;

	/**
	 * Exact topic filters that the session has subscribed to, if that is not recorded.
	 */
	private List<String> filters = new ArrayList<>();

	/**
	 * Whether the messages that wait in the session may be thrown away.
	 */
	private boolean discardMessages;

	@NestedConfigurationProperty
	private final SslProperties ssl = new SslProperties();

	@NestedConfigurationProperty
	private final ProxyProperties proxy = new ProxyProperties();

	public @Nullable String getClientId() {
		return this.clientId;
	}

	public void setClientId(@Nullable String clientId) {
		this.clientId = clientId;
	}

	public @Nullable String getSession() {
		return this.session;
	}

	public void setSession(@Nullable String session) {
		this.session = session;
	}

	public @Nullable String getUrl() {
		return this.url;
	}

	public void setUrl(@Nullable String url) {
		this.url = url;
	}

	public @Nullable String getClusterId() {
		return this.clusterId;
	}

	public void setClusterId(@Nullable String clusterId) {
		this.clusterId = clusterId;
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

	public boolean isAllowPlaintextCredentials() {
		return this.allowPlaintextCredentials;
	}

	public void setAllowPlaintextCredentials(boolean allowPlaintextCredentials) {
		this.allowPlaintextCredentials = allowPlaintextCredentials;
	}

	public List<String> getFilters() {
		return this.filters;
	}

	public void setFilters(List<String> filters) {
		this.filters = filters;
	}

	public boolean isDiscardMessages() {
		return this.discardMessages;
	}

	public void setDiscardMessages(boolean discardMessages) {
		this.discardMessages = discardMessages;
	}

	public SslProperties getSsl() {
		return this.ssl;
	}

	public ProxyProperties getProxy() {
		return this.proxy;
	}

}
