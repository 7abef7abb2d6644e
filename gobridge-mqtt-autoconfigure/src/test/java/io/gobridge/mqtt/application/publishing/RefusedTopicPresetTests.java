package io.gobridge.mqtt.application.publishing;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ReceivedPacket;
import io.gobridge.mqtt.broker.Responder;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests both presets against a broker that refuses one topic with 0x83, until it has
 * refused the topic's first message five times.
 */
@Timeout(180)
@Tag("slow")
class RefusedTopicPresetTests {

	private static final int BACKLOG = 100;

	@AutoClose
	private final ScriptedBroker broker = ScriptedBroker.run();

	private final AtomicInteger attempts = new AtomicInteger();

	private final List<Integer> accepted = new CopyOnWriteArrayList<>();

	@TempDir
	private Path store;

	@Test
	void resilientApplicationOutlastsFiveRefusals() {
		runner("resilient", "embedded").run(this::assertOutlasted);
	}

	@Test
	void replicatedApplicationOutlastsFiveRefusals() {
		DataSource database = DatabaseKind.POSTGRESQL.create();
		runner("replicated", "jdbc").withBean(DataSource.class, () -> database).run(this::assertOutlasted);
	}

	private void assertOutlasted(ApplicationContext context) {
		MqttTemplate mqtt = context.getBean(MqttTemplate.class);
		MqttSession session = context.getBean(MqttSession.class);
		mqtt.publishDurably("down", "0");
		await().untilAsserted(() -> assertThat(session.snapshot().degradations()).extracting(Degradation::reason)
			.contains(Degradation.Reason.PUBLISH_STALLED));
		mqtt.publishDurably("up", "x").published().join();
		assertThat(this.accepted).isEmpty();
		IntStream.range(1, BACKLOG).forEach((number) -> mqtt.publishDurably("down", Integer.toString(number)));
		await().atMost(Duration.ofMinutes(1)).until(() -> this.accepted.size() >= BACKLOG);
		assertThat(this.accepted).isEqualTo(IntStream.range(0, BACKLOG).boxed().toList());
		await().untilAsserted(() -> assertThat(session.snapshot().degradations()).isEmpty());
	}

	private ApplicationContextRunner runner(String preset, String outbox) {
		this.broker.respondWith(Responder.standard().or(this::answer).or(Responder.acknowledging()));
		return TestApplication.runner(MqttJdbcAutoConfiguration.class)
			.withPropertyValues("spring.application.name=app", "gobridge.mqtt.url=" + this.broker.url(),
					"gobridge.mqtt.preset=" + preset, "gobridge.mqtt.store.path=" + this.store,
					"gobridge.mqtt.publish.outbox.store=" + outbox);
	}

	private Optional<byte[]> answer(ReceivedPacket packet) {
		if (packet.type() != PacketType.PUBLISH || !packet.publish().topic().equals("down")) {
			return Optional.empty();
		}
		int number = Integer.parseInt(new String(packet.publish().payload(), StandardCharsets.UTF_8));
		boolean refused = this.attempts.addAndGet((number == 0) ? 1 : 0) <= 5;
		if (!refused) {
			this.accepted.add(number);
		}
		return Optional
			.of(Packets.acknowledgement(PacketType.PUBACK, packet.publish().packetId(), refused ? 0x83 : 0).build());
	}

}
