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

	private static void begin(Degradations owner, Reason reason) {
		owner.begin(reason, "", "a problem", "A remedy.");
	}

	@ParameterizedTest
	@EnumSource(Reason.class)
	void aProblemEndsWithItsOwnerAndIsNotRaisedLate(Reason reason) {
		List<Boolean> events = new ArrayList<>();
		this.session.listener((problem, over) -> events.add(over));
		begin(this.owner, reason);
		this.owner.stop();
		begin(this.owner, reason);
		assertThat(this.session.current()).isEmpty();
		assertThat(events).containsExactly(false, true);
		this.owner.start();
		begin(this.owner, reason);
		assertThat(this.session.has(reason, "")).isTrue();
	}

	@Test
	void aStopEndsTheProblemsWithinItsOwnerAndNoOthers() {
		Degradations list = this.owner.newList();
		Degradations inner = this.owner.newOwner();
		begin(list, Reason.STUCK_HANDLER);
		begin(inner, Reason.OUTBOX);
		begin(inner.ofProcess(), Reason.ABANDONED_CALL);
		begin(this.session.newOwner(), Reason.LEASE_LAPSED);
		this.owner.stop();
		begin(inner, Reason.OUTAGE);
		assertThat(list.current()).isEmpty();
		assertThat(this.session.current()).extracting(Degradation::reason)
			.containsExactly(Reason.ABANDONED_CALL, Reason.LEASE_LAPSED);
	}

	@Test
	void aStoppedOwnerDoesNotEndTheProblemOfItsSuccessor() {
		begin(this.owner, Reason.INBOX_BLOCKED);
		begin(this.session.newOwner(), Reason.INBOX_BLOCKED);
		this.owner.stop();
		this.owner.end(Reason.INBOX_BLOCKED, "");
		assertThat(this.session.has(Reason.INBOX_BLOCKED, "")).isTrue();
	}

}
