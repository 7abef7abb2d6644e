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
import org.junit.jupiter.api.AutoClose;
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

import static io.gobridge.mqtt.application.publishing.BadLink.DURABLE;
import static io.gobridge.mqtt.application.publishing.BadLink.ORDINARY;
import static io.gobridge.mqtt.application.publishing.BadLink.eventually;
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

	@AutoClose
	private BadLink remote;

	private final String preset;

	@TempDir
	private Path store;

	BadLinkTests(String preset) {
		this.preset = preset;
	}

	@BeforeEach
	void create(TestInfo test) {
		this.remote = new BadLink(test.getDisplayName() + " with " + this.preset);
	}

	@Test
	void allPublishesArriveAfterAPauseOf25Seconds() {
		this.remote.start(this.preset, this.store);
		this.remote.every(Duration.ofSeconds(1).dividedBy(30), this.remote::publishOrdinary);
		eventually().until(() -> this.remote.ordinaryCount() >= 5 * 30);
		this.remote.link.stall();
		eventually().until(() -> this.remote.ordinaryCount() >= 30 * 30);
		this.remote.link.resume();
		long resumed = System.nanoTime();
		eventually().until(() -> this.remote.arrived(ORDINARY) >= 30 * 30);
		System.out.printf("Caught up after %d ms%n", Duration.ofNanos(System.nanoTime() - resumed).toMillis());
		assertThat(this.remote.mqtt()).extracting("messages", InstanceOfAssertFactories.type(OutboundMessages.class))
			.extracting(OutboundMessages::rateLimit)
			.isEqualTo(Integer.MAX_VALUE);
		eventually().until(() -> this.remote.ordinaryCount() >= 70 * 30);
		this.remote.finish();
		assertAllArrived();
	}

	@Test
	void largeIncomingPayloadsCauseNoReconnectFailureOrCopy() {
		startOnSlowLink("gobridge.mqtt.session.max-payload-size=5MB");
		for (String topic : List.of("in/1", "in/2")) {
			this.remote.receiver.publish(topic, 1, new byte[LARGE_PAYLOAD]);
			eventually().until(() -> this.remote.handled.contains(topic) || this.remote.newConnections() > 0);
			assertThat(this.remote.newConnections()).isZero();
			// A payload takes 16 s, so the next one comes about 25 s after it.
			int made = this.remote.ordinaryCount();
			eventually().until(() -> this.remote.ordinaryCount() >= made + 9);
		}
		this.remote.finish();
		assertAllArrived();
		assertNoCopies();
	}

	@Test
	void anUploadThatOutlastsTheKeepAliveIntervalKeepsItsConnection() {
		// Linux buffers up to 4 MB. Those take 16 s on this link, in which the session
		// sees no progress, and it allows only 15 s.
		this.remote.limitSendBuffer(256_000);
		startOnSlowLink();
		this.remote.mqtt().publishDurably("out/image", new byte[4 * LARGE_PAYLOAD]);
		eventually().until(() -> !this.remote.received("out/image").isEmpty() || this.remote.newConnections() > 0);
		assertThat(this.remote.newConnections()).isZero();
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
			assertThat(this.remote.failures()).anySatisfy((failure) -> assertThat(failure)
				.contains("Incoming data is ahead", "gobridge.mqtt.publish.own-connection=true"));
		}
	}

	@Test
	void cutsDuringABacklogMakeNoDeadLetter() {
		startOnSlowLink();
		// Often enough that a publish meets more than five cuts behind the backlog.
		this.remote.every(Duration.ofSeconds(10), this.remote.link::cutAll);
		receiveBacklog();
		assertThat(this.remote.deadLetters()).isZero();
		assertThat(this.remote.arrived(DURABLE)).isEqualTo(this.remote.durableCount());
	}

	@Test
	void aMessageForWhichTheBrokerAlwaysDisconnectsIsTheOnlyDeadLetter() {
		// Mosquitto disconnects for a topic with too many levels. Over MQTT 5 it reports
		// a violation, after which the reconnects would take minutes.
		startOnSlowLink("gobridge.mqtt.session.protocol=3.1.1");
		this.remote.mqtt().publishDurably("level/".repeat(300), "");
		eventually().until(() -> this.remote.deadLetters() > 0);
		this.remote.finish();
		assertThat(this.remote.deadLetters()).isOne();
		assertThat(this.remote.arrived(DURABLE)).isEqualTo(this.remote.durableCount());
	}

	@Test
	void aQos2PublishArrivesAlthoughTheSecondConnectionIsCutBeforeItsPubrel() {
		this.remote.start(this.preset, this.store, "gobridge.mqtt.publish.own-connection=true");
		TcpTap link = this.remote.link;
		link.hold(TcpTap.Direction.TO_CLIENT);
		CompletableFuture<PublishResult> result = this.remote.mqtt()
			.publish("out/once", "", PublishOptions.builder().qos(2).timeout(Duration.ofMinutes(2)).build());
		this.remote.publishOrdinary();
		eventually().until(() -> this.remote.arrived(ORDINARY) == 1);
		link.drop(TcpTap.Direction.TO_BROKER);
		link.release(TcpTap.Direction.TO_CLIENT);
		eventually().until(() -> this.remote.newConnections() > 0);
		link.resume();
		link.cutAll();
		assertThat(result).succeedsWithin(Duration.ofMinutes(2));
		this.remote.finish();
		assertThat(this.remote.received("out/once")).hasSize(1);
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
		this.remote.start(this.preset, this.store, keys);
		this.remote.link.slow(256_000, Duration.ofMillis(150));
		this.remote.every(Duration.ofSeconds(1), this.remote::publishOrdinary);
		this.remote.every(Duration.ofSeconds(1), this.remote::publishDurable);
	}

	private void receiveBacklog() {
		String payload = "x".repeat(1000);
		try (Fleet fleet = Fleet.connect(this.remote.broker.port(), 50)) {
			fleet
				.burst(BACKLOG / 50,
						(device, number) -> new Fleet.Message("in/" + device + "/" + number, 1, false, payload))
				.join();
		}
		eventually().failFast("a publish became a dead letter", () -> this.remote.deadLetters() > 0)
			.untilAsserted(() -> assertThat(this.remote.handled.size()).isEqualTo(BACKLOG));
		this.remote.finish();
	}

	private void assertAllArrived() {
		assertThat(this.remote.failures()).isEmpty();
		assertThat(this.remote.arrived(ORDINARY)).isEqualTo(this.remote.ordinaryCount());
	}

	private void assertNoCopies() {
		assertThat(this.remote.newConnections()).isZero();
		assertThat(this.remote.received(ORDINARY)).doesNotHaveDuplicates();
		assertThat(this.remote.received(DURABLE)).doesNotHaveDuplicates().hasSize(this.remote.durableCount());
	}

}
