package io.gobridge.mqtt.session;

import java.time.Duration;

import javax.net.ssl.SSLSocketFactory;

import io.gobridge.mqtt.topic.InvalidTopicNameException;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one connection attempt needs to know.
 *
 * @param uri the address, with one of the schemes {@code mqtt tcp mqtts ssl tls ws wss}
 * @param protocol the version of MQTT
 * @param clientId the client identifier
 * @param cleanStart whether the broker is to forget an earlier session
 * @param sessionExpiry the session expiry interval in seconds
 * @param keepAlive the keep alive in seconds, 0 for none
 * @param connectTimeout the bound on the whole attempt: TCP, TLS, CONNECT and CONNACK
 * @param receiveMaximum how many unacknowledged QoS 1 and QoS 2 deliveries are taken
 * @param maxPayloadSize the largest payload in bytes that is handed on
 * @param credentials asked for user name and password
 * @param authenticator for enhanced authentication, {@code null} for none
 * @param will the last will, or {@code null}
 * @param allowPlaintextCredentials whether user name and password may be sent without TLS
 * to a host other than the loopback
 * @param sslSocketFactory makes TLS sockets, {@code null} for the one of the JVM
 * @param verifyHostname whether the certificate must name the host
 */
public record ConnectRequest(String uri, ProtocolVersion protocol, String clientId, boolean cleanStart,
		long sessionExpiry, int keepAlive, Duration connectTimeout, int receiveMaximum, int maxPayloadSize,
		MqttCredentialsProvider credentials, @Nullable MqttAuthenticator authenticator,
		boolean allowPlaintextCredentials, @Nullable Will will, @Nullable SSLSocketFactory sslSocketFactory,
		boolean verifyHostname) {

	/**
	 * What a session asks for, with its current TLS material.
	 * @param settings the settings of the session
	 * @param address which of its addresses
	 * @param protocol the version of MQTT
	 * @param clean whether what the broker has kept is discarded
	 * @return the request
	 */
	public static ConnectRequest of(SessionSettings settings, String address, ProtocolVersion protocol, boolean clean) {
		return new ConnectRequest(address, protocol, settings.clientId(), clean, settings.expirySeconds(),
				(int) settings.keepAlive().toSeconds(), settings.connectTimeout(), settings.receiveMaximum(),
				settings.maxPayloadSize(), settings.credentials(), settings.authenticator(),
				settings.allowPlaintextCredentials(), settings.will(), settings.sslSocketFactory().get(),
				settings.verifyHostname());
	}

	/**
	 * Names the address and the client, never the credentials.
	 */
	@Override
	public String toString() {
		return "ConnectRequest[" + BrokerAddress.shown(this.uri) + ", clientId=" + this.clientId + ", cleanStart="
				+ this.cleanStart + "]";
	}

	/**
	 * The last will (MQTT 5, section 3.1.2.5).
	 *
	 * @param topic the topic name
	 * @param payload the payload
	 * @param qos the quality of service
	 * @param retain whether the broker keeps it
	 * @param delay how many seconds the broker waits, or {@code null} to send none
	 */
	public record Will(String topic, byte[] payload, int qos, boolean retain, @Nullable Long delay) {

		private static final int MAX_PAYLOAD = 65535;

		private static final long MAX_DELAY = 0xFFFF_FFFFL;

		public Will {
			try {
				TopicNames.validate(topic);
			}
			catch (InvalidTopicNameException ex) {
				throw new InvalidSettingException("session.will.topic", "is '" + topic + "': " + ex.getReason(),
						"Set a topic name without wildcards.");
			}
			if (payload.length > MAX_PAYLOAD) {
				throw new InvalidSettingException("session.will.payload", "has " + payload.length + " bytes",
						"Shorten it: MQTT has room for 65535 bytes.");
			}
			if (qos < 0 || qos > 2) {
				throw new InvalidSettingException("session.will.qos", "is " + qos, "Set it to 0, 1 or 2.");
			}
			if (delay != null && (delay < 0 || delay > MAX_DELAY)) {
				throw new InvalidSettingException("session.will.delay", "is " + delay + "s",
						"Set it to 0s or more, at most 136 years.");
			}
		}
	}

}
