package io.gobridge.mqtt.router.inbound;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.session.ConnectionClosedException;
import io.gobridge.mqtt.session.InboundFlow;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Tests of {@link RoutePlanner}.
 */
class RoutePlannerTests extends RouterFixture {

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default");

	private final List<SubscriptionPlan> plans = new ArrayList<>();

	/** What threads of the application's would do. */
	private final Deque<Runnable> completions = new ArrayDeque<>();

	private final CompletableFuture<Void> answer = new CompletableFuture<>();

	private final RoutePlanner planner = new RoutePlanner(this.router, this.loop, (plan) -> {
		this.plans.add(plan);
		return this.answer;
	}, this.completions::add, Runnable::run, List.of(), false);

	@Test
	void whatIsRegisteredBeforeTheStartIsDoneWhenTheBrokerHasAnswered() {
		CompletableFuture<Void> registered = this.registry.register(automatic("r", "a/+"));
		this.registry.attach("default", this.planner);
		this.planner.start();
		this.loop.runReady();
		assertThat(this.plans).hasSize(1);
		assertThat(registered).isNotDone();
		this.answer.complete(null);
		this.loop.runReady();
		assertThat(registered).as("not by the thread of the session").isNotDone();
		this.completions.forEach(Runnable::run);
		assertThat(registered).isCompleted();
	}

	@Test
	void topicThatMovesBetweenProvidedRoutesNeverReachesBoth() {
		provide(Map.of("deleted", "a", "edited", "b"));
		this.registry.attach("default", this.planner);
		this.planner.start();
		InboundFlow.OfEpoch epoch = open(1, false);
		provide(Map.of("edited", "c", "first", "a", "second", "b"));
		this.loop.runReady();
		epoch.accept(delivered("a", "", 1), 1, NONE);
		epoch.accept(delivered("b", "", 1), 2, NONE);
		runLanes();
		assertThat(this.handled).containsExactly("first", "second");
		assertThat(this.plans).hasSize(2).allMatch((plan) -> plan.get("a") != null && plan.get("b") != null);
	}

	@Test
	void filterThatIsDroppedDuringAFailoverKeepsItsPostponedMessages() {
		provide(Map.of("edited", "a"));
		this.registry.attach("default", this.planner);
		this.planner.start();
		this.answer.complete(null);
		this.router.dispatcher().suspend();
		open(1, false).accept(delivered("a", "", 1), 1, NONE);
		provide(Map.of("edited", "b"));
		this.loop.runReady();
		this.router.dispatcher().releasePostponed();
		assertThat(dispatches().stream().mapToInt(RouteDispatch::queued).sum()).isOne();
	}

	@Test
	void providedRoutesNeedNoThreadOfTheApplication() {
		provide(Map.of("edited", "a"));
		this.registry.attach("default", this.planner);
		this.planner.start();
		this.answer.complete(null);
		provide(Map.of("edited", "b"));
		this.loop.runReady();
		assertThat(this.plans).hasSize(2);
		assertThat(this.completions).isEmpty();
	}

	private void provide(Map<String, String> topics) {
		Map<String, MqttRouteDefinitionBuilder> entries = new HashMap<>();
		topics.forEach((id, topic) -> entries.put(id,
				MqttRouteDefinition.builder(id).topic(topic).handler((delivery) -> this.handled.add(id))));
		this.registry.provided().apply(0, entries, Set.of(), Set.of());
	}

	@Test
	void whatIsRegisteredBeforeTheStartFailsWhenTheSessionStopsFirst() {
		CompletableFuture<Void> registered = this.registry.register(automatic("r", "a/+"));
		this.registry.attach("default", this.planner);
		this.planner.start();
		this.planner.stopped();
		this.completions.forEach(Runnable::run);
		assertThatThrownBy(registered::join).hasCauseInstanceOf(ConnectionClosedException.class);
	}

}
