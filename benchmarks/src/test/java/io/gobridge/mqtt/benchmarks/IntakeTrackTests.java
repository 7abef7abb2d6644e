package io.gobridge.mqtt.benchmarks;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import org.eclipse.paho.mqttv5.client.MqttAsyncClient;
import org.eclipse.paho.mqttv5.client.persist.MemoryPersistence;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.eclipse.paho.mqttv5.common.MqttSubscription;
import org.eclipse.paho.mqttv5.common.packet.MqttProperties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

/**
 * Tests for {@link IntakeTrack}.
 */
@Tag("slow")
class IntakeTrackTests {

	@Test
	void aRunFinishesAlthoughAcknowledgementsLagBehindTheHandler() throws Exception {
		assumeThatCode(Mosquitto::command).doesNotThrowAnyException();
		IntakeTrack track = new IntakeTrack(new LateAcknowledger(), 192);
		try {
			track.start();
			track.measure(2000);
			assertThat(track.result().failure()).isNull();
			assertThat(track.result().samples()).hasSize(1);
		}
		finally {
			track.stop();
		}
	}

	/** Handles each message at once, and acknowledges one every five milliseconds. */
	private static final class LateAcknowledger implements Contender {

		@Override
		public String id() {
			return "late";
		}

		@Override
		public Connection start(Broker broker, Tally tally) throws MqttException {
			Queue<Integer> handled = new ConcurrentLinkedQueue<>();
			MqttAsyncClient client = new MqttAsyncClient(broker.url(), id(), new MemoryPersistence());
			client.setManualAcks(true);
			client.connect(PahoContender.options(broker)).waitForCompletion();
			MqttProperties properties = new MqttProperties();
			properties.getSubscriptionIdentifiers().add(0);
			client.subscribe(new MqttSubscription(Workload.FILTER, 1), null, null, (topic, message) -> {
				tally.received(message.getPayload());
				handled.add(message.getId());
			}, properties).waitForCompletion();
			ThrowingConsumer<Integer> acknowledge = (id) -> client.messageArrivedComplete(id, 1);
			ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
			timer.scheduleWithFixedDelay(() -> {
				if (!handled.isEmpty()) {
					acknowledge.accept(handled.remove());
				}
			}, 0, 5, TimeUnit.MILLISECONDS);
			return () -> {
				timer.shutdownNow();
				client.disconnect(0).waitForCompletion();
				client.close();
			};
		}

	}

}
