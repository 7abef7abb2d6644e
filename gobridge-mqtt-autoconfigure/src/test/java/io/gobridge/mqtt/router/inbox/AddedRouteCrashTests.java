package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests a crash just after a topology provider has added a route, before the inbox's
 * periodic checkpoint. The next start must still keep that route's messages for it.
 */
class AddedRouteCrashTests extends InboxRouterFixture {

	private AwaitedRoutes awaited = AwaitedRoutes.NONE;

	private final List<Runnable> hanging = new ArrayList<>();

	private boolean hangs;

	@Override
	Executor inboxThread() {
		Executor stuck = this.hanging::add;
		return (task) -> (this.hangs ? stuck : this.loop).execute(task);
	}

	@Override
	public SubscriptionPlan plan() {
		return super.plan().awaiting(this.awaited);
	}

	@Test
	void routeThatWasAddedJustBeforeACrashGetsWhatAnOverlappingRouteTakes() throws IOException {
		deploy(running("audit", "site/#"));
		answer();
		work();
		crashAndStart();
		assertBothRoutesGetAMessage();
	}

	@Test
	void routeIsStillAwaitedAfterASecondCrashJustAfterTheStart() throws IOException {
		deploy(running("audit", "site/#"));
		answer();
		settle();
		publish("site/2", "other");
		crashAndStart();
		work();
		crashAndStart();
		assertBothRoutesGetAMessage();
	}

	@Test
	void routeIsStillAwaitedAfterALeaderEndedWhileItOpenedTheInbox() throws IOException {
		deploy(running("audit", "site/#"));
		answer();
		settle();
		publish("site/2", "other");
		crash();
		this.router.start(inbox(), inboxThread());
		this.router.closeInbox();
		work();
		crashAndStart();
		assertBothRoutesGetAMessage();
	}

	@Test
	void subscribingWaitsForTheInboxOnlyUntilItCountsAsHanging() {
		deploy();
		this.hangs = true;
		answer();
		settle();
		assertThat(this.router.routesStored()).isNotDone();
		pass(Duration.ofSeconds(10));
		assertThat(this.router.routesStored()).isCompleted();
		this.hangs = false;
		this.hanging.forEach(Runnable::run);
	}

	private void answer() {
		this.awaited = AwaitedRoutes.NONE;
		this.registry.provided().apply(0, Map.of("a", running("a", "site/1")), Set.of(), Set.of());
		applyRoutes();
	}

	private void crashAndStart() throws IOException {
		crash();
		this.awaited = AwaitedRoutes.ALL;
		start(running("audit", "site/#"));
	}

	private void assertBothRoutesGetAMessage() {
		publish("site/1", "1");
		answer();
		settle();
		assertThat(this.handled).containsOnlyOnce("audit:1", "a:1");
	}

}
