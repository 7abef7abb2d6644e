package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.FailureVerdict;
import io.gobridge.mqtt.router.failure.FailedAttempt.Fact;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.SteppedClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The route has two retries, after one and two seconds. */
class FailureRulesTests {

	private static final FailureCause CAUSE = new FailureCause("java.lang.IllegalStateException", null);

	/** An exception that is not known to mean anything. */
	private static final String UNKNOWN = "RETRYABLE MAY_INFER_OUTAGE";

	private final SteppedClock clock = new SteppedClock();

	private final KeyOutcomes keys = new KeyOutcomes(1, false, Duration.ofMinutes(5), this.clock);

	private FailureRules rules = rules(MqttFailureDecision.DEAD_LETTER, 2);

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|',
			textBlock = """
					# case                            | facts                 | attempt | probes | failure handler | on-failure | verdict
					the first retry                   | RETRYABLE             | 1 | 0 | DEFAULT   | DEAD_LETTER | retry in 1 s
					the delay grows                   | RETRYABLE             | 2 | 0 | DEFAULT   | DEAD_LETTER | retry in 2 s
					no retry is left                  | RETRYABLE             | 3 | 0 | DEFAULT   | DEAD_LETTER | DEAD_LETTER
					the route chooses the end         | RETRYABLE             | 3 | 0 | DEFAULT   | RETRY_LATER | RETRY_LATER
					probes use up no retry            | RETRYABLE             | 9 | 8 | DEFAULT   | DEAD_LETTER | retry in 1 s
					a retry cannot help               | OWN_FAULT             | 1 | 0 | DEFAULT   | DROP        | DROP
					a later retry cannot help either  | OWN_FAULT             | 1 | 0 | DEFAULT   | RETRY_LATER | DEAD_LETTER
					a bad key is never dropped        | BAD_DEDUPLICATION_KEY | 1 | 0 | DEFAULT   | DROP        | DEAD_LETTER
					a flood gets no retry             | RETRYABLE FLOOD       | 1 | 0 | DEFAULT   | DEAD_LETTER | DEAD_LETTER
					an outage outlasts the retries    | OUTAGE                | 3 | 0 | DEFAULT   | DEAD_LETTER | wait
					the handler ends an outage        | OUTAGE                | 1 | 0 | DROP      | DEAD_LETTER | DROP
					the handler finds a duplicate     | BAD_DEDUPLICATION_KEY | 1 | 0 | DUPLICATE | DEAD_LETTER | DUPLICATE
					the handler retries anything      | OWN_FAULT FLOOD       | 2 | 0 | RETRY     | DEAD_LETTER | retry in 2 s
					the handler gets no extra retry   | RETRYABLE             | 3 | 0 | RETRY     | REDELIVER   | REDELIVER
					a stop has interrupted the call   | INTERRUPTED           | 3 | 0 | DEFAULT   | DEAD_LETTER | leave
					a lock conflict is retried longer | RETRYABLE LOCK_CONFLICT MAY_INFER_OUTAGE | 3 | 0 | DEFAULT | DEAD_LETTER | retry in 4 s
					a lock conflict times out         | RETRYABLE LOCK_CONFLICT MAY_INFER_OUTAGE TIMED_OUT | 3 | 0 | DEFAULT | DEAD_LETTER | DEAD_LETTER
					a lock conflict, on-outage=fail   | RETRYABLE LOCK_CONFLICT | 3 | 0 | DEFAULT | DEAD_LETTER | DEAD_LETTER
					a lock conflict is not retryable  | LOCK_CONFLICT MAY_INFER_OUTAGE | 1 | 0 | DEFAULT | DEAD_LETTER | DEAD_LETTER
					a stale version is repeated       | RETRYABLE STALE_VERSION MAY_INFER_OUTAGE | 1 | 0 | DEFAULT | DEAD_LETTER | repeat
					a stale version, on-outage=fail   | RETRYABLE STALE_VERSION | 1 | 0 | DEFAULT | DEAD_LETTER | retry in 1 s
					a stale version is not retryable  | STALE_VERSION MAY_INFER_OUTAGE | 1 | 0 | DEFAULT | DEAD_LETTER | DEAD_LETTER
					""")
	void aSingleMessageIsJudgedAlikeWithAndWithoutIsolation(String name, String facts, int attempt, int probes,
			MqttFailureDecision requested, MqttFailureDecision end, String verdict) {
		this.rules = rules(end, 2);
		for (FailedAttempt.Key key : Arrays.asList(null, key("a", facts))) {
			assertThat(judge(new FailedAttempt(attempt, probes, 0, facts(facts), requested, key), new FailureHistory()))
				.isEqualTo(verdict);
		}
	}

	/**
	 * Some keys have failed once. Another key then fails three times with these facts.
	 */
	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|',
			textBlock = """
					four keys are no outage           | 3 | RETRYABLE MAY_INFER_OUTAGE           | retry in 1 s, retry in 2 s, DEAD_LETTER
					five keys are an outage           | 4 | RETRYABLE MAY_INFER_OUTAGE           | retry in 1 s, retry in 2 s, wait
					a slow failure waits at once      | 4 | RETRYABLE MAY_INFER_OUTAGE LONG_CALL | wait, wait, wait
					an own fault is no outage         | 4 | RETRYABLE MAY_INFER_OUTAGE OWN_FAULT | retry in 1 s, retry in 2 s, DEAD_LETTER
					on-outage=fail infers no outage   | 4 | RETRYABLE                            | retry in 1 s, retry in 2 s, DEAD_LETTER
					""")
	void anOutageIsInferredIfMostKeysFail(String name, int failedKeys, String facts, String verdicts) {
		for (int i = 0; i < failedKeys; i++) {
			fail("other" + i, UNKNOWN, new FailureHistory());
		}
		FailureHistory message = new FailureHistory();
		assertThat(List.of(fail("a", facts, message), fail("a", facts, message), fail("a", facts, message)))
			.containsExactly(verdicts.split(", "));
	}

	/** A message of the key has used up its retries, while another key has succeeded. */
	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			it gets no retry                  | RETRYABLE MAY_INFER_OUTAGE                 | DEAD_LETTER
			it keeps its retries in a stop    | RETRYABLE MAY_INFER_OUTAGE STOPPING        | retry in 1 s
			it keeps them after a conflict    | RETRYABLE MAY_INFER_OUTAGE MAY_BE_CONFLICT | retry in 1 s
			it waits out a recognized outage  | RETRYABLE OUTAGE                           | wait
			""")
	void theNextMessageOfABrokenKey(String name, String facts, String verdict) {
		FailureHistory first = new FailureHistory();
		fail("a", UNKNOWN, first);
		this.keys.succeeded("healthy", () -> 0, false);
		fail("a", UNKNOWN, first);
		fail("a", UNKNOWN, first);
		this.clock.advance(Duration.ofSeconds(1));

		assertThat(fail("a", facts, new FailureHistory())).isEqualTo(verdict);
	}

	@ParameterizedTest
	@ValueSource(strings = { "LOCK_CONFLICT", "STALE_VERSION" })
	void aConflictIsNotRetriedOnARouteWithoutRetries(String conflict) {
		this.rules = rules(MqttFailureDecision.DEAD_LETTER, 0);
		assertThat(fail("a", UNKNOWN + " " + conflict, new FailureHistory())).isEqualTo("DEAD_LETTER");
	}

	@Test
	void aMessageThatAlwaysMeetsCompetitorsGetsFourRepeats() {
		FailureHistory message = new FailureHistory();
		assertThat(IntStream.range(0, 7).mapToObj((i) -> fail("a", UNKNOWN + " STALE_VERSION CONTENDED", message)))
			.containsExactly("repeat", "repeat", "repeat", "repeat", "retry in 1 s", "retry in 2 s", "DEAD_LETTER");
	}

	@Test
	void anOperatorGivesUpAnInferredOutage() {
		for (int i = 0; i < 4; i++) {
			fail("other" + i, UNKNOWN, new FailureHistory());
		}
		FailureHistory message = new FailureHistory();
		assertThat(fail("a", UNKNOWN + " LONG_CALL", message)).isEqualTo("wait");
		this.keys.giveUp(CAUSE);

		assertThat(fail("a", UNKNOWN + " LONG_CALL", message)).isEqualTo("DEAD_LETTER");
	}

	private FailureRules rules(MqttFailureDecision end, int retries) {
		return new FailureRules(new RouterSettings.Retry(retries, Duration.ofSeconds(1), 2, Duration.ofMinutes(1)), end,
				this.keys);
	}

	private String fail(String key, String facts, FailureHistory history) {
		return judge(new FailedAttempt(history.attempts + 1, 0, 0, facts(facts), MqttFailureDecision.DEFAULT,
				key(key, facts)), history);
	}

	private String judge(FailedAttempt attempt, FailureHistory history) {
		FailureVerdict verdict = this.rules.judge(attempt, history);
		if (verdict instanceof FailureVerdict.Retry retry) {
			return "retry in " + retry.remaining().toSeconds() + " s";
		}
		if (verdict instanceof FailureVerdict.Repeat) {
			return "repeat";
		}
		if (verdict instanceof FailureVerdict.GiveUp last) {
			return last.end().name();
		}
		return (verdict instanceof FailureVerdict.AwaitOutage) ? "wait" : "leave";
	}

	private FailedAttempt.Key key(String name, String facts) {
		boolean mayBeOutage = facts.contains("MAY_INFER_OUTAGE") && !facts.contains("OWN_FAULT");
		return new FailedAttempt.Key(name, this.clock.now(), mayBeOutage ? CAUSE : null);
	}

	private static Set<Fact> facts(String names) {
		return EnumSet.copyOf(Arrays.stream(names.split(" ")).map(Fact::valueOf).toList());
	}

}
