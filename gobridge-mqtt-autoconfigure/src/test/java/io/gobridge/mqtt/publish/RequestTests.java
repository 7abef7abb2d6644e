package io.gobridge.mqtt.publish;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.gobridge.mqtt.harness.FirstDelivery;
import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttRequestException.Kind;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.ProtocolVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.messaging.converter.StringMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * When a request is sent, what ends it, and that each ends once.
 */
class RequestTests {

	private static final String REPLIES = "c/replies/0";

	private final PublishFixture fixture = new PublishFixture();

	private final MqttTemplate template = this.fixture.template();

	private CompletableFuture<String> request(String topic) {
		CompletableFuture<String> future = this.template.request(topic, "question", String.class);
		runReady();
		return future;
	}

	private void runReady() {
		this.fixture.time.advance(Duration.ZERO);
	}

	/** A session on which requests are sent at once. */
	private void subscribed() {
		this.fixture.connect(false, 10);
		this.template.request("first", null, String.class).cancel(false);
		runReady();
		request("second").cancel(false);
		this.fixture.requests.subscribed(REPLIES);
		this.fixture.connection.sent();
	}

	private byte[] asked() {
		return Objects.requireNonNull(this.fixture.connection.lastPublish().correlationData());
	}

	private boolean reply(byte @Nullable [] correlationData, String payload) {
		return this.fixture.requests.take(new Reply(REPLIES, correlationData, payload, UserProperties.empty()));
	}

	private long count(RequestOutcome outcome) {
		return this.template.requestStatistics().count(outcome);
	}

	private long count(RequestStatistics.Reply reply) {
		return this.template.requestStatistics().count(reply);
	}

	private static MqttRequestException failure(CompletableFuture<?> future) {
		assertThat(future).isDone();
		Throwable thrown = catchThrowable(future::join);
		assertThat(thrown).isInstanceOf(CompletionException.class);
		assertThat(thrown.getCause()).isInstanceOf(MqttRequestException.class);
		return (MqttRequestException) thrown.getCause();
	}

	@Test
	void repliesBehindASlowCallbackAreBoundedInBytes() {
		PublishFixture small = new PublishFixture(
				new PublishSettings(Duration.ofSeconds(30), 10, OverflowPolicy.WAIT, null, 15_000, 0, Duration.ZERO))
			.connect(false, 10);
		List<Runnable> callbacks = new ArrayList<>();
		small.callers = callbacks::add;
		IntFunction<CompletableFuture<String>> answered = (size) -> {
			CompletableFuture<String> future = small.template().request("a", "?", String.class);
			small.time.advance(Duration.ZERO);
			small.requests.subscribed(REPLIES);
			small.requests.take(new Reply(REPLIES, small.connection.lastPublish().correlationData(), "x".repeat(size),
					UserProperties.empty()));
			return future;
		};
		List<CompletableFuture<String>> futures = IntStream.of(10_000, 10_000, 10_000, 10).mapToObj(answered).toList();
		callbacks.forEach(Runnable::run);
		assertThat(futures).extracting(CompletableFuture::isCompletedExceptionally)
			.containsExactly(false, false, true, false);
		assertThat(failure(futures.get(2))).hasMessageContaining("publish.buffer-memory");
		small.callers = Runnable::run;
		assertThat(answered.apply(20_000).join()).hasSize(20_000);
	}

	@Test
	void nothingIsSubscribedBeforeSomebodyAsks() {
		this.fixture.connect(false, 10);
		this.template.publish("a", "text");
		runReady();
		assertThat(this.fixture.wanted).isEmpty();
	}

	@Test
	void theFirstRequestIsSentWhenItsReplyCanCome() {
		this.fixture.connect(false, 10);
		CompletableFuture<String> future = request("a");
		assertThat(this.fixture.wanted).containsExactly(REPLIES);
		assertThat(this.fixture.connection.sent()).isEmpty();
		this.fixture.requests.subscribed(REPLIES);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH a q1 #1");
		assertThat(this.fixture.connection.lastPublish().responseTopic()).isEqualTo(REPLIES);
		assertThat(this.template.requestStatistics().open()).isOne();
		assertThat(reply(asked(), "answer")).isTrue();
		assertThat(future).isCompletedWithValue("answer");
		assertThat(this.template.requestStatistics().open()).isZero();
		this.fixture.pubAck(1);
		assertThat(count(RequestOutcome.SUCCESS)).isOne();
		assertThat(this.fixture.count(PublishOutcome.SUCCESS)).isOne();
		assertThat(this.fixture.time.delays()).as("but for the timeout and the look for idleness")
			.hasSizeLessThanOrEqualTo(2);
	}

	@Test
	void oneThatIsMadeBeforeThereIsAConnectionIsSentOnIt() {
		CompletableFuture<String> future = request("a");
		assertThat(this.fixture.wanted).isEmpty();
		this.fixture.connect(false, 10);
		assertThat(this.fixture.wanted).containsExactly(REPLIES);
		this.fixture.requests.subscribed(REPLIES);
		reply(asked(), "answer");
		assertThat(future).isCompletedWithValue("answer");
	}

	@Test
	void requestsGoOnWaitingInASessionThatIsResumed() {
		subscribed();
		CompletableFuture<String> future = request("a");
		byte[] asked = asked();
		this.fixture.pubAck(1);
		this.fixture.disconnect();
		this.fixture.connect(true, 10);
		CompletableFuture<String> next = request("b");
		assertThat(this.fixture.connection.sent()).as("before the SUBACK of this connection")
			.containsExactly("PUBLISH b q1 #2");
		reply(asked, "answer");
		assertThat(future).isCompletedWithValue("answer");
		assertThat(next).isNotDone();
	}

	@Test
	void inALostSessionWhatWasSentFailsAndTheRestWaitsForTheSuback() {
		subscribed();
		CompletableFuture<String> confirmed = request("a");
		this.fixture.pubAck(1);
		CompletableFuture<String> unconfirmed = request("b");
		this.fixture.disconnect();
		CompletableFuture<String> unsent = request("c");
		CompletableFuture<PublishResult> published = this.template.publish("d", "text");
		this.fixture.connection.sent();
		this.fixture.connect(false, 10);
		for (CompletableFuture<String> lost : List.of(confirmed, unconfirmed)) {
			assertThat(failure(lost).getKind()).isEqualTo(Kind.SESSION_LOST);
			assertThat(failure(lost).isOutcomeUnknown()).isTrue();
		}
		assertThat(this.fixture.connection.sent()).as("neither a lost one again nor one that is too early")
			.containsExactly("PUBLISH d q1 #3");
		assertThat(unsent).isNotDone();
		this.fixture.requests.subscribed(REPLIES);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH c q1 #4");
		reply(asked(), "answer");
		assertThat(unsent).isCompletedWithValue("answer");
		assertThat(published).isNotDone();
		assertThat(count(RequestOutcome.SESSION_LOST)).isEqualTo(2);
		assertThat(this.fixture.count(PublishOutcome.CANCELLED)).as("with the two that were cancelled").isEqualTo(3);
	}

	@Test
	void aConnectionThatNobodySawMayHaveBeenANewSession() {
		subscribed();
		CompletableFuture<String> future = request("a");
		this.fixture.disconnect();
		this.fixture.skipConnection();
		this.fixture.connect(true, 10);
		assertThat(failure(future).getKind()).isEqualTo(Kind.SESSION_LOST);
	}

	@Test
	void aRefusedSubscriptionFailsAllAndIsTriedAgainWithTheNextRequest() {
		this.fixture.connect(false, 10);
		CompletableFuture<String> first = request("a");
		CompletableFuture<String> second = request("b");
		this.fixture.requests.refused(REPLIES, 0x87, "no");
		for (CompletableFuture<String> refused : List.of(first, second)) {
			MqttRequestException failure = failure(refused);
			assertThat(failure.getKind()).isEqualTo(Kind.NOT_SUBSCRIBED);
			assertThat(failure.getReasonCode()).isEqualTo(0x87);
			assertThat(failure.isOutcomeUnknown()).isFalse();
			assertThat(failure).hasMessageContaining(REPLIES).hasMessageContaining("0x87 Not authorized");
		}
		runReady();
		assertThat(this.fixture.wanted).as("asked for once, given up, and nothing more by itself")
			.containsExactly(REPLIES, null);
		assertThat(this.fixture.connection.sent()).isEmpty();
		assertThat(this.template.statistics().waiting()).isZero();
		CompletableFuture<String> third = request("c");
		assertThat(this.fixture.wanted).containsExactly(REPLIES, null, REPLIES);
		this.fixture.requests.subscribed(REPLIES);
		reply(asked(), "answer");
		assertThat(third).isCompletedWithValue("answer");
	}

	@Test
	void whatWasSentBeforeARefusalMayHaveArrived() {
		subscribed();
		CompletableFuture<String> future = request("a");
		this.fixture.disconnect();
		this.fixture.connect(true, 10);
		this.fixture.requests.refused(REPLIES, 0x87, null);
		assertThat(failure(future).isOutcomeUnknown()).isTrue();
	}

	@Test
	void lateAndForeignRepliesEndNothing() {
		subscribed();
		CompletableFuture<String> future = request("a");
		byte[] asked = asked();
		byte[] guessed = asked.clone();
		guessed[guessed.length - 1]++;
		assertThat(reply(guessed, "forged")).isFalse();
		assertThat(reply(null, "forged")).isFalse();
		assertThat(reply(new byte[] { 1 }, "forged")).isFalse();
		assertThat(this.fixture.requests.take(new Reply("elsewhere", asked, "forged", UserProperties.empty())))
			.isFalse();
		assertThat(future).isNotDone();
		assertThat(reply(asked, "answer")).isTrue();
		assertThat(reply(asked, "again")).isFalse();
		assertThat(future).isCompletedWithValue("answer");
		Reply late = new Reply(REPLIES, asked, "again", UserProperties.empty());
		assertThat(this.fixture.requests.ignore(late)).isTrue();
		assertThat(this.fixture.requests.ignore(new Reply(REPLIES, null, "", UserProperties.empty()))).isTrue();
		assertThat(this.fixture.requests.ignore(new Reply("elsewhere", asked, "", UserProperties.empty()))).isFalse();
		assertThat(count(RequestStatistics.Reply.TAKEN)).isOne();
		assertThat(count(RequestStatistics.Reply.LATE)).isOne();
		assertThat(count(RequestStatistics.Reply.FOREIGN)).isOne();
	}

	@Test
	void correlationDataIsNeverTheSame() {
		subscribed();
		request("a");
		byte[] first = asked();
		request("b");
		assertThat(asked()).isNotEqualTo(first).hasSameSizeAs(first);
	}

	@Test
	void withoutAReplyItTimesOut() {
		subscribed();
		CompletableFuture<String> future = this.template.request("a", null, String.class,
				PublishOptions.builder().timeout(Duration.ofSeconds(5)).build());
		this.fixture.pubAck(1);
		this.fixture.time.advance(Duration.ofSeconds(4));
		assertThat(future).isNotDone();
		this.fixture.time.advance(Duration.ofSeconds(2));
		assertThat(failure(future).getKind()).isEqualTo(Kind.TIMEOUT);
		assertThat(failure(future).isOutcomeUnknown()).isTrue();
		assertThat(reply(asked(), "late")).isFalse();
		assertThat(count(RequestOutcome.TIMEOUT)).isOne();
	}

	@Test
	void aHandlerThatGetsNoReplyIsToldWhatBrokersKeepBack() {
		subscribed();
		List<CompletableFuture<String>> asked = new ArrayList<>();
		DeliveryContext.of("s", "route").run(() -> asked.add(request("a")));
		this.fixture.pubAck(1);
		DeliveryContext.of("other", "route").run(() -> asked.add(request("a")));
		this.fixture.pubAck(2);
		this.fixture.time.advance(Duration.ofSeconds(31));
		assertThat(failure(asked.get(0))).hasMessageContaining("Ask over another session: set gobridge.mqtt.sessions.");
		assertThat(failure(asked.get(1))).hasMessageEndingWith("no reply came in time");
	}

	@Test
	void withoutASubackItTimesOutAsNotSent() {
		this.fixture.connect(false, 10);
		CompletableFuture<String> future = request("a");
		this.fixture.time.advance(Duration.ofSeconds(31));
		assertThat(failure(future).getKind()).isEqualTo(Kind.TIMEOUT);
		assertThat(failure(future).isOutcomeUnknown()).isFalse();
		this.fixture.requests.subscribed(REPLIES);
		assertThat(this.fixture.connection.sent()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "a/#", "+/b", "$share/g/a", "nul\0", "" })
	void aTopicThatIsNoneFailsBeforeAnythingIsAsked(String topic) {
		this.fixture.connect(false, 10);
		CompletableFuture<String> future = request(topic);
		assertThat(failure(future).getKind()).isEqualTo(Kind.INVALID);
		assertThat(failure(future)).hasCauseInstanceOf(MqttPublishException.class);
		assertThat(this.fixture.wanted).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "replies/#", "+/{clientId}", "$share/g/replies", "$SYS/replies", "nul\0", "" })
	void aReplyTopicThatIsNoneFailsTheStart(String topic) {
		assertThatExceptionOfType(InvalidSettingException.class).isThrownBy(() -> new ReplyTopic(topic, "c", "0"))
			.satisfies((ex) -> assertThat(ex.key()).isEqualTo("publish.reply-topic"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "replies/#", "mine" })
	void optionsCannotSayWhereRepliesCome(String topic) {
		this.fixture.connect(false, 10);
		CompletableFuture<String> future = this.template.request("a", null, String.class,
				PublishOptions.builder().responseTopic(topic).build());
		assertThat(failure(future).getKind()).isEqualTo(Kind.INVALID);
		runReady();
		assertThat(this.fixture.wanted).isEmpty();
		assertThat(count(RequestOutcome.INVALID)).isOne();
	}

	@Test
	void aRequestIsNotDurable() {
		this.fixture.connect(false, 10);
		CompletableFuture<String> future = this.template.request("a", null, String.class,
				PublishOptions.builder().durable(true).build());
		assertThat(failure(future).getKind()).isEqualTo(Kind.INVALID);
		assertThat(this.fixture.connection.sent()).isEmpty();
	}

	@Test
	void aClientIdentifierMayMakeTheReplyTopicImpossible() {
		PublishFixture other = new PublishFixture(PublishSettings.DEFAULT,
				new ReplyTopic(ReplyTopic.DEFAULT, "a+b", "0"));
		CompletableFuture<String> waiting = other.template().request("a", null, String.class);
		other.connect(false, 10);
		assertThat(failure(waiting).getKind()).isEqualTo(Kind.INVALID);
		assertThat(failure(other.template().request("a", null, String.class))).hasMessageContaining("a+b/replies/0")
			.hasMessageContaining("publish.reply-topic");
		other.time.advance(Duration.ZERO);
		assertThat(other.wanted).isEmpty();
		assertThat(other.connection.sent()).isEmpty();
	}

	@Test
	void aPayloadWithoutAConverterFailsBeforeAnythingIsAsked() {
		PublishFixture other = new PublishFixture();
		other.connect(false, 10);
		MqttTemplate texts = new MqttTemplate(other.messages, other.requests, new StringMessageConverter(),
				PublishObservations.NONE, DurablePublishing.none("s"));
		MqttRequestException failure = failure(texts.request("a", 42, String.class));
		assertThat(failure.getKind()).isEqualTo(Kind.INVALID);
		assertThat(failure).hasMessageContaining("java.lang.Integer");
		other.time.advance(Duration.ZERO);
		assertThat(other.wanted).isEmpty();
	}

	@Test
	void theTopicThatTheBrokerHandsOutIsTaken() {
		this.fixture.connect(answering("given/7", null));
		CompletableFuture<String> future = request("a");
		assertThat(this.fixture.wanted).containsExactly("given/7");
		this.fixture.requests.subscribed("given/7");
		assertThat(this.fixture.connection.lastPublish().responseTopic()).isEqualTo("given/7");
		this.fixture.requests.take(new Reply("given/7", asked(), "answer", UserProperties.empty()));
		assertThat(future).isCompletedWithValue("answer");
	}

	@Test
	void aTopicThatTheBrokerHandsOutAndNobodyCanUseIsNot() {
		this.fixture.connect(answering("given/#", null));
		request("a");
		assertThat(this.fixture.wanted).containsExactly(REPLIES);
	}

	@Test
	void anotherTopicOfTheBrokerFailsWhatWasSentAndIsSubscribed() {
		this.fixture.connect(answering("given/7", null));
		CompletableFuture<String> sent = request("a");
		this.fixture.requests.subscribed("given/7");
		byte[] asked = asked();
		this.fixture.disconnect();
		ConnAck ack = answering("given/8", null);
		this.fixture.connect(new ConnAck(ProtocolVersion.MQTT_5, true, ack.receiveMaximum(), 2, true, null, 0, true,
				true, true, null, null, null, null, ack.responseInformation()));
		assertThat(failure(sent).getKind()).isEqualTo(Kind.SESSION_LOST);
		assertThat(this.fixture.wanted).containsExactly("given/7", "given/8");
		assertThat(this.fixture.requests.ignore(new Reply("given/7", asked, "late", UserProperties.empty()))).isTrue();
	}

	@Test
	void theClientIdentifierThatTheBrokerAssignsCounts() {
		PublishFixture other = new PublishFixture(PublishSettings.DEFAULT,
				new ReplyTopic(ReplyTopic.DEFAULT, "", "1f"));
		other.connect(answering(null, "assigned"));
		other.template().request("a", null, String.class);
		other.time.advance(Duration.ZERO);
		assertThat(other.wanted).containsExactly("assigned/replies/1f");
	}

	private static ConnAck answering(@Nullable String information, @Nullable String clientId) {
		return new ConnAck(ProtocolVersion.MQTT_5, false, 10, 2, true, null, 0, true, true, true, null, null, clientId,
				null, information);
	}

	@Test
	void anErrorReplyAndAnUnreadableOneEndTheRequest() {
		subscribed();
		CompletableFuture<String> first = request("a");
		this.fixture.requests.take(new Reply(REPLIES, asked(), "",
				UserProperties.empty().and(MqttRequestException.ERROR_PROPERTY, "HANDLER_FAILED")));
		assertThat(failure(first).getKind()).isEqualTo(Kind.ERROR_REPLY);
		assertThat(failure(first).getError()).isEqualTo("HANDLER_FAILED");
		CompletableFuture<Integer> second = this.template.request("b", null, Integer.class);
		reply(asked(), "secret");
		assertThat(failure(second).getKind()).isEqualTo(Kind.UNREADABLE_REPLY);
		assertThat(failure(second)).hasMessageNotContaining("secret");
		assertThat(count(RequestOutcome.ERROR_REPLY)).isOne();
		assertThat(count(RequestOutcome.UNREADABLE_REPLY)).isOne();
	}

	@Test
	void aRefusedPublishFailsTheRequestWithItsReasonCode() {
		subscribed();
		CompletableFuture<String> future = request("a");
		this.fixture.messages.answered(PublishAnswer.PUBACK, 1, 0x87, null);
		assertThat(failure(future).getKind()).isEqualTo(Kind.NOT_PUBLISHED);
		assertThat(failure(future).getReasonCode()).isEqualTo(0x87);
		assertThat(failure(future).isOutcomeUnknown()).isFalse();
	}

	@Test
	void whatTheApplicationEndsIsNotSentAndNotWaitedFor() {
		this.fixture.connect(false, 10);
		CompletableFuture<String> future = request("a");
		future.cancel(false);
		assertThat(count(RequestOutcome.CANCELLED)).isOne();
		assertThat(this.template.requestStatistics().open()).isZero();
		this.fixture.requests.subscribed(REPLIES);
		assertThat(this.fixture.connection.sent()).isEmpty();
	}

	@Test
	void requestsThatWaitTakeRoomInTheBuffer() {
		PublishFixture small = new PublishFixture(
				new PublishSettings(Duration.ofSeconds(30), 1, OverflowPolicy.REJECT));
		small.connect(false, 10);
		CompletableFuture<String> waiting = small.template().request("a", null, String.class);
		CompletableFuture<String> refused = small.template().request("b", null, String.class);
		assertThat(failure(refused).getKind()).isEqualTo(Kind.NOT_PUBLISHED);
		assertThat(small.count(PublishOutcome.BUFFER_FULL)).isOne();
		small.time.advance(Duration.ZERO);
		small.requests.subscribed(REPLIES);
		assertThat(small.connection.sent()).containsExactly("PUBLISH a q1 #1");
		assertThat(waiting).isNotDone();
	}

	@Test
	void aStopEndsEveryRequest() {
		subscribed();
		CompletableFuture<String> confirmed = request("a");
		this.fixture.pubAck(1);
		CompletableFuture<String> unconfirmed = request("b");
		this.fixture.disconnect();
		CompletableFuture<String> unsent = request("c");
		this.fixture.requests.quiesce();
		this.fixture.requests.stop();
		assertThat(failure(confirmed).getKind()).isEqualTo(Kind.STOPPED);
		assertThat(failure(confirmed).isOutcomeUnknown()).isTrue();
		assertThat(failure(unconfirmed).isOutcomeUnknown()).isTrue();
		assertThat(failure(unsent).getKind()).isEqualTo(Kind.STOPPED);
		assertThat(failure(unsent).isOutcomeUnknown()).isFalse();
		assertThat(failure(request("d")).getKind()).isEqualTo(Kind.STOPPED);
		assertThat(this.template.requestStatistics().open()).isZero();
	}

	@Test
	void aRequestWhoseConfirmationIsToldOnlyAfterTheStopEndsToo() {
		subscribed();
		List<Runnable> busy = new ArrayList<>();
		this.fixture.callers = busy::add;
		CompletableFuture<String> future = request("a");
		this.fixture.pubAck(1);
		this.fixture.requests.quiesce();
		this.fixture.requests.stop();
		while (!busy.isEmpty()) {
			busy.remove(0).run();
		}
		assertThat(future).isCompletedExceptionally();
		assertThat(failure(future).getKind()).isEqualTo(Kind.STOPPED);
		assertThat(failure(future).isOutcomeUnknown()).isTrue();
	}

	@Test
	void afterAStopAndAStartItAsksAgainForTheSubscription() {
		subscribed();
		this.fixture.disconnect();
		this.fixture.requests.stop();
		this.fixture.messages.start();
		this.fixture.connect(true, 10);
		request("a");
		assertThat(this.fixture.wanted).containsExactly(REPLIES, REPLIES);
		assertThat(this.fixture.connection.sent()).isEmpty();
		this.fixture.requests.subscribed(REPLIES);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH a q1 #1");
	}

	@Test
	void theReplyTopicIsGivenUpWhenNobodyAsksAnyMore() {
		subscribed();
		this.fixture.time.advance(RequestFlow.IDLE.minusSeconds(1));
		reply(askedOf(request("a")), "answer");
		this.fixture.time.advance(RequestFlow.IDLE.minusSeconds(2));
		assertThat(this.fixture.wanted).containsExactly(REPLIES);
		this.fixture.time.advance(RequestFlow.IDLE);
		assertThat(this.fixture.wanted).containsExactly(REPLIES, null);
		this.fixture.connection.sent();
		CompletableFuture<String> later = request("b");
		assertThat(this.fixture.wanted).containsExactly(REPLIES, null, REPLIES);
		assertThat(this.fixture.connection.sent()).isEmpty();
		this.fixture.requests.subscribed(REPLIES);
		reply(asked(), "answer");
		assertThat(later).isCompletedWithValue("answer");
	}

	private byte[] askedOf(CompletableFuture<String> request) {
		assertThat(request).isNotDone();
		return asked();
	}

	/**
	 * A message on a topic of replies.
	 */
	private record Reply(String topic, byte @Nullable [] correlationData, String text,
			UserProperties userProperties) implements FirstDelivery {

		@Override
		public byte[] payload() {
			return this.text.getBytes(StandardCharsets.UTF_8);
		}

		@Override
		public String session() {
			return "s";
		}

	}

}
