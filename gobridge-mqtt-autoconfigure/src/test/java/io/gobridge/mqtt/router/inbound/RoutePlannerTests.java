package io.gobridge.mqtt.router.inbound;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.session.ConnectionClosedException;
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
	}, this.completions::add, List.of(), false);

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
	void whatIsRegisteredBeforeTheStartFailsWhenTheSessionStopsFirst() {
		CompletableFuture<Void> registered = this.registry.register(automatic("r", "a/+"));
		this.registry.attach("default", this.planner);
		this.planner.start();
		this.planner.stopped();
		this.completions.forEach(Runnable::run);
		assertThatThrownBy(registered::join).hasCauseInstanceOf(ConnectionClosedException.class);
	}

}
