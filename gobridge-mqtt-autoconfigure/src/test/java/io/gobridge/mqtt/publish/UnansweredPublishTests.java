package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Which evidence makes the session reconnect, slow down, or give a message up.
 */
@ExtendWith(OutputCaptureExtension.class)
class UnansweredPublishTests {

	private static final Runnable SILENCE = () -> {
	};

	private final PublishFixture fixture = new PublishFixture();

	private PingedConnection link;

	private int reconnects;

	private CompletableFuture<PublishResult> unanswered;

	@BeforeEach
	void answerOnePublishAndLeaveTheSecondUnanswered() {
		this.fixture.messages.recoverWith(new Degradations("s", new SteppedClock()), () -> this.reconnects++,
				() -> false);
		connect();
		this.fixture.publish("answered", 1);
		this.fixture.pubAck(1);
		this.unanswered = this.fixture.messages.send(PublishFixture.message("open", 1), Duration.ofDays(1), null, null);
	}

	@Test
	void anAnswerToALaterPublishSlowsDownAndLogsTheRate(CapturedOutput output) {
		this.fixture.publish("later", 1);
		this.fixture.pubAck(3);
		assertThat(secondsUntilReconnect(this.link::read)).isEqualTo(11);
		assertThat(this.fixture.messages.rateLimit()).isEqualTo(10);
		assertThat(output).contains("slows down to 10 publishes a second");
	}

	@Test
	void answeredPingsAloneSlowDownOnceAndCountNothing() {
		assertThat(secondsUntilReconnect(this.link::answerPings)).isEqualTo(11);
		for (int i = 0; i < 10; i++) {
			cut();
			secondsUntilReconnect(this.link::answerPings);
		}
		assertThat(this.fixture.messages.rateLimit()).isBetween(10, 12);
		assertThat(this.unanswered).isNotDone();
	}

	@Test
	void aSilentLinkIsReplacedWithoutSlowingDownOrCounting() {
		assertThat(secondsUntilReconnect(SILENCE)).isEqualTo(11);
		for (int i = 0; i < 10; i++) {
			cut();
			secondsUntilReconnect(SILENCE);
		}
		assertThat(this.fixture.messages.rateLimit()).isEqualTo(Integer.MAX_VALUE);
		assertThat(this.unanswered).isNotDone();
	}

	@Test
	void theSessionWaitsWhileBytesMoveInEitherDirection() {
		pass(100, this.link::read);
		pass(100, this.link::write);
		assertThat(this.reconnects).isZero();
		assertThat(secondsUntilReconnect(SILENCE)).isEqualTo(10);
	}

	@Test
	void aPingThatIsAnsweredJustBeforeThePublishCausesNoReconnect() {
		pass(20, this.link::read);
		pass(1, this.link::answerPings);
		this.fixture.pubAck(2);
		pass(20, SILENCE);
		assertThat(this.reconnects).isZero();
	}

	@Test
	void aTimeoutNamesTheSecondConnectionOnlyBehindIncomingData() {
		CompletableFuture<PublishResult> behindData = this.fixture.publish("a", 1);
		pass(28, this.link::read);
		this.fixture.pubAck(2);
		pass(3, this.link::read);
		CompletableFuture<PublishResult> inSilence = this.fixture.publish("b", 1);
		pass(31, SILENCE);
		assertThat(PublishFixture.failure(behindData)).hasMessageContaining("publish.own-connection");
		assertThat(PublishFixture.failure(inSilence)).hasMessageNotContaining("publish.own-connection");
	}

	@Test
	void connectionsThatAreLostBeforeAPingIsAnsweredCountNothing() {
		for (int i = 0; i < 20; i++) {
			cut();
		}
		assertThat(this.link.sent()).isEmpty();
		pass(1, this.link::answerPings);
		this.fixture.pubAck(2);
		assertThat(this.unanswered).isCompleted();
	}

	@Test
	void aSuspectWaitsNoLongerForItsPingThanForAnAnswer() {
		cut();
		cut();
		assertThat(secondsUntilReconnect(SILENCE)).isEqualTo(11);
	}

	@Test
	void aSuspectIsGivenUpAfterThreeConnectionsOnWhichItWasAlone() {
		cut();
		cut();
		this.fixture.publish("behind", 0);
		for (int i = 0; i < 3; i++) {
			pass(1, this.link::answerPings);
			assertThat(this.link.sent()).containsExactly("PUBLISH open q1 #2 DUP");
			cut();
		}
		assertThat(PublishFixture.failure(this.unanswered).getKind()).isEqualTo(MqttPublishException.Kind.UNCERTAIN);
		assertThat(this.link.sent()).containsExactly("PUBLISH behind q0");
	}

	/**
	 * A broker that is short of memory may stop reading a connection at its first
	 * PUBLISH.
	 */
	@ParameterizedTest
	@EnumSource(names = { "KEEP_ALIVE_TIMEOUT", "CLOSED" })
	void connectionsThatThisSideEndsCountNothingAgainstASmallMessage(Disconnection.Kind end) {
		for (int i = 0; i < 10; i++) {
			pass(1, this.link::answerPings);
			this.fixture.disconnect(end, -1);
			connect();
		}
		assertThat(this.unanswered).isNotDone();
	}

	@Test
	void aPayloadThatAlwaysOutlastsTheKeepAliveIsGivenUp() {
		this.fixture.pubAck(2);
		CompletableFuture<PublishResult> large = this.fixture.template().publish("large", new byte[1_000_000]);
		for (int i = 0; i < 5; i++) {
			pass(1, this.link::answerPings);
			this.fixture.disconnect(Disconnection.Kind.KEEP_ALIVE_TIMEOUT, -1);
			connect();
		}
		assertThat(PublishFixture.failure(large).getKind()).isEqualTo(MqttPublishException.Kind.UNCERTAIN);
	}

	@Test
	void aMessageWhosePubrelEndsEachSessionIsGivenUp() {
		this.fixture.pubAck(2);
		CompletableFuture<PublishResult> result = this.fixture.publish("two", 2);
		for (int packetId = 3; packetId < 8; packetId++) {
			this.fixture.pubRec(packetId);
			this.fixture.disconnect();
			this.fixture.connect(false, 10);
		}
		assertThat(PublishFixture.failure(result).getKind()).isEqualTo(MqttPublishException.Kind.UNCERTAIN);
	}

	@Test
	void aSuspectThatTheBrokerIgnoresNoLongerBlocksOtherMessages() {
		this.fixture.publish("behind", 1);
		cut();
		cut();
		secondsUntilReconnect(this.link::answerPings);
		cut();
		assertThat(this.link.sent()).containsExactly("PUBLISH open q1 #2 DUP", "PUBLISH behind q1 #3 DUP");
	}

	@Test
	void aThousandInnocentSuspectsTakeTenRoundTrips() {
		List<CompletableFuture<PublishResult>> others = this.fixture.publish("m", 1, 999);
		cut();
		cut();
		pass(1, this.link::answerPings);
		for (int i = 0; i < 10; i++) {
			this.link.sent()
				.forEach((line) -> this.fixture.pubAck(Integer.parseInt(line.replaceAll(".*#(\\d+).*", "$1"))));
		}
		assertThat(others).allSatisfy((result) -> assertThat(result).isCompleted());
	}

	private void connect() {
		this.link = new PingedConnection();
		this.fixture.connect(PublishFixture.connAck(true, 1000, 2, true, null), this.link);
	}

	private void cut() {
		this.fixture.disconnect();
		connect();
	}

	private void pass(int seconds, Runnable eachSecond) {
		for (int i = 0; i < seconds; i++) {
			eachSecond.run();
			this.fixture.time.advance(Duration.ofSeconds(1));
		}
	}

	private int secondsUntilReconnect(Runnable eachSecond) {
		int before = this.reconnects;
		int seconds = 0;
		while (this.reconnects == before) {
			assertThat(++seconds).isLessThan(600);
			pass(1, eachSecond);
		}
		return seconds;
	}

}
