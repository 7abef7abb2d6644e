package io.gobridge.mqtt.reconcile;

import java.time.Duration;

import io.gobridge.mqtt.session.Reconciler.Outcome;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a SUBSCRIBE stays within the Maximum QoS of the CONNACK, because AWS IoT
 * Core never answers one that asks for more.
 */
class MaximumQosTests {

	private final ReconcileFixture fixture = new ReconcileFixture(false);

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void asksForNoMoreThanTheConnectionAllowsAndReportsTheDowngrade(int maximum) {
		this.fixture.epoch = this.fixture.connection.withoutIdentifiers().withMaximumQos(maximum).epoch(1, false);
		this.fixture.start(ReconcileFixture.planAt(2, "a"));
		assertThat(this.fixture.takeSent()).containsExactly("SUBSCRIBE a:" + maximum + ":0");
		this.fixture.answerAll();
		assertThat(this.fixture.outcome).isCompletedWithValue(Outcome.DEGRADED);
		assertThat(this.fixture.states()).containsExactly(SubscriptionState.BEST_EFFORT);
		assertThat(this.fixture.reconciler.snapshot().downgraded()).isOne();
		this.fixture.loop.advance(Duration.ofHours(2));
		assertThat(this.fixture.takeSent()).isEmpty();

		this.fixture.connection.withMaximumQos(2);
		this.fixture.reconnect(true);
		this.fixture.answerAll();
		assertThat(this.fixture.states()).containsExactly(SubscriptionState.ACTIVE);
	}

}
