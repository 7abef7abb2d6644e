package io.gobridge.mqtt.transport;

import java.nio.charset.StandardCharsets;

import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.transport.codec.NettyCodec;
import io.gobridge.mqtt.transport.codec.PlainConnect;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttVersion;
import org.eclipse.paho.mqttv5.client.MqttConnectionOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that {@link ConnectOptions} become the CONNECT of MQTT 3.1.1.
 */
class PlainConnectTests {

	@Test
	void nettyDecodesOurConnect() {
		ConnectRequest request = Requests.to("mqtt://localhost")
			.protocol(ProtocolVersion.MQTT_3_1_1)
			.durable("me")
			.keepAlive(70)
			.will(new ConnectRequest.Will("gone/me", new byte[] { 1, 2 }, 2, true, 5L))
			.build();
		MqttConnectionOptions options = ConnectOptions.of(request, BrokerAddress.parse(request.uri()));
		options.setPassword("secret".getBytes(StandardCharsets.UTF_8));
		MqttConnectMessage connect = connect(request, options);
		assertThat(connect.variableHeader().version()).isEqualTo(4);
		assertThat(connect.variableHeader().isCleanSession()).isFalse();
		assertThat(connect.variableHeader().keepAliveTimeSeconds()).isEqualTo(70);
		assertThat(connect.variableHeader().isWillRetain()).isTrue();
		assertThat(connect.variableHeader().willQos()).isEqualTo(2);
		assertThat(connect.payload().clientIdentifier()).isEqualTo("me");
		assertThat(connect.payload().willTopic()).isEqualTo("gone/me");
		assertThat(connect.payload().willMessageInBytes()).containsExactly(1, 2);
		assertThat(connect.payload().userName()).isEmpty();
		assertThat(connect.payload().passwordInBytes()).asString(StandardCharsets.UTF_8).isEqualTo("secret");

		ConnectRequest ephemeral = Requests.to("mqtt://localhost").protocol(ProtocolVersion.MQTT_3_1_1).build();
		MqttConnectMessage bare = connect(ephemeral,
				ConnectOptions.of(ephemeral, BrokerAddress.parse(ephemeral.uri())));
		assertThat(bare.variableHeader().isCleanSession()).isTrue();
		assertThat(bare.variableHeader().hasUserName()).isFalse();
		assertThat(bare.variableHeader().isWillFlag()).isFalse();
	}

	private MqttConnectMessage connect(ConnectRequest request, MqttConnectionOptions options) {
		byte[] packet = PlainConnect.of(request, options);
		assertThat(packet).isNotNull();
		return (MqttConnectMessage) new NettyCodec(MqttVersion.MQTT_5).decode(packet);
	}

}
