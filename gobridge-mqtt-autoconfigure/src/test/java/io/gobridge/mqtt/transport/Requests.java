package io.gobridge.mqtt.transport;

import java.time.Duration;
import java.util.UUID;

import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * Connect requests and messages for tests.
 */
public final class Requests {

	static final int MAX_PAYLOAD = 256 * 1024;

	private Requests() {
	}

	public static Builder to(String uri) {
		return new Builder(uri);
	}

	public static OutboundPublish message(String topic, byte[] payload, int qos) {
		return new OutboundPublish(topic, payload, qos, false, false, null, null, null, null, UserProperties.empty());
	}

	public static final class Builder {

		private final String uri;

		private ProtocolVersion protocol = ProtocolVersion.MQTT_5;

		private String clientId = "client-" + UUID.randomUUID();

		private boolean cleanStart = true;

		private long sessionExpiry;

		private int keepAlive = 30;

		private Duration connectTimeout = Duration.ofSeconds(20);

		private int receiveMaximum = 192;

		private MqttCredentialsProvider credentials = MqttCredentialsProvider.NONE;

		private @Nullable MqttAuthenticator authenticator;

		private ConnectRequest.@Nullable Will will;

		private @Nullable SSLSocketFactory sslSocketFactory;

		private boolean verifyHostname = true;

		private Builder(String uri) {
			this.uri = uri;
		}

		Builder protocol(ProtocolVersion protocol) {
			this.protocol = protocol;
			return this;
		}

		Builder durable(String clientId) {
			this.clientId = clientId;
			this.cleanStart = false;
			this.sessionExpiry = 3600;
			return this;
		}

		Builder keepAlive(int seconds) {
			this.keepAlive = seconds;
			return this;
		}

		public Builder connectTimeout(Duration timeout) {
			this.connectTimeout = timeout;
			return this;
		}

		Builder receiveMaximum(int maximum) {
			this.receiveMaximum = maximum;
			return this;
		}

		Builder credentials(@Nullable String username, @Nullable String password) {
			return credentials(MqttCredentialsProvider.of(username, password));
		}

		Builder credentials(MqttCredentialsProvider credentials) {
			this.credentials = credentials;
			return this;
		}

		Builder authenticator(MqttAuthenticator authenticator) {
			this.authenticator = authenticator;
			return this;
		}

		Builder will(ConnectRequest.Will will) {
			this.will = will;
			return this;
		}

		Builder tls(SSLSocketFactory factory, boolean verifyHostname) {
			this.sslSocketFactory = factory;
			this.verifyHostname = verifyHostname;
			return this;
		}

		public ConnectRequest build() {
			return new ConnectRequest(this.uri, this.protocol, this.clientId, this.cleanStart, this.sessionExpiry,
					this.keepAlive, this.connectTimeout, this.receiveMaximum, MAX_PAYLOAD, this.credentials,
					this.authenticator, false, this.will, this.sslSocketFactory, this.verifyHostname);
		}

	}

}
