package io.gobridge.mqtt.session;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

class DegradationsTests {

	private final Degradations session = new Degradations("s", SessionClock.SYSTEM);

	private final Degradations owner = this.session.newOwner();

	private static void begin(Degradations owner, ProblemKind kind) {
		owner.begin(kind, "", "a problem", "A remedy.");
	}

	@ParameterizedTest
	@EnumSource(ProblemKind.class)
	void aProblemEndsWithItsOwnerAndIsNotRaisedLate(ProblemKind kind) {
		List<Boolean> events = new ArrayList<>();
		this.session.listener((problem, over) -> events.add(over));
		begin(this.owner, kind);
		this.owner.stop();
		begin(this.owner, kind);
		assertThat(this.session.has(kind, "")).isFalse();
		assertThat(events).isEqualTo((kind.effect == ProblemKind.Effect.STATE) ? List.of(false, true) : List.of());
		this.owner.start();
		begin(this.owner, kind);
		assertThat(this.session.has(kind, "")).isTrue();
	}

	@Test
	void aStopEndsTheProblemsWithinItsOwnerAndNoOthers() {
		Degradations inner = this.owner.newOwner();
		begin(this.owner, ProblemKind.STUCK_HANDLER);
		begin(inner, ProblemKind.OUTBOX);
		begin(inner.ofProcess(), ProblemKind.ABANDONED_CALL);
		begin(this.session.newOwner(), ProblemKind.LEASE_LAPSED);
		this.owner.stop();
		begin(inner, ProblemKind.OUTAGE);
		assertThat(ReportedProblems.ofHealth(this.session)).isEmpty();
		assertThat(this.session.current()).extracting(Degradation::reason)
			.containsExactly(Reason.ABANDONED_CALL, Reason.LEASE_LAPSED);
	}

	@Test
	void aStoppedOwnerDoesNotEndTheProblemOfItsSuccessor() {
		begin(this.owner, ProblemKind.INBOX_FULL);
		begin(this.session.newOwner(), ProblemKind.INBOX_FULL);
		this.owner.stop();
		this.owner.end(ProblemKind.INBOX_FULL, "");
		assertThat(this.session.has(ProblemKind.INBOX_FULL, "")).isTrue();
	}

}
