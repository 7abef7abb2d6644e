package io.gobridge.mqtt.publish;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The Message Expiry Interval counts down while a message waits here.
 */
class ExpiryTests {

	private final PublishFixture fixture = new PublishFixture();

	@Test
	void theTimeInTheBufferIsTakenOff() {
		publish("m", 1, 20L);
		this.fixture.time.advance(Duration.ofSeconds(18));
		this.fixture.connect(false, 10);
		assertThat(this.fixture.connection.lastPublish().messageExpiry()).isEqualTo(2);
	}

	@Test
	void aStartedSecondIsSentAsAWholeOne() {
		this.fixture.connect(false, 10);
		publish("at-once", 0, 5L);
		assertThat(this.fixture.connection.lastPublish().messageExpiry()).isEqualTo(5);
		this.fixture.disconnect();
		publish("later", 0, 5L);
		this.fixture.time.advance(Duration.ofMillis(4999));
		this.fixture.connect(false, 10);
		assertThat(this.fixture.connection.lastPublish().messageExpiry()).isOne();
	}

	@Test
	void noExpiryStaysNone() {
		publish("m", 1, null);
		this.fixture.time.advance(Duration.ofSeconds(18));
		this.fixture.connect(false, 10);
		assertThat(this.fixture.connection.lastPublish().messageExpiry()).isNull();
	}

	@Test
	void whatExpiresInTheBufferFailsThen() {
		CompletableFuture<PublishResult> result = publish("m", 1, 5L);
		this.fixture.time.advance(Duration.ofMillis(4999));
		assertThat(result).isNotDone();
		this.fixture.time.advance(Duration.ofMillis(1));
		MqttPublishException failure = PublishFixture.failure(result);
		assertThat(failure.getKind()).isEqualTo(Kind.EXPIRED);
		assertThat(failure.isOutcomeUnknown()).isFalse();
		assertThat(this.fixture.count(PublishOutcome.EXPIRED)).isOne();
		this.fixture.connect(false, 10);
		assertThat(this.fixture.connection.sent()).isEmpty();
	}

	@Test
	void whatExpiresBehindAFullWindowIsNotSent() {
		this.fixture.connect(false, 1);
		publish("first", 1, null);
		CompletableFuture<PublishResult> late = publish("late", 1, 2L);
		this.fixture.time.advance(Duration.ofSeconds(3));
		this.fixture.pubAck(1);
		assertThat(PublishFixture.failure(late).getKind()).isEqualTo(Kind.EXPIRED);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH first q1 #1");
		assertThat(this.fixture.identifiers.inUse()).isZero();
	}

	@Test
	void anExpiredMessageMakesRoomForOthers() {
		PublishFixture small = new PublishFixture(
				new PublishSettings(Duration.ofSeconds(30), 1, OverflowPolicy.REJECT));
		small.messages.send(message("m", 1, 5L), null, null, null);
		small.time.advance(Duration.ofSeconds(5));
		small.publish("next", 1);
		small.connect(false, 10);
		assertThat(small.connection.sent()).containsExactly("PUBLISH next q1 #1");
	}

	@Test
	void whatIsSentAgainHasWhatIsLeft() {
		this.fixture.connect(false, 10);
		publish("m", 1, 20L);
		this.fixture.disconnect();
		this.fixture.time.advance(Duration.ofSeconds(8));
		this.fixture.connect(true, 10);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH m q1 #1 DUP");
		assertThat(this.fixture.connection.lastPublish().messageExpiry()).isEqualTo(12);
	}

	@Test
	void whatHasExpiredIsNotSentAgain() {
		this.fixture.connect(false, 10);
		CompletableFuture<PublishResult> one = publish("one", 1, 5L);
		CompletableFuture<PublishResult> two = publish("two", 2, 5L);
		this.fixture.disconnect();
		this.fixture.time.advance(Duration.ofSeconds(5));
		this.fixture.connect(true, 10);
		assertThat(this.fixture.connection.sent()).isEmpty();
		assertThat(PublishFixture.failure(one).getKind()).isEqualTo(Kind.EXPIRED);
		assertThat(PublishFixture.failure(two).isOutcomeUnknown()).isTrue();
		assertThat(this.fixture.identifiers.inUse()).isZero();
	}

	@Test
	void anIdentifierThatAnExpiredMessageMayHaveLeftOpenIsClosedBeforeItIsUsedAgain() {
		this.fixture.connect(false, 10);
		publish("m", 2, 5L);
		this.fixture.disconnect();
		this.fixture.time.advance(Duration.ofSeconds(5));
		this.fixture.connect(true, 10);
		for (int identifier = 2; identifier <= 65535; identifier++) {
			this.fixture.identifiers.take();
		}
		this.fixture.publish("next", 2);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBREL #1", "PUBLISH next q2 #1");
	}

	@Test
	void anAnswerCountsHoweverLateItComes() {
		this.fixture.connect(false, 10);
		CompletableFuture<PublishResult> result = publish("m", 1, 5L);
		this.fixture.time.advance(Duration.ofSeconds(6));
		this.fixture.pubAck(1);
		assertThat(result).isCompleted();
	}

	@Test
	void theLongestExpiryIsKept() {
		publish("m", 1, 0xFFFF_FFFFL);
		this.fixture.time.advance(Duration.ofSeconds(1));
		this.fixture.connect(false, 10);
		assertThat(this.fixture.connection.lastPublish().messageExpiry()).isEqualTo(0xFFFF_FFFEL);
	}

	private CompletableFuture<PublishResult> publish(String topic, int qos, @Nullable Long expiry) {
		return this.fixture.messages.send(message(topic, qos, expiry), null, null, null);
	}

	private static OutboundPublish message(String topic, int qos, @Nullable Long expiry) {
		return new OutboundPublish(topic, topic.getBytes(StandardCharsets.UTF_8), qos, false, false, expiry, null, null,
				null, UserProperties.empty());
	}

}
