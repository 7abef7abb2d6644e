package io.gobridge.mqtt.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.SteppedClock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests for {@link LeaderLock} with a lock that others take, or that cannot be reached.
 */
class LeaderLockTests {

	private static final Duration LIFE = Duration.ofSeconds(10);

	private final SteppedClock clock = new SteppedClock();

	private final SharedLock shared = new SharedLock();

	private final RecordedCandidate candidate = new RecordedCandidate();

	private final LeaderLock lock = new LeaderLock((key) -> this.shared, "key", LIFE, this.clock, this.candidate);

	private boolean tryLock() throws InterruptedException {
		return this.lock.tryLock(1, TimeUnit.MILLISECONDS);
	}

	/** As the initiator does for a lock that it has. */
	private void renew() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		this.lock.unlock();
	}

	@Test
	void aRegistryThatFailsToSupplyTheLockIsReportedAndAskedAgain() throws InterruptedException {
		LeaderLock late = new LeaderLock((key) -> {
			if (this.candidate.told.isEmpty()) {
				throw new IllegalStateException("away");
			}
			return this.shared;
		}, "key", LIFE, this.clock, this.candidate);
		assertThatIllegalStateException().isThrownBy(() -> late.tryLock(1, TimeUnit.MILLISECONDS));
		assertThat(this.candidate.told).containsExactly("away");
		assertThat(late.tryLock(1, TimeUnit.MILLISECONDS)).isTrue();
	}

	@Test
	void everyRenewalLetsTheTenureLastLonger() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		Tenure tenure = this.lock.tenure();
		for (int i = 0; i < 5; i++) {
			this.clock.advance(Duration.ofSeconds(5));
			renew();
		}
		assertThat(tenure.isValid()).isTrue();
		assertThat(this.shared.getHoldCount()).isOne();
		assertThat(this.candidate.told).isEmpty();
	}

	@Test
	void aLockThatCannotBeReachedForAMomentIsNotLost() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		Tenure tenure = this.lock.tenure();
		this.shared.failure = new IllegalStateException("away");
		this.clock.advance(Duration.ofSeconds(5));
		renew();
		assertThat(this.candidate.told).containsExactly("away");
		this.clock.advance(Duration.ofSeconds(5));
		assertThat(tenure.isValid()).isFalse();
		assertThat(tryLock()).isFalse();
		assertThat(this.candidate.told).containsExactly("away", "away", "lost");
	}

	/**
	 * A lock that is held already asks nobody when it is locked once more.
	 */
	@Test
	void aRenewalThatComesTooLateIsALossWhateverTheLockSays() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		this.clock.advance(LIFE);
		assertThat(tryLock()).isFalse();
		assertThat(this.candidate.told).containsExactly("lost");
		assertThat(this.shared.getHoldCount()).isZero();
		assertThat(tryLock()).isTrue();
		assertThat(this.lock.tenure().isValid()).isTrue();
	}

	/**
	 * ZooKeeper's lock answers {@code false}, even to its holder, if the server is slower
	 * than the wait.
	 */
	@Test
	void aStallShorterThanTheTenureIsNoLoss() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		this.shared.stall = Duration.ofSeconds(2);
		renew();
		assertThat(this.candidate.told).isEmpty();
	}

	@Test
	void aLockThatWasTakenAwayCanBeWonAndGivenUpAgain() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		this.shared.taken = true;
		assertThat(tryLock()).isFalse();
		assertThat(this.candidate.told).containsExactly("lost");
		this.shared.taken = false;
		assertThat(tryLock()).isTrue();
		renew();
		this.lock.unlock();
		assertThat(this.shared.getHoldCount()).isZero();
	}

	@Test
	void itIsKeptUntilTheSessionHasLeft() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		Tenure tenure = this.lock.tenure();
		this.candidate.whenAsked = () -> {
			assertThat(tenure.isValid()).isTrue();
			assertThat(this.shared.getHoldCount()).isOne();
		};
		// As the one who stops the initiator does.
		Thread.currentThread().interrupt();
		this.lock.unlock();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(this.candidate.told).containsExactly("leaves");
		assertThat(tenure.isValid()).isFalse();
		assertThat(this.shared.getHoldCount()).isZero();
	}

	@Test
	void aSessionThatHasStoppedIsNotAsked() throws InterruptedException {
		assertThat(tryLock()).isTrue();
		this.lock.close();
		this.lock.unlock();
		assertThat(this.candidate.told).isEmpty();
		assertThat(this.shared.getHoldCount()).isZero();
	}

	/** Reentrant, as those of Spring Integration are. */
	private static final class SharedLock extends ReentrantLock {

		private @Nullable RuntimeException failure;

		private boolean taken;

		private Duration stall = Duration.ZERO;

		@Override
		public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
			if (this.failure != null) {
				throw this.failure;
			}
			return !this.taken && unit.toNanos(time) >= this.stall.toNanos() && super.tryLock(time, unit);
		}

	}

	private static final class RecordedCandidate implements Election.Candidate {

		private final List<String> told = new ArrayList<>();

		private Runnable whenAsked = () -> {
		};

		@Override
		public void elected(Tenure tenure) {
		}

		@Override
		public CompletableFuture<Void> leave() {
			this.told.add("leaves");
			this.whenAsked.run();
			return CompletableFuture.completedFuture(null);
		}

		@Override
		public void lost() {
			this.told.add("lost");
		}

		@Override
		public void reachable(@Nullable Throwable failure) {
			if (failure != null) {
				this.told.add(String.valueOf(failure.getMessage()));
			}
		}

	}

}
