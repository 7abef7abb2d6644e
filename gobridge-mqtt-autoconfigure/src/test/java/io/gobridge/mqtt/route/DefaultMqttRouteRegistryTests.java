package io.gobridge.mqtt.route;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.plan.ConflictingDemandsException;
import io.gobridge.mqtt.plan.Demand;
import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests of {@link DefaultMqttRouteRegistry}.
 */
@ExtendWith(OutputCaptureExtension.class)
class DefaultMqttRouteRegistryTests {

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default", "second"),
			"default");

	private final Recorder listener = new Recorder();

	@Test
	void collectsUntilAListenerIsAttached() {
		CompletableFuture<Void> registered = this.registry.register(route("a").build());
		this.registry.register(route("b").session("second").build());
		this.registry.register(route("c").autoStartup(false).build());
		assertThat(registered).isNotDone();
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("a", "b", "c");
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::session)
			.containsExactly("default", "second", "default");
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::state)
			.containsExactly(RouteState.RUNNING, RouteState.RUNNING, RouteState.PAUSED);
		assertThat(this.registry.routes("second")).extracting(RouteRegistration::id).containsExactly("b");
		this.registry.attach("default", this.listener);
		assertThat(this.listener.calls).containsExactly("registered a RUNNING", "registered c PAUSED");
		assertThat(registered).isNotDone();
		this.listener.completeAll();
		assertThat(registered).isCompleted();
	}

	@Test
	void tellsTheListenerInOrderAndAnswersWhenItHasFinished() {
		this.registry.attach("default", this.listener);
		CompletableFuture<Void> registered = this.registry.register(route("a").build());
		CompletableFuture<Void> paused = this.registry.pause("a");
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::state).containsExactly(RouteState.PAUSED);
		CompletableFuture<Void> again = this.registry.pause("a");
		CompletableFuture<Void> resumed = this.registry.resume("a");
		CompletableFuture<Void> unregistered = this.registry.unregister("a");
		assertThat(this.listener.calls).containsExactly("registered a RUNNING", "paused a PAUSED", "resumed a RUNNING",
				"unregistered a STOPPED");
		assertThat(this.registry.routes()).isEmpty();
		assertThat(again).isCompleted();
		assertThat(List.of(registered, paused, resumed, unregistered)).noneMatch(CompletableFuture::isDone);
		this.listener.completeAll();
		assertThat(List.of(registered, paused, resumed, unregistered)).allMatch(CompletableFuture::isDone);
	}

	@Test
	void aFutureThatACallerCompletesDoesNotReachTheEngine() {
		this.registry.attach("default", this.listener);
		this.registry.register(route("a").build()).cancel(true);
		assertThat(this.listener.futures).singleElement().satisfies((future) -> assertThat(future).isNotDone());
	}

	@Test
	void failsTheRegistrationThatTheListenerFails() {
		CompletableFuture<Void> early = this.registry.register(route("a").build());
		this.registry.attach("default", this.listener);
		CompletableFuture<Void> late = this.registry.register(route("b").build());
		this.listener.futures.forEach((future) -> future.completeExceptionally(new IllegalStateException("refused")));
		assertThat(early).isCompletedExceptionally();
		assertThat(late).isCompletedExceptionally();
		assertThat(this.registry.routes()).hasSize(2);
	}

	@Test
	void changesBeforeAnyListenerAreInEffectAtOnce() {
		CompletableFuture<Void> registered = this.registry.register(route("a").build());
		this.registry.register(route("b").build());
		assertThat(this.registry.pause("b")).isCompleted();
		assertThat(this.registry.unregister("a")).isCompleted();
		assertThat(registered).isCompletedExceptionally();
		this.registry.attach("default", this.listener);
		assertThat(this.listener.calls).containsExactly("registered b PAUSED");
	}

	@Test
	void refusesASecondRouteOfAnId() {
		this.registry.register(route("a").description("of bean 'x'").build());
		assertThatExceptionOfType(DuplicateRouteException.class)
			.isThrownBy(() -> this.registry.register(route("a").session("second").description("of bean 'y'").build()))
			.satisfies((ex) -> {
				assertThat(ex.id()).isEqualTo("a");
				assertThat(ex.existing()).isEqualTo("'a' of bean 'x'");
				assertThat(ex.rejected()).isEqualTo("'a' of bean 'y'");
			});
		this.registry.unregister("a");
		this.registry.register(route("a").build());
		assertThat(this.registry.routes()).hasSize(1);
	}

	@Test
	void aRouteThatExcludesAnotherIsRefusedAsAWholeOnARunningSession(CapturedOutput output) {
		this.registry.attach("default", this.listener);
		this.registry.register(route("a").topic("shared/+").build());
		MqttRouteDefinition excluding = route("b").topic("shared/+").noLocal(true).description("of bean 'x'").build();
		assertThat(this.registry.register(excluding)).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(ConflictingDemandsException.class)
			.withMessageContaining("noLocal");
		assertThat(output).contains("'b' of bean 'x' is not registered", "'a' and 'b' both subscribe 'shared/+'");
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("a");
		assertThat(this.listener.calls).containsExactly("registered a RUNNING");
		// Nothing of it is left: neither its id nor the filter that excluded nobody.
		assertThat(this.registry.register(route("b").noLocal(false).build())).isNotCompletedExceptionally();
		this.registry.detach("default");
		this.registry.attach("default", new Recorder());
	}

	@Test
	void aRouteThatExcludesAnotherIsRefusedBeforeTheStart() {
		this.registry.register(route("a").topic("shared/+").build());
		MqttRouteDefinition excluding = route("b").topic("shared/+").retainAsPublished(true).build();
		assertThatExceptionOfType(ConflictingDemandsException.class).isThrownBy(() -> this.registry.register(excluding))
			.withMessageContaining("retainAsPublished");
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("a");
		this.registry.register(route("b").topic("shared/+").session("second").retainAsPublished(true).build());
		this.registry.unregister("a");
		this.registry.unregister("b");
		this.registry.register(excluding);
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("b");
	}

	@Test
	void aRetainHandlingExcludesAnotherAlsoBehindARouteThatLeavesItOpen() {
		this.registry.register(route("open").topic("shared/+").build());
		this.registry.register(route("a").topic("shared/+").retainHandling(RetainHandling.SEND).build());
		MqttRouteDefinition excluding = route("b").topic("shared/+").retainHandling(RetainHandling.DO_NOT_SEND).build();
		assertThatExceptionOfType(ConflictingDemandsException.class).isThrownBy(() -> this.registry.register(excluding))
			.withMessageContainingAll("retainHandling", "'a' and 'b'");
		this.registry.unregister("a");
		this.registry.register(excluding);
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("open", "b");
	}

	@Test
	void aRouteThatExcludesWhatTheConfigurationDeclaresIsRefused() {
		Demand declared = new Demand("gobridge.mqtt.subscriptions[0]", TopicFilter.of("t/a"), 1, false, false,
				RetainHandling.DEFAULT);
		MqttRouteDefinition excluding = route("a").noLocal(true).build();
		this.registry.configure("default", List.of(declared), false);
		assertThatExceptionOfType(ConflictingDemandsException.class).isThrownBy(() -> this.registry.register(excluding))
			.withMessageContaining("gobridge.mqtt.subscriptions[0]");
		this.registry.configure("default", List.of(), true);
		this.registry.register(excluding);
		assertThatExceptionOfType(ConflictingDemandsException.class)
			.isThrownBy(() -> this.registry.configure("default", List.of(declared), false));
	}

	@Test
	void whatTheListenerDoesNotTakeHasNeverBeenThere() {
		this.registry.attach("default", new Recorder() {

			@Override
			public CompletableFuture<Void> registered(RouteRegistration route) {
				throw new IllegalStateException("of the test");
			}

		});
		assertThatIllegalStateException().isThrownBy(() -> this.registry.register(route("a").build()));
		assertThat(this.registry.routes()).isEmpty();
	}

	@Test
	void refusesAnUnknownSession() {
		assertThatExceptionOfType(UnknownSessionException.class)
			.isThrownBy(() -> this.registry.register(route("a").session("third").build()))
			.satisfies((ex) -> {
				assertThat(ex.route()).isEqualTo("'a'");
				assertThat(ex.session()).isEqualTo("third");
				assertThat(ex.known()).containsExactly("default", "second");
			});
		assertThatIllegalArgumentException().isThrownBy(() -> this.registry.attach("third", this.listener));
	}

	@Test
	void refusesAnUnknownId() {
		assertThatExceptionOfType(UnknownRouteException.class).isThrownBy(() -> this.registry.pause("a"))
			.satisfies((ex) -> assertThat(ex.id()).isEqualTo("a"));
		assertThatExceptionOfType(UnknownRouteException.class).isThrownBy(() -> this.registry.resume("a"));
		assertThatExceptionOfType(UnknownRouteException.class).isThrownBy(() -> this.registry.unregister("a"));
	}

	@Test
	void hasOneListenerPerSessionUntilItIsDetached() {
		this.registry.attach("default", this.listener);
		assertThatIllegalStateException().isThrownBy(() -> this.registry.attach("default", this.listener));
		this.registry.register(route("a").build());
		this.registry.detach("default");
		this.registry.pause("a");
		this.registry.attach("default", this.listener);
		assertThat(this.listener.calls).containsExactly("registered a RUNNING", "registered a PAUSED");
	}

	@Test
	void aRegistrationCountsInItsSnapshot() {
		this.registry
			.register(MqttRouteDefinition.builder("r").topic("s/{site}/t", "u/#").group("g").handler((delivery) -> {
			}).build());
		RouteRegistration route = this.registry.routes("default").get(0);
		route.countHandled();
		route.countHandled();
		route.countFailed();
		route.countDeadLettered();
		assertThat(this.registry.routes())
			.containsExactly(new MqttRouteSnapshot("r", "default", List.of("s/{site}/t", "u/#"),
					List.of("$share/g/s/+/t", "$share/g/u/#"), RouteState.RUNNING, 2, 1, 1, 0, 0, 0));
	}

	private static MqttRouteDefinitionBuilder route(String id) {
		return MqttRouteDefinition.builder(id).topic("t/" + id).handler((delivery) -> {
		});
	}

	private static class Recorder implements RouteRegistryListener {

		private final List<String> calls = new ArrayList<>();

		private final List<CompletableFuture<Void>> futures = new ArrayList<>();

		private void completeAll() {
			this.futures.forEach((future) -> future.complete(null));
		}

		private CompletableFuture<Void> record(String call, RouteRegistration route) {
			this.calls.add(call + " " + route.id() + " " + route.state());
			CompletableFuture<Void> future = new CompletableFuture<>();
			this.futures.add(future);
			return future;
		}

		@Override
		public CompletableFuture<Void> registered(RouteRegistration route) {
			return record("registered", route);
		}

		@Override
		public CompletableFuture<Void> unregistered(RouteRegistration route) {
			return record("unregistered", route);
		}

		@Override
		public CompletableFuture<Void> exchanged(RouteExchange exchange) {
			return record("exchanged", exchange.added().get(0));
		}

		@Override
		public CompletableFuture<Void> paused(RouteRegistration route) {
			return record("paused", route);
		}

		@Override
		public CompletableFuture<Void> resumed(RouteRegistration route) {
			return record("resumed", route);
		}

	}

}
