package io.gobridge.mqtt.outbox;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.OutboxStatistics.Outcome;
import io.gobridge.mqtt.publish.DurableFixture;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.OverflowPolicy;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.publish.PublishOptions;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.ReplyTopic;
import io.gobridge.mqtt.publish.RequestFlow;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.session.BareConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.TestEpochs;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.messaging.converter.StringMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

class DurableOutboxTests {

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop loop = new SteppedLoop(this.clock);

	private final MemoryOutbox outbox = new MemoryOutbox();

	private final DeadLetters deadLetters = new DeadLetters();

	private final SessionHandle handle = new SessionHandle(new Degradations("s", this.clock).newOwner(),
			SessionLeadership.NONE);

	private final OutboundMessages messages = new OutboundMessages("s", PublishSettings.DEFAULT,
			new PacketIdentifiers(), this.loop, this.clock, Runnable::run);

	private final DurableOutbox durable = new DurableOutbox("s", this.outbox, settings(false), this.messages,
			this.deadLetters, this.loop, this.clock, this.handle, Runnable::run);

	private final MqttTemplate template = new MqttTemplate(this.messages, requests(), new StringMessageConverter(),
			PublishObservations.NONE, this.durable);

	private Connection connection = new Connection();

	private @Nullable ConnectionEpoch epoch;

	private long epochs;

	private static OutboxSettings settings(boolean byDefault) {
		return new OutboxSettings(byDefault, Duration.ofSeconds(30),
				MemoryBudget.fixed(PublishSettings.DEFAULT_BUFFER_MEMORY), OverflowPolicy.WAIT,
				MemoryBudget.fixed(OutboxSettings.CALLER_MEMORY), false);
	}

	@BeforeEach
	void start() {
		this.durable.start();
		this.loop.runReady();
	}

	private void connect(boolean sessionPresent, int receiveMaximum, @Nullable Long maximumPacketSize) {
		this.connection = new Connection();
		this.epoch = TestEpochs.of(++this.epochs, new ConnAck(ProtocolVersion.MQTT_5, sessionPresent, receiveMaximum, 2,
				true, maximumPacketSize, 0, true, true, true, null, null, null, null, null), this.connection);
		this.durable.opened(this.epoch);
		this.loop.runReady();
	}

	private void connect() {
		connect(true, 10, null);
	}

	private void disconnect() {
		ConnectionEpoch ended = this.epoch;
		assertThat(ended).isNotNull();
		ended.retire();
		this.durable.retired(ended);
		this.loop.runReady();
	}

	private void answer(PublishAnswer kind, String topic, int reasonCode) {
		this.durable.answered(kind, this.connection.identifiers.getOrDefault(topic, 0), reasonCode, null);
		this.loop.runReady();
	}

	private void pubAck(String topic) {
		answer(PublishAnswer.PUBACK, topic, 0);
	}

	private DurablePublish publish(String topic) {
		return publish(topic, PublishOptions.defaults());
	}

	private DurablePublish publish(String topic, PublishOptions options) {
		DurablePublish publish = this.template.publishDurably(topic, topic, options);
		this.loop.runReady();
		return publish;
	}

	private List<String> stored() {
		return this.outbox.records.values().stream().map((record) -> record.publish().topic()).toList();
	}

	private static MqttPublishException failure(CompletableFuture<?> future) {
		assertThat(future).isCompletedExceptionally();
		Throwable thrown = catchThrowable(future::join);
		Throwable cause = (thrown instanceof CompletionException) ? thrown.getCause() : thrown;
		assertThat(cause).isInstanceOf(MqttPublishException.class);
		return (MqttPublishException) cause;
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void slowFailureOfTheDatabaseIsReportedAndLogged(CapturedOutput output) {
		this.outbox.onCaller = true;
		this.outbox.whileStoring = () -> {
			this.loop.advance(Duration.ofSeconds(31));
			this.outbox.failure = new IllegalStateException("pool timeout");
		};
		assertThat(catchThrowable(this.template.publishDurably("a", "x").stored()::join))
			.hasRootCauseMessage("pool timeout");
		assertThat(output).contains("was not stored: pool timeout");
	}

	@Test
	void isStoredThenSentAndLeavesTheOutboxWithThePubAck() {
		DurablePublish publish = publish("a");
		assertThat(publish.stored()).isCompleted();
		assertThat(publish.published()).isNotDone();
		connect();
		assertThat(this.connection.sent()).containsExactly("a");
		assertThat(stored()).containsExactly("a");
		pubAck("a");
		assertThat(publish.published()).isCompleted();
		assertThat(stored()).isEmpty();
		assertThat(this.durable.count(Outcome.CONFIRMED)).isOne();
		assertThat(this.template.statistics().count(PublishOutcome.SUCCESS)).isOne();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void saysOnceForAConnectionThatNobodyIsSubscribed(CapturedOutput output) {
		for (int i = 0; i < 2; i++) {
			connect();
			for (String topic : List.of("heard", "unheard", "another")) {
				publish(topic);
				answer(PublishAnswer.PUBACK, topic, topic.equals("heard") ? 0 : 0x10);
			}
			disconnect();
		}
		assertThat(output.toString().split("nobody is subscribed to 'unheard'", -1)).hasSize(3);
		assertThat(output).doesNotContain("subscribed to 'heard'", "subscribed to 'another'");
		assertThat(this.durable.count(Outcome.CONFIRMED)).isEqualTo(6);
	}

	@Test
	void aQos2MessageLeavesTheOutboxWithThePubComp() {
		connect();
		DurablePublish publish = publish("a", PublishOptions.builder().qos(2).build());
		answer(PublishAnswer.PUBREC, "a", 0);
		assertThat(stored()).containsExactly("a");
		assertThat(publish.published()).isNotDone();
		answer(PublishAnswer.PUBCOMP, "a", 0);
		assertThat(publish.published()).isCompleted();
		assertThat(stored()).isEmpty();
	}

	@Test
	void theOptionSaysWhetherAPublishIsDurable() {
		connect();
		this.template.publish("durable", "x", PublishOptions.builder().durable(true).build());
		this.template.publish("plain", "x");
		this.loop.runReady();
		assertThat(stored()).containsExactly("durable");
		assertThat(this.connection.sent()).containsExactlyInAnyOrder("durable", "plain");
	}

	@Test
	void theDefaultIsForWhatCanBeDurable() {
		DurableOutbox byDefault = new DurableOutbox("s", this.outbox, settings(true), this.messages, this.deadLetters,
				this.loop, this.clock, this.handle, Runnable::run);
		MqttTemplate template = new MqttTemplate(this.messages, requests(), new StringMessageConverter(),
				PublishObservations.NONE, byDefault);
		template.publish("qos-0", "x", PublishOptions.builder().qos(0).build());
		template.publish("qos-1", "x");
		template.publish("not-durable", "x", PublishOptions.builder().durable(false).build());
		assertThat(stored()).containsExactly("qos-1");
	}

	@Test
	void durableAtQos0IsRefusedBeforeAnythingIsWritten() {
		connect();
		DurablePublish publish = publish("a", PublishOptions.builder().qos(0).build());
		assertThat(failure(publish.stored()).getKind()).isEqualTo(Kind.INVALID);
		assertThat(failure(publish.published())).hasMessageContaining("QoS 0").hasMessageContaining("'a'");
		assertThat(stored()).isEmpty();
		assertThat(this.connection.sent()).isEmpty();
		assertThat(this.outbox.refused).as("a transaction of the caller is not committed").hasSize(1);
		assertThat(this.template.statistics().count(PublishOutcome.INVALID)).isOne();
	}

	@ParameterizedTest
	@ValueSource(strings = { "a/+", "a/#", "$share/g/a", "a\0b" })
	void aTopicThatIsNoneIsRefusedBeforeAnythingIsWritten(String topic) {
		DurablePublish publish = publish(topic);
		assertThat(failure(publish.stored()).getKind()).isEqualTo(Kind.INVALID);
		assertThat(stored()).isEmpty();
		assertThat(this.outbox.refused).hasSize(1);
	}

	@Test
	void whatIsThereFromAnEarlierProcessIsSentInOrderWithinTheWindow() {
		IntStream.range(0, 3000).forEach((i) -> this.outbox.add(record("t/" + i, null)));
		connect(false, 10, null);
		List<String> topics = new ArrayList<>(this.connection.sent());
		assertThat(topics).hasSize(10);
		for (int i = 0; i < 3000; i++) {
			pubAck("t/" + i);
			topics.addAll(this.connection.sent());
		}
		assertThat(topics).containsExactlyElementsOf(IntStream.range(0, 3000).mapToObj((i) -> "t/" + i).toList());
		assertThat(stored()).isEmpty();
	}

	@Test
	void whoWaitsForATransactionThatDoesNotEndIsToldAtTheTimeout() {
		connect();
		CompletableFuture<Void> transaction = new CompletableFuture<>();
		this.outbox.storing = transaction;
		DurablePublish publish = publish("a", PublishOptions.builder().timeout(Duration.ofSeconds(3)).build());
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(publish.stored()).isNotDone();
		this.loop.advance(Duration.ofSeconds(2));
		for (CompletableFuture<?> future : List.of(publish.stored(), publish.published())) {
			assertThat(failure(future)).hasMessageContaining("do not wait for it within its transaction")
				.returns(Kind.TIMEOUT, MqttPublishException::getKind)
				.returns(true, MqttPublishException::isOutcomeUnknown);
		}
		transaction.complete(null);
		this.loop.runReady();
		assertThat(this.template.statistics().count(PublishOutcome.TIMEOUT)).isOne();
	}

	@Test
	void aTimeoutEndsTheFutureAndNotTheMessage() {
		connect();
		DurablePublish publish = publish("a", PublishOptions.builder().timeout(Duration.ofSeconds(3)).build());
		this.loop.advance(Duration.ofSeconds(3));
		MqttPublishException failure = failure(publish.published());
		assertThat(failure.getKind()).isEqualTo(Kind.TIMEOUT);
		assertThat(failure.isOutcomeUnknown()).isTrue();
		assertThat(publish.stored()).isCompleted();
		assertThat(stored()).containsExactly("a");
		pubAck("a");
		assertThat(stored()).isEmpty();
		assertThat(this.template.statistics().count(PublishOutcome.TIMEOUT)).isOne();
		assertThat(this.template.statistics().count(PublishOutcome.SUCCESS)).isZero();
	}

	@Test
	void theMessageExpiryCountsDownWhileItWaits() {
		publish("a", PublishOptions.builder().messageExpiry(Duration.ofSeconds(60)).build());
		this.loop.advance(Duration.ofSeconds(20));
		connect();
		assertThat(this.connection.publishes).extracting(OutboundPublish::messageExpiry).containsExactly(40L);
	}

	@Test
	void aStepOfTheClockExpiresNothing() {
		publish("a", PublishOptions.builder().messageExpiry(Duration.ofSeconds(60)).build());
		this.loop.advance(Duration.ofSeconds(20));
		this.clock.setWrong(Duration.ofDays(1));
		connect();
		assertThat(this.connection.publishes).extracting(OutboundPublish::messageExpiry).containsExactly(40L);
	}

	@Test
	void whatHasExpiredIsNotSentAndReported() {
		DurablePublish expired = publish("a",
				PublishOptions.builder().messageExpiry(Duration.ofSeconds(10)).timeout(Duration.ofMinutes(5)).build());
		DurablePublish other = publish("b");
		this.loop.advance(Duration.ofSeconds(10));
		connect();
		assertThat(this.connection.sent()).containsExactly("b");
		assertThat(failure(expired.published()).getKind()).isEqualTo(Kind.EXPIRED);
		assertThat(stored()).containsExactly("b");
		assertThat(this.durable.count(Outcome.EXPIRED)).isOne();
		assertThat(other.published()).isNotDone();
	}

	@Test
	void aFullOutboxRefuses() {
		this.outbox.failure = new OutboxFullException(7, "gobridge.mqtt.");
		DurablePublish publish = publish("a");
		assertThat(failure(publish.stored()).getKind()).isEqualTo(Kind.OUTBOX_FULL);
		assertThat(failure(publish.published())).hasMessageContaining("7 messages")
			.hasMessageContaining("gobridge.mqtt.publish.outbox.max-records");
		assertThat(this.template.statistics().count(PublishOutcome.OUTBOX_FULL)).isOne();
		assertThat(this.outbox.refused).hasSize(1);
	}

	@Test
	void afterARollbackBothFuturesFailAndNothingIsSent() {
		connect();
		CompletableFuture<Void> storing = new CompletableFuture<>();
		this.outbox.storing = storing;
		DurablePublish publish = publish("a");
		this.outbox.records.clear();
		storing.completeExceptionally(new OutboxRolledBackException(false));
		this.loop.advance(Duration.ofSeconds(5));
		assertThat(failure(publish.stored()).getKind()).isEqualTo(Kind.ROLLED_BACK);
		assertThat(failure(publish.published()).isOutcomeUnknown()).isFalse();
		assertThat(this.connection.sent()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0x87, 0x90, 0x99 })
	void whatTheBrokerRefusesForGoodBecomesADeadLetterAndBlocksNothing(int reasonCode) {
		connect(true, 1, null);
		DurablePublish refused = publish("a");
		DurablePublish next = publish("b");
		answer(PublishAnswer.PUBACK, "a", reasonCode);
		assertThat(this.deadLetters.kept).containsExactly("a");
		assertThat(failure(refused.published()).getReasonCode()).isEqualTo(reasonCode);
		assertThat(stored()).containsExactly("b");
		assertThat(this.connection.sent()).containsExactly("a", "b");
		pubAck("b");
		assertThat(next.published()).isCompleted();
		assertThat(this.durable.count(Outcome.DEAD_LETTERED)).isOne();
	}

	@Test
	void whatIsOverTheMaximumPacketSizeBecomesADeadLetter() {
		connect(true, 10, 20L);
		this.outbox.add(record("too-large-for-this-broker", null));
		DurablePublish next = publish("b");
		assertThat(this.deadLetters.kept).containsExactly("too-large-for-this-broker");
		assertThat(this.connection.sent()).containsExactly("b");
		pubAck("b");
		assertThat(next.published()).isCompleted();
		assertThat(stored()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void whatFiveConnectionsDidNotSurviveBecomesADeadLetter(boolean sessionPresent) {
		DurablePublish publish = publish("a", PublishOptions.builder().timeout(Duration.ofMinutes(5)).build());
		for (int connection = 1; connection <= 5; connection++) {
			connect(sessionPresent, 10, null);
			assertThat(this.connection.sent()).as("connection %s", connection).hasSize(1);
			disconnect();
		}
		connect(sessionPresent, 10, null);
		assertThat(this.connection.sent()).isEmpty();
		assertThat(failure(publish.published()).getKind()).isEqualTo(Kind.UNCERTAIN);
		assertThat(this.deadLetters.kept).containsExactly("a");
		assertThat(stored()).isEmpty();
	}

	@Test
	void connectionsCountAlsoWhereTheOutboxIsTakenAgainEachTime() {
		this.outbox.lease = Duration.ofSeconds(12);
		publish("a", PublishOptions.builder().timeout(Duration.ofMinutes(5)).build());
		for (int connection = 1; connection <= 5; connection++) {
			connect();
			assertThat(this.connection.sent()).as("connection %s", connection).hasSize(1);
			disconnect();
			this.loop.advance(Duration.ofSeconds(20));
		}
		connect();
		this.loop.advance(Duration.ofSeconds(1));
		disconnect();
		connect();
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.deadLetters.kept).containsExactly("a");
		assertThat(stored()).isEmpty();
	}

	@Test
	void aQuotaIsWaitedForWithoutOvertaking() {
		connect(true, 1, null);
		DurablePublish first = publish("a");
		publish("b");
		answer(PublishAnswer.PUBACK, "a", 0x97);
		assertThat(this.connection.sent()).containsExactly("a");
		assertThat(this.deadLetters.kept).isEmpty();
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.connection.sent()).containsExactly("a");
		pubAck("a");
		assertThat(first.published()).isCompleted();
		assertThat(this.connection.sent()).containsExactly("b");
		assertThat(stored()).containsExactly("b");
	}

	@Test
	void aQuotaThatLastsIsTriedWithinSeconds() {
		connect();
		publish("a", PublishOptions.builder().timeout(Duration.ofHours(1)).build());
		for (int time = 1; time <= 10; time++) {
			assertThat(this.connection.sent()).as("time %s", time).containsExactly("a");
			answer(PublishAnswer.PUBACK, "a", 0x97);
			this.loop.advance(Duration.ofSeconds(8));
		}
	}

	@Test
	void anErrorWithoutAReasonIsTriedFiveTimes() {
		connect();
		publish("a", PublishOptions.builder().timeout(Duration.ofHours(1)).build());
		for (int time = 1; time <= 5; time++) {
			assertThat(this.connection.sent()).as("time %s", time).containsExactly("a");
			answer(PublishAnswer.PUBACK, "a", 0x80);
			this.loop.advance(Duration.ofMinutes(2));
		}
		assertThat(this.connection.sent()).isEmpty();
		assertThat(this.deadLetters.kept).containsExactly("a");
	}

	@Test
	void withoutAStoreOfDeadLettersItIsHeldAndBlocksNothing() {
		this.deadLetters.keeps = false;
		connect(true, 1, null);
		DurablePublish held = publish("a");
		DurablePublish next = publish("b");
		answer(PublishAnswer.PUBACK, "a", 0x87);
		pubAck("b");
		assertThat(next.published()).isCompleted();
		assertThat(failure(held.published()).getReasonCode()).isEqualTo(0x87);
		assertThat(stored()).containsExactly("a");
		this.loop.advance(Duration.ofMinutes(5));
		assertThat(this.connection.sent()).containsExactly("a", "b");
		assertThat(this.handle.degradations().current()).singleElement()
			.satisfies((degradation) -> assertThat(degradation.reason()).isEqualTo(Degradation.Reason.OUTBOX));
		assertThat(this.durable.count(Outcome.HELD)).isOne();
		restart();
		connect();
		assertThat(this.connection.sent()).containsExactly("a");
	}

	@Test
	void aDeadLetterThatCannotBeWrittenIsTriedAgain() {
		this.deadLetters.failure = new StoreException(StoreException.Kind.UNAVAILABLE, "there", "is away", "Wait.",
				null);
		connect();
		publish("a", PublishOptions.builder().timeout(Duration.ofHours(1)).build());
		answer(PublishAnswer.PUBACK, "a", 0x87);
		assertThat(stored()).containsExactly("a");
		this.deadLetters.failure = null;
		this.loop.advance(Duration.ofSeconds(32));
		answer(PublishAnswer.PUBACK, "a", 0x87);
		assertThat(this.deadLetters.kept).containsExactly("a");
		assertThat(stored()).isEmpty();
	}

	@Test
	void isNotSentByTheOneThatDoesNotHoldTheOutbox() {
		this.outbox.lease = Duration.ofSeconds(12);
		this.outbox.shared = true;
		this.outbox.ours = false;
		connect();
		DurablePublish confirmed = publish("a");
		DurablePublish refused = publish("b");
		this.loop.advance(Duration.ofSeconds(5));
		assertThat(this.connection.sent()).isEmpty();
		assertThat(this.durable.isSending()).isFalse();
		List<String> ids = this.outbox.records.values().stream().map(OutboxRecord::id).toList();
		this.outbox.outcomes.put(ids.get(0), "");
		this.outbox.outcomes.put(ids.get(1), "REFUSED 135 no");
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(confirmed.published()).isCompleted();
		assertThat(failure(refused.published()).getReasonCode()).isEqualTo(0x87);
		this.outbox.ours = true;
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(this.connection.sent()).containsExactly("a", "b");
	}

	@Test
	void theOutcomesOfABacklogAreFetchedAsFastAsTheyAreStored() {
		this.outbox.shared = true;
		List<DurablePublish> backlog = IntStream.range(0, 1600).mapToObj((number) -> publish("a")).toList();
		this.outbox.records.values().forEach((record) -> this.outbox.outcomes.put(record.id(), ""));
		this.loop.advance(DurableOutbox.LOOK_INTERVAL);
		assertThat(backlog).allSatisfy((publish) -> assertThat(publish.published()).isCompleted());
	}

	@Test
	void nothingIsSentWhenTheLeaseIsOver() {
		this.outbox.lease = Duration.ofSeconds(12);
		connect(true, 1, null);
		publish("a", PublishOptions.builder().timeout(Duration.ofMinutes(5)).build());
		publish("b", PublishOptions.builder().timeout(Duration.ofMinutes(5)).build());
		assertThat(this.connection.sent()).containsExactly("a");
		this.outbox.failure = new StoreException(StoreException.Kind.UNAVAILABLE, "db", "is away", "Wait.", null);
		this.loop.advance(Duration.ofSeconds(12));
		pubAck("a");
		assertThat(this.connection.sent()).as("another one may be sending it").isEmpty();
		this.outbox.failure = null;
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(this.connection.sent()).containsExactly("b");
		assertThat(stored()).containsExactly("b");
		assertThat(this.handle.degradations().current()).isEmpty();
	}

	@Test
	void theLeaseIsNotKeptWithoutAConnection() {
		this.outbox.lease = Duration.ofSeconds(12);
		connect();
		this.loop.advance(Duration.ofSeconds(60));
		assertThat(this.durable.isSending()).isTrue();
		publish("a", PublishOptions.builder().timeout(Duration.ofMinutes(5)).build());
		disconnect();
		this.loop.advance(Duration.ofSeconds(12));
		assertThat(this.durable.isSending()).isFalse();
		this.outbox.records.clear();
		connect();
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(this.connection.sent()).as("was sent by another one meanwhile").isEmpty();
	}

	@Test
	void anOutboxOfALaterVersionIsNotSentAndTakesNothing() {
		this.outbox.failure = OutboxCodec.unknownFormat(2, "in the database");
		connect();
		this.loop.advance(Duration.ofSeconds(5));
		DurablePublish publish = publish("a");
		assertThat(failure(publish.stored())).hasMessageContaining("format 2").hasCauseInstanceOf(StoreException.class);
		assertThat(failure(publish.stored()).getKind()).isEqualTo(Kind.NOT_STORED);
		assertThat(this.handle.degradations().current()).singleElement()
			.satisfies((degradation) -> assertThat(degradation.remedy()).contains("Run the version that wrote it"));
		this.outbox.failure = null;
		this.loop.advance(Duration.ofSeconds(5));
		assertThat(publish("b").stored()).isCompleted();
		assertThat(this.connection.sent()).containsExactly("b");
	}

	@Test
	void aThreadThatMustNotWaitIsRefused() {
		this.outbox.onCaller = true;
		List<DurablePublish> publishes = new ArrayList<>();
		this.loop.execute(() -> publishes.add(this.template.publishDurably("a", "x")));
		this.loop.runReady();
		assertThat(failure(publishes.get(0).stored())).hasMessageContaining("must not wait");
		assertThat(stored()).isEmpty();
		assertThat(this.outbox.refused).hasSize(1);
		publish("b");
		assertThat(stored()).containsExactly("b");
	}

	@Test
	void aStopKeepsWhatIsNotConfirmedAndEndsTheFutures() {
		connect(true, 1, null);
		DurablePublish first = publish("a");
		DurablePublish second = publish("b");
		this.durable.quiesce();
		assertThat(this.durable.isIdle()).as("one is on its way").isFalse();
		pubAck("a");
		assertThat(this.durable.isIdle()).isTrue();
		assertThat(this.connection.sent()).containsExactly("a");
		this.durable.stop();
		this.loop.close();
		assertThat(first.published()).isCompleted();
		MqttPublishException failure = failure(second.published());
		assertThat(failure.getKind()).isEqualTo(Kind.STOPPED);
		assertThat(failure).hasMessageContaining("next start");
		assertThat(stored()).containsExactly("b");
		assertThat(this.outbox.releases).isOne();
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void unknownOutcomeOfACommitIsLoggedAndFailsTheHandlersMessage(CapturedOutput output) {
		this.outbox.storing = CompletableFuture.failedFuture(new OutboxRolledBackException(true));
		CompletableFuture<Void> settled = DurableFixture.handle(() -> publish("a"));
		assertThat(this.durable.storeFailures()).isOne();
		DurableFixture.assertNotStored(settled);
		assertThat(output).as("the route keeps the message").doesNotContain("must be repeated by its caller");
		publish("b");
		assertThat(output).contains("it is unknown how the transaction");
	}

	@Test
	void itsProblemEndsWithItsStopAndALateFailureDoesNotRaiseIt() {
		connect();
		this.outbox.failure = new StoreException(StoreException.Kind.UNAVAILABLE, "db", "is away", "Wait.", null);
		this.outbox.shared = true;
		this.loop.advance(Duration.ofSeconds(1));
		assertThat(this.handle.degradations().current()).hasSize(1);
		this.outbox.holding = new CompletableFuture<>();
		this.loop.advance(Duration.ofSeconds(2));
		this.durable.stop();
		assertThat(this.handle.degradations().current()).isEmpty();
		this.durable.start();
		this.outbox.holding.completeExceptionally(this.outbox.failure);
		this.loop.runReady();
		assertThat(this.handle.degradations().current()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 0x99 })
	void messageThatTheSenderHasFinishedWithIsStoredAlthoughItsCommitFails(int reasonCode) {
		CompletableFuture<Void> commit = new CompletableFuture<>();
		this.outbox.storing = commit;
		List<DurablePublish> publishes = new ArrayList<>();
		CompletableFuture<Void> settled = DurableFixture.handle(() -> publishes.add(publish("a")));
		connect();
		answer(PublishAnswer.PUBACK, "a", reasonCode);
		assertThat(publishes.get(0).published()).isDone();
		commit.completeExceptionally(new OutboxRolledBackException(true));
		assertThat(publishes.get(0).stored()).isCompleted();
		assertThat(settled).isCompleted();
	}

	@Test
	void whatIsPublishedAfterAStopIsStoredForTheNextStart() {
		this.durable.stop();
		this.loop.close();
		DurablePublish publish = this.template.publishDurably("a", "x");
		assertThat(publish.stored()).isCompleted();
		assertThat(failure(publish.published()).getKind()).isEqualTo(Kind.STOPPED);
		this.loop.open();
		this.durable.start();
		connect();
		assertThat(this.connection.sent()).containsExactly("a");
	}

	@Test
	void theBacklogTakesNoRoomFromOtherMessages() {
		IntStream.range(0, 3000).forEach((i) -> this.outbox.add(record("t/" + i, null)));
		connect(true, 1, null);
		CompletableFuture<?> plain = this.template.publish("plain", "x");
		this.loop.runReady();
		assertThat(plain).isNotDone();
		assertThat(this.template.statistics().count(PublishOutcome.BUFFER_FULL)).isZero();
	}

	private void restart() {
		if (this.epoch != null && !this.epoch.isRetired()) {
			disconnect();
		}
		this.durable.quiesce();
		this.durable.stop();
		this.durable.start();
		this.loop.runReady();
	}

	private OutboxRecord record(String topic, @Nullable Long expiry) {
		return new OutboxRecord("earlier-" + topic, this.clock.now(),
				new OutboundPublish(topic, topic.getBytes(StandardCharsets.UTF_8), 1, false, false, expiry, null, null,
						null, UserProperties.empty()));
	}

	/**
	 * Keeps topics.
	 */
	private static final class DeadLetters implements UnsentMessages {

		private final List<String> kept = new ArrayList<>();

		private boolean keeps = true;

		private @Nullable RuntimeException failure;

		@Override
		public boolean keeps() {
			return this.keeps;
		}

		@Override
		public CompletableFuture<Void> keep(OutboxRecord record, MqttPublishException failure, int attempts) {
			if (this.failure != null) {
				return CompletableFuture.failedFuture(this.failure);
			}
			this.kept.add(record.publish().topic());
			return CompletableFuture.completedFuture(null);
		}

	}

	/**
	 * Keeps what is sent.
	 */
	private static final class Connection implements BareConnection {

		private final List<String> packets = new ArrayList<>();

		private final List<OutboundPublish> publishes = new ArrayList<>();

		private final Map<String, Integer> identifiers = new HashMap<>();

		List<String> sent() {
			List<String> sent = List.copyOf(this.packets);
			this.packets.clear();
			return sent;
		}

		@Override
		public boolean publish(OutboundPublish publish, int packetId, boolean duplicate) {
			this.publishes.add(publish);
			this.packets.add(publish.topic());
			this.identifiers.put(publish.topic(), packetId);
			return true;
		}

		@Override
		public void pubRel(int packetId) {
		}

		@Override
		public int sizeOf(OutboundPublish publish) {
			return publish.payload().length + 10;
		}

	}

	private RequestFlow requests() {
		return new RequestFlow(this.messages, this.messages, PublishSettings.DEFAULT,
				new ReplyTopic(ReplyTopic.DEFAULT, "c", "0"), (topic) -> {
				}, (reply, type) -> null, this.loop, this.clock, Runnable::run);
	}

}
