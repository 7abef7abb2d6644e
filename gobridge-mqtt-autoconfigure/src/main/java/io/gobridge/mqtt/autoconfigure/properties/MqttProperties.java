package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.engine.KeepJvmAlive;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.NestedConfigurationProperty;

/**
 * The properties. One connection is configured directly under the prefix and is the
 * session {@code default}; further ones under {@code sessions}. If there are
 * {@code sessions} but no {@code url} directly under the prefix, there is no session
 * {@code default}.
 */
@ConfigurationProperties(prefix = "gobridge.mqtt", ignoreUnknownFields = false)
public final class MqttProperties extends ConnectionProperties {

	/**
	 * Whether to enable MQTT sessions, routes and templates.
	 */
	private boolean enabled = true;

	/**
	 * Whether the application keeps running after its main method has returned, even
	 * without a web server.
	 */
	private KeepJvmAlive keepJvmAlive = KeepJvmAlive.AUTO;

	/**
	 * How many lanes of provided and registered routes may run at once, in all sessions
	 * that have an inbox. 0 means no limit. By default it is 200, or the concurrency of
	 * one route if that is higher. With virtual threads, there is no limit by default.
	 */
	private @Nullable Integer maxBusyLanes;

	/**
	 * Name of the JsonMapper bean that converts JSON payloads, if there are several and
	 * none is primary.
	 */
	private @Nullable String jsonMapper;

	/**
	 * Further connections by name, with the same properties. They inherit everything but
	 * identity, addresses, credentials, will and subscriptions. Without a url directly
	 * under the prefix, they are the only ones.
	 */
	private final Map<String, ConnectionProperties> sessions = new LinkedHashMap<>();

	/**
	 * Settings of single routes by their id. They override what the route declares. Put
	 * an id with a dot in brackets.
	 */
	private final Map<String, RouteOverride> routes = new LinkedHashMap<>();

	/**
	 * Sessions that are no longer needed, to be ended at their broker. What waits in them
	 * becomes dead letters.
	 */
	private final List<RetiredProperties> retired = new ArrayList<>();

	@NestedConfigurationProperty
	private final LifecycleProperties lifecycle = new LifecycleProperties();

	@NestedConfigurationProperty
	private final TopologyProperties topology = new TopologyProperties();

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public KeepJvmAlive getKeepJvmAlive() {
		return this.keepJvmAlive;
	}

	public void setKeepJvmAlive(KeepJvmAlive keepJvmAlive) {
		this.keepJvmAlive = keepJvmAlive;
	}

	public @Nullable Integer getMaxBusyLanes() {
		return this.maxBusyLanes;
	}

	public void setMaxBusyLanes(@Nullable Integer maxBusyLanes) {
		this.maxBusyLanes = maxBusyLanes;
	}

	public @Nullable String getJsonMapper() {
		return this.jsonMapper;
	}

	public void setJsonMapper(@Nullable String jsonMapper) {
		this.jsonMapper = jsonMapper;
	}

	public LifecycleProperties getLifecycle() {
		return this.lifecycle;
	}

	public TopologyProperties getTopology() {
		return this.topology;
	}

	public List<RetiredProperties> getRetired() {
		return this.retired;
	}

	public Map<String, RouteOverride> getRoutes() {
		return this.routes;
	}

	public Map<String, ConnectionProperties> getSessions() {
		return this.sessions;
	}

	/** The properties of a configured session. */
	public ConnectionProperties connection(String session) {
		ConnectionProperties connection = MqttSessionNames.DEFAULT.equals(session) ? this : this.sessions.get(session);
		if (connection == null) {
			throw new MqttConfigurationException(SessionSettings.prefix(session) + "url",
					"is missing, and the other keys of that session are empty", "Set it, or remove them.");
		}
		return connection;
	}

	/**
	 * The properties that hold a session's keys for routes and stores. A provided session
	 * cannot set those, so it has the ones directly under the prefix.
	 */
	public ConnectionProperties connectionOrCommon(String session) {
		return this.sessions.getOrDefault(session, this);
	}

}
