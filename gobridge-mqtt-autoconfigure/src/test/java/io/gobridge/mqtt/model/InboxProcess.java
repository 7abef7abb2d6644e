package io.gobridge.mqtt.model;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.inbound.RoutePlanner;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.lane.LaneSettings;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BareConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.TestEpochs;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/** One process of an {@link InboxRun}: a router with an inbox, on stepped threads. */
final class InboxProcess {

	static final int WINDOW = 8;

	private static final Duration GRACE = Duration.ofSeconds(30);

	final Router router;

	final SteppedLoop loop;

	final Degradations degradations;

	private final Deque<Runnable> lanes = new ArrayDeque<>();

	private final Deque<Runnable> disk = new ArrayDeque<>();

	private @Nullable DefaultMqttRouteRegistry registry;

	private @Nullable ConnectionEpoch epoch;

	private InboundFlow.@Nullable OfEpoch inbound;

	InboxProcess(SteppedClock clock, DeadLetterStore letters) {
		this.loop = new SteppedLoop(clock);
		this.degradations = new Degradations("model", clock);
		RouterSettings settings = new RouterSettings("model", true, WINDOW, Long.MAX_VALUE, AckOrder.RECEIVED,
				OnFailure.DEAD_LETTER, GRACE, new RouterSettings.Retry(0, GRACE, 1.0, GRACE), Integer.MAX_VALUE, GRACE,
				false, false, new InboundMemory(), new RouterSettings.Inbox(true, 1 << 20, false),
				RouterSettings.Outages.DEFAULT);
		RouterPorts ports = new RouterPorts((ended, spacing) -> {
		}, (topic, identifiers) -> {
		}, ReceiveObservations.NONE, letters, null, (letter) -> {
		}, this.degradations, Runnable::run, ReplyIntake.NONE, ErrorReplies.NONE, null, () -> true);
		this.router = new Router(settings, new LaneSettings(this.lanes::add, WINDOW, 4, 1), this.loop,
				new SleeplessClock(clock), ports);
	}

	/**
	 * Opens the inbox, declares the routes and connects.
	 * @param acknowledged gets packet identifiers
	 */
	void start(Path directory, Deployment deployment,
			BiFunction<DeployedHandler, MqttDelivery, @Nullable CompletionStage<?>> calls, IntConsumer acknowledged) {
		this.router.start(directory, this.disk::add);
		this.registry = new DefaultMqttRouteRegistry(List.of("model"), "model", () -> {
			throw new IllegalStateException("No route converts payloads");
		}, new FormerIds(deployment));
		for (DeployedHandler handler : deployment.handlers) {
			this.registry.declare(MqttRouteDefinition.builder(handler.id)
				.topic(handler.filter)
				.autoStartup(!handler.paused)
				.onFailure(handler.redelivers ? OnFailure.REDELIVER : OnFailure.DEAD_LETTER)
				.asyncHandler((delivery, acknowledgment) -> calls.apply(handler, delivery))
				.build());
		}
		RoutePlanner planner = new RoutePlanner(this.router, this.loop,
				(plan) -> CompletableFuture.completedFuture(null), Runnable::run, List.of(), false);
		this.registry.attach("model", planner);
		planner.start();
		this.router.coverage(
				Coverage.of(deployment.handlers.stream().map((handler) -> TopicFilter.of(handler.filter)).toList(),
						List.of(), Map.of()));
		this.loop.runReady();
		this.epoch = TestEpochs.of(1, new ConnAck(ProtocolVersion.MQTT_5, true, 65535, 2, true, null, 0, true, true,
				true, null, null, null, null, null), new BareConnection() {

					@Override
					public boolean pubAck(int packetId, int reasonCode) {
						acknowledged.accept(packetId);
						return true;
					}

				});
		this.inbound = this.router.open(this.epoch);
	}

	void receive(MqttDelivery delivery, int packetId) {
		this.inbound.accept(delivery, packetId, new int[0]);
	}

	void setPaused(DeployedHandler handler, boolean paused) {
		handler.paused = paused;
		if (paused) {
			this.registry.pause(handler.id);
		}
		else {
			this.registry.resume(handler.id);
		}
	}

	/** Runs one task of any thread, and returns whether there was one. */
	boolean runTask(Random random) {
		int first = random.nextInt(3);
		for (int thread = first; thread < first + 3; thread++) {
			boolean ran = switch (thread % 3) {
				case 0 -> this.loop.runOne();
				case 1 -> runNext(this.lanes);
				default -> runNext(this.disk);
			};
			if (ran) {
				return true;
			}
		}
		return false;
	}

	private static boolean runNext(Deque<Runnable> tasks) {
		Runnable task = tasks.poll();
		if (task != null) {
			task.run();
		}
		return task != null;
	}

	void quiesce() {
		this.router.quiesce();
		this.inbound.quiesce();
	}

	/** Disconnects, and closes the inbox. */
	void close() {
		if (this.epoch != null) {
			this.epoch.retire();
			this.inbound.retired();
		}
		this.router.stop();
		while (!this.disk.isEmpty()) {
			runNext(this.disk);
		}
		this.loop.close();
	}

	List<String> reported(Degradation.Reason reason) {
		return this.degradations.current()
			.stream()
			.filter((problem) -> problem.reason() == reason)
			.map(Degradation::subject)
			.sorted()
			.toList();
	}

	private record FormerIds(Deployment deployment) implements RouteConfiguration {

		@Override
		public @Nullable String configure(String id, MqttRouteDefinitionBuilder builder) {
			return null;
		}

		@Override
		public List<String> formerly(String id) {
			return this.deployment.handlers.stream()
				.filter((handler) -> handler.id.equals(id))
				.flatMap((handler) -> handler.formerly.stream())
				.toList();
		}

	}

	/** A start waits for unreadable bytes in no time. */
	private record SleeplessClock(SteppedClock clock) implements SessionClock {

		@Override
		public long nanoTime() {
			return this.clock.nanoTime();
		}

		@Override
		public Instant now() {
			return this.clock.now();
		}

		@Override
		public Duration realTime(Duration duration) {
			return Duration.ZERO;
		}

	}

}
