package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.JdbcLease;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class JdbcClaimTests {

	private static final Duration TRUSTED = JdbcLease.DURATION.multipliedBy(3).dividedBy(4);

	private final SteppedClock clock = new SteppedClock();

	private final DataSource database = TestDatabase.h2();

	@Test
	void endsAfterThreeQuartersOfTheLeaseWithoutARenewal() {
		AtomicInteger answers = new AtomicInteger(1);
		JdbcStore silent = new JdbcStore(this.database, (task) -> {
			if (answers.getAndDecrement() > 0) {
				task.run();
			}
		});
		try (Claim claim = claim(silent)) {
			this.clock.advance(TRUSTED.minusNanos(1));
			assertThat(claim.isHeld()).isTrue();
			this.clock.advance(Duration.ofNanos(1));
			assertThat(claim.isHeld()).isFalse();
		}
	}

	@Test
	void countsFromTheRequestAndNotFromTheAnswer() {
		JdbcStore slow = new JdbcStore(this.database, (task) -> {
			this.clock.advance(TRUSTED);
			task.run();
		});
		try (Claim claim = claim(slow)) {
			assertThat(claim.isHeld()).isFalse();
		}
	}

	@Test
	void isRenewedInTheBackground() {
		SessionClock stepped = this.clock;
		List<Duration> waits = new ArrayList<>();
		SessionClock withShortWaits = new SessionClock() {

			@Override
			public long nanoTime() {
				return stepped.nanoTime();
			}

			@Override
			public Instant now() {
				return stepped.now();
			}

			@Override
			public Duration realTime(Duration duration) {
				waits.add(duration);
				return Duration.ofMillis(10);
			}

		};
		JdbcStore store = new JdbcStore(this.database, Runnable::run);
		try (Claim claim = new JdbcClaim(store, new JdbcLease("retired", stepped::nanoTime), withShortWaits)) {
			this.clock.advance(JdbcLease.DURATION);
			await().until(claim::isHeld);
			assertThat(waits).containsOnly(JdbcLease.DURATION.dividedBy(3));
		}
	}

	@Test
	void isHeldByOneInstanceUntilItIsClosed() {
		JdbcStore store = new JdbcStore(this.database, Runnable::run);
		try (Claim first = claim(store); Claim second = claim(store)) {
			assertThat(first.isHeld()).isTrue();
			assertThat(second.isHeld()).isFalse();
		}
		try (Claim next = claim(store)) {
			assertThat(next.isHeld()).isTrue();
		}
	}

	private Claim claim(JdbcStore store) {
		return new JdbcClaim(store, new JdbcLease("retired", this.clock::nanoTime), this.clock);
	}

}
