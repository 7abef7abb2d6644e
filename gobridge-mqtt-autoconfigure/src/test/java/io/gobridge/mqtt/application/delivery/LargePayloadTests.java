package io.gobridge.mqtt.application.delivery;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import javax.sql.DataSource;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.NullSource;

import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.Compressed;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.MariaDb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Payloads up to the default limit, on a broker and databases with their defaults. */
@EnabledIfMosquitto
@Tag("slow")
class LargePayloadTests {

	private static final int LIMIT = (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32 / 1024 * 1024);

	private static final Duration PATIENCE = Duration.ofMinutes(2);

	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.run();

	@AutoClose
	private final TestClient device = TestClient.connect(this.broker.port());

	private final Uploads uploads = new Uploads();

	@TempDir
	private Path store;

	/** Starts with {@code resilient}, or with {@code replicated} on a database. */
	private RunningApplication start(DatabaseKind database, String... keys) {
		TestApplication application = (database == null)
				? TestApplication.of(TestApplication.Starter.class).mqtt("preset=resilient")
				: TestApplication.of(TestApplication.StarterWithDatabase.class)
					.bean(DataSource.class, database.create())
					.mqtt("preset=replicated");
		return application.sources(JacksonAutoConfiguration.class)
			.bean(Uploads.class, this.uploads)
			.properties("spring.application.name=uploads")
			.mqtt("url=" + this.broker.url(), "store.path=" + this.store, "route.retry.max-retries=0")
			.mqtt(keys)
			.start()
			.awaitActive();
	}

	@ParameterizedTest
	@NullSource
	@EnumSource
	void aPayloadIsHandledOrKeptWhole(DatabaseKind database) {
		try (RunningApplication running = start(database)) {
			send("documents", json(300 << 10));
			assertThat(next()).isEqualTo(300 << 10);
			for (int size : new int[] { 1_000_000, LIMIT }) {
				byte[] upload = random(size);
				send("uploads", upload);
				assertThat(next()).isEqualTo(Arrays.hashCode(upload));
			}

			// MariaDB takes statements of 16 MiB, in which some bytes are escaped.
			boolean narrow = database == DatabaseKind.MARIADB && !MariaDb.isMySql();
			byte[] upload = random(narrow ? Math.min(LIMIT, 15 << 20) : LIMIT);
			this.uploads.broken = true;
			send("uploads", upload);
			DeadLetter letter = awaitLetter(running);
			assertThat(letter.isCut()).isFalse();

			this.uploads.broken = false;
			running.bean(MqttDeadLetters.class).redriveAll(DeadLetterFilter.ALL, 10).join();
			assertThat(next()).isEqualTo(Arrays.hashCode(upload));
			assertThat(running.engine().session().statistics().reconnects()).isZero();
		}
	}

	@Test
	void aDatabaseThatRefusesTheSizeKeepsAShortenedRecord() {
		assumeTrue(!MariaDb.isMySql() && LIMIT == 16 << 20);
		try (RunningApplication running = start(DatabaseKind.MARIADB)) {
			this.uploads.broken = true;
			send("uploads", random(LIMIT));

			DeadLetter letter = awaitLetter(running);
			assertThat(letter.metadata().payloadSize()).isEqualTo(LIMIT);
			assertThat(letter.delivery().payload().length).isBetween(LIMIT / 2 - 3, LIMIT / 2);
		}
	}

	@ParameterizedTest
	@CsvSource({ "1", "1000000" })
	void aDeadLetterKeepsOnlyTheBeginningOfAPayloadAboveTheLimit(int excess) {
		try (RunningApplication running = start(null)) {
			byte[] upload = random(LIMIT + excess);
			send("uploads", upload);

			DeadLetter letter = awaitLetter(running);
			assertThat(letter.metadata().code()).isEqualTo(DeadLetterCode.OVER_LIMIT);
			assertThat(letter.metadata().payloadSize()).isEqualTo(upload.length);
			assertThat(Arrays.mismatch(letter.delivery().payload(), upload)).isEqualTo(256 << 10);
			assertThat(letter.delivery().payload().length).isEqualTo(256 << 10);
		}
	}

	@ParameterizedTest
	@CsvSource({ "route.concurrency=1, 0", "session.max-payload-size=3MB, 3", "session.max-payload-size=64KB, 1",
			"routes.zipped.max-inflated-size=2MB, 2" })
	void aPayloadMayInflateToTheLimit(String key, int megabytes) {
		int limit = (megabytes > 0) ? megabytes << 20 : LIMIT;
		try (RunningApplication running = start(null, key)) {
			send("zipped", Compressed.gzip(new byte[limit], 1));
			assertThat(next()).isEqualTo(limit);

			send("zipped", Compressed.gzip(new byte[limit + 1], 1));
			assertThat(awaitLetter(running).metadata().exceptionMessage()).contains("more than " + limit + " bytes");
		}
	}

	@Test
	void theMessagesOfPausedRoutesLeaveRoomForOthers() {
		try (RunningApplication running = start(null)) {
			MqttRouteRegistry routes = running.bean(MqttRouteRegistry.class);
			List<String> ids = IntStream.range(0, 40).mapToObj((number) -> "archive-" + number).toList();
			for (String id : ids) {
				routes
					.register(MqttRouteDefinition.builder(id)
						.topic("archive")
						.handler((delivery) -> this.uploads.handled.add(delivery.payload().length))
						.build())
					.join();
				routes.pause(id).join();
			}
			byte[] upload = random(LIMIT);
			send("archive", upload);
			send("uploads", upload);
			assertThat(next()).isEqualTo(Arrays.hashCode(upload));

			ids.forEach((id) -> routes.resume(id).join());
			ids.forEach((id) -> assertThat(next()).isEqualTo(LIMIT));
		}
	}

	private void send(String topic, byte[] payload) {
		this.device.publishAsync(topic, 1, payload, (properties) -> {
		}).join();
	}

	private int next() {
		return await().atMost(PATIENCE).until(this.uploads.handled::poll, (handled) -> handled != null);
	}

	private static DeadLetter awaitLetter(RunningApplication running) {
		MqttDeadLetters letters = running.bean(MqttDeadLetters.class);
		await().atMost(PATIENCE).until(() -> letters.count() > 0);
		return letters.find(letters.list(DeadLetterFilter.ALL, null, 1).get(0).id()).orElseThrow();
	}

	private static byte[] random(int size) {
		byte[] bytes = new byte[size];
		new Random(size).nextBytes(bytes);
		return bytes;
	}

	private static byte[] json(int length) {
		return ("{\"text\":\"" + "x".repeat(length) + "\"}").getBytes(StandardCharsets.UTF_8);
	}

	record Document(String text) {
	}

	static class Uploads {

		final Queue<Integer> handled = new ConcurrentLinkedQueue<>();

		volatile boolean broken;

		@MqttRoute(id = "documents", topic = "documents")
		void read(Document document) {
			this.handled.add(document.text().length());
		}

		@MqttRoute(id = "uploads", topic = "uploads")
		void store(byte[] upload) {
			if (this.broken) {
				throw new IllegalArgumentException("Not an image");
			}
			this.handled.add(Arrays.hashCode(upload));
		}

		@MqttRoute(id = "zipped", topic = "zipped", contentEncoding = "gzip")
		void unpack(byte[] inflated) {
			this.handled.add(inflated.length);
		}

	}

}
