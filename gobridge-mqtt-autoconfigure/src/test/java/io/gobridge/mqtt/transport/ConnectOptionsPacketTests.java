package io.gobridge.mqtt.transport;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.net.SocketFactory;

import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.eclipse.paho.mqttv5.common.MqttMessage;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.eclipse.paho.mqttv5.common.packet.UserProperty;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Compares the CONNECT for each option with a recording of what Paho's client sends.
 */
class ConnectOptionsPacketTests {

	/** Each name begins with the setter that the case covers. */
	static final Map<String, Consumer<MqttConnectionOptions>> CASES = new TreeMap<>();

	static {
		CASES.put("nothing", MqttConnectionOptions::getUserName);
		CASES.put("setAuthData", (options) -> options.setAuthData(new byte[] { 0, -1 }));
		CASES.put("setAuthMethod", (options) -> options.setAuthMethod("SCRAM-SHA-1"));
		CASES.put("setAutomaticReconnect", (options) -> options.setAutomaticReconnect(true));
		CASES.put("setAutomaticReconnectDelay", (options) -> options.setAutomaticReconnectDelay(2, 3));
		CASES.put("setCleanStart", (options) -> options.setCleanStart(true));
		CASES.put("setConnectionTimeout", (options) -> options.setConnectionTimeout(17));
		CASES.put("setCustomWebSocketHeaders", (options) -> options.setCustomWebSocketHeaders(Map.of("a", "b")));
		CASES.put("setExecutorServiceTimeout", (options) -> options.setExecutorServiceTimeout(7));
		CASES.put("setHttpsHostnameVerificationEnabled",
				(options) -> options.setHttpsHostnameVerificationEnabled(false));
		CASES.put("setKeepAliveInterval", (options) -> options.setKeepAliveInterval(40_000));
		CASES.put("setKeepAliveInterval zero", (options) -> options.setKeepAliveInterval(0));
		CASES.put("setMaxReconnectDelay", (options) -> options.setMaxReconnectDelay(7));
		CASES.put("setMaximumPacketSize", (options) -> options.setMaximumPacketSize(70_000L));
		CASES.put("setMaximumPacketSize below the CONNECT", (options) -> options.setMaximumPacketSize(20L));
		CASES.put("setPassword", (options) -> options.setPassword(new byte[] { 0, -1 }));
		CASES.put("setPassword null", (options) -> options.setPassword(null));
		CASES.put("setReceiveMaximum", (options) -> options.setReceiveMaximum(65_535));
		CASES.put("setReceiveMaximum null", (options) -> options.setReceiveMaximum(null));
		CASES.put("setRequestProblemInfo", (options) -> options.setRequestProblemInfo(false));
		CASES.put("setRequestResponseInfo", (options) -> options.setRequestResponseInfo(false));
		CASES.put("setSSLHostnameVerifier", (options) -> options.setSSLHostnameVerifier((host, session) -> false));
		CASES.put("setSSLProperties", (options) -> options.setSSLProperties(new Properties()));
		CASES.put("setSendReasonMessages", (options) -> options.setSendReasonMessages(true));
		CASES.put("setSessionExpiryInterval", (options) -> options.setSessionExpiryInterval(0xFFFF_FFFFL));
		CASES.put("setSessionExpiryInterval null", (options) -> options.setSessionExpiryInterval(null));
		CASES.put("setServerURIs", (options) -> options.setServerURIs(new String[] { "tcp://127.0.0.1:0" }));
		CASES.put("setSocketFactory", (options) -> options.setSocketFactory(SocketFactory.getDefault()));
		CASES.put("setTopicAliasMaximum", (options) -> options.setTopicAliasMaximum(10));
		CASES.put("setUseSubscriptionIdentifiers", (options) -> options.setUseSubscriptionIdentifiers(false));
		CASES.put("setUserName", (options) -> options.setUserName("é".repeat(64)));
		CASES.put("setUserName control character", (options) -> options.setUserName("a\n"));
		CASES.put("setUserName empty", (options) -> options.setUserName(""));
		CASES.put("setUserName null", (options) -> options.setUserName(null));
		CASES.put("setUserProperties", (options) -> options.setUserProperties(properties().getUserProperties()));
		CASES.put("setWill", (options) -> options.setWill("a/b", new MqttMessage(new byte[2], 2, true, properties())));
		CASES.put("setWillMessageProperties", (options) -> options.setWillMessageProperties(properties()));
		CASES.put("setWillMessageProperties null", (options) -> options.setWillMessageProperties(null));
	}

	@Test
	void eachOptionGivesTheRecordedConnectPacket() throws IOException {
		String recorded = new ClassPathResource("paho-connect.txt", getClass())
			.getContentAsString(StandardCharsets.UTF_8);
		assertThat(outcomes()).containsExactlyElementsOf(recorded.lines().toList());
	}

	@Test
	void eachSetterOfTheOptionsHasACase() {
		assertThat(Stream.of(MqttConnectionOptions.class.getMethods()).map(Method::getName))
			.filteredOn((name) -> name.startsWith("set"))
			.isNotEmpty()
			.isSubsetOf(CASES.keySet());
	}

	private static MqttProperties properties() {
		MqttProperties properties = new MqttProperties();
		properties.setUserProperties(List.of(new UserProperty("a", "2"), new UserProperty("a", "1")));
		properties.setWillDelayInterval(9L);
		properties.setPayloadFormat(true);
		properties.setMessageExpiryInterval(8L);
		properties.setContentType("text/plain");
		properties.setResponseTopic("reply");
		properties.setCorrelationData(new byte[] { 7 });
		return properties;
	}

	private static List<String> outcomes() throws IOException {
		List<String> lines = new ArrayList<>();
		for (ProtocolVersion protocol : List.of(ProtocolVersion.MQTT_5, ProtocolVersion.MQTT_3_1_1)) {
			for (String name : CASES.keySet()) {
				lines.add(protocol.name() + " " + name + ": " + outcome(protocol, CASES.get(name)));
			}
		}
		return lines;
	}

	/** Returns the CONNECT in hex, or the kind of the failure if none is sent. */
	private static String outcome(ProtocolVersion protocol, Consumer<MqttConnectionOptions> change) throws IOException {
		try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
				WireFixture wire = new WireFixture((session, options) -> change.accept(options))) {
			RecordingListener listener = closing(server);
			wire.connect(Requests.to("mqtt://127.0.0.1:" + server.getLocalPort())
				.protocol(protocol)
				.durable("me")
				.credentials("u", "p")
				.will(new ConnectRequest.Will("w", new byte[1], 1, false, 5L))
				.build(), listener);
			try (Socket peer = server.accept()) {
				return HexFormat.of().formatHex(readPacket(new DataInputStream(peer.getInputStream())));
			}
			catch (IOException ex) {
				return listener.awaitClosed().kind().name();
			}
		}
	}

	/** Ends the server's wait if the attempt fails without a socket. */
	private static RecordingListener closing(ServerSocket server) {
		return new RecordingListener() {

			@Override
			public void closed(Disconnection reason) {
				super.closed(reason);
				try {
					server.close();
				}
				catch (IOException ex) {
					throw new IllegalStateException(ex);
				}
			}

		};
	}

	private static byte[] readPacket(DataInputStream input) throws IOException {
		ByteArrayOutputStream packet = new ByteArrayOutputStream();
		packet.write(input.readByte());
		int length = 0;
		int digit = 0x80;
		for (int shift = 0; digit >= 0x80; shift += 7) {
			digit = input.readUnsignedByte();
			packet.write(digit);
			length |= (digit & 0x7F) << shift;
		}
		packet.write(input.readNBytes(length));
		return packet.toByteArray();
	}

}
