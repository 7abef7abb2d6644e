package io.gobridge.mqtt.deduplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.dataformat.cbor.CBORMapper;

import org.springframework.util.unit.DataSize;

import static io.gobridge.mqtt.deduplication.SharingApplication.range;
import static io.gobridge.mqtt.route.Compressed.gzip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests compressed messages with shared transactions, batches, de-duplication keys and
 * redrives, in a session with an inbox.
 */
@EnabledIfMosquitto
@Tag("slow")
class CompressedMessageTests {

	@AutoClose
	private static final MosquittoBroker BROKER = MosquittoBroker.run();

	private final List<Object> received = new CopyOnWriteArrayList<>();

	@AutoClose
	private SharingApplication application;

	@BeforeEach
	void start(@TempDir Path folder) {
		this.application = new SharingApplication(BROKER, DatabaseKind.H2.createEmpty(), false, (context) -> {
		}, "inbox.enabled=true", "store.path=" + folder, "routes.readings.content-encoding=gzip",
				"routes.readings.max-inflated-size=1000B", "routes.readings.deduplicate-by=payload.id");
	}

	private void send(String topic, byte[] payload) {
		this.application.peer.publishAsync(topic, 1, payload, (properties) -> {
		}).join();
	}

	private static MqttRouteDefinitionBuilder route() {
		return MqttRouteDefinition.builder("other").topic("other").contentEncoding("gzip");
	}

	/**
	 * Returns a compressed reading. Three such readings together exceed the
	 * {@code max-inflated-size} of 1000 bytes.
	 */
	private static byte[] reading(int id) {
		return gzip("{\"id\":" + id + "}" + " ".repeat(400));
	}

	@Test
	void aSharedTransactionEndsAtTheLimit() {
		this.application.deliver(6, () -> range(1, 6).forEach((id) -> send("readings/a", reading(id))));

		this.application.awaitHandled(6);
		assertThat(this.application.transactions()).containsExactly(range(1, 3), range(4, 6));
		await().untilAsserted(() -> assertThat(this.application.replies()).isEqualTo(range(1, 6)));
	}

	@Test
	void aBatchEndsAtTheLimit() {
		this.application.registry()
			.register(route().maxInflatedSize(DataSize.ofBytes(1000))
				.batchTimeout(Duration.ofHours(1))
				.batchHandler(SharingApplication.Reading.class,
						(readings, contexts) -> this.received
							.add(readings.stream().map(SharingApplication.Reading::id).toList()))
				.build())
			.join();

		range(1, 6).forEach((id) -> send("other", reading(id)));

		await().untilAsserted(() -> assertThat(this.received).containsExactly(range(1, 3), range(4, 6)));
	}

	@Test
	void aCopyThatWasCompressedAgainIsADuplicateEvenIfTheHandlerReadsNoPayload() {
		this.application.registry()
			.register(route().contentType("application/cbor")
				.deduplicateBy("payload.id")
				.handler((delivery) -> this.received.add(delivery.payload()))
				.build())
			.join();
		byte[] plain = CBORMapper.shared().writeValueAsBytes(Map.of("id", 1));
		byte[] later = gzip(plain, 1);
		later[4] = 99;
		byte[] next = CBORMapper.shared().writeValueAsBytes(Map.of("id", 2));

		List.of(gzip(plain, 1), later, plain, next).forEach((payload) -> send("other", payload));

		await().untilAsserted(() -> assertThat(this.received).containsExactly(gzip(plain, 1), next));
		assertThat(this.application.context.getBean(MqttDeadLetters.class).count()).isZero();
	}

	@Test
	void nestedTagsBecomeADeadLetterAlthoughOnlyTheKeyReadsThem() {
		this.application.registry()
			.register(route().contentType("application/cbor")
				.deduplicateBy("payload.id")
				.handler((delivery) -> this.received.add(delivery.payload()))
				.build())
			.join();
		byte[] next = CBORMapper.shared().writeValueAsBytes(Map.of("id", 1));

		send("other", gzip(HexFormat.of().parseHex("c6".repeat(900_000) + "00"), 1));
		send("other", next);

		assertThat(this.application.awaitDeadLetters(1).get(0).exceptionMessage()).contains("Tag nesting");
		await().untilAsserted(() -> assertThat(this.received).containsExactly(next));
	}

	@Test
	void deadLettersKeepTheirBytesAndRedrivesAreInflated() {
		this.application.script = (id, acknowledgment) -> {
			throw new IllegalStateException("not yet");
		};
		byte[] cut = Arrays.copyOf(reading(2), 15);
		List.of(reading(1), cut, cut).forEach((payload) -> send("readings/a", payload));
		List<String> ids = this.application.awaitDeadLetters(3).stream().map(DeadLetterMetadata::id).toList();
		MqttDeadLetters letters = this.application.context.getBean(MqttDeadLetters.class);
		assertThat(ids).map((id) -> letters.find(id).orElseThrow().delivery().payload())
			.containsExactly(reading(1), cut, cut);

		this.application.script = (id, acknowledgment) -> {
		};
		assertThat(List.of(letters.redrive(ids.get(0)).join(),
				letters.redriveCorrected(ids.get(1), reading(2), null).join(),
				letters.redriveCorrected(ids.get(2), "{\"id\":3}".getBytes(StandardCharsets.UTF_8), null).join()))
			.map(RedriveResult::outcome)
			.containsOnly(RedriveResult.Outcome.HANDLED);
		assertThat(this.application.rows()).isEqualTo(range(1, 3));
	}

}
