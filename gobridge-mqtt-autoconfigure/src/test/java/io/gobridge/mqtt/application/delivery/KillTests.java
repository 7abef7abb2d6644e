package io.gobridge.mqtt.application.delivery;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntConsumer;

import io.gobridge.mqtt.broker.BrokerKind;
import io.gobridge.mqtt.broker.BrokerMatrix;
import io.gobridge.mqtt.broker.Difference;
import io.gobridge.mqtt.broker.LogFile;
import io.gobridge.mqtt.broker.NumberedPublisher;
import io.gobridge.mqtt.broker.PlainClient;
import io.gobridge.mqtt.broker.TcpTap;
import io.gobridge.mqtt.broker.TestBroker;
import io.gobridge.mqtt.session.SessionProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * A process is killed again and again while messages flow: none is lost, and no process
 * handles a QoS 2 message twice. {@code -Dkill.messages} and {@code -Dkill.times} make it
 * longer than the suite has time for.
 */
@BrokerMatrix(value = BrokerKind.MOSQUITTO,
		full = { BrokerKind.MOSQUITTO_311, BrokerKind.RABBITMQ, BrokerKind.RABBITMQ_4, BrokerKind.ACTIVEMQ,
				BrokerKind.MOQUETTE })
@Timeout(900)
class KillTests {

	private static final String TOPIC = "kill";

	private static final int MESSAGES = Integer.getInteger("kill.messages", 4_000);

	private static final int KILLS = Integer.getInteger("kill.times", 2);

	/** Enough for a start on a busy machine, and for a broker's late redelivery. */
	private static final Duration SILENCE = Duration.ofSeconds(90);

	private final BrokerKind kind;

	@TempDir
	Path folder;

	/**
	 * Between the application and RabbitMQ 3, whose deliveries have ceased after a kill.
	 */
	private TcpTap tap;

	KillTests(BrokerKind kind) {
		assumeTrue(kind.available(), () -> kind + " is not installed");
		this.kind = kind;
	}

	@Test
	void nothingIsLostWhenTheApplicationIsKilled() throws IOException {
		try (TestBroker broker = this.kind.start()) {
			List<KilledProcess> lives = new ArrayList<>();
			run("client", broker, lives, (number) -> {
				lives.get(lives.size() - 1).process().kill();
				lives.add(live(broker, number));
			});
			assertThat(lives).allSatisfy(KillTests::handledNothingTwice);
			if (!this.kind.has(Difference.GRANTS_QOS_1)) {
				assertThat(this.folder.resolve("log")).content().doesNotContain("ERROR");
			}
		}
	}

	@Test
	void nothingIsLostWhenTheBrokerIsKilled() throws IOException {
		assumeTrue(!this.kind.has(Difference.CONFIRMS_BEFORE_IT_WRITES), () -> this.kind + " loses messages itself");
		try (TestBroker broker = this.kind.start(); TcpTap watched = TcpTap.to(broker.port())) {
			this.tap = (this.kind == BrokerKind.RABBITMQ) ? watched : null;
			run("broker", broker, new ArrayList<>(), (number) -> {
				broker.kill();
				broker.start();
			});
		}
	}

	private void run(String what, TestBroker broker, List<KilledProcess> lives, IntConsumer kill) throws IOException {
		lives.add(live(broker, 0));
		long begin = System.nanoTime();
		NumberedPublisher publisher = new NumberedPublisher(broker.port(), TOPIC, MESSAGES,
				this.kind.has(Difference.GRANTS_QOS_1) ? 1 : 2);
		try {
			// The subscription must be there before the first message is sent.
			try (PlainClient probe = PlainClient.connect(broker.port())) {
				await().atMost(Duration.ofSeconds(60)).pollInterval(Duration.ofMillis(200)).until(() -> {
					probe.publish(TOPIC, 1, "0");
					return !lives.get(0).handled().isEmpty();
				});
			}
			begin = System.nanoTime();
			publisher.start();
			for (int number = 1; number <= KILLS; number++) {
				awaitHandled(MESSAGES * number / (KILLS + 1), lives, publisher);
				kill.accept(number);
			}
			awaitHandled(MESSAGES + 1, lives, publisher);
			await("the publisher's end").atMost(SILENCE).until(publisher::isFinished);
		}
		catch (RuntimeException ex) {
			boolean withheld = this.tap != null && publisher.isFinished()
					&& WireWitness.clearsClient(this.tap, TOPIC, lives.get(0).handled());
			String explanation = explain(ex, broker, lives, publisher);
			assumeFalse(withheld, () -> "The broker has not delivered what it confirmed. " + explanation);
			throw new AssertionError(explanation, ex);
		}
		finally {
			publisher.close();
			report(what, lives, System.nanoTime() - begin);
			lives.forEach((life) -> life.process().close());
		}
	}

	/** Waits as long as new messages keep coming, however slowly. */
	private static void awaitHandled(int count, List<KilledProcess> lives, NumberedPublisher publisher) {
		for (int handled = distinct(lives); handled < count; handled = distinct(lives)) {
			int before = handled;
			await("message %d of %d".formatted(before + 1, count)).atMost(SILENCE)
				.pollInterval(Duration.ofMillis(50))
				.failFast("The publisher has failed", publisher::hasFailed)
				.failFast("The application has ended", () -> !lives.get(lives.size() - 1).process().isAlive())
				.until(() -> distinct(lives) > before);
		}
	}

	private String explain(RuntimeException failure, TestBroker broker, List<KilledProcess> lives,
			NumberedPublisher publisher) {
		return """
				%s
				Handled, in order and by process: %s
				Publisher: %s
				One more message: %s
				--- The application's log ends with
				%s
				--- The broker's log ends with
				%s""".formatted(failure, lives.stream().map((life) -> ranges(life.handled())).toList(), publisher,
				probe(broker, lives.get(lives.size() - 1)), LogFile.tail(LogFile.read(this.folder.resolve("log"))),
				LogFile.tail(broker.log()));
	}

	/** Tells messages that are gone from deliveries that have stopped. */
	private static String probe(TestBroker broker, KilledProcess life) {
		int before = life.handled().size();
		try (PlainClient client = PlainClient.connect(broker.port())) {
			client.publish(TOPIC, 1, "0");
			await().atMost(Duration.ofSeconds(10)).until(() -> life.handled().size() > before);
			return "handled, so deliveries have not stopped";
		}
		catch (RuntimeException ex) {
			return "not handled: " + ex;
		}
	}

	private static String ranges(List<Integer> numbers) {
		StringJoiner ranges = new StringJoiner(" ");
		int first = 0;
		for (int last = 0; last < numbers.size(); last++) {
			if (last + 1 == numbers.size() || numbers.get(last + 1) != numbers.get(last) + 1) {
				ranges.add(numbers.get(first) + "-" + numbers.get(last));
				first = last + 1;
			}
		}
		return StringUtils.truncate(ranges.toString(), 1000);
	}

	private KilledProcess live(TestBroker broker, int number) {
		SessionProtocol protocol = (this.kind.protocolVersion() == 5) ? SessionProtocol.MQTT_5
				: SessionProtocol.MQTT_3_1_1;
		return KilledProcess.start((this.tap != null) ? this.tap.url() : broker.url(), "killed", TOPIC, protocol,
				this.folder.resolve("life-" + number), this.folder.resolve("log"));
	}

	/** Prints what was sent, handled, handled twice and lost. */
	private void report(String what, List<KilledProcess> lives, long nanos) {
		int[] twice = new int[3];
		BitSet seen = new BitSet(MESSAGES + 1);
		lives.forEach((life) -> life.handled().stream().filter((number) -> number > 0).forEach((number) -> {
			if (seen.get(number)) {
				twice[NumberedPublisher.qos(number)]++;
			}
			seen.set(number);
		}));
		System.out.printf("kill: | %s | %s | %d | %d | %d | %d | %d | %d |%n", this.kind, what, MESSAGES,
				seen.cardinality(), twice[1], twice[2], MESSAGES - seen.cardinality(),
				Duration.ofNanos(nanos).toSeconds());
	}

	private static int distinct(List<KilledProcess> lives) {
		BitSet seen = new BitSet(MESSAGES + 1);
		lives.forEach((life) -> life.handled().forEach(seen::set));
		return seen.cardinality();
	}

	private static void handledNothingTwice(KilledProcess life) {
		Set<Integer> seen = new HashSet<>();
		assertThat(life.handled().stream().filter((number) -> NumberedPublisher.qos(number) == 2)).allMatch(seen::add);
	}

}
