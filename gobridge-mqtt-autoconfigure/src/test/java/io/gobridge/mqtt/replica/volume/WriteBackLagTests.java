package io.gobridge.mqtt.replica.volume;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.Fence;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.ManualLeases;
import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests when handlers must wait for the database to catch up. To find out without
 * blocking, the tests begin a wait that is already cancelled.
 */
@Timeout(60)
class WriteBackLagTests {

	private final SteppedClock clock = new SteppedClock();

	private final Lease lease = ManualLeases.of(new DriverManagerDataSource(), new ReplicaIdentity("client", ""),
			new Fence(1, 1, "leader", 0, 0, 0), this.clock);

	private final CompletableFuture<Void> demanded = new CompletableFuture<>();

	private final WriteBackLag lag = new WriteBackLag(this.lease, () -> this.demanded.complete(null));

	@Test
	void handlersWaitOnlyAtALagOverAQuarterOfASecond() {
		pass(1000);
		assertThat(handlersWait()).isFalse();
		this.lag.wrote();
		pass(250);
		this.lag.wrote();
		assertThat(handlersWait()).isFalse();
		pass(1);
		assertThat(handlersWait()).isTrue();

		long writes = this.lag.storing();
		assertThat(handlersWait()).isTrue();
		this.lag.stored(writes);
		assertThat(handlersWait()).isFalse();
	}

	@Test
	void theLagCountsFromTheFirstWriteThatACommitHasMissed() {
		this.lag.wrote();
		long writes = this.lag.storing();
		pass(200);
		this.lag.wrote();
		pass(200);
		this.lag.wrote();
		assertThat(handlersWait()).isTrue();
		this.lag.stored(writes);
		pass(50);
		assertThat(handlersWait()).isFalse();
		pass(1);
		assertThat(handlersWait()).isTrue();
	}

	@Test
	void handlersWaitBeforeAStandbyCanHaveTheLease() {
		pass(2000);
		assertThat(handlersWait()).isFalse();
		pass(500);
		assertThat(handlersWait()).isTrue();
		assertThat(this.lag.awaitStored(() -> true)).isFalse();
	}

	@Test
	void handlersWaitWhenTheTenureIsOver() {
		this.lease.release();
		assertThat(handlersWait()).isTrue();
	}

	@Test
	void aCallThatMustBeRecordedWakesTheWriteBackAndWaitsForIt() {
		this.lag.wrote();
		CompletableFuture<Boolean> call = CompletableFuture.supplyAsync(() -> this.lag.awaitStored(() -> false));
		assertThat(this.demanded).succeedsWithin(Duration.ofSeconds(30));
		long writes = this.lag.storing();
		this.lag.wrote();
		assertThat(call).isNotDone();
		this.lag.stored(writes);
		assertThat(call.join()).as("without the later write").isTrue();
	}

	private boolean handlersWait() {
		return !this.lag.awaitRecent(() -> true);
	}

	private void pass(long millis) {
		this.clock.advance(Duration.ofMillis(millis));
	}

}
