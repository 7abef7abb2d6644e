package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.route.method.Settled;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.topic.TopicFilter;
import org.junit.jupiter.api.Test;

import org.springframework.core.convert.support.DefaultConversionService;

import static io.gobridge.mqtt.route.RouteChangesTests.route;
import static io.gobridge.mqtt.route.RouteChangesTests.routes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests how the route registry applies {@code replace}, and an answer of the topology
 * providers, which lists all routes that they want.
 */
class RouteReplacementTests {

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default",
			() -> new HandlerMethodSettings(DefaultConversionService.getSharedInstance(), List.of(), null, List.of(),
					null, null));

	private final List<String> calls = new ArrayList<>();

	@Test
	void everyKindOfHandlerIsSwappedWithinItsRegistration() throws Exception {
		List<Function<Site, MqttRouteDefinitionBuilder>> kinds = List.of(
				(site) -> route("a").handler((delivery) -> site.on("")),
				(site) -> route("a").handler((delivery, acknowledgment) -> site.on("")),
				(site) -> route("a").asyncHandler(
						(delivery, acknowledgment) -> CompletableFuture.runAsync(() -> site.on(""), Runnable::run)),
				(site) -> route("a").handler(String.class, (text, context) -> site.on(text)),
				(site) -> route("a").batchHandler(String.class, (texts, contexts) -> site.on("")),
				(site) -> route("a").handler(site, "on"));
		for (Function<Site, MqttRouteDefinitionBuilder> kind : kinds) {
			answer(kind.apply(new Site("old", this.calls)));
			RouteRegistration running = this.registry.find("a");
			MqttRouteHandler handler = running.definition().handler();
			answer(kind.apply(new Site("new", this.calls)));
			handler.handle(RouterFixture.delivered("sites/1", "x", 1), Settled.INSTANCE);
			assertThat(this.registry.find("a")).isSameAs(running);
		}
		assertThat(this.calls).hasSameSizeAs(kinds).containsOnly("new");
	}

	@Test
	void replacementLeavesTheApplicationsDefinitionAsItIs() {
		MqttRouteDefinition first = route("a").build();
		MqttFailureHandler dropping = (failure) -> MqttFailureDecision.DROP;
		this.registry.register(first);
		this.registry.replace(route("a").failureHandler(dropping).build());
		assertThat(this.registry.find("a").failureHandler()).isSameAs(dropping);
		assertThat(first.failureHandler()).isNull();
	}

	@Test
	void editKeepsCountsPauseAndPosition() {
		answer(route("a"), route("b"));
		this.registry.find("a").countHandled();
		this.registry.pause("a");
		List<MqttRouteSnapshot> before = this.registry.routes();
		answer(route("a").concurrency(4), route("b"));
		assertThat(this.registry.routes()).isEqualTo(before);
		assertThat(this.registry.find("a").definition().concurrency()).isEqualTo(4);
	}

	@Test
	void editOfAutoStartupPausesAndResumes() {
		answer(route("a"));
		answer(route("a").autoStartup(false));
		assertThat(this.registry.find("a").state()).isEqualTo(RouteState.PAUSED);
		answer(route("a"));
		assertThat(this.registry.find("a").state()).isEqualTo(RouteState.RUNNING);
	}

	@Test
	void routesOfOneFilterChangeItsOptionsTogetherButNotAlone() {
		answer(route("a"), route("b"));
		assertThat(answer(route("a").noLocal(true), route("b").qos(2)).refused()).containsOnlyKeys("a");
		assertThat(this.registry.find("a").definition().noLocal()).isFalse();
		assertThat(this.registry.find("b").definition().qos()).isEqualTo(2);
		assertThat(answer(route("a").noLocal(true), route("b").noLocal(true)).refused()).isEmpty();
	}

	@Test
	void providersNeitherTakeNorRemoveOtherRoutes() {
		this.registry.declare(route("annotated").build());
		this.registry.register(route("registered").build());
		assertThat(answer(route("annotated"), route("own")).refused()).containsOnlyKeys("annotated");
		answer();
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("annotated", "registered");
	}

	@Test
	void registryRefusesToChangeAProvidedRoute() {
		answer(route("a"));
		assertThatExceptionOfType(InvalidRouteException.class).isThrownBy(() -> this.registry.unregister("a"));
		assertThatExceptionOfType(InvalidRouteException.class)
			.isThrownBy(() -> this.registry.replace(route("a").build()))
			.withMessageContaining("MqttTopologyProvider");
	}

	@Test
	void replaceRefusesAnUnknownRoute() {
		assertThatExceptionOfType(UnknownRouteException.class)
			.isThrownBy(() -> this.registry.replace(route("a").build()));
	}

	@Test
	void answerThatBeganBeforeTheLeadRemovesNothing() {
		ProvidedRoutes provided = this.registry.provided();
		provided.expect(() -> this.calls.add("ask"));
		answer(route("a"));
		long mark = provided.mark();
		provided.beginLead("default");
		assertThat(provided.apply(mark, routes(route("b")), Set.of(), Set.of()).outdated()).isTrue();
		assertThat(this.calls).containsExactly("ask");
		assertThat(this.registry.routes()).extracting(MqttRouteSnapshot::id).containsExactly("a", "b");
		assertThat(provided.awaitedBy("default")).isEqualTo(AwaitedRoutes.ALL);
		answer(route("b"));
		assertThat(provided.awaitedBy("default")).isEqualTo(AwaitedRoutes.NONE);
	}

	@Test
	void droppedTopicsDoNotPileUp() {
		for (int i = 0; i < 100; i++) {
			answer(on("topic/" + i));
		}
		assertThat(this.registry.find("a").backlogFilters()).hasSize(10);
		assertThat(this.registry.routes().get(0).filters()).containsExactly("topic/99");
	}

	@Test
	void editIsAcceptedAlthoughItCannotReadItsDroppedTopic() {
		answer(on("old"));
		assertThat(answer(on("new/{site}").orderBy("{site}")).refused()).isEmpty();
		assertThat(this.registry.find("a").backlogFilters()).containsExactly(TopicFilter.of("new/+"));
	}

	private static MqttRouteDefinitionBuilder on(String topic) {
		return MqttRouteDefinition.builder("a").topic(topic).handler((delivery) -> {
		});
	}

	private ProvidedRoutes.Outcome answer(MqttRouteDefinitionBuilder... entries) {
		return this.registry.provided().apply(this.registry.provided().mark(), routes(entries), Set.of(), Set.of());
	}

	record Site(String name, List<String> calls) {

		void on(String text) {
			this.calls.add(this.name);
		}

	}

}
