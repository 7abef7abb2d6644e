package io.gobridge.mqtt.autoconfigure;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;

/**
 * Where and how a session connects to its broker. A bean of this type replaces the
 * corresponding properties of one session: the one named by its {@code @Qualifier}, or
 * the one that it is named after ({@code plantMqttConnectionDetails}; what Spring Boot
 * makes for a container or a Compose service called {@code plant} belongs to that
 * session, too), otherwise the session {@code default}.
 */
public interface MqttConnectionDetails extends ConnectionDetails {

	/**
	 * The addresses of the broker as URLs, for example {@code mqtt://localhost:1883}.
	 * @return at least one address
	 */
	List<String> getAddresses();

	/**
	 * The user name to connect with.
	 * @return the user name, or {@code null} to connect without one
	 */
	default @Nullable String getUsername() {
		return null;
	}

	/**
	 * The password to connect with.
	 * @return the password, or {@code null} to connect without one
	 */
	default @Nullable String getPassword() {
		return null;
	}

	/**
	 * The key and trust material for TLS.
	 * @return the bundle, or {@code null} for the defaults of the virtual machine
	 */
	default @Nullable SslBundle getSslBundle() {
		return null;
	}

	/**
	 * Whether this broker stands in for the configured one, as in a test or in
	 * development. Then {@code proxy.*} and {@code ssl.alpn} do not apply.
	 * @return {@code false} by default
	 */
	default boolean isStandIn() {
		return false;
	}

	/**
	 * Connects all sessions to one place, regardless of their properties: the broker of a
	 * test, for example.
	 */
	interface ForAllSessions extends MqttConnectionDetails {

	}

}
