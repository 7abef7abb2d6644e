package io.gobridge.mqtt.application.publishing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static io.gobridge.mqtt.application.publishing.RemoteService.DURABLE;
import static io.gobridge.mqtt.application.publishing.RemoteService.ORDINARY;
import static io.gobridge.mqtt.application.publishing.RemoteService.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Publishing over a link that pauses, is slow or is cut, with the default timeouts. The
 * tests mostly wait for the link, so they run side by side.
 */
@Tag("slow")
@Tag("chaos")
@EnabledIfMosquitto
@EnabledIfPostgreSql
@Execution(ExecutionMode.CONCURRENT)
@Timeout(600)
@ParameterizedClass
@ValueSource(strings = { "resilient", "replicated" })
class BadLinkTests {

	private static final int BACKLOG = 25_000;

	private static final int LARGE_PAYLOAD = 4_000_000;

	private RemoteService service;

	private final String preset;

	@TempDir
	private Path store;

	BadLinkTests(String preset) {
		this.preset = preset;
	}

	@BeforeEach
	void create(TestInfo test) {
		this.service = new RemoteService(test.getDisplayName() + " with " + this.preset);
	}

	@AfterEach
	void close() {
		this.service.close();
	}

	@Test
	void allPublishesArriveAfterAPauseOf25Seconds() {
		this.service.start(this.preset, this.store);
		this.service.every(Duration.ofSeconds(1).dividedBy(30), this.service::publishOrdinary);
		eventually().until(() -> this.service.ordinaryCount() >= 5 * 30);
		this.service.link.stall();
		eventually().until(() -> this.service.ordinaryCount() >= 30 * 30);
		this.service.link.resume();
		long resumed = System.nanoTime();
		eventually().until(() -> this.service.arrived(ORDINARY) >= 30 * 30);
		System.out.printf("Caught up after %d ms%n", Duration.ofNanos(System.nanoTime() - resumed).toMillis());
		assertThat(this.service.mqtt()).extracting("messages", InstanceOfAssertFactories.type(OutboundMessages.class))
			.extracting(OutboundMessages::rateLimit)
			.isEqualTo(Integer.MAX_VALUE);
		eventually().until(() -> this.service.ordinaryCount() >= 70 * 30);
		this.service.finish();
		assertAllArrived();
	}

	@Test
	void largeIncomingPayloadsCauseNoReconnectFailureOrCopy() {
		startOnSlowLink("gobridge.mqtt.session.max-payload-size=5MB");
		for (String topic : List.of("in/1", "in/2")) {
			this.service.receiver.publish(topic, 1, new byte[LARGE_PAYLOAD]);
			eventually().until(() -> this.service.handled.contains(topic) || this.service.newConnections() > 0);
			assertThat(this.service.newConnections()).isZero();
			// A payload takes 16 s, so the next one comes about 25 s after it.
			int made = this.service.ordinaryCount();
			eventually().until(() -> this.service.ordinaryCount() >= made + 9);
		}
		this.service.finish();
		assertAllArrived();
		assertNoCopies();
	}

	@Test
	void anUploadThatOutlastsTheKeepAliveIntervalKeepsItsConnection() {
		// Linux buffers up to 4 MB. Those take 16 s on this link, in which the session
		// sees no progress, and it allows only 15 s.
		this.service.limitSendBuffer(256_000);
		startOnSlowLink();
		this.service.mqtt().publishDurably("out/image", new byte[4 * LARGE_PAYLOAD]);
		eventually().until(() -> !this.service.received("out/image").isEmpty() || this.service.newConnections() > 0);
		assertThat(this.service.newConnections()).isZero();
	}

	@Test
	void aBacklogCausesNoCopiesAndATimeoutBehindItNamesTheSecondConnection() {
		startOnSlowLink();
		receiveBacklog();
		assertNoCopies();
		if (this.preset.equals("replicated")) {
			assertAllArrived();
		}
		else {
			assertThat(this.service.failures()).anySatisfy((failure) -> assertThat(failure)
				.contains("Incoming data is ahead", "gobridge.mqtt.publish.own-connection=true"));
		}
	}

	@Test
	void cutsDuringABacklogMakeNoDeadLetter() {
		startOnSlowLink();
		// Often enough that a publish meets more than five cuts behind the backlog.
		this.service.every(Duration.ofSeconds(10), this.service.link::cutAll);
		receiveBacklog();
		assertThat(this.service.deadLetters()).isZero();
		assertThat(this.service.arrived(DURABLE)).isEqualTo(this.service.durableCount());
	}

	@Test
	void aMessageForWhichTheBrokerAlwaysDisconnectsIsTheOnlyDeadLetter() {
		// Mosquitto disconnects for a topic with too many levels. Over MQTT 5 it reports
		// a violation, after which the reconnects would take minutes.
		startOnSlowLink("gobridge.mqtt.session.protocol=3.1.1");
		this.service.mqtt().publishDurably("level/".repeat(300), "");
		eventually().until(() -> this.service.deadLetters() > 0);
		this.service.finish();
		assertThat(this.service.deadLetters()).isOne();
		assertThat(this.service.arrived(DURABLE)).isEqualTo(this.service.durableCount());
	}

	@Test
	void aQos2PublishArrivesAlthoughTheSecondConnectionIsCutBeforeItsPubrel() {
		this.service.start(this.preset, this.store, "gobridge.mqtt.publish.own-connection=true");
		TcpTap link = this.service.link;
		link.hold(TcpTap.Direction.TO_CLIENT);
		CompletableFuture<PublishResult> result = this.service.mqtt()
			.publish("out/once", "", PublishOptions.builder().qos(2).timeout(Duration.ofMinutes(2)).build());
		this.service.publishOrdinary();
		eventually().until(() -> this.service.arrived(ORDINARY) == 1);
		link.drop(TcpTap.Direction.TO_BROKER);
		link.release(TcpTap.Direction.TO_CLIENT);
		eventually().until(() -> this.service.newConnections() > 0);
		link.resume();
		link.cutAll();
		assertThat(result).succeedsWithin(Duration.ofMinutes(2));
		this.service.finish();
		assertThat(this.service.received("out/once")).hasSize(1);
	}

	@Test
	void withTheManualsSettingsAllPublishesArriveDuringABacklog() throws IOException {
		String page = Files.readString(Path.of("../docs/slow-links.md"));
		String[] keys = page.lines().filter((line) -> line.startsWith("gobridge.mqtt.")).toArray(String[]::new);
		assertThat(keys).isNotEmpty();
		startOnSlowLink(keys);
		receiveBacklog();
		assertAllArrived();
		assertNoCopies();
	}

	private void startOnSlowLink(String... keys) {
		this.service.start(this.preset, this.store, keys);
		this.service.link.slow(256_000, Duration.ofMillis(150));
		this.service.every(Duration.ofSeconds(1), this.service::publishOrdinary);
		this.service.every(Duration.ofSeconds(1), this.service::publishDurable);
	}

	private void receiveBacklog() {
		String payload = "x".repeat(1000);
		try (Fleet fleet = Fleet.connect(this.service.broker.port(), 50)) {
			fleet
				.burst(BACKLOG / 50,
						(device, number) -> new Fleet.Message("in/" + device + "/" + number, 1, false, payload))
				.join();
		}
		eventually().failFast("a publish became a dead letter", () -> this.service.deadLetters() > 0)
			.untilAsserted(() -> assertThat(this.service.handled.size()).isEqualTo(BACKLOG));
		this.service.finish();
	}

	private void assertAllArrived() {
		assertThat(this.service.failures()).isEmpty();
		assertThat(this.service.arrived(ORDINARY)).isEqualTo(this.service.ordinaryCount());
	}

	private void assertNoCopies() {
		assertThat(this.service.newConnections()).isZero();
		assertThat(this.service.received(ORDINARY)).doesNotHaveDuplicates();
		assertThat(this.service.received(DURABLE)).doesNotHaveDuplicates().hasSize(this.service.durableCount());
	}

}
