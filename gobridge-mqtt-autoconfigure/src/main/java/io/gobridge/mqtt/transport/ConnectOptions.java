package io.gobridge.mqtt.transport;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import io.gobridge.mqtt.session.AnnouncedLimits;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.MqttCredentials;
import io.gobridge.mqtt.transport.codec.PlainConnect;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttConnect;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.jspecify.annotations.Nullable;

/**
 * Translates a {@link ConnectRequest} into Paho's options, and those into a CONNECT.
 */
final class ConnectOptions {

	private ConnectOptions() {
	}

	/**
	 * Creates the options of one attempt, and gives the customizers the last word.
	 * @param identification adds who we are
	 * @param ignored is told which options the customizers have set to no effect
	 * @throws CustomizerFailedException if a customizer throws
	 */
	static MqttConnectionOptions customized(String session, ConnectRequest request, BrokerAddress address,
			Consumer<MqttConnectionOptions> identification, List<MqttConnectionOptionsCustomizer> customizers,
			Consumer<String> ignored) {
		MqttConnectionOptions options = of(request, address);
		identification.accept(options);
		IgnoredOptions unused = new IgnoredOptions(options, request.protocol(), address);
		for (MqttConnectionOptionsCustomizer customizer : customizers) {
			try {
				customizer.customize(session, options);
			}
			catch (RuntimeException | Error ex) {
				throw new CustomizerFailedException(customizer, ex);
			}
		}
		List<String> changed = unused.changed();
		if (!changed.isEmpty()) {
			ignored.accept(String.join(", ", changed));
		}
		// The decoder resolves no topic alias.
		options.setTopicAliasMaximum(0);
		return options;
	}

	/**
	 * Returns new options.
	 * @param request what is asked for
	 * @param address where to connect to
	 * @return the options, for one attempt
	 */
	static MqttConnectionOptions of(ConnectRequest request, BrokerAddress address) {
		MqttConnectionOptions options = new MqttConnectionOptions();
		options.setCleanStart(request.cleanStart());
		options.setSessionExpiryInterval(request.sessionExpiry());
		options.setKeepAliveInterval(request.keepAlive());
		options.setConnectionTimeout(seconds(request.connectTimeout()));
		options.setReceiveMaximum(request.receiveMaximum());
		// Whether anybody will ask for a reply is not known yet.
		options.setRequestResponseInfo(true);
		// No Maximum Packet Size: a broker would silently discard larger messages.
		setWill(options, request.will());
		options.setHttpsHostnameVerificationEnabled(request.verifyHostname());
		if (address.tls() && request.sslSocketFactory() != null) {
			options.setSocketFactory(request.sslSocketFactory());
		}
		options.setTopicAliasMaximum(0);
		options.setServerURIs(new String[0]);
		return options;
	}

	/** A CONNECT without a Receive Maximum allows 65,535 messages. */
	static AnnouncedLimits limits(MqttConnectionOptions options) {
		return new AnnouncedLimits(Objects.requireNonNullElse(options.getReceiveMaximum(), 65535),
				options.getMaximumPacketSize());
	}

	static void setCredentials(MqttConnectionOptions options, MqttCredentials credentials) {
		if (credentials.username() != null) {
			options.setUserName(credentials.username());
		}
		if (credentials.password() != null) {
			options.setPassword(credentials.password().getBytes(StandardCharsets.UTF_8));
		}
	}

	private static void setWill(MqttConnectionOptions options, ConnectRequest.@Nullable Will will) {
		if (will == null) {
			return;
		}
		MqttMessage message = new MqttMessage(will.payload(), will.qos(), will.retain(), null);
		options.setWill(will.topic(), message);
		MqttProperties properties = new MqttProperties();
		if (will.delay() != null) {
			properties.setWillDelayInterval(will.delay());
		}
		options.setWillMessageProperties(properties);
	}

	/** Encodes the CONNECT. Paho's encoder checks the texts for MQTT 3.1.1 too. */
	static byte[] packet(ConnectRequest request, MqttConnectionOptions options) throws MqttException {
		byte[] plain = PlainConnect.of(request, options);
		MqttConnect connect = new MqttConnect(request.clientId(), options.getMqttVersion(), options.isCleanStart(),
				options.getKeepAliveInterval(), options.getConnectionProperties(), options.getWillMessageProperties());
		connect.setWillDestination(options.getWillDestination());
		connect.setWillMessage(options.getWillMessage());
		connect.setUserName(options.getUserName());
		connect.setPassword(options.getPassword());
		byte[] extended = connect.serialize();
		return (plain != null) ? plain : extended;
	}

	/**
	 * Paho counts in seconds and takes 0 for never; the exact bound is ours.
	 */
	private static int seconds(Duration timeout) {
		return (int) Math.min(timeout.toSeconds() + 1, Integer.MAX_VALUE / 1000);
	}

}
