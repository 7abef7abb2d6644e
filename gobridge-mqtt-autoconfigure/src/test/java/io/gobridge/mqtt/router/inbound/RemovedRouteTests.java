package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.reconcile.NothingDisplaced;
import io.gobridge.mqtt.reconcile.Orphan;
import io.gobridge.mqtt.reconcile.ReconcileListener;
import io.gobridge.mqtt.reconcile.ReconcilePorts;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.router.support.RouterStatistics.Event;
import io.gobridge.mqtt.router.support.WaitingTopic;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * What becomes of the messages of a route that is removed, with the coverage that
 * reconciling publishes: held until the broker has answered the UNSUBSCRIBE, late
 * afterwards, and nothing at all where the broker had refused the filter.
 */
class RemovedRouteTests extends RouterFixture implements ReconcileListener {

	private static final ReconcileSettings SETTINGS = new ReconcileSettings(KeyPrefix.ofConfigured("default"), true,
			Duration.ofSeconds(30), 8, GRACE, Duration.ofSeconds(10), Duration.ofHours(1), false, BrokerType.AUTO);

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default");

	private final FilterReconciler reconciler = new FilterReconciler(new ReconcilePorts(SETTINGS, this.loop, this.clock,
			this.router::coverage, null, new NothingDisplaced(), this));

	private final ConnectionEpoch epoch = this.connection.epoch(1, false);

	private InboundFlow.OfEpoch start(String... declared) {
		List<Demand> demands = List.of(declared)
			.stream()
			.map((filter) -> new Demand("declared", TopicFilter.of(filter), 1, false, false, RetainHandling.DEFAULT))
			.toList();
		RoutePlanner planner = new RoutePlanner(this.router, this.loop, this::apply, Runnable::run, Runnable::run,
				demands, false);
		this.registry.attach("default", planner);
		planner.start();
		InboundFlow.OfEpoch opened = this.router.open(this.epoch);
		this.reconciler.reconcile(this.epoch);
		this.loop.runReady();
		return opened;
	}

	private CompletableFuture<Void> apply(SubscriptionPlan plan) {
		CompletableFuture<Void> applied = this.reconciler.plan(plan);
		reconcileDue();
		return applied;
	}

	private void answer(String asked, Integer code) {
		assertThat(this.connection.asked).first().isEqualTo(asked);
		this.connection.answer(code);
		this.loop.runReady();
	}

	private void remove(String route) {
		this.registry.unregister(route);
		this.loop.runReady();
	}

	@Test
	void aRemovalLeavesAWindowForTheNextRouteOfWhatIsStillWanted() {
		this.registry.register(automatic("r", "a/+"));
		InboundFlow.OfEpoch opened = start("a/#");
		answer("SUBSCRIBE a/#", 1);
		answer("SUBSCRIBE a/+", 1);
		this.loop.advance(GRACE);
		remove("r");
		answer("UNSUBSCRIBE a/+", 0);
		assertThat(this.router.snapshot().graceRemaining()).isEqualTo(GRACE);
		opened.accept(delivered("a/1", "gap", 1), 1, NONE);
		assertThat(this.router.needsAttention()).as("a route may be about to come").isFalse();
		this.registry.register(automatic("next", "a/+"));
		this.loop.runReady();
		answer("SUBSCRIBE a/+", 1);
		runLanes();
		assertThat(this.handled).containsExactly("next:gap");
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.statistics().count(Event.COVERED_RETAINED)).isZero();
	}

	@Test
	void whatIsStillWantedAndHasNoRouteAtTheEndOfThatWindowIsATrouble() {
		this.registry.register(automatic("r", "a/+"));
		InboundFlow.OfEpoch opened = start("a/#");
		answer("SUBSCRIBE a/#", 1);
		answer("SUBSCRIBE a/+", 1);
		this.loop.advance(GRACE);
		remove("r");
		answer("UNSUBSCRIBE a/+", 0);
		opened.accept(delivered("a/1", "gap", 1), 1, NONE);
		this.loop.advance(GRACE);
		assertThat(this.router.needsAttention()).isTrue();
		assertThat(this.connection.written).isEmpty();
	}

	@Test
	void aRemovalLeavesAWindowAlsoForWhatTheBrokerHadRefused() {
		this.registry.register(automatic("r", "a"));
		InboundFlow.OfEpoch opened = start();
		answer("SUBSCRIBE a", 0x87);
		this.loop.advance(GRACE);
		answer("SUBSCRIBE a", 0x87);
		remove("r");
		// Of a subscription that is none of ours.
		opened.accept(delivered("a", "gap", 1), 1, NONE);
		opened.accept(delivered("a", "nobody's", 1), 2, NONE);
		this.loop.advance(GRACE.minusMillis(1));
		assertThat(this.connection.written).isEmpty();
		this.loop.advance(Duration.ofMillis(1));
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		assertThat(this.orphans).containsExactly("a", "a");
	}

	@Test
	void whatComesForARemovedRouteBeforeTheBrokerHasAnsweredIsHandled() {
		this.registry.register(automatic("r", "a"));
		InboundFlow.OfEpoch opened = start();
		answer("SUBSCRIBE a", 1);
		remove("r");
		opened.accept(delivered("a", "under way", 1), 1, NONE);
		runLanes();
		answer("UNSUBSCRIBE a", 0);
		opened.accept(delivered("a", "late", 1), 2, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("r:under way");
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
		assertThat(this.router.statistics().count(Event.LATE)).isOne();
		assertThat(this.orphans).isEmpty();
	}

	@Test
	void whatWaitsForARemovedRouteIsSettledWhenTheBrokerHasRemovedItsFilter() {
		this.registry.register(automatic("a", "a"));
		this.registry.register(automatic("b", "b"));
		InboundFlow.OfEpoch opened = start();
		answer("SUBSCRIBE a", 1);
		answer("SUBSCRIBE b", 1);
		this.registry.pause("a");
		this.registry.pause("b");
		opened.accept(delivered("a", "1", 1), 1, NONE);
		opened.accept(delivered("b", "2", 1), 2, NONE);
		this.loop.advance(GRACE);
		remove("a");
		assertThat(this.connection.written).as("it may be registered again").isEmpty();
		answer("UNSUBSCRIBE a", 0);
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.router.statistics().count(Event.COVERED_DROPPED)).as("it was wanted when it came").isOne();
		assertThat(this.router.statistics().count(Event.LATE)).isZero();
		assertThat(this.orphans).isEmpty();
		assertThat(this.router.waiting(5)).extracting(WaitingTopic::topic).containsExactly("b");
	}

	@Test
	void whatWaitsForARemovedRouteThatTheBrokerHadRefusedIsSettledAtOnce() {
		this.registry.register(automatic("a", "a"));
		InboundFlow.OfEpoch opened = start();
		answer("SUBSCRIBE a", 0x87);
		this.registry.pause("a");
		opened.accept(delivered("a", "1", 1), 1, NONE);
		opened.accept(delivered("none", "2", 1), 2, NONE);
		remove("a");
		assertThat(this.connection.asked).isEmpty();
		assertThat(this.connection.written).as("the other waits for the end of the window").containsExactly("PUBACK 1");
		assertThat(this.orphans).containsExactly("a");
		assertThat(this.router.statistics().count(Event.UNMATCHED_DROPPED)).isOne();
		this.loop.advance(GRACE);
		assertThat(this.connection.written).containsExactly("PUBACK 1", "PUBACK 2");
	}

	@Override
	public void reconcileDue() {
		this.loop.execute(() -> this.reconciler.reconcile(this.epoch));
	}

	@Override
	public void reconnectDue() {
		throw new AssertionError("Nothing of an older installation is remembered");
	}

	@Override
	public void migrationRequired(MigrationRequired migration) {
		throw new AssertionError(migration);
	}

	@Override
	public void refused(SubscriptionStatus refused) {
		assertThat(refused.filter()).isEqualTo("a");
	}

	@Override
	public void orphanDetected(Orphan orphan) {
		throw new AssertionError(orphan);
	}

}
