package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.stream.IntStream;

import io.gobridge.mqtt.session.Reconciler.Outcome;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when a reconciler spaces out its packets, and how far.
 */
class PacketPaceTests {

	private final ReconcileFixture fixture = new ReconcileFixture(true);

	@Test
	void oneLostConnectionSlowsNothingDown() {
		start(20, 1);
		assertThat(this.fixture.takeSent()).hasSize(20);
	}

	@Test
	void afterTwoLostConnectionsFourPacketsLeaveEachSecond() {
		start(20, 2);
		serve(Duration.ofSeconds(2));
		assertThat(this.fixture.takeSent()).hasSize(8);
		serve(Duration.ofSeconds(3));
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
	}

	@Test
	void unsubscribingHasTheSamePace() {
		start(40, 2);
		serve(Duration.ofSeconds(10));
		this.fixture.takeSent();
		this.fixture.change(ReconcileFixture.plan());
		serve(Duration.ofSeconds(1));
		assertThat(this.fixture.takeSent()).hasSize(4).allMatch((packet) -> packet.startsWith("UNSUBSCRIBE"));
	}

	@Test
	void manyFiltersAreStillSubscribedInHalfOfTheTimeout() {
		start(300, 2);
		serve(ReconcileFixture.SETTINGS.timeout().dividedBy(2));
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.CONVERGED);
	}

	@Test
	void thePaceEndsWithAConnectionThatAnsweredEverything() {
		start(20, 2);
		serve(Duration.ofSeconds(5));
		this.fixture.takeSent();
		this.fixture.reconnect(true);
		assertThat(this.fixture.takeSent()).hasSize(20);
	}

	private void start(int filters, int lostConnections) {
		this.fixture.start(ReconcileFixture
			.plan(IntStream.range(0, filters).mapToObj((i) -> "plant/" + i).toArray(String[]::new)));
		for (int i = 0; i < lostConnections; i++) {
			this.fixture.takeSent();
			this.fixture.reconnect(true);
		}
	}

	private void serve(Duration time) {
		for (long millis = 0; millis < time.toMillis(); millis += 50) {
			this.fixture.loop.advance(Duration.ofMillis(50));
			this.fixture.answerAll();
		}
	}

}
