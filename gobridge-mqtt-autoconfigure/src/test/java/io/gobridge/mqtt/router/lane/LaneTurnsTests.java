package io.gobridge.mqtt.router.lane;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

import io.gobridge.mqtt.router.lane.LaneTurns.Rank;
import io.gobridge.mqtt.router.lane.LaneTurns.Share;
import io.gobridge.mqtt.router.lane.LaneTurns.Turn;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** The first letter of a lane's name is its session. */
@ExtendWith(OutputCaptureExtension.class)
class LaneTurnsTests {

	private final SteppedClock clock = new SteppedClock();

	private final SteppedLoop timer = new SteppedLoop(this.clock);

	private final Map<Character, Share> sessions = new HashMap<>();

	private final Map<String, Turn> requested = new HashMap<>();

	private final List<String> begun = new ArrayList<>();

	private LaneTurns turns = limit(2);

	@Test
	void belowTheLimitLanesBeginAtOnceAndNoTimerRuns() {
		request("a1", "a2");
		assertThat(this.begun).containsExactly("a1", "a2");
		assertThat(this.requested.get("a1").isContended()).isFalse();
		assertThat(this.timer.delays()).isEmpty();
	}

	@Test
	void theLanesOfASessionBeginInTheOrderOfTheirRequests() {
		request("a1", "a2", "a3", "a4", "a5");
		assertThat(this.requested.get("a1").isContended()).isTrue();
		end("a2", "a1");
		assertThat(this.begun).containsExactly("a1", "a2", "a3", "a4");
	}

	@Test
	void aFreeTurnRotatesAmongSessions() {
		this.turns = limit(4);
		request("a1", "b1", "c1", "c2", "a2", "a3", "a4", "b2", "b3", "c3");
		this.begun.clear();
		end("c2", "a2", "b2", "c3", "a3");
		assertThat(this.begun).containsExactly("a2", "b2", "c3", "a3", "b3");
	}

	@Test
	void aSessionWithSlowCallsDoesNotCollectTheTurnsOfAFastOne() {
		this.turns = limit(4);
		request("s1", "s2", "f1", "f2", "s3", "f3", "f4");
		end("f1", "f2");
		assertThat(this.begun).endsWith("f3", "f4").doesNotContain("s3");
	}

	@Test
	void eachSessionRunsOneLaneWhileAnotherHoldsAllTurns() {
		request("a1", "a2", "a3", "b1", "b2", "b3", "c1");
		end("b1");
		assertThat(this.begun).containsExactly("a1", "a2", "b1", "c1", "b2");
	}

	@Test
	void aCallStopsCountingAfterAMinuteAndFreesNoSecondTurnWhenItEnds() {
		request("a1", "a2", "a3", "a4");
		pass(30);
		this.requested.get("a2").restartClock();
		pass(29);
		assertThat(this.begun).hasSize(2);
		pass(1);
		assertThat(this.requested.get("a1").counts()).isFalse();
		end("a1");
		assertThat(this.begun).containsExactly("a1", "a2", "a3");
	}

	@Test
	void aTurnWhoseClockIsStoppedKeepsCounting() {
		request("a1", "a2", "a3");
		this.requested.values().forEach(Turn::stopClock);
		pass(600);
		assertThat(this.begun).hasSize(2);
	}

	@Test
	void aProbeGoesAheadOfWaitingLanesButKeepsToTheLimit() {
		request("a1", "a2", "a3", "a4");
		this.requested.get("a4").request(Rank.PROBE);
		assertThat(this.begun).hasSize(2);
		end("a1");
		this.requested.get("a4").request(Rank.ENDING);
		assertThat(this.begun).containsExactly("a1", "a2", "a4");
	}

	@Test
	void endingLanesGetABoundedNumberOfSpareTurns() {
		requestMany(100);
		this.requested.values().forEach((turn) -> turn.request(Rank.ENDING));
		assertThat(this.begun).hasSize(2 + LaneTurns.SPARE_TURNS);
		assertThat(this.requested.get(this.begun.get(2)).counts()).isFalse();
		end(this.begun.get(2));
		assertThat(this.begun).hasSize(3 + LaneTurns.SPARE_TURNS);
	}

	@Test
	void theDefaultOf200RisesToTheConcurrencyOfARouteWhileThatExists() {
		this.turns = limit(null);
		requestMany(400);
		assertThat(this.begun).hasSize(200);
		session("b").widestRoute(256);
		assertThat(this.begun).hasSize(256);
		session("b").widestRoute(1);
		assertThat(session("a").allowance()).isEqualTo(200);
	}

	@Test
	void aConfiguredLimitMayBeBelowTheConcurrencyOfARoute() {
		session("a").widestRoute(256);
		requestMany(10);
		assertThat(this.begun).hasSize(2);
	}

	@Test
	void oneWarningNamesTheKeyAndTheSessionWithMostTurnsOnceALaneHasWaitedTenSeconds(CapturedOutput output) {
		this.turns = limit(null);
		requestMany(250);
		request("b1", "b2", "b3", "b4");
		pass(9);
		assertThat(output).doesNotContain("max-busy-lanes");
		pass(1);
		assertThat(output).contains("gobridge.mqtt.max-busy-lanes is 200", "Session 'a' holds the most turns: 200");
		assertThat(this.begun).hasSize(201).endsWith("b1");
		pass(300);
		assertThat(output).containsOnlyOnce("max-busy-lanes");
	}

	@Test
	void shortWaitsCauseAWarningOnlyOnceTheyHaveFilledAMinute(CapturedOutput output) {
		requestMany(3);
		for (int lane = 0; lane < 12; lane++) {
			assertThat(output).doesNotContain("max-busy-lanes");
			pass(5);
			request("a" + (lane + 3));
			end("a" + lane);
		}
		assertThat(output).containsOnlyOnce("max-busy-lanes");
	}

	@Test
	void aSessionIsAllowedTheTurnsThatOtherSessionsLeave() {
		this.turns = limit(20);
		request("a1", "b1", "c1", "d1");
		assertThat(session("a").allowance()).isEqualTo(17);
		requestMany(100);
		assertThat(session("b").allowance()).isEqualTo(5);
	}

	@Test
	void tasksBesideTheLanesRunOneAtATimeWhileTheLanesHoldAllTurns() {
		request("a1", "a2", "a3");
		List<Runnable> threads = new ArrayList<>();
		Executor replies = session("a").beside(threads::add);
		List.of("first", "second", "third").forEach((reply) -> replies.execute(() -> this.begun.add(reply)));
		threads.remove(0).run();
		threads.remove(0).run();
		assertThat(threads).hasSize(1);
		assertThat(this.begun).containsExactly("a1", "a2", "first", "second");
	}

	private LaneTurns limit(Integer lanes) {
		return new LaneTurns(lanes, this.clock, (check) -> this.timer.schedule(check, Duration.ofSeconds(1)));
	}

	private Share session(String lane) {
		return this.sessions.computeIfAbsent(lane.charAt(0), (name) -> this.turns.newShare(name.toString()));
	}

	private void requestMany(int lanes) {
		IntStream.range(0, lanes).forEach((lane) -> request("a" + lane));
	}

	private void request(String... lanes) {
		for (String lane : lanes) {
			this.requested.put(lane, session(lane).newTurn((turn) -> {
				turn.restartClock();
				this.begun.add(lane);
			}));
			this.requested.get(lane).request(Rank.ORDINARY);
		}
	}

	private void end(String... lanes) {
		List.of(lanes).forEach((lane) -> this.requested.get(lane).end());
	}

	private void pass(int seconds) {
		IntStream.range(0, seconds).forEach((second) -> this.timer.advance(Duration.ofSeconds(1)));
	}

}
