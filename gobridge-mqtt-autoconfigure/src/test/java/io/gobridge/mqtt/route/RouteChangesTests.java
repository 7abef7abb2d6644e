package io.gobridge.mqtt.route;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.topic.RetainHandling;
import org.junit.jupiter.api.Test;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.util.unit.DataSize;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests for {@link RouteChanges}. */
class RouteChangesTests {

	/** An edit through each method of the builder, by the method's name. */
	private static final Map<String, UnaryOperator<MqttRouteDefinitionBuilder>> EDITS = new TreeMap<>();

	static {
		EDITS.put("topic", (route) -> route.topic("other/{site}"));
		EDITS.put("description", (route) -> route.description("of site 1"));
		EDITS.put("session", (route) -> route.session("cloud"));
		EDITS.put("qos", (route) -> route.qos(2));
		EDITS.put("group", (route) -> route.group("workers"));
		EDITS.put("noLocal", (route) -> route.noLocal(true));
		EDITS.put("retainAsPublished", (route) -> route.retainAsPublished(true));
		EDITS.put("retainHandling", (route) -> route.retainHandling(RetainHandling.SEND));
		EDITS.put("concurrency", (route) -> route.concurrency(2));
		EDITS.put("orderBy", (route) -> route.orderBy("{site}"));
		EDITS.put("contentType", (route) -> route.contentType("text/plain"));
		EDITS.put("contentEncoding", (route) -> route.contentEncoding("gzip"));
		EDITS.put("maxInflatedSize", (route) -> route.maxInflatedSize(DataSize.ofKilobytes(1)));
		EDITS.put("awaitCompletion", (route) -> route.awaitCompletion(true));
		EDITS.put("ackMode", (route) -> route.ackMode(AckMode.MANUAL));
		EDITS.put("onFailure", (route) -> route.onFailure(OnFailure.DROP));
		EDITS.put("onOutage", (route) -> route.onOutage(OnOutage.WAIT));
		EDITS.put("deduplicateBy", (route) -> route.deduplicateBy("payload"));
		EDITS.put("transactionSize", (route) -> route.transactionSize(5));
		EDITS.put("retry", (route) -> route.retry(MqttRetry.DEFAULT.withMaxRetries(1)));
		EDITS.put("autoStartup", (route) -> route.autoStartup(false));
		EDITS.put("batch", (route) -> route.batch(MqttBatch.DEFAULT));
		EDITS.put("batchSize", (route) -> route.batchSize(3));
		EDITS.put("batchTimeout", (route) -> route.batchTimeout(Duration.ofSeconds(3)));
		EDITS.put("handler", (route) -> route.handler(new ParameterizedTypeReference<List<Integer>>() {
		}, (numbers, context) -> route.toString()));
		EDITS.put("batchHandler", (route) -> route.batchHandler(String.class, (texts, contexts) -> route.toString()));
		EDITS.put("asyncHandler",
				(route) -> route.asyncHandler((delivery, acknowledgment) -> CompletableFuture.completedFuture(route)));
	}

	@Test
	void routesAreSortedIntoAddedEditedUnchangedAndRemoved() {
		assertThat(RouteChanges.between(routes(route("same"), route("edited"), route("gone")),
				routes(route("new"), route("edited").qos(0), route("same")), Set.of()))
			.isEqualTo(new RouteChanges(List.of("new"), List.of("edited"), List.of("same"), List.of("gone")));
	}

	@Test
	void invalidEntryDoesNotRemoveItsRoute() {
		assertThat(RouteChanges.between(routes(route("a")), routes(), Set.of("a")).removed()).isEmpty();
	}

	@Test
	void eachSettingIsAnEditOnceAndUnchangedWhenRepeated() {
		EDITS.forEach((name, edit) -> {
			assertThat(compare(route("a"), edit.apply(route("a"))).edited()).as(name).containsExactly("a");
			assertThat(compare(edit.apply(route("a")), edit.apply(route("a"))).unchanged()).as(name)
				.containsExactly("a");
		});
	}

	@Test
	void noSettingOfTheBuilderIsLeftOutOfTheComparison() {
		assertThat(Stream.of(MqttRouteDefinitionBuilder.class.getDeclaredMethods())
			.filter((method) -> Modifier.isPublic(method.getModifiers()))
			.map(Method::getName)
			.filter((name) -> !EDITS.containsKey(name))).containsOnly("build", "failureHandler");
	}

	@Test
	void anotherPayloadTypeIsAnEdit() {
		assertThat(compare(route("a"), route("a").handler(Integer.class, (number, context) -> {
		})).edited()).containsExactly("a");
	}

	@Test
	void anotherFailureHandlerOrHandlerObjectIsNoEdit() {
		assertThat(compare(route("a").handler(new StringBuilder(), "reverse"),
				route("a").handler(new StringBuilder(), "reverse")
					.failureHandler((failure) -> MqttFailureDecision.DROP))
			.unchanged()).containsExactly("a");
	}

	private static RouteChanges compare(MqttRouteDefinitionBuilder running, MqttRouteDefinitionBuilder entry) {
		return RouteChanges.between(routes(running), routes(entry), Set.of());
	}

	static Map<String, MqttRouteDefinitionBuilder> routes(MqttRouteDefinitionBuilder... routes) {
		Map<String, MqttRouteDefinitionBuilder> byId = new LinkedHashMap<>();
		Stream.of(routes).forEach((route) -> byId.put(route.id, route));
		return byId;
	}

	static MqttRouteDefinitionBuilder route(String id) {
		return MqttRouteDefinition.builder(id)
			.topic("sites/{site}")
			.handler(String.class, (text, context) -> id.length());
	}

}
