package io.gobridge.mqtt.reconcile;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.session.ConnAck;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.reconcile.ReconcileFixture.plan;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests what is recorded after the broker has reported a session that is to be adopted.
 */
class AdoptedHistoryTests {

	private final ScriptedLedger ledger = new ScriptedLedger();

	private final ReconcileFixture fixture = new ReconcileFixture(this.ledger, UnknownHistory.ADOPT);

	private final RecordedHistory history = this.fixture.history;

	private final ConnAck sessionPresent = this.fixture.connection.epoch(1, true).connAck();

	@BeforeEach
	void findUnknownSession() {
		this.fixture.reconciler.plan(plan("a", "$share/group/b"));
		load();
		assertThat(this.history.objection(this.sessionPresent)).isNotNull();
		assertThat(this.history.requestAdoption()).isTrue();
	}

	@Test
	void theWantedFiltersAreDurableBeforeTheSessionContinues() {
		this.ledger.held = true;
		assertThat(load()).isNotDone();

		this.ledger.letGo();
		this.fixture.loop.runReady();

		assertThat(this.ledger.filters()).containsExactly("$share/group/b", "a");
		assertThat(this.history.objection(this.sessionPresent)).isNull();
		assertThat(this.history.wantsCleanStart()).isFalse();
	}

	@Test
	void nothingIsAdoptedWhileTheLedgerCannotBeRead() {
		this.ledger.away = true;

		assertThat(load()).isCompletedExceptionally();

		assertThat(this.ledger.calls).containsOnly("read");
		assertThat(this.history.objection(this.sessionPresent)).isNotNull();
	}

	@Test
	void missingRoutesDelayAConnectionOnlyUntilTheSessionIsAdopted() {
		this.fixture.reconciler.plan(plan("a").awaiting(AwaitedRoutes.ALL));
		assertThat(this.history.reasonToWait()).isNotNull();

		this.fixture.reconciler.plan(plan("a", "late"));
		assertThat(this.history.reasonToWait()).isNull();
		load();
		assertThat(this.ledger.filters()).containsExactly("a", "late");

		this.fixture.reconciler.plan(plan("a").awaiting(AwaitedRoutes.ALL));
		assertThat(this.history.reasonToWait()).isNull();
	}

	private CompletableFuture<Void> load() {
		CompletableFuture<Void> loaded = this.history.load();
		this.fixture.loop.runReady();
		return loaded;
	}

}
