package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.time.Instant;

import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttSessionDegradedEvent;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class DegradationTests {

	private final SessionFixture fixture = new SessionFixture().connected();

	private final Degradations degradations = this.fixture.handle.degradations();

	@Test
	void aReportDegradesAnActiveSessionUntilItEnds() {
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		Instant begun = this.fixture.clock.now();

		this.degradations.begin(ProblemKind.DEAD_LETTERS, "", "the store is full", "Make room.");
		this.fixture.clock.advance(Duration.ofMinutes(1));
		this.degradations.begin(ProblemKind.DEAD_LETTERS, "", "the disk is full", "Make room.");

		assertThat(this.fixture.state()).isEqualTo(SessionState.DEGRADED);
		assertThat(this.fixture.session.snapshot().degradations()).containsExactly(
				new Degradation(Degradation.Reason.DEAD_LETTERS, "", "the disk is full", "Make room.", begun));

		this.degradations.end(ProblemKind.DEAD_LETTERS, "");

		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		assertThat(this.fixture.session.snapshot().degradations()).isEmpty();
	}

	@Test
	void anotherTroubleKeepsItDegraded() {
		this.degradations.begin(ProblemKind.REDELIVERY_REPEATS, "one", "it comes back", "");
		this.degradations.begin(ProblemKind.REDELIVERY_REPEATS, "two", "it comes back", "");

		this.degradations.end(ProblemKind.REDELIVERY_REPEATS, "one");

		assertThat(this.fixture.state()).isEqualTo(SessionState.DEGRADED);
		assertThat(this.fixture.session.snapshot().degradations()).extracting(Degradation::subject)
			.containsExactly("two");
	}

	@Test
	void aConnectionThatIsLostIsNotHiddenByIt() {
		this.degradations.begin(ProblemKind.DEAD_LETTERS, "", "the store is full", "Make room.");

		this.fixture.end(new Disconnection(Disconnection.Kind.LOST, -1, "gone", null));

		assertThat(this.fixture.state()).isEqualTo(SessionState.RECONNECTING);
		assertThat(this.fixture.session.snapshot().degradations()).hasSize(1);
	}

	@Test
	void eachBeginningAndEndIsOneEvent() {
		this.fixture.events.clear();

		this.degradations.begin(ProblemKind.DEAD_LETTERS, "", "the store is full", "Make room.");
		this.degradations.begin(ProblemKind.DEAD_LETTERS, "", "the store is full", "Make room.");
		this.degradations.end(ProblemKind.DEAD_LETTERS, "");
		this.degradations.end(ProblemKind.DEAD_LETTERS, "");

		assertThat(this.fixture.events).extracting((event) -> ((MqttSessionDegradedEvent) event).isOver())
			.containsExactly(false, true);
	}

}
