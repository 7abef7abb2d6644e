package io.gobridge.mqtt.application.operations;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.Fleet;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.transport.MqttConnectionOptionsCustomizer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.GenericApplicationContext;

import static io.gobridge.mqtt.application.operations.OperatedApplication.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Tests that a session counts the messages that a real Mosquitto drops, from the gaps in
 * the packet identifiers. To show that nothing was counted falsely, a test ends with a
 * real drop, whose count must be exact.
 */
@EnabledIfMosquitto
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class BrokerDropTests {

	/** Mosquitto's default for {@code max_queued_messages}. */
	private static final int QUEUE = 1000;

	private static final int NARROW = 192;

	/**
	 * Like Debian's default Mosquitto, this broker saves only every 30 minutes, so a kill
	 * takes it back to an earlier state.
	 */
	@AutoClose
	private final MosquittoBroker broker = MosquittoBroker.builder()
		.persistent()
		.config("autosave_on_changes false", "autosave_interval 1800")
		.start();

	@AutoClose
	private final TcpTap tap = TcpTap.to(this.broker.port());

	/**
	 * The messages of the route {@code held} that the test has yet to acknowledge, by
	 * topic.
	 */
	private final Map<String, Acknowledgment> held = new ConcurrentHashMap<>();

	private Consumer<GenericApplicationContext> beans = (context) -> {
	};

	@TempDir
	private Path store;

	@ParameterizedTest
	@CsvSource({ "192, 1", "192, 2", "60000, 1", "60000, 2" })
	void aSingleInstanceReportsWhatWasDroppedWhileItWasDown(int window, int qos, CapturedOutput log) {
		assertDowntimeIsReported(qos, log, "preset=resilient", "session.receive-maximum=" + window);
	}

	@Test
	@EnabledIfPostgreSql
	void aReplicaReportsWhatWasDroppedWhileAllWereDown(CapturedOutput log) {
		try (PostgreSql database = PostgreSql.shared()) {
			DataSource dataSource = database.dataSource();
			this.beans = (context) -> context.registerBean(DataSource.class, () -> dataSource);
			assertDowntimeIsReported(1, log, "preset=replicated", "jdbc.initialize-schema=always");
		}
	}

	@Test
	void aDowntimeThatBeginsWithUnacknowledgedMessagesIsReported() {
		try (OperatedApplication application = start("preset=resilient")) {
			this.tap.hold(Direction.TO_CLIENT);
			send("readings", 3);
			this.tap.refuse();
			this.tap.cutAll();
			this.tap.release(Direction.TO_CLIENT);
			application.reach("RECONNECTING");
		}
		send("readings", 2997);
		this.tap.welcome();
		try (OperatedApplication application = start("preset=resilient")) {
			await().until(() -> application.handled.size() == QUEUE);
			send("readings", 1);
			assertDropped(application, 2000);
		}
	}

	@Test
	void theReportSaysThatAMessageCountsForEachFilterThatItMatches() {
		String[] keys = { "preset=resilient", "subscriptions[0].filter=+/+" };
		start(keys).close();
		awaitDisconnect();
		send("readings", 3000);
		try (OperatedApplication application = start(keys)) {
			await().until(() -> application.handled.size() >= QUEUE / 2);
			send("readings", 1);
			assertDropped(application, 5000);
			assertThat(application.loss("BROKER_DROPPED").toString()).contains("each matching filter's copy");
		}
	}

	private void assertDowntimeIsReported(int qos, CapturedOutput log, String... keys) {
		start(keys).close();
		awaitDisconnect();
		try (Fleet fleet = Fleet.connect(this.broker.port(), 100)) {
			fleet.burst(30, (device, number) -> new Fleet.Message("readings/" + device, qos, false, "burst")).join();
		}
		try (OperatedApplication application = start(keys)) {
			await().until(() -> application.handled.size() == QUEUE);
			send("readings", 1);
			assertDropped(application, 2000);
			assertThat(application.loss("BROKER_DROPPED").toString()).contains("lower bound", "expired",
					"max_queued_messages", "#broker-dropped");
			await().untilAsserted(() -> assertThat(log).contains("(a lower bound): 2000", "#broker-dropped"));
			await().until(() -> application.handled.size() == QUEUE + 1);
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { NARROW, 60_000 })
	void aGapAcrossTheWrapIsExact(int window) {
		String key = "session.receive-maximum=" + window;
		start(key).close();
		awaitDisconnect();
		send("readings", 64_000);
		try (OperatedApplication application = start(key)) {
			await().until(() -> application.handled.size() == QUEUE);
		}
		awaitDisconnect();
		send("readings", 3000);
		try (OperatedApplication application = start(key)) {
			await().until(() -> application.handled.size() == QUEUE);
			send("readings", 1);
			assertDropped(application, 2000);
			assertThat(identifiers()).endsWith(65_000, 67_001 - 65_535);
		}
	}

	@Test
	void overtakenMessagesAreNotReported() {
		try (OperatedApplication application = start("session.ack-order=settled")) {
			overtake(application);
			settleUntil("held/999");
			assertOnlyAnOverflowIsReported(application);
		}
	}

	@Test
	void whatAnotherProcessReceivedOutOfOrderIsNotReported() {
		try (OperatedApplication application = start("session.ack-order=settled", "shutdown.drain-timeout=1s")) {
			overtake(application);
		}
		this.held.clear();
		try (OperatedApplication application = start()) {
			hold(application);
			settleUntil("held/999");
			assertOnlyAnOverflowIsReported(application);
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theGapsBetweenRepeatedMessagesAreNotReported(boolean brokerRestarts) {
		try (OperatedApplication application = start("session.ack-order=settled")) {
			hold(application);
			send("held", 100);
			await().until(() -> this.held.size() == 100);
			for (int i = 1; i < 100; i += 2) {
				this.held.remove("held/" + i).acknowledge();
			}
			awaitAcknowledgements(50);
			this.held.clear();
			if (brokerRestarts) {
				this.broker.restart();
			}
			else {
				this.tap.cutAll();
			}
			settleUntil("held/98");
			assertOnlyAnOverflowIsReported(application);
		}
	}

	@Test
	void aBrokerThatGoesBackIsNotReported() {
		try (OperatedApplication application = start()) {
			this.broker.save();
			send("readings", 100);
			awaitAcknowledgements(100);
			this.broker.kill();
			this.broker.start();
			send("readings", 1);
			awaitAcknowledgements(101);
			assertThat(identifiers()).endsWith(100, 1);
			assertOnlyAnOverflowIsReported(application.reach("ACTIVE"));
		}
	}

	@Test
	void aMessageThatExpiredAtTheBrokerIsReported() {
		start().close();
		send("readings", 1);
		try (TestClient client = TestClient.connect(this.broker.port())) {
			client.publish("readings/old", 1, new byte[1], (message) -> message.messageExpiryInterval(1));
		}
		// Waits longer than the expiry interval, since Mosquitto counts in whole seconds.
		long expired = System.currentTimeMillis() + 3000;
		send("readings", 1);
		await().until(() -> System.currentTimeMillis() > expired);
		try (OperatedApplication application = start()) {
			assertDropped(application, 1);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "session.broker-type=auto", "session.protocol=3.1.1" })
	void nothingIsCountedWithoutTheBrokerTypeOrOverMqtt311(String key) {
		assertNothingIsCounted(key, "session.keep-alive=1s");
	}

	@Test
	void nothingIsCountedWithAMaximumPacketSize() {
		this.beans = (context) -> context.registerBean(MqttConnectionOptionsCustomizer.class,
				() -> (session, options) -> options.setMaximumPacketSize(1000L));
		assertNothingIsCounted("session.keep-alive=1s");
	}

	/**
	 * Overflows the broker's queue, and asserts that no drop is counted. It waits for
	 * four pings, more round trips than the session needs to confirm a drop.
	 */
	private void assertNothingIsCounted(String... keys) {
		start(keys).close();
		send("readings", 3000);
		try (OperatedApplication application = start(keys)) {
			await().until(() -> application.handled.size() >= QUEUE);
			send("readings", 1);
			await().until(() -> application.handled.size() > QUEUE);
			long pings = answeredPings();
			await().until(() -> answeredPings() >= pings + 4);
			assertThat(application.lossCounter("broker-dropped")).isZero();
		}
	}

	/**
	 * Makes a new message overtake queued messages. Mosquitto 2.0.11 answers the first
	 * acknowledgement with another Receive Maximum of messages. Acknowledging one of
	 * those frees a slot that the broker gives to the next new message, and not to a
	 * queued message.
	 */
	private void overtake(OperatedApplication application) {
		assumeTrue(this.broker.log().contains("version 2.0.11 "), "Later versions keep to the window");
		hold(application);
		send("held", 1000);
		await().until(() -> this.held.size() == NARROW);
		this.held.remove("held/0").acknowledge();
		await().until(() -> this.held.size() == 2 * NARROW - 1);
		this.held.remove("held/300").acknowledge();
		awaitAcknowledgements(2);
		send("readings", 1);
		awaitAcknowledgements(3);
		assertThat(identifiers()).endsWith(2 * NARROW, 1001);
	}

	private void hold(OperatedApplication application) {
		application.bean(MqttRouteRegistry.class)
			.register(MqttRouteDefinition.builder("held")
				.topic("held/#")
				.ackMode(AckMode.MANUAL)
				.handler((delivery, acknowledgment) -> this.held.put(delivery.topic(), acknowledgment))
				.build())
			.join();
	}

	private void settleUntil(String last) {
		await().until(() -> settle().contains(last));
		await().until(() -> settle().isEmpty());
	}

	private List<String> settle() {
		List<String> topics = List.copyOf(this.held.keySet());
		topics.forEach((topic) -> this.held.remove(topic).acknowledge());
		return topics;
	}

	/**
	 * Overflows the broker's queue until a drop is reported, and asserts that the count
	 * matches one or more whole overflows. Several may be needed: after redeliveries, the
	 * session resumes counting at a moment that the test cannot see.
	 */
	private void assertOnlyAnOverflowIsReported(OperatedApplication application) {
		List<Integer> totals = new ArrayList<>(List.of(0));
		await().pollInterval(Duration.ofSeconds(1)).until(() -> {
			settle();
			totals.add(0, totals.get(0) + overflow(application));
			return application.lossCounter("broker-dropped") > 0;
		});
		int reported = (int) application.lossCounter("broker-dropped");
		assertThat(totals).as("%d reported", reported).anyMatch((total) -> totals.contains(total - reported));
	}

	/** Overflows the broker's queue, and returns how many messages did not arrive. */
	private int overflow(OperatedApplication application) {
		int sent = NARROW + QUEUE + 300;
		application.handled.clear();
		this.tap.hold(Direction.TO_CLIENT);
		send("readings", sent);
		this.tap.release(Direction.TO_CLIENT);
		await().until(() -> application.handled.size() >= QUEUE);
		try (TestClient client = TestClient.connect(this.broker.port())) {
			client.publish("readings/last", 1, "last");
		}
		await().until(() -> application.handled.contains("last"));
		return sent + 1 - application.handled.size();
	}

	private static void assertDropped(OperatedApplication application, int count) {
		assertThat(await().until(() -> application.lossCounter("broker-dropped"), (dropped) -> dropped > 0))
			.isEqualTo(count);
	}

	private void send(String prefix, int count) {
		try (Fleet device = Fleet.connect(this.broker.port(), 1)) {
			device.burst(count, (any, number) -> new Fleet.Message(prefix + "/" + number, 1, false, "text")).join();
		}
	}

	private List<Integer> identifiers() {
		return this.tap.packets(Direction.TO_CLIENT)
			.stream()
			.filter((packet) -> packet.type() == PacketType.PUBLISH)
			.map((packet) -> packet.publish().packetId())
			.toList();
	}

	private void awaitDisconnect() {
		await().until(() -> this.tap.openConnections() == 0);
	}

	private void awaitAcknowledgements(int count) {
		await().until(() -> count(Direction.TO_BROKER, PacketType.PUBACK) == count);
	}

	private long answeredPings() {
		return count(Direction.TO_CLIENT, PacketType.PINGRESP);
	}

	private long count(Direction direction, PacketType type) {
		return this.tap.packets(direction).stream().filter((packet) -> packet.type() == type).count();
	}

	private OperatedApplication start(String... keys) {
		String[] properties = Stream
			.concat(Stream.of("session.broker-type=mosquitto", "routes.readings.qos=2"), Stream.of(keys))
			.map("gobridge.mqtt."::concat)
			.toArray(String[]::new);
		return new OperatedApplication(this.tap.url(), this.store, this.beans, properties).reach("ACTIVE");
	}

}
