package io.gobridge.mqtt.transport;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.jspecify.annotations.Nullable;

/**
 * Finds the options that customizers change without an effect on a connection.
 */
final class IgnoredOptions {

	private final MqttConnectionOptions options;

	private final Map<String, @Nullable Object> before;

	private final ProtocolVersion protocol;

	private final BrokerAddress address;

	/** Remembers the options as they are before the customizers run. */
	IgnoredOptions(MqttConnectionOptions options, ProtocolVersion protocol, BrokerAddress address) {
		this.options = options;
		this.protocol = protocol;
		this.address = address;
		this.before = values();
	}

	/** Returns the setters of the options that have changed to no effect. */
	List<String> changed() {
		Map<String, @Nullable Object> after = values();
		return after.keySet()
			.stream()
			.filter((setter) -> !Objects.deepEquals(this.before.get(setter), after.get(setter)))
			.toList();
	}

	/** Returns the values of the options that this connection does not use, by setter. */
	private Map<String, @Nullable Object> values() {
		MqttConnectionOptions options = this.options;
		Map<String, @Nullable Object> values = new LinkedHashMap<>();
		values.put("setServerURIs", options.getServerURIs());
		values.put("setAutomaticReconnect", options.isAutomaticReconnect());
		values.put("setAutomaticReconnectDelay",
				List.of(options.getAutomaticReconnectMinDelay(), options.getAutomaticReconnectMaxDelay()));
		values.put("setMaxReconnectDelay", options.getMaxReconnectDelay());
		values.put("setTopicAliasMaximum", options.getTopicAliasMaximum());
		values.put("setUseSubscriptionIdentifiers", options.useSubscriptionIdentifiers());
		values.put("setSendReasonMessages", options.isSendReasonMessages());
		values.put("setExecutorServiceTimeout", options.getExecutorServiceTimeout());
		if (!this.address.tls()) {
			values.put("setSSLProperties (needs TLS)", options.getSSLProperties());
			values.put("setSSLHostnameVerifier (needs TLS)", options.getSSLHostnameVerifier());
			values.put("setHttpsHostnameVerificationEnabled (needs TLS)", options.isHttpsHostnameVerificationEnabled());
		}
		if (!this.address.webSocket()) {
			values.put("setCustomWebSocketHeaders (needs WebSocket)", options.getCustomWebSocketHeaders());
		}
		if (this.protocol != ProtocolVersion.MQTT_5) {
			values.put("setSessionExpiryInterval (needs MQTT 5)", options.getSessionExpiryInterval());
			values.put("setReceiveMaximum (needs MQTT 5)", options.getReceiveMaximum());
			values.put("setRequestResponseInfo (needs MQTT 5)", options.getRequestResponseInfo());
			values.put("setRequestProblemInfo (needs MQTT 5)", options.getRequestProblemInfo());
			values.put("setUserProperties (needs MQTT 5)", options.getUserProperties());
			values.put("setAuthMethod (needs MQTT 5)", options.getAuthMethod());
			values.put("setAuthData (needs MQTT 5)", options.getAuthData());
			// As text, since these properties are mutable and have no equals().
			values.put("setWillMessageProperties (needs MQTT 5)", String.valueOf(options.getWillMessageProperties()));
		}
		return values;
	}

}
