package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What a stop leaves behind, and what it leaves to the next start.
 */
@ExtendWith(OutputCaptureExtension.class)
class StopTests {

	private final PublishFixture fixture = new PublishFixture();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void identifiersOfQos1AreFreeAgain(boolean sessionPresent) {
		for (int start = 0; start < 3; start++) {
			this.fixture.connect(sessionPresent, 100);
			this.fixture.publish("m", 1, 150);
			stopAndStart();
			assertThat(this.fixture.identifiers.inUse()).isZero();
		}
	}

	@Test
	void identifiersOfQos2AreFreeWhenTheSessionIsNew() {
		this.fixture.connect(false, 100);
		this.fixture.publish("m", 2, 3);
		this.fixture.pubRec(2);
		stopAndStart();
		assertThat(this.fixture.identifiers.inUse()).isEqualTo(3);
		this.fixture.connect(true, 100);
		this.fixture.connection.sent();
		this.fixture.publish("next", 2);
		// The broker may hold 1 to 3, and would take a new message under one of them for
		// the old one.
		assertThat(this.fixture.connection.sent()).containsExactly("PUBREL #4", "PUBLISH next q2 #4");
		stopAndStart();
		this.fixture.connect(false, 100);
		assertThat(this.fixture.identifiers.inUse()).isZero();
	}

	@Test
	void whatWasLeftIsNotSentAfterTheNextStart() {
		this.fixture.connect(false, 2);
		this.fixture.publish("m", 1, 4);
		stopAndStart();
		this.fixture.connect(true, 2);
		this.fixture.publish("next", 1);
		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH next q1 #3");
		this.fixture.pubAck(3);
		assertThat(this.fixture.identifiers.inUse()).isZero();
	}

	@Test
	void takesNothingNewWhileItEndsAndGoesOnWithTheRest() {
		this.fixture.connect(false, 1);
		List<CompletableFuture<PublishResult>> results = this.fixture.publish("m", 1, 3);
		this.fixture.messages.quiesce();
		assertThat(PublishFixture.failure(this.fixture.publish("late", 1)).getKind()).isEqualTo(Kind.STOPPED);
		for (int id = 1; id <= 3; id++) {
			assertThat(this.fixture.messages.isIdle()).isFalse();
			this.fixture.pubAck(id);
		}
		assertThat(this.fixture.messages.isIdle()).isTrue();
		assertThat(results).allSatisfy((result) -> assertThat(result).isCompleted());
	}

	@Test
	void doesNotWaitForWhatNobodyWaitsFor() {
		this.fixture.connect(false, 1);
		List<CompletableFuture<PublishResult>> results = this.fixture.publish("m", 1, 2);
		results.get(1).cancel(false);
		assertThat(this.fixture.messages.isIdle()).isFalse();
		this.fixture.time.advance(Duration.ofSeconds(30));
		assertThat(this.fixture.messages.isIdle()).isTrue();
	}

	@Test
	void whatIsDroppedIsSaidOnceAndCounted(CapturedOutput output) {
		this.fixture.connect(false, 2);
		this.fixture.publish("m", 1, 5);
		this.fixture.messages.stop();
		this.fixture.messages.stop();
		assertThat(this.fixture.count(PublishOutcome.STOPPED)).isEqualTo(5);
		assertThat(output).containsOnlyOnce("WARN")
			.contains("2 sent, which may have arrived, and 3 not sent")
			.contains("gobridge.mqtt.sessions.s.shutdown.drain-timeout");
	}

	@Test
	void aStopWithoutALossSaysNothing(CapturedOutput output) {
		this.fixture.connect(false, 2);
		this.fixture.publish("m", 1);
		this.fixture.pubAck(1);
		this.fixture.messages.stop();
		assertThat(output).doesNotContain("WARN");
	}

	@Test
	void whatComesTooLateIsSaidOnceForEachStop(CapturedOutput output) {
		for (int stop = 1; stop <= 2; stop++) {
			this.fixture.messages.stop();
			this.fixture.publish("late", 1, 3);
			this.fixture.messages.start();
		}
		assertThat(output.getOut().lines().filter((line) -> line.contains("is stopped, so a message to"))).hasSize(2);
		assertThat(this.fixture.count(PublishOutcome.STOPPED)).isEqualTo(6);
	}

	private void stopAndStart() {
		this.fixture.messages.stop();
		this.fixture.messages.start();
	}

}
