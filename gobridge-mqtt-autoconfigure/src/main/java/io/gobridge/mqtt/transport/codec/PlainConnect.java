package io.gobridge.mqtt.transport.codec;

import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.jspecify.annotations.Nullable;

/**
 * The CONNECT of MQTT 3.1.1 (section 3.1), which is sent instead of that of Paho.
 */
public final class PlainConnect {

	private static final int LEVEL = 4;

	private static final int CLEAN_SESSION = 0x02;

	private static final int WILL = 0x04;

	private static final int WILL_RETAIN = 0x20;

	private static final int PASSWORD = 0x40;

	private static final int USER_NAME = 0x80;

	private PlainConnect() {
	}

	/**
	 * Encodes a packet.
	 * @param request says which version of MQTT to speak, and as whom
	 * @param options everything else, as far as MQTT 3.1.1 has it
	 * @return the packet, or {@code null} if Paho's is right
	 */
	public static byte @Nullable [] of(ConnectRequest request, MqttConnectionOptions options) {
		if (request.protocol() == ProtocolVersion.MQTT_5) {
			return null;
		}
		MqttMessage will = options.getWillMessage();
		byte[] password = options.getPassword();
		// There is no password without a user name (section 3.1.2.9), but an empty one.
		String userName = (options.getUserName() == null && password != null) ? "" : options.getUserName();
		int flags = options.isCleanStart() ? CLEAN_SESSION : 0;
		int length = 12 + Utf8.length("client identifier", request.clientId());
		if (will != null) {
			flags |= WILL | will.getQos() << 3 | (will.isRetained() ? WILL_RETAIN : 0);
			length += 4 + Utf8.length("topic of the will", options.getWillDestination()) + will.getPayload().length;
		}
		if (userName != null) {
			flags |= USER_NAME;
			length += 2 + Utf8.length("user name", userName);
		}
		if (password != null) {
			flags |= PASSWORD;
			length += 2 + password.length;
		}
		OutboundBuffer out = new OutboundBuffer(5 + length);
		out.put(PacketType.CONNECT << 4);
		out.putNumber(length);
		out.putText("MQTT");
		out.put(LEVEL);
		out.put(flags);
		out.putTwo(options.getKeepAliveInterval());
		out.putText(request.clientId());
		if (will != null) {
			out.putText(options.getWillDestination());
			putBinary(out, will.getPayload());
		}
		if (userName != null) {
			out.putText(userName);
		}
		if (password != null) {
			putBinary(out, password);
		}
		return out.toByteArray();
	}

	private static void putBinary(OutboundBuffer out, byte[] value) {
		if (value.length > Utf8.MAXIMUM_LENGTH) {
			throw new IllegalArgumentException("A field of CONNECT has more than " + Utf8.MAXIMUM_LENGTH + " bytes");
		}
		out.putTwo(value.length);
		out.putBytes(value);
	}

}
