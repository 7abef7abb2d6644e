package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import org.junit.jupiter.api.Test;

import static io.gobridge.mqtt.reconcile.ReconcileFixture.GRACE;
import static io.gobridge.mqtt.reconcile.ReconcileFixture.plan;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests reconciling the subscriptions with a broker that closes the connection at every
 * SUBSCRIBE or UNSUBSCRIBE with a "fatal" topic filter.
 */
class SuspectFiltersTests {

	private ScriptedLedger ledger = ScriptedLedger.of("a");

	private ReconcileFixture fixture = new ReconcileFixture(this.ledger, UnknownHistory.FAIL);

	private final List<String> answered = new ArrayList<>();

	@Test
	void correctedFilterIsSubscribedAtOnceAndTheFatalOneIsForgotten() {
		start("a", "fatal");
		serve(Duration.ofSeconds(3));
		this.fixture.reconciler.plan(plan("a", "good"));
		serve(Duration.ofSeconds(1));
		assertThat(serve(GRACE.dividedBy(2))).isZero();
		assertThat(this.fixture.states()).containsOnly(SubscriptionState.ACTIVE);
		assertThat(serve(GRACE.multipliedBy(5))).isOne();
		assertThat(this.ledger.filters()).containsExactly("a", "good");
		assertThat(this.fixture.reconciler.snapshot().state()).isEqualTo(ReconcileState.CONVERGED);
	}

	@Test
	void inheritedFatalFiltersAreForgottenAndTheirNeighbourIsUnsubscribed() {
		this.ledger = ScriptedLedger.of("a", "fatal/1", "fatal/2", "neighbour");
		this.fixture = new ReconcileFixture(this.ledger, UnknownHistory.FAIL);
		start("a");
		assertThat(serve(GRACE.multipliedBy(10))).isEqualTo(4);
		assertThat(this.ledger.filters()).containsExactly("a");
		assertThat(this.answered).contains("UNSUBSCRIBE neighbour");
		assertThat(this.fixture.coverage().displacedBy("fatal/1", new int[0])).isEqualTo("fatal/1");
	}

	@Test
	void fatalSharedFilterStaysInTheLedgerAndIsReported() {
		start("a", "$share/g/fatal");
		this.fixture.reconciler.plan(plan("a"));
		assertThat(serve(GRACE.multipliedBy(10))).isEqualTo(3);
		assertThat(this.ledger.filters()).contains("$share/g/fatal");
		assertThat(this.fixture.reconciler.snapshot().problems()).singleElement().asString().contains("$share/g/fatal");
	}

	@Test
	void connectionsThatEndForAnotherCauseMakeNoFilterForgotten() {
		start("a");
		this.fixture.answerAll();
		this.fixture.change(plan());
		for (int i = 0; i < 20; i++) {
			this.fixture.loop.advance(GRACE.dividedBy(2));
			this.fixture.takeSent();
			this.fixture.reconnect(true);
		}
		assertThat(this.ledger.filters()).containsExactly("a");
		serve(GRACE.multipliedBy(3));
		assertThat(this.answered).containsExactly("UNSUBSCRIBE a");
		assertThat(this.ledger.filters()).isEmpty();
	}

	private void start(String... filters) {
		RecordedHistory history = Objects.requireNonNull(this.fixture.history);
		history.load();
		this.fixture.loop.runReady();
		this.fixture.epoch = this.fixture.connection.epoch(1, true);
		assertThat(history.objection(this.fixture.epoch.connAck())).isNull();
		this.fixture.start(plan(filters));
	}

	/**
	 * Answers packets as the broker and reconnects as the session for the given time.
	 * Returns how often the broker closed the connection.
	 */
	private int serve(Duration time) {
		int cuts = 0;
		List<String> sent = this.fixture.connection.sent;
		for (int second = 0; second < time.toSeconds(); second++) {
			while (!sent.isEmpty() && !sent.get(0).contains("fatal")) {
				this.answered.add(sent.remove(0));
				this.fixture.connection.answerAsAsked();
				this.fixture.loop.runReady();
			}
			boolean cut = !this.fixture.takeSent().isEmpty();
			if (cut || this.fixture.reconnects > 0) {
				cuts += cut ? 1 : 0;
				this.fixture.reconnects = 0;
				this.fixture.reconnect(true);
			}
			this.fixture.loop.advance(Duration.ofSeconds(1));
		}
		return cuts;
	}

}
