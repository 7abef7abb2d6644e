package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.OverflowPolicy;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.BareConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.TestEpochs;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The outbox against a simulated broker that takes 100 messages in any second.
 */
class ThrottlingBrokerTests {

	private static final int DISCARD = -1;

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private final SessionHandle handle = new SessionHandle(new Degradations("s", this.clock).newOwner(),
			SessionLeadership.NONE);

	private final MemoryOutbox store = new MemoryOutbox();

	private final List<Integer> accepted = new ArrayList<>();

	private final List<String> deadLetters = new ArrayList<>();

	private final Deque<Long> lastSecond = new ArrayDeque<>();

	private Predicate<Integer> ignored = (number) -> false;

	private Duration ackTimeout = PublishSettings.DEFAULT.ackTimeout();

	private int overLimit = DISCARD;

	private boolean sessionPresent = true;

	private boolean readerPaused;

	private long bufferMemory = PublishSettings.DEFAULT_BUFFER_MEMORY;

	private int firstQos = 1;

	private int rejected;

	private int connections;

	private OutboundMessages messages;

	private DurableOutbox outbox;

	private ConnectionEpoch epoch;

	@ParameterizedTest
	@CsvSource({ "-1, true, 2", "-1, false, 2", "151, true, 1" })
	void drainsInOrderAndRecovers(int answer, boolean resumed, int expectedConnections) {
		this.overLimit = answer;
		this.sessionPresent = resumed;
		start(500, 0);
		this.loop.advance(Duration.ofSeconds(30));
		assertThat(this.accepted).hasSize(500).isSorted();
		assertThat(this.store.records).isEmpty();
		assertThat(this.connections).isEqualTo(expectedConnections);
		this.loop.advance(Duration.ofMinutes(1));
		assertThat(this.handle.degradations().current()).isEmpty();
		assertThat(this.messages.rateLimit()).isEqualTo(Integer.MAX_VALUE);
	}

	@Test
	void longBacklogDrainsWithoutDeadLetters() {
		start(10_000, 0);
		this.loop.advance(Duration.ofMinutes(4));
		assertThat(this.accepted).hasSize(10_000).doesNotHaveDuplicates();
		assertThat(this.deadLetters).isEmpty();
	}

	@Test
	void rateLimitAvoidsRejectionsAndLeavesRoomForOtherPublishes() {
		start(500, 100);
		assertThat(this.messages.statistics().waiting()).isBetween(1, 100);
		this.loop.advance(Duration.ofSeconds(6));
		assertThat(this.accepted).hasSize(500).isSorted();
		assertThat(this.rejected).isZero();
	}

	@Test
	void brokerThatAnswersNothingForAnHourCausesNoDeadLetter() {
		this.ignored = (number) -> true;
		start(50, 0);
		this.loop.advance(Duration.ofHours(1));
		assertThat(this.handle.degradations().current()).hasSize(1);
		assertThat(this.connections).isBetween(6, 20);
		this.ignored = (number) -> false;
		this.loop.advance(Duration.ofMinutes(6));
		assertThat(this.accepted).hasSize(50).isSorted();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void messageThatIsAlwaysSkippedBecomesADeadLetter(int qos) {
		this.firstQos = qos;
		this.ignored = (number) -> number == 0;
		start(3000, 10);
		this.loop.advance(Duration.ofMinutes(10));
		assertThat(this.deadLetters).containsExactly("0");
		assertThat(this.accepted.stream().distinct()).hasSize(2999);
		assertThat(this.handle.degradations().current()).isEmpty();
	}

	@Test
	void pausedReaderIsNotBlamedOnTheBroker() {
		this.readerPaused = true;
		start(500, 0);
		this.loop.advance(Duration.ofMinutes(1));
		assertThat(this.connections).isOne();
		this.readerPaused = false;
		this.loop.advance(Duration.ofSeconds(30));
		assertThat(this.accepted).hasSize(500);
	}

	@Test
	void smallBufferLimitsWhatIsTakenFromTheStore() {
		this.bufferMemory = 1;
		this.ignored = (number) -> true;
		start(50, 0);
		assertThat(this.messages.statistics().inFlight()).isOne();
		this.ignored = (number) -> false;
		this.loop.advance(Duration.ofSeconds(30));
		assertThat(this.accepted).hasSize(50).isSorted();
	}

	@Test
	void ackTimeoutOfZeroNeverReconnects() {
		this.ackTimeout = Duration.ZERO;
		start(500, 0);
		this.loop.advance(Duration.ofMinutes(10));
		assertThat(this.accepted).hasSize(100);
		assertThat(this.connections).isOne();
	}

	@ParameterizedTest
	@ValueSource(ints = { DISCARD, 0x97 })
	void stopEndsTheDegradation(int answer) {
		this.overLimit = answer;
		start(500, 0);
		this.loop.advance(Duration.ofSeconds(11));
		assertThat(this.handle.degradations().current()).hasSize(1);
		this.outbox.stop();
		assertThat(this.handle.degradations().current()).isEmpty();
	}

	private void start(int backlog, int rateLimit) {
		for (int i = 0; i < backlog; i++) {
			String id = Integer.toString(i);
			this.store.add(new OutboxRecord(id, this.clock.now(), new OutboundPublish(id, new byte[1],
					(i == 0) ? this.firstQos : 1, false, false, null, null, null, null, UserProperties.empty())));
		}
		Duration timeout = Duration.ofSeconds(30);
		this.messages = new OutboundMessages("s",
				new PublishSettings(timeout, 1000, OverflowPolicy.WAIT, null, 1 << 20, rateLimit, this.ackTimeout),
				new PacketIdentifiers(), this.loop, this.clock, Runnable::run);
		this.messages.recoverWith(this.handle.degradations(), () -> this.loop.execute(() -> {
			this.epoch.retire();
			this.outbox.retired(this.epoch);
			connect();
		}), () -> this.readerPaused);
		this.outbox = new DurableOutbox("s", this.store,
				new OutboxSettings(false, timeout, MemoryBudget.fixed(this.bufferMemory), OverflowPolicy.WAIT,
						MemoryBudget.fixed(OutboxSettings.CALLER_MEMORY), false),
				this.messages, new DeadLetters(), this.loop, this.clock, this.handle, Runnable::run);
		this.outbox.start();
		this.loop.execute(this::connect);
		this.loop.runReady();
	}

	private void connect() {
		ConnAck ack = new ConnAck(ProtocolVersion.MQTT_5, this.sessionPresent && this.connections > 0, 100,
				this.firstQos, true, null, 0, true, true, true, null, null, null, null, null);
		this.epoch = TestEpochs.of(++this.connections, ack, new Connection());
		this.outbox.opened(this.epoch);
	}

	private void receive(int number, int packetId) {
		long now = this.clock.nanoTime();
		this.lastSecond.removeIf((time) -> now - time >= Duration.ofSeconds(1).toNanos());
		if (this.ignored.test(number)) {
			return;
		}
		int code = (this.lastSecond.size() < 100) ? 0 : this.overLimit;
		if (code == 0) {
			this.lastSecond.add(now);
			this.accepted.add(number);
		}
		else {
			this.rejected++;
		}
		if (code != DISCARD) {
			this.loop.execute(() -> this.outbox.answered(PublishAnswer.PUBACK, packetId, code, null));
		}
	}

	private final class Connection implements BareConnection {

		@Override
		public boolean publish(OutboundPublish publish, int packetId, boolean duplicate) {
			receive(Integer.parseInt(publish.topic()), packetId);
			return true;
		}

	}

	private final class DeadLetters implements UnsentMessages {

		@Override
		public boolean keeps() {
			return true;
		}

		@Override
		public CompletableFuture<Void> keep(OutboxRecord record, MqttPublishException failure, int attempts) {
			ThrottlingBrokerTests.this.deadLetters.add(record.id());
			return CompletableFuture.completedFuture(null);
		}

	}

}
