package io.gobridge.mqtt.topology;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.autoconfigure.MqttMetricsAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.micrometer.metrics.autoconfigure.MetricsAutoConfiguration;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a topology provider that returns the same routes again disturbs nothing,
 * since providers are called periodically.
 */
@Tag("slow")
class UnchangedAnswerTests extends ProviderFixture {

	@Test
	void anUnchangedAnswerSendsNoPacketAndWritesNothing() throws IOException {
		this.answer = routes("a", "b");
		RunningTopology instance = start().settled();
		List<ReceivedPacket> packets = packets();
		Map<Path, String> files = files();
		this.answer = routes("b", "a");
		refreshOften(instance);
		instance.bean(MqttTemplate.class).publish("behind", "1");
		await().until(() -> !connection().packets(PacketType.PUBLISH).isEmpty());
		connection().send(Packets.puback(connection().packets(PacketType.PUBLISH).get(0).publish().packetId()));
		assertThat(packets()).isEqualTo(packets);
		assertThat(files()).isNotEmpty().isEqualTo(files);
	}

	@Test
	void anUnchangedAnswerKeepsMetersPausesRetriesAndHeldKeys() {
		AtomicInteger attempts = new AtomicInteger();
		this.answer = (topology) -> {
			routes("paused", "held").provide(topology);
			topology.route("times", (route) -> route.topic("times/{at}").handler(String.class, (text, context) -> {
				if (text.equals("bad")) {
					throw new IllegalStateException("Attempt " + attempts.incrementAndGet());
				}
				this.handled.add("times/" + context.topicVariable("at", Integer.class));
			}));
		};
		RunningTopology instance = start(application(Metrics.class), "route.retry.initial-interval=1h",
				"route.retry.max-interval=1h")
			.settled();
		instance.bean(MqttRouteRegistry.class).pause("paused").join();
		instance.parts().pauses().pausePersistently(instance.parts().registry().find("held")).join();
		deliver("times/0", "bad");
		assertHandles("times/1");
		JsonNode routes = await().until(() -> instance.endpoint(Show.ALWAYS).path("routes"),
				(all) -> all.at("/2/heldKeyCount").asInt() == 1 && all.at("/2/handled").asInt() == 1);
		assertThat(routes.at("/2/warnings")).hasToString("[]");
		assertThat(routes.findValuesAsString("state")).containsExactly("PAUSED", "PAUSED", "RUNNING");
		MeterRegistry registry = instance.bean(MeterRegistry.class);
		assertThat(registry.getMeters()).anyMatch((meter) -> "times".equals(meter.getId().getTag("route")));
		List<Meter> removed = new CopyOnWriteArrayList<>();
		registry.config().onMeterRemoved(removed::add);

		refreshOften(instance);

		assertThat(instance.endpoint(Show.ALWAYS).path("routes")).isEqualTo(routes);
		assertHandles("times/2");
		assertThat(attempts).hasValue(1);
		assertThat(removed).isEmpty();
	}

	private static void refreshOften(RunningTopology instance) {
		IntStream.range(0, 20).forEach((i) -> instance.refresh().join());
	}

	private List<ReceivedPacket> packets() {
		return this.broker.connections()
			.stream()
			.flatMap((connection) -> connection.packets().stream())
			.filter((packet) -> packet.type() != PacketType.PINGREQ && packet.type() != PacketType.PUBLISH)
			.toList();
	}

	private Map<Path, String> files() throws IOException {
		try (Stream<Path> files = Files.walk(this.directory)) {
			return files.filter(Files::isRegularFile)
				.collect(Collectors.toMap((file) -> file,
						(file) -> file.toFile().length() + " bytes at " + file.toFile().lastModified()));
		}
	}

	@ImportAutoConfiguration({ MetricsAutoConfiguration.class, MqttMetricsAutoConfiguration.class })
	static class Metrics {

		@Bean
		SimpleMeterRegistry meters() {
			return new SimpleMeterRegistry();
		}

	}

}
