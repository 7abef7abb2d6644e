package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * When a broker reports that its quota is exceeded, the client sends a PUBREL for every
 * packet identifier that an earlier process may have left open. Tests a busy broker that
 * needs longer than the acknowledgement timeout to answer them all.
 */
class SlowReleaseTests {

	private final PublishFixture fixture = new PublishFixture();

	private final AtomicInteger reconnects = new AtomicInteger();

	@BeforeEach
	void refuseAMessageAndReconnect() {
		this.fixture.messages.recoverWith(new Degradations("s", new SteppedClock()), this.reconnects::incrementAndGet,
				() -> false);
		this.fixture.connect(true, 10);
		this.fixture.publish("refused", 1);
		this.fixture.refuse(1, 0x97);
		this.fixture.disconnect();
		this.fixture.connect(true, 10);
	}

	@Test
	void aMessageBehindTheReleasesIsOverdueOnlyWhenTheBrokerStopsAnswering() {
		this.fixture.publish("behind", 1);
		for (int packetId = 1; packetId <= 15; packetId++) {
			this.fixture.pubComp(packetId);
			this.fixture.time.advance(Duration.ofSeconds(1));
		}
		assertThat(this.reconnects).hasValue(0);

		for (int second = 0; second <= 10; second++) {
			this.fixture.pubComp(1);
			this.fixture.time.advance(Duration.ofSeconds(1));
		}
		assertThat(this.reconnects).as("a repeated answer is no progress").hasValue(1);
	}

	@Test
	void releasesThatAConnectionLeftUnansweredAreRepeatedAtTheNextRefusal() {
		reconnectAfterAnswers(65_533);

		this.fixture.publish("refused", 1);
		this.fixture.refuse(2, 0x97);

		assertThat(this.fixture.connection.sent()).containsExactly("PUBLISH refused q1 #2", "PUBREL #65534",
				"PUBREL #65535");
	}

	/**
	 * Without the PUBREL, the broker could take the new message for a duplicate of an old
	 * one with that packet identifier, and drop it.
	 */
	@Test
	void anUnansweredReleaseIsRepeatedBeforeAMessageTakesItsIdentifier() {
		reconnectAfterAnswers(1);

		this.fixture.publish("two", 2);

		assertThat(this.fixture.connection.sent()).containsExactly("PUBREL #2", "PUBLISH two q2 #2");
	}

	private void reconnectAfterAnswers(int answers) {
		for (int packetId = 1; packetId <= answers; packetId++) {
			this.fixture.pubComp(packetId);
		}
		this.fixture.disconnect();
		this.fixture.connect(true, 10);
	}

}
