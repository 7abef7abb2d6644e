package io.gobridge.mqtt.publish;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener.PublishAnswer;
import io.gobridge.mqtt.session.OutboundPublish;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests QoS 2 publishes whose packet identifier the broker may already hold, either for
 * this message or for an earlier one. To "release" an identifier is to send a PUBREL for
 * it before it is used.
 */
class IdentifierInUseTests {

	private static final int IN_USE = 0x91;

	private final PublishFixture fixture = new PublishFixture();

	@Test
	void aResendHasArrivedIfTheReleaseOfItsIdentifierWasAnswered() {
		CompletableFuture<PublishResult> result = this.fixture.connect(true, 10).publish("a", 2);
		this.fixture.pubComp(1);
		reconnect();
		pubRec(IN_USE);
		assertThat(this.fixture.connection.sent()).startsWith("PUBLISH a q2 #1 DUP", "PUBREL #1");
		this.fixture.pubComp(1);
		assertThat(result).isCompletedWithValue(new PublishResult("a", 2, 0, null));
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, IN_USE })
	void aResendIsUncertainIfTheReleaseOfItsIdentifierWasNotAnswered(int code) {
		CompletableFuture<PublishResult> result = this.fixture.connect(true, 10).publish("a", 2);
		reconnect();
		pubRec(code);
		this.fixture.pubComp(1);
		assertThat(PublishFixture.failure(result).getKind()).isEqualTo(Kind.UNCERTAIN);
		assertThat(this.fixture.identifiers.inUse()).isZero();
	}

	@Test
	void aFirstSendIsRefusedAndItsIdentifierIsReleasedBeforeTheNextUse() {
		CompletableFuture<PublishResult> result = this.fixture.connect(false, 10).publish("a", 2);
		pubRec(IN_USE);
		assertThat(PublishFixture.failure(result).getKind()).isEqualTo(Kind.REFUSED);
		assertThat(PublishFixture.failure(result).isOutcomeUnknown()).isFalse();
		wrapIdentifiers();
		assertNextMessageReleasesItsIdentifier();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0x87, 0x97 })
	void theOriginalOfARefusedResendMayHaveArrived(int code) {
		CompletableFuture<PublishResult> result = this.fixture.connect(false, 10).publish("a", 2);
		reconnect();
		pubRec(code);
		assertThat(PublishFixture.failure(result).getReasonCode()).isEqualTo(code);
		assertThat(PublishFixture.failure(result).isOutcomeUnknown()).isTrue();
		wrapIdentifiers();
		assertNextMessageReleasesItsIdentifier();
	}

	@Test
	void anotherLeaderMayHaveLeftAnyIdentifier() {
		this.fixture.connect(false, 10).disconnect();
		this.fixture.messages.opened(new ConnectionEpoch(2, PublishFixture.connAck(true, 10, 2, true, null),
				this.fixture.connection, Instant.EPOCH, false));
		assertNextMessageReleasesItsIdentifier();
	}

	@Test
	void afterAStopAnIdentifierIsReleasedBeforeItsUse() {
		this.fixture.connect(false, 10).disconnect();
		this.fixture.messages.stop();
		this.fixture.messages.start();
		this.fixture.connect(true, 10);
		assertNextMessageReleasesItsIdentifier();
	}

	@Test
	void aClientThatTookTheSessionOverMayHaveUsedTheIdentifierOfAResend() {
		CompletableFuture<PublishResult> result = this.fixture.connect(false, 10).publish("a", 2);
		this.fixture.disconnect(0x8E);
		this.fixture.connect(true, 10);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH a q2 #1 DUP");
		pubRec(IN_USE);
		assertThat(PublishFixture.failure(result).getKind()).isEqualTo(Kind.UNCERTAIN);
	}

	@Test
	void makingRoomDoesNotReleaseAMessageThatMayHaveArrived() {
		this.fixture.connect(true, 10).publish("m", 2, 2);
		this.fixture.pubComp(1);
		this.fixture.disconnect(0x93);
		this.fixture.connect(true, 10);
		assertThat(this.fixture.connection.sent()).startsWith("PUBREL #2")
			.endsWith("PUBREL #65535", "PUBLISH m1 q2 #1 DUP", "PUBLISH m2 q2 #2");
	}

	@Test
	void aBrokerWithoutQos2GetsNoReleaseToMakeRoom() {
		this.fixture.connect(PublishFixture.connAck(true, 10, 1, true, null)).publish("a", 1);
		this.fixture.disconnect(0x93);
		this.fixture.connect(PublishFixture.connAck(true, 10, 1, true, null));
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH a q1 #1 DUP");
	}

	/**
	 * After two unanswered PUBRELs, the client assumes that the broker lacks QoS 2, and
	 * publishes without releasing the packet identifier first.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 0, IN_USE })
	void aDurableMessageThatWentWithoutAReleaseIsSentAgain(int code) {
		Durable message = new Durable(PublishFixture.message("a", 2), 0, new ArrayList<>());
		this.fixture.connect(true, 10).messages.send(List.of(message));
		reconnect();
		reconnect();
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH a q2 #1 DUP");
		pubRec(code);
		assertThat(this.fixture.connection.sent()).endsWith("PUBREL #1", "PUBLISH a q2 #1");
		this.fixture.pubComp(1);
		assertThat(message.endings()).isEmpty();
		pubRec(0);
		this.fixture.pubComp(1);
		assertThat(message.endings()).containsExactly("succeeded");
	}

	private void reconnect() {
		this.fixture.disconnect();
		this.fixture.connect(true, 10);
	}

	private void pubRec(int code) {
		this.fixture.messages.answered(PublishAnswer.PUBREC, 1, code, null);
	}

	private void wrapIdentifiers() {
		for (int i = 2; i <= 65_535; i++) {
			this.fixture.identifiers.release(this.fixture.identifiers.take());
		}
	}

	private void assertNextMessageReleasesItsIdentifier() {
		this.fixture.publish("next", 2);
		assertThat(this.fixture.connection.sent()).endsWith("PUBREL #1", "PUBLISH next q2 #1");
	}

	private record Durable(OutboundPublish publish, int connections, List<String> endings) implements KeptMessage {

		@Override
		public boolean mayBeSent() {
			return true;
		}

		@Override
		public void succeeded(PublishResult result) {
			this.endings.add("succeeded");
		}

		@Override
		public void failed(MqttPublishException failure) {
			this.endings.add("failed");
		}

		@Override
		public void withdrawn(int connections) {
			this.endings.add("withdrawn");
		}

	}

}
