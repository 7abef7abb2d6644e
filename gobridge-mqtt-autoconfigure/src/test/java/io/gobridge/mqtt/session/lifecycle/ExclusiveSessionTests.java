package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a {@link ManagedSession} that one instance uses at a time.
 */
class ExclusiveSessionTests {

	private static final Duration LIFE = Duration.ofSeconds(10);

	private final ScriptedElection election = new ScriptedElection();

	private final SessionFixture fixture = new SessionFixture((settings) -> settings.mode(SessionMode.EXCLUSIVE),
			this.election);

	private Tenure elect() {
		Tenure won = new Tenure(this.fixture.clock::nanoTime, LIFE.multipliedBy(4).dividedBy(3),
				this.fixture.clock.nanoTime());
		this.election.candidate().elected(won);
		this.fixture.loop.runReady();
		return won;
	}

	private Tenure lead() {
		this.fixture.start();
		Tenure tenure = elect();
		this.fixture.accept(true);
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		return tenure;
	}

	@Test
	void standsByUntilItIsElected() {
		this.fixture.start();
		this.fixture.advance(Duration.ofHours(1));
		assertThat(this.fixture.state()).isEqualTo(SessionState.STANDBY);
		assertThat(this.fixture.dials()).isZero();
		CompletableFuture<Void> reconnect = this.fixture.session.reconnect();
		this.fixture.loop.runReady();
		assertThat(reconnect).isCompletedExceptionally();
		elect();
		assertThat(this.fixture.state()).isEqualTo(SessionState.CONNECTING);
		assertThat(this.fixture.dials()).isOne();
		assertThat(this.fixture.history.seen).containsExactly("renewed");
	}

	@Test
	void theFirstConnectionOfALeaderContinuesNothingThatThisProcessHadBegun() {
		lead();
		assertThat(this.fixture.inbound.epochs.get(0).isResumed()).isFalse();
		this.fixture.end(ScriptedConnector.lost());
		this.fixture.advance(Duration.ofSeconds(1));
		this.fixture.accept(true);
		assertThat(this.fixture.inbound.epochs.get(1).isResumed()).isTrue();
	}

	@Test
	void whoGivesItUpEndsItsHandlersAndItsConnectionFirst() {
		lead();
		this.fixture.inbound.idle = false;
		CompletableFuture<Void> left = this.election.candidate().leave();
		this.fixture.advance(Duration.ofSeconds(1));
		assertThat(this.fixture.told).contains("quiesce 1");
		assertThat(this.fixture.connector.last().written()).isEmpty();
		assertThat(left).isNotDone();
		this.fixture.inbound.idle = true;
		this.fixture.advance(Duration.ofSeconds(1));
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT1S");
		assertThat(left).isCompleted();
		assertThat(this.fixture.state()).isEqualTo(SessionState.STANDBY);
		this.fixture.advance(Duration.ofHours(1));
		assertThat(this.fixture.dials()).isOne();
		elect();
		assertThat(this.fixture.dials()).isEqualTo(2);
	}

	@Test
	void whoLosesItCutsTheConnectionAndSettlesNothing() {
		lead();
		this.fixture.inbound.idle = false;
		this.election.candidate().lost();
		this.fixture.loop.runReady();
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT0S");
		assertThat(this.fixture.told).contains("retired 1 true").doesNotContain("giveBack 1");
		assertThat(this.fixture.state()).isEqualTo(SessionState.STANDBY);
		this.fixture.advance(Duration.ofHours(1));
		assertThat(this.fixture.dials()).isOne();
	}

	/**
	 * All threads of a process that was stopped go on at the same time, and each has to
	 * find out by itself.
	 */
	@Test
	void aProcessThatWasStoppedForLongerThanTheLockLivesDoesNothingMoreWithTheSession() {
		lead();
		ConnectionListener wire = this.fixture.connector.last().listener();
		assertThat(wire.mayConnect()).isTrue();
		this.fixture.clock.advance(LIFE);
		assertThat(this.fixture.handle.isOurs()).isFalse();
		assertThat(this.fixture.inbound.epochs.get(0).isRetired()).isTrue();
		assertThat(wire.mayConnect()).isFalse();
		wire.publish(SessionFixture.delivery(), 7, new int[0]);
		wire.released(7);
		assertThat(this.fixture.told).noneMatch((told) -> told.startsWith("message") || told.startsWith("released"));
		wire.closed(ScriptedConnector.takenOver());
		this.fixture.advance(Duration.ofHours(1));
		assertThat(this.fixture.dials()).isOne();
		assertThat(this.fixture.state()).isEqualTo(SessionState.STANDBY);
	}

	@Test
	void aLockThatNobodyRenewsEndsTheConnectionInTime() {
		Tenure tenure = lead();
		this.fixture.advance(LIFE.minusMillis(1));
		tenure.extend(this.fixture.clock.nanoTime());
		this.election.candidate().reachable(null);
		this.fixture.advance(LIFE.minusMillis(1));
		assertThat(this.fixture.state()).isEqualTo(SessionState.ACTIVE);
		this.fixture.advance(Duration.ofMillis(1));
		assertThat(this.fixture.connector.last().written()).containsExactly("DISCONNECT 0 within PT0S");
		assertThat(this.fixture.state()).isEqualTo(SessionState.STANDBY);
	}

	@Test
	void aLeaderThatWaitsToDialAgainDoesNotWhenItHasLostTheLock() {
		Tenure tenure = lead();
		this.fixture.end(ScriptedConnector.lost());
		tenure.end();
		this.fixture.advance(Duration.ofMinutes(5));
		assertThat(this.fixture.dials()).isOne();
		assertThat(this.fixture.state()).isEqualTo(SessionState.STANDBY);
	}

	@Test
	void aStopGivesTheLockUpBehindTheConnectionAndWaitsForThat() {
		lead();
		boolean[] stopped = new boolean[1];
		this.fixture.session.quiesce(() -> {
		});
		this.fixture.loop.runReady();
		CompletableFuture<Void> left = this.election.candidate().leave();
		this.fixture.loop.runReady();
		assertThat(left).isNotDone();
		assertThat(this.election.ended).isFalse();
		this.fixture.session.stop(() -> stopped[0] = true);
		this.fixture.loop.runReady();
		assertThat(this.fixture.connector.open()).isZero();
		assertThat(left).isCompleted();
		assertThat(this.election.ended).isTrue();
		assertThat(stopped[0]).isFalse();
		this.election.end.complete(null);
		assertThat(stopped[0]).isTrue();
		assertThat(this.fixture.state()).isEqualTo(SessionState.STOPPED);
	}

	@Test
	void aStopDoesNotWaitLongForALockThatCannotBeGivenUp() {
		this.fixture.start();
		boolean[] stopped = new boolean[1];
		this.fixture.session.stop(() -> stopped[0] = true);
		this.fixture.advance(Duration.ofSeconds(1));
		assertThat(stopped[0]).isTrue();
	}

	@Test
	void electedWhileItStopsItDoesNotConnect() {
		this.fixture.start();
		this.fixture.session.quiesce(() -> {
		});
		elect();
		assertThat(this.fixture.dials()).isZero();
	}

	@Test
	void aLockThatCannotBeAskedForIsATrouble() {
		this.fixture.start();
		this.election.candidate().reachable(new IllegalStateException("a secret"));
		assertThat(this.fixture.session.snapshot().degradations()).singleElement()
			.satisfies((trouble) -> assertThat(trouble.text()).contains("IllegalStateException", "LockRegistry")
				.doesNotContain("secret"));
		this.election.candidate().reachable(null);
		assertThat(this.fixture.session.snapshot().degradations()).isEmpty();
	}

	/**
	 * As one in a database whose row a suspended process keeps locked.
	 */
	@Test
	void aLockThatDoesNotAnswerIsATrouble() {
		this.fixture.start();
		this.fixture.advance(Duration.ofSeconds(9));
		this.election.candidate().reachable(null);
		this.fixture.advance(Duration.ofSeconds(10));
		assertThat(this.fixture.session.snapshot().degradations()).isEmpty();
		this.fixture.advance(Duration.ofSeconds(1));
		assertThat(this.fixture.session.snapshot().degradations()).singleElement()
			.satisfies((trouble) -> assertThat(trouble.text()).contains("has not answered for 10 seconds",
					"idle_in_transaction_session_timeout"));
		this.election.candidate().reachable(null);
		assertThat(this.fixture.session.snapshot().degradations()).isEmpty();
	}

	private static final class ScriptedElection implements Election {

		private final List<Candidate> candidates = new ArrayList<>();

		private final CompletableFuture<Void> end = new CompletableFuture<>();

		private boolean ended;

		@Override
		public void begin(Candidate candidate) {
			this.candidates.add(candidate);
		}

		@Override
		public CompletableFuture<Void> end() {
			this.ended = true;
			return this.end;
		}

		Candidate candidate() {
			return this.candidates.get(this.candidates.size() - 1);
		}

	}

}
