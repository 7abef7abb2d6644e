package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.Reconciler.Outcome;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * A reconciler on a stepped loop. A run that it asks for begins at once where a
 * connection is open, as with a session.
 */
final class ReconcileFixture implements ReconcileListener {

	private static final int[] NONE = {};

	static final Duration GRACE = Duration.ofSeconds(20);

	/** How a durable session asks. */
	static final ReconcileSettings SETTINGS = new ReconcileSettings(KeyPrefix.ofConfigured("test"), true,
			Duration.ofSeconds(30), 8, GRACE, Duration.ofSeconds(10), Duration.ofHours(1), false, BrokerType.AUTO);

	final SteppedClock clock = new SteppedClock();

	final SteppedLoop loop = new SteppedLoop(this.clock);

	final List<Coverage> coverages = new ArrayList<>();

	final List<SubscriptionStatus> refused = new ArrayList<>();

	final List<Orphan> detected = new ArrayList<>();

	final OrphanRemovals orphans;

	final FilterReconciler reconciler;

	static final LedgerIdentity IDENTITY = LedgerIdentity.of("mqtt://localhost", "test");

	final @Nullable RecordedHistory history;

	final Displaced displaced = new Displaced();

	final List<MigrationRequired> migrations = new ArrayList<>();

	/** How often the reconciler asked for a new connection. */
	int reconnects;

	final SubscribingConnection connection = new SubscribingConnection();

	/** How often the reconciler asked for a run. */
	int asked;

	CompletableFuture<Void> routesStored = CompletableFuture.completedFuture(null);

	ConnectionEpoch epoch;

	CompletableFuture<Outcome> outcome = new CompletableFuture<>();

	ReconcileFixture(boolean durable) {
		this(durable, Duration.ofHours(1));
	}

	/** A durable session that remembers. */
	ReconcileFixture(SubscriptionLedger ledger, UnknownHistory unknownHistory, String... baseline) {
		this(SETTINGS, ledger, unknownHistory, baseline);
	}

	ReconcileFixture(ReconcileSettings settings, SubscriptionLedger ledger, UnknownHistory unknownHistory,
			String... baseline) {
		this.history = new RecordedHistory(settings, ledger, IDENTITY, null,
				Arrays.stream(baseline).map(TopicFilter::of).toList(), unknownHistory, this.loop);
		this.reconciler = new FilterReconciler(new ReconcilePorts(settings, this.loop, this.clock, this.coverages::add,
				this.history, this.displaced, this));
		this.orphans = this.reconciler.orphans();
		this.epoch = this.connection.epoch(1, false);
	}

	ReconcileFixture(boolean durable, Duration recheck) {
		this.history = null;
		ReconcileSettings settings = new ReconcileSettings(KeyPrefix.ofConfigured("test"), durable,
				Duration.ofSeconds(30), 8, GRACE, Duration.ofSeconds(10), recheck, false, BrokerType.AUTO);
		this.reconciler = new FilterReconciler(
				new ReconcilePorts(settings, this.loop, this.clock, this.coverages::add, null, this.displaced, this));
		this.orphans = this.reconciler.orphans();
		this.epoch = this.connection.epoch(1, false);
	}

	static SubscriptionPlan plan(String... filters) {
		return planAt(1, filters);
	}

	static SubscriptionPlan planAt(int qos, String... filters) {
		return SubscriptionPlan.of(Arrays.stream(filters)
			.map((filter) -> new Demand("route " + filter, TopicFilter.of(filter), qos, false, false,
					RetainHandling.DEFAULT))
			.toList());
	}

	/** Opens the first connection with a plan. */
	ReconcileFixture start(SubscriptionPlan plan) {
		this.reconciler.plan(plan);
		reconcile();
		return this;
	}

	/** Ends the connection and opens another. */
	void reconnect(boolean sessionPresent) {
		disconnect();
		this.epoch = this.connection.epoch(this.epoch.number() + 1, sessionPresent);
		reconcile();
	}

	void disconnect() {
		this.epoch.retire();
		this.connection.cut();
		this.loop.runReady();
	}

	CompletableFuture<Outcome> change(SubscriptionPlan plan) {
		this.reconciler.plan(plan);
		return reconcile();
	}

	CompletableFuture<Outcome> reconcile() {
		this.outcome = this.reconciler.reconcile(this.epoch);
		this.loop.runReady();
		return this.outcome;
	}

	void answer(Integer... codes) {
		this.connection.answer(codes);
		this.loop.runReady();
	}

	/** Answers everything with the QoS that was asked for, or with success. */
	void answerAll() {
		while (!this.connection.answers.isEmpty()) {
			this.connection.answerAsAsked();
			this.loop.runReady();
		}
	}

	List<String> takeSent() {
		List<String> sent = List.copyOf(this.connection.sent);
		this.connection.sent.clear();
		return sent;
	}

	List<String> removing() {
		return this.reconciler.snapshot().removing().stream().map(ReconcileSnapshot.Removal::filter).toList();
	}

	List<SubscriptionState> states() {
		return this.reconciler.snapshot().subscriptions().stream().map(SubscriptionStatus::state).toList();
	}

	Coverage coverage() {
		return this.coverages.get(this.coverages.size() - 1);
	}

	void orphan(String topic, int... identifiers) {
		this.orphans.orphaned(topic, identifiers);
		this.loop.runReady();
	}

	/**
	 * Messages that the test says are in hand. As with the router, they are those of
	 * removed filters as far as the coverage says so.
	 */
	final class Displaced implements DisplacedMessages {

		final List<String> topics = new ArrayList<>();

		boolean kept = true;

		boolean taken = true;

		InboundActivity.Load load = InboundActivity.Load.IDLE;

		long packets;

		boolean burst;

		int inFlight;

		long settled;

		/** Run when the topics have been read. */
		Runnable afterwards = () -> {
		};

		@Override
		public List<String> topics() {
			List<String> read = this.topics.stream()
				.filter((topic) -> coverage().displacedBy(topic, NONE) != null)
				.toList();
			this.afterwards.run();
			return read;
		}

		@Override
		public long settled() {
			return this.settled;
		}

		@Override
		public boolean areKept() {
			return this.kept;
		}

		@Override
		public boolean areTaken() {
			return this.taken;
		}

		@Override
		public InboundActivity activity() {
			return new InboundActivity(this.load, this.packets, this.burst, this.inFlight, 20);
		}

	}

	@Override
	public CompletableFuture<Void> routesStored() {
		return this.routesStored;
	}

	@Override
	public void reconnectDue() {
		this.reconnects++;
	}

	@Override
	public void migrationRequired(MigrationRequired migration) {
		this.migrations.add(migration);
	}

	@Override
	public void reconcileDue() {
		this.asked++;
		this.loop.execute(() -> this.outcome = this.reconciler.reconcile(this.epoch));
	}

	@Override
	public void refused(SubscriptionStatus status) {
		this.refused.add(status);
	}

	@Override
	public void orphanDetected(Orphan orphan) {
		this.detected.add(orphan);
	}

}
