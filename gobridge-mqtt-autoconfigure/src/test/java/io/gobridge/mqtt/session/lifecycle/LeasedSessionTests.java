package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.SessionLeadership;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests connecting and stopping a session that runs under a replica's leadership lease,
 * as one of that replica's 200 sessions.
 */
class LeasedSessionTests {

	private final Lease lease = new Lease();

	private final SessionFixture fixture = new SessionFixture((settings) -> settings, this.lease);

	@Test
	void aConnectThatALapseWithholdsIsRepeatedAfterTheRenewalAndIsNoFailure() {
		this.fixture.start();
		this.lease.confirmed = false;
		assertThat(this.fixture.connector.last().listener().mayConnect()).isFalse();
		this.fixture.advance(Duration.ofSeconds(1));
		assertThat(this.fixture.dials()).isOne();

		this.lease.confirmed = true;
		this.fixture.advance(Duration.ofMillis(100));

		assertThat(this.fixture.dials()).isEqualTo(2);
		assertThat(this.fixture.lastError()).isNull();
	}

	@Test
	void aStopStaysConnectedLongerForASuccessorThatTakesManySessions() {
		this.fixture.connected().session.stop(() -> {
		});

		this.fixture.advance(Duration.ofSeconds(19));
		assertThat(this.fixture.connector.last().written()).noneMatch((packet) -> packet.startsWith("DISCONNECT"));
		this.fixture.advance(Duration.ofSeconds(7));
		assertThat(this.fixture.state()).isEqualTo(SessionState.STOPPED);
	}

	private static final class Lease implements SessionLeadership {

		private boolean confirmed = true;

		@Override
		public boolean handsOver() {
			return true;
		}

		@Override
		public boolean isConfirmed() {
			return this.confirmed;
		}

		@Override
		public CompletableFuture<Boolean> handOver(InboundFlow inbound) {
			return CompletableFuture.completedFuture(true);
		}

		@Override
		public int sessions() {
			return 200;
		}

	}

}
