package io.gobridge.mqtt.benchmarks;

import java.util.List;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

/**
 * A contender that publishes each reading again. A message counts when it reaches a
 * further subscriber, so that publishes which only wait in a buffer do not.
 *
 * @param forwarder publishes below {@code answers}
 */
record Forwarding(Contender forwarder) implements Contender {

	static final String TOPIC = "answers";

	static List<Contender> handlers() {
		return List.of(
				new Forwarding(HandWrittenClient.contender((client,
						tally) -> (message) -> client.publish(Mqtt5Publish.builder()
							.topic(TOPIC)
							.qos(MqttQos.AT_LEAST_ONCE)
							.payload(message.getPayloadAsBytes())
							.build()).thenRun(message::acknowledge))),
				new Forwarding(BootContender.of("publish", GoBridgeContender.PublishingRoute.class)),
				new Forwarding(BootContender.of("send-to", GoBridgeContender.ReplyingRoute.class)));
	}

	@Override
	public String id() {
		return this.forwarder.id();
	}

	@Override
	public Connection start(Broker broker, Tally tally) throws Exception {
		Connection counter = new HandWrittenClient(broker).subscribe(TOPIC + "/#", MqttQos.AT_LEAST_ONCE, (message) -> {
			tally.received(message.getPayloadAsBytes());
			message.acknowledge();
		});
		Connection forwarding = this.forwarder.start(broker, new Tally(0) {

			@Override
			void received(byte[] payload) {
			}

		});
		return () -> {
			forwarding.stop();
			counter.stop();
		};
	}

}
