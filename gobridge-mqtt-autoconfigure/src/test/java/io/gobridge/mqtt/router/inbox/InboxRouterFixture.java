package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttHandlerInterceptor;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.FileSystemUtils;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

/**
 * Base class for tests of a router with an inbox, whose tasks and clock the test drives.
 * Each "deployment" starts a new router with new routes on the same inbox files.
 */
public abstract class InboxRouterFixture extends RouterFixture {

	static final int WINDOW = 8;

	/**
	 * Each route's {@code formerly} setting, which lists its earlier ids. Takes effect at
	 * the next deployment.
	 */
	final Map<String, List<String>> formerly = new HashMap<>();

	/** The value of {@code inbox-min-qos} by route. */
	final Map<String, Integer> inboxMinQos = new HashMap<>();

	/** The value of {@code max-lag} for all routes. */
	public @Nullable Duration maxLag;

	public final List<MqttHandlerInterceptor> interceptors = new ArrayList<>();

	@TempDir
	Path directory;

	DefaultMqttRouteRegistry registry = newRegistry();

	private InboundFlow.@Nullable OfEpoch epoch;

	private int packetId;

	private int copies;

	@Override
	public TestRouter builder(int receiveMaximum) {
		return super.builder(receiveMaximum).durable(true).inbox(inboxSettings());
	}

	RouterSettings.Inbox inboxSettings() {
		return new RouterSettings.Inbox(true, maxSize(), false);
	}

	public long maxSize() {
		return 16 << 20;
	}

	/** Returns the executor on which the inbox does its file work. */
	Executor inboxThread() {
		return this.loop;
	}

	Path inbox() {
		return this.directory.resolve("inbox-" + this.copies);
	}

	/** Long simulations, which lose no power, would spend most of their time in syncs. */
	protected boolean skipsSyncs() {
		return false;
	}

	private Path volume() {
		return skipsSyncs() ? new PowerLossDisk(inbox()).directory() : inbox();
	}

	/**
	 * Stops the current router, starts a new one with the given routes, and lets them
	 * handle their backlog.
	 */
	public void deploy(MqttRouteDefinitionBuilder... declared) {
		start(declared);
		settle();
	}

	/**
	 * Stops the current router and starts a new one with the given routes, without
	 * running the inbox or a handler yet.
	 */
	public void start(MqttRouteDefinitionBuilder... declared) {
		stop();
		this.registry = newRegistry();
		Stream.of(declared).forEach((route) -> this.registry.declare(route.build()));
		this.router = router(AckOrder.RECEIVED, WINDOW);
		this.router.start(volume(), inboxThread());
		applyRoutes();
		this.epoch = open(1, true);
	}

	private DefaultMqttRouteRegistry newRegistry() {
		Map<String, List<String>> ids = Map.copyOf(this.formerly);
		return new DefaultMqttRouteRegistry(List.of("default"), "default", () -> {
			throw new IllegalStateException("No converters");
		}, new RouteConfiguration() {

			@Override
			public @Nullable String configure(String id, MqttRouteDefinitionBuilder builder) {
				return null;
			}

			@Override
			public List<String> formerly(String id) {
				return ids.getOrDefault(id, List.of());
			}

			@Override
			public @Nullable Integer inboxMinQos(String id, String session) {
				return InboxRouterFixture.this.inboxMinQos.get(id);
			}

			@Override
			public @Nullable Duration maxLag(String id, String session) {
				return InboxRouterFixture.this.maxLag;
			}

			@Override
			public List<MqttHandlerInterceptor> interceptors() {
				return InboxRouterFixture.this.interceptors;
			}

		});
	}

	/** Gives the registry's current routes to the router. */
	void applyRoutes() {
		List<RouteRegistration> before = List.copyOf(this.routes);
		this.routes.clear();
		this.routes.addAll(this.registry.routes("default"));
		useRoutes(this.routes, plan());
		before.forEach(this::isDrained);
		wanted();
	}

	@AfterEach
	public void stop() {
		if (this.epoch != null) {
			this.epoch = null;
			this.router.stop();
			this.loop.runReady();
			this.lanes.clear();
			this.routes.clear();
		}
	}

	/**
	 * Stops and starts the same router, as when a session restarts inside a running
	 * application.
	 */
	public void startAgain() {
		this.router.stop();
		work();
		this.router.start(volume(), inboxThread());
		applyRoutes();
		this.epoch = open(epochOf(epoch()).number() + 1, true);
	}

	/** Unregisters a route, waits for its end, and registers it again. */
	public void registerAgain(RouteRegistration route) {
		this.registry.unregister(route.id());
		applyRoutes();
		await().pollInSameThread().until(() -> {
			work();
			return isDrained(route);
		});
		this.registry.register(route.definition());
		applyRoutes();
	}

	/** Edits a route, and returns its previous version. */
	public RouteRegistration replace(MqttRouteDefinitionBuilder edited) {
		MqttRouteDefinition definition = edited.build();
		RouteRegistration previous = this.registry.find(definition.id());
		this.registry.replace(definition);
		applyRoutes();
		return previous;
	}

	/**
	 * Imitates a crash: the next deployment gets a copy of the inbox's files from before
	 * the router stops.
	 */
	public void crash() throws IOException {
		Path running = inbox();
		this.copies++;
		Files.createDirectories(inbox());
		FileSystemUtils.copyRecursively(running, inbox());
		stop();
	}

	public void publish(String topic, String... texts) {
		for (String text : texts) {
			receive(topic, text);
			work();
		}
	}

	/** Delivers a QoS 1 message, without running the inbox or a handler yet. */
	public void receive(String topic, String text) {
		this.packetId = this.packetId % 65_535 + 1;
		Objects.requireNonNull(this.epoch).accept(delivered(topic, text, 1), this.packetId, NONE);
	}

	/** Returns the router's side of the current broker connection. */
	public InboundFlow.OfEpoch epoch() {
		return Objects.requireNonNull(this.epoch);
	}

	/** Runs the inbox and the handlers, without time passing. */
	public void work() {
		do {
			runLanes();
			this.loop.runReady();
		}
		while (!this.lanes.isEmpty());
	}

	/**
	 * Runs the inbox and the handlers for one simulated second, long enough for the inbox
	 * to write a checkpoint.
	 */
	public void settle() {
		pass(Duration.ofSeconds(1));
	}

	public void pass(Duration time) {
		work();
		for (long millis = 0; millis < time.toMillis(); millis += 500) {
			this.loop.advance(Duration.ofMillis(500));
			work();
		}
	}

	public MqttRouteDefinitionBuilder running(String id, String... filters) {
		return MqttRouteDefinition.builder(id)
			.topic(filters)
			.handler((delivery) -> this.handled.add(id + ":" + new String(delivery.payload(), UTF_8)));
	}

	public MqttRouteDefinitionBuilder paused(String id, String... filters) {
		return running(id, filters).autoStartup(false);
	}

	/**
	 * Returns the subjects, such as route ids, of the session's current problems with the
	 * given reason.
	 */
	public List<String> reported(Reason reason) {
		List<String> subjects = new ArrayList<>();
		for (Degradation problem : this.degradations.current()) {
			if (problem.reason() == reason) {
				subjects.add(problem.subject());
			}
		}
		return subjects;
	}

}
