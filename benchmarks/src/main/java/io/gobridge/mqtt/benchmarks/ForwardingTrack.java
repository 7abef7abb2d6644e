package io.gobridge.mqtt.benchmarks;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.benchmarks.ProcessorMeter.Role;

/**
 * Measures the throughput of a running MQTT-to-Kafka bridge, by publishing to its
 * Mosquitto as fast as records arrive in Kafka.
 */
final class ForwardingTrack extends RateTrack {

	private static final Fleet FLEET = Fleet.withBrokenDevices(KafkaComparison.DEVICES, 0, Fleet.Defect.CONSTRAINT);

	private final Bridge bridge;

	private final KafkaServer kafka;

	private final int ahead;

	private long before;

	ForwardingTrack(String id, Bridge bridge, KafkaServer kafka, int ahead) {
		super(id);
		this.bridge = bridge;
		this.kafka = kafka;
		this.ahead = ahead;
	}

	@Override
	Map<Role, List<ProcessHandle>> processes() {
		return Map.of(Role.APPLICATION, List.of(this.bridge.process().handle()), Role.KAFKA,
				List.of(this.kafka.handle()), Role.MOSQUITTO, List.of(this.bridge.broker().handle()), Role.PUBLISHER,
				List.of(ProcessHandle.current()));
	}

	@Override
	void connect() {
		// Nothing to connect: the bridge is already running.
	}

	@Override
	void prepare(int messages) {
		this.before = this.kafka.records(this.bridge.topic());
	}

	@Override
	void transfer(int messages) throws IOException, TimeoutException {
		this.bridge.publisher().flood(FLEET, messages, this.ahead, this::forwarded);
	}

	private long forwarded() {
		return this.kafka.records(this.bridge.topic()) - this.before;
	}

	@Override
	void finish(int messages) throws Exception {
		this.bridge.publisher().awaitConfirmations();
		if (forwarded() != messages) {
			throw new IllegalStateException("Kafka has " + forwarded() + " records of " + messages + " messages");
		}
	}

	@Override
	void disconnect() {
		// The bridge keeps running, since other measurements use it too.
	}

	/** A bridge's process, with its own broker, publisher and Kafka topic. */
	record Bridge(JavaProcess process, Mosquitto broker, ReadingPublisher publisher, String topic) {
	}

}
