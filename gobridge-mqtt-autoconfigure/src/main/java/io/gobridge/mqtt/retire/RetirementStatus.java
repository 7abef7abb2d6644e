package io.gobridge.mqtt.retire;

import java.time.Instant;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * What is known about the end of a session, at one moment.
 *
 * @param session the name of the configured session that it belongs to
 * @param clientId its client identifier
 * @param broker the address of its broker, without secrets
 * @param state how far it has come
 * @param since since when
 * @param attempts how often it was begun in this process
 * @param filters what is still to be removed, as far as it is known
 * @param deadLetters how many messages this process has kept of it
 * @param problem why it does not go on, and what can be done; {@code null} if it does
 * @param remaining what the stores of a purged session held when it ended, or
 * {@code null}
 */
public record RetirementStatus(String session, String clientId, String broker, RetirementState state, Instant since,
		int attempts, List<String> filters, long deadLetters, @Nullable String problem,
		@Nullable StoredWork remaining) {

	RetirementStatus begun() {
		return new RetirementStatus(this.session, this.clientId, this.broker, this.state, this.since, this.attempts + 1,
				this.filters, this.deadLetters, this.problem, null);
	}

	RetirementStatus moved(RetirementState next, @Nullable String problem, Instant now) {
		return new RetirementStatus(this.session, this.clientId, this.broker, next,
				(next == this.state) ? this.since : now, this.attempts,
				(next == RetirementState.ENDED) ? List.of() : this.filters, this.deadLetters, problem, null);
	}

	RetirementStatus ended(@Nullable StoredWork remaining, Instant now) {
		RetirementStatus moved = moved(RetirementState.ENDED, null, now);
		return new RetirementStatus(this.session, this.clientId, this.broker, moved.state, moved.since, this.attempts,
				moved.filters, this.deadLetters, null, remaining);
	}

	RetirementStatus emptying(Emptying.Progress progress, long before, Instant now) {
		RetirementStatus moved = moved(RetirementState.EMPTYING, progress.problem(), now);
		return new RetirementStatus(this.session, this.clientId, this.broker, moved.state, moved.since, this.attempts,
				EmptyingLedger.real(progress.filters()), before + progress.deadLetters(), moved.problem, null);
	}

}
