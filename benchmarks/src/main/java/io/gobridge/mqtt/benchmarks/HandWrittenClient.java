package io.gobridge.mqtt.benchmarks;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;

/** The HiveMQ client at QoS 1, for code that acknowledges each message itself. */
final class HandWrittenClient implements Contender.Connection {

	private final Mqtt5AsyncClient client;

	HandWrittenClient(Contender.Broker broker) {
		this.client = Mqtt5Client.builder()
			.identifier("peer-" + UUID.randomUUID())
			.serverHost("127.0.0.1")
			.serverPort(broker.port())
			.buildAsync();
		this.client.connectWith()
			.restrictions()
			.receiveMaximum(broker.receiveMaximum())
			.applyRestrictions()
			.send()
			.join();
	}

	/** A contender that gives each reading to a callback. */
	static Contender contender(BiFunction<HandWrittenClient, Tally, Consumer<Mqtt5Publish>> callback) {
		return new Contender() {

			@Override
			public String id() {
				return Contenders.HIVEMQ;
			}

			@Override
			public Connection start(Broker broker, Tally tally) {
				HandWrittenClient client = new HandWrittenClient(broker);
				return client.subscribe(Workload.FILTER, MqttQos.AT_LEAST_ONCE, callback.apply(client, tally));
			}

		};
	}

	HandWrittenClient subscribe(String filter, MqttQos qos, Consumer<Mqtt5Publish> callback) {
		this.client.subscribeWith()
			.topicFilter(filter)
			.qos(qos)
			.callback(callback)
			.manualAcknowledgement(true)
			.send()
			.join();
		return this;
	}

	CompletableFuture<?> publish(Mqtt5Publish message) {
		return this.client.publish(message);
	}

	@Override
	public void stop() {
		this.client.disconnect().join();
	}

}
