package io.gobridge.mqtt.router.lane;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests of {@link Route} and the threads of its lanes.
 */
class RouteTests {

	// B24
	@Test
	void fourLanesKeepTheOrderOfEachTopicAndRunAtTheSameTime() {
		Route route = route("a/#", 4, new LaneSettings(new ApplicationThreads().lanes("b24"), 1_000, 1_000, 1));
		Map<String, List<Integer>> handled = new ConcurrentHashMap<>();
		AtomicInteger running = new AtomicInteger();
		AtomicInteger peak = new AtomicInteger();
		Random random = new Random(24);
		for (int i = 0; i < 100; i++) {
			for (String topic : List.of("a/1", "a/2", "a/3", "a/4", "a/5")) {
				int number = i;
				long nanos = random.nextInt(300_000);
				route.lane(topic).offer(new TestTask(1, () -> {
					peak.accumulateAndGet(running.incrementAndGet(), Math::max);
					LockSupport.parkNanos(nanos);
					handled.computeIfAbsent(topic, (key) -> new ArrayList<>()).add(number);
					running.decrementAndGet();
				}));
			}
		}
		await().until(route::isIdle);
		assertThat(handled).hasSize(5)
			.allSatisfy((topic, numbers) -> assertThat(numbers)
				.containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList()));
		assertThat(peak).hasValueBetween(2, 4);
	}

	@Test
	void oneTopicIsAlwaysOnOneLaneAndTopicsSpreadOverAll() {
		Route route = route("a/#", 4, new LaneSettings(Runnable::run, 10, 10, 1));
		Map<Lane, Long> lanes = IntStream.range(0, 1_000)
			.mapToObj((i) -> route.lane("a/" + i))
			.collect(Collectors.groupingBy((lane) -> lane, Collectors.counting()));
		assertThat(lanes).hasSize(4).allSatisfy((lane, topics) -> assertThat(topics).isBetween(150L, 350L));
		assertThat(route.lane("a/" + "x")).isSameAs(route.lane("a/x"));
	}

	@Test
	void whatIsOrderedByAVariableSharesALaneWhereverItStandsInTheTopic() {
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default");
		registry.register(MqttRouteDefinition.builder("r")
			.topic("a/{site}/{device}", "b/{*site}")
			.orderBy("{site}")
			.concurrency(8)
			.handler((delivery) -> {
			})
			.build());
		Route route = new Route(registry.routes("default").get(0), new LaneSettings(Runnable::run, 10, 10, 1),
				new InboundMemory(1));
		assertThat(IntStream.range(0, 100).mapToObj((i) -> route.lane("a/north/" + i)).distinct()).hasSize(1);
		assertThat(route.lane("b/north")).isSameAs(route.lane("a/north/1"));
		assertThat(IntStream.range(0, 100).mapToObj((i) -> route.lane("a/" + i + "/x")).distinct()).hasSize(8);
	}

	@Test
	void takesTheNumberOfLanesFromTheSettingsWhereTheDefinitionDoesNotSay() {
		Route route = route("a/#", 0, new LaneSettings(Runnable::run, 10, 10, 3));
		long lanes = IntStream.range(0, 100).mapToObj((i) -> route.lane("a/" + i)).distinct().count();
		assertThat(lanes).isEqualTo(3);
	}

	@Test
	void aThousandIdleRoutesHaveNoThread() {
		List<Route> routes = new ArrayList<>();
		Executor threads = new ApplicationThreads().lanes("thousand");
		for (int i = 0; i < 1_000; i++) {
			routes.add(route("a/" + i, 4, new LaneSettings(threads, 192, 1_000, 1)));
		}
		assertThat(laneThreads()).isEmpty();
		AtomicInteger ran = new AtomicInteger();
		routes.get(500).lane("a/500").offer(new TestTask(1, ran::incrementAndGet));
		await().untilAsserted(() -> assertThat(ran).hasValue(1));
		assertThat(laneThreads()).hasSize(1).allMatch(Thread::isDaemon);
	}

	private static List<Thread> laneThreads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith("gobridge-mqtt-thousand-lane-"))
			.toList();
	}

	@Test
	void runsLanesOnVirtualThreads() {
		Route route = route("a", 1, new LaneSettings(new ApplicationThreads().virtualLanes("v"), 10, 10, 1));
		StringBuffer name = new StringBuffer();
		route.lane("a").offer(new TestTask(1, () -> name.append(Thread.currentThread())));
		await().untilAsserted(() -> assertThat(name).contains("VirtualThread", "gobridge-mqtt-v-lane-"));
	}

	@Test
	void pausesPurgesAndStopsAllLanes() {
		Route route = route("a/#", 4, new LaneSettings(new ApplicationThreads().lanes("all"), 100, 100, 1));
		route.pauseLanes();
		AtomicInteger ran = new AtomicInteger();
		for (int i = 0; i < 40; i++) {
			int number = i;
			route.lane("a/" + i).offer(new TestTask(1, ran::incrementAndGet, () -> number < 10));
		}
		assertThat(route.purge()).isEqualTo(10);
		assertThat(route.isIdle()).isTrue();
		route.resumeLanes();
		await().untilAsserted(() -> assertThat(ran).hasValue(30));
		route.stopLanes();
		assertThat(route.lane("a/1").offer(new TestTask(1, ran::incrementAndGet))).isFalse();
	}

	private static Route route(String topic, int concurrency, LaneSettings settings) {
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default");
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder(topic).topic(topic).handler((delivery) -> {
		});
		registry.register(((concurrency > 0) ? route.concurrency(concurrency) : route).build());
		return new Route(registry.routes("default").get(0), settings, new InboundMemory(1));
	}

}
