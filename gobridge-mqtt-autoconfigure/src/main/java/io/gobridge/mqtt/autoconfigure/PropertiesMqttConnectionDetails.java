package io.gobridge.mqtt.autoconfigure;

import java.util.List;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Where and how to connect, according to the properties.
 */
final class PropertiesMqttConnectionDetails implements MqttConnectionDetails {

	private static final List<String> DEFAULT_ADDRESSES = List.of("mqtt://localhost:1883");

	private final String session;

	private final ConnectionProperties properties;

	private final ObjectProvider<SslBundles> sslBundles;

	PropertiesMqttConnectionDetails(String session, ConnectionProperties properties,
			ObjectProvider<SslBundles> sslBundles) {
		this.session = session;
		this.properties = properties;
		this.sslBundles = sslBundles;
	}

	@Override
	public List<String> getAddresses() {
		List<String> url = this.properties.getUrl();
		if (url != null) {
			return List.copyOf(url);
		}
		// Further sessions have a broker of their own, for which there is no sensible
		// default.
		return MqttSessionNames.DEFAULT.equals(this.session) ? DEFAULT_ADDRESSES : List.of();
	}

	@Override
	public @Nullable String getUsername() {
		return this.properties.getUsername();
	}

	@Override
	public @Nullable String getPassword() {
		return this.properties.getPassword();
	}

	@Override
	public @Nullable SslBundle getSslBundle() {
		String bundle = this.properties.getSsl().getBundle();
		if (bundle == null || bundle.isEmpty()) {
			return null;
		}
		return this.sslBundles.getIfAvailable(DefaultSslBundleRegistry::new).getBundle(bundle);
	}

}
