package io.gobridge.mqtt.topology;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.actuate.FixedSessions;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.broker.Packets;
import io.gobridge.mqtt.broker.ScriptedBroker;
import io.gobridge.mqtt.broker.ScriptedConnection;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.MqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteSnapshot;
import io.gobridge.mqtt.session.SessionState;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.awaitility.Awaitility.await;

/**
 * Base class that starts applications against a scripted broker. A test changes the
 * result of their {@link MqttTopologyProvider} by setting {@code answer}.
 */
@ExtendWith(OutputCaptureExtension.class)
@Timeout(180)
abstract class ProviderFixture {

	final ScriptedBroker broker = ScriptedBroker.run().autoRespond();

	final List<String> handled = new CopyOnWriteArrayList<>();

	final AtomicInteger calls = new AtomicInteger();

	/**
	 * A future on which a test's providers and callbacks can block. It is completed after
	 * the test at the latest.
	 */
	final CompletableFuture<Void> gate = new CompletableFuture<>();

	volatile MqttTopologyProvider answer = routes("a");

	/** The store directory of the next application. */
	String volume = "store";

	@TempDir
	Path directory;

	private final Deque<RunningTopology> instances = new ArrayDeque<>();

	private int packetId;

	@AfterEach
	void close() {
		this.gate.complete(null);
		this.instances.forEach(RunningTopology::close);
		this.broker.close();
	}

	/**
	 * Returns a provider with one route for each id, whose topic filter is the id plus
	 * {@code /#}.
	 */
	MqttTopologyProvider routes(String... ids) {
		return (topology) -> Stream.of(ids).forEach((id) -> topology.route(id, on(id + "/#")));
	}

	Consumer<MqttRouteDefinitionBuilder> on(String filter) {
		return (route) -> route.topic(filter).handler((delivery) -> this.handled.add(delivery.topic()));
	}

	/**
	 * Returns an application without a provider bean. Its refresh interval is an hour, so
	 * no periodic refresh happens unless a test shortens it.
	 */
	TestApplication withoutProvider(Class<?>... beans) {
		return TestApplication.of(Application.class)
			.sources(beans)
			.properties("spring.application.name=panels", "gobridge.mqtt.preset=resilient",
					"gobridge.mqtt.topology.refresh-interval=1h")
			.properties(defaultSession())
			.mqtt("store.path=" + this.directory.resolve(this.volume));
	}

	String[] defaultSession() {
		return new String[] { "gobridge.mqtt.url=" + this.broker.url() };
	}

	TestApplication application(Class<?>... beans) {
		return withoutProvider(beans).bean(MqttTopologyProvider.class, (topology) -> {
			MqttTopologyProvider current = this.answer;
			this.calls.incrementAndGet();
			current.provide(topology);
		});
	}

	RunningTopology start(String... keys) {
		return start(application(), keys);
	}

	RunningTopology start(TestApplication application, String... keys) {
		this.instances.push(new RunningTopology(application.mqtt(keys).start()));
		return this.instances.peek();
	}

	ScriptedConnection connection() {
		List<ScriptedConnection> connections = this.broker.connections();
		return connections.get(connections.size() - 1);
	}

	void deliver(String topic, String payload) {
		connection().send(Packets.publish(topic).qos(1, ++this.packetId).payload(payload).build());
	}

	void assertHandles(String topic) {
		deliver(topic, "1");
		await().until(() -> this.handled.contains(topic));
	}

	static Set<Thread> threads(String prefix) {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName().startsWith(prefix))
			.collect(Collectors.toSet());
	}

	/** An application whose methods about one session take the configured one. */
	static final class RunningTopology extends RunningApplication {

		RunningTopology(RunningApplication application) {
			super(application.context());
		}

		@Override
		public SessionEngine engine() {
			return bean(SessionEngines.class).get("default");
		}

		CompletableFuture<Void> refresh() {
			return bean(MqttTopologyManager.class).refresh();
		}

		/**
		 * Refreshes the topology, and waits until the resulting routes are subscribed.
		 */
		RunningTopology settled() {
			refresh().join();
			await().until(() -> session().reconcile().handle((outcome, failure) -> failure == null).join());
			return this;
		}

		RunningTopology reach(SessionState state) {
			await().until(session()::state, state::equals);
			return this;
		}

		List<String> routes() {
			return bean(MqttRouteRegistry.class).routes().stream().map(MqttRouteSnapshot::id).sorted().toList();
		}

		void awaitRoutes(String... ids) {
			await().until(this::routes, List.of(ids)::equals);
		}

		MqttSessionParts parts() {
			return engine().parts();
		}

		JsonNode endpoint(Show values) {
			return JsonMapper.shared()
				.valueToTree(FixedSessions.endpoint(List.of(parts()), null, values).session("default"));
		}

	}

	@ImportAutoConfiguration({ ApplicationAvailabilityAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
	static class Application {

	}

	static class Alarms {

		final CompletableFuture<String> received = new CompletableFuture<>();

		@MqttRoute(id = "alarms", topic = "alarms")
		void handle(String alarm) {
			this.received.complete(alarm);
		}

	}

}
