package io.gobridge.mqtt.model;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.ReplayNotes;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteConfiguration;
import io.gobridge.mqtt.router.inbound.RoutePlanner;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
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

import org.springframework.test.util.ReflectionTestUtils;

/**
 * One simulated process of a model test: the real router with its inbox, on threads whose
 * tasks the test runs one at a time. A lane is a queue in which a route handles its
 * messages in order.
 */
final class InboxProcess {

	static final int WINDOW = 8;

	private static final Duration GRACE = Duration.ofSeconds(30);

	private static final RouterSettings.Retry LATER = new RouterSettings.Retry(2, Duration.ofSeconds(1), 2,
			Duration.ofSeconds(2));

	final Router router;

	final SteppedLoop loop;

	final Degradations degradations;

	private final Deque<Runnable> lanes = new ArrayDeque<>();

	/**
	 * Runs the lanes under the {@code resilient} preset, where they need real threads
	 * because they wait for retries and for the end of outages.
	 */
	private final SteppedThreads threads;

	/** The deadlines of the tasks that are waiting in {@link #threads}. */
	private final Queue<Long> wakeUps = new PriorityQueue<>();

	private final SteppedClock clock;

	private final boolean preset;

	private final Losses losses = Losses.unobserved();

	private final Deque<Runnable> disk = new ArrayDeque<>();

	/** Session Present of the connection. */
	boolean sessionPresent = true;

	private @Nullable DefaultMqttRouteRegistry registry;

	private @Nullable ConnectionEpoch epoch;

	private InboundFlow.@Nullable OfEpoch inbound;

	InboxProcess(SteppedClock clock, DeadLetterStore letters, InboxSetup setup, @Nullable RetryStore retries) {
		this(clock, letters, setup, WINDOW, Duration.ofMillis(500), RouterSettings.Outages.DEFAULT, retries);
	}

	InboxProcess(SteppedClock clock, DeadLetterStore letters, InboxSetup setup, int window, Duration firstPause,
			RouterSettings.Outages outages) {
		this(clock, letters, setup, window, firstPause, outages, null);
	}

	private InboxProcess(SteppedClock clock, DeadLetterStore letters, InboxSetup setup, int window, Duration firstPause,
			RouterSettings.Outages outages, @Nullable RetryStore retries) {
		this.clock = clock;
		this.preset = setup.preset();
		this.threads = new SteppedThreads(clock);
		this.loop = new SteppedLoop(clock);
		this.degradations = new Degradations("model", clock);
		RouterSettings.Retry retry = new RouterSettings.Retry(setup.maxRetries(), firstPause, 2.0, GRACE,
				List.of(HandlerFaults.NotRetryableException.class), List.of());
		RouterSettings.Inbox inbox = this.preset
				? new RouterSettings.Inbox(true, 1 << 20, false, 0, true, false, null, 64L << 20, null)
				: new RouterSettings.Inbox(true, 1 << 20, false);
		this.router = new TestRouter().session("model")
			.loop(this.loop)
			.clock(new SleeplessClock(clock, this))
			.lanes(this.preset ? this.threads : this.lanes::add, window)
			.receiveMaximum(window)
			.onFailure(OnFailure.DEAD_LETTER)
			.grace(GRACE)
			.stuckAfter(GRACE)
			.retry(retry)
			.memory(setup.newMemory())
			.inbox(inbox)
			.retention(setup.retention())
			.outages(outages)
			.deadLetters(letters)
			.retryLater((retries != null) ? new RetryLater(retries, LATER, 1000) : null)
			.degradations(this.degradations)
			.losses(this.losses)
			.build();
	}

	/**
	 * Opens the inbox, declares the routes and connects.
	 * @param acknowledged is called with the packet identifier of each PUBACK
	 */
	void start(Path directory, Deployment deployment, HandlerCalls calls, Function<MqttDelivery, InboxMessage> messages,
			IntConsumer acknowledged) {
		start(directory, new FormerIds(deployment),
				deployment.handlers.stream().map((handler) -> define(handler, calls, messages)).toList(),
				deployment.handlers.stream().map((handler) -> handler.filter).toList(), acknowledged);
	}

	/** Opens the inbox and connects, with a single route that has no former ids. */
	void start(Path directory, MqttRouteDefinition route, String filter, IntConsumer acknowledged) {
		start(directory, new RouteConfiguration() {
		}, List.of(route), List.of(filter), acknowledged);
	}

	private void start(Path directory, RouteConfiguration configuration, List<MqttRouteDefinition> routes,
			List<String> filters, IntConsumer acknowledged) {
		this.router.start(directory, this.disk::add);
		this.registry = new DefaultMqttRouteRegistry(List.of("model"), "model", () -> {
			throw new IllegalStateException("No route converts payloads");
		}, configuration);
		routes.forEach(this.registry::declare);
		RoutePlanner planner = new RoutePlanner(this.router, this.loop,
				(plan) -> CompletableFuture.completedFuture(null), Runnable::run, Runnable::run, List.of(), false);
		this.registry.attach("model", planner);
		planner.start();
		this.router.coverage(Coverage.of(filters.stream().map(TopicFilter::of).toList(), List.of(), Map.of()));
		this.loop.runReady();
		this.epoch = TestEpochs.of(1, new ConnAck(ProtocolVersion.MQTT_5, this.sessionPresent, 65535, 2, true, null, 0,
				true, true, true, null, null, null, null, null), new BareConnection() {

					@Override
					public boolean pubAck(int packetId, int reasonCode) {
						acknowledged.accept(packetId);
						return true;
					}

				});
		this.inbound = this.router.open(this.epoch);
	}

	private MqttRouteDefinition define(DeployedHandler handler, HandlerCalls calls,
			Function<MqttDelivery, InboxMessage> messages) {
		MqttRouteDefinitionBuilder route = MqttRouteDefinition.builder(handler.id)
			.autoStartup(!handler.paused)
			.concurrency(handler.concurrency)
			.onFailure(handler.redelivers ? OnFailure.REDELIVER
					: handler.retriesLater ? OnFailure.RETRY_LATER : OnFailure.DEAD_LETTER);
		Function<MqttDelivery, HandlerInput> inputs = (delivery) -> new HandlerInput(messages.apply(delivery),
				delivery.receivedAt(), roundOf(handler, delivery));
		// By default, only a future's key waits, which keeps the same order.
		if (!handler.awaitsCompletion || handler.concurrency > 1) {
			route.awaitCompletion(handler.awaitsCompletion);
		}
		if (handler.hasOrderKey()) {
			route.topic("s/{site}/+").orderBy("{site}");
		}
		else {
			route.topic(handler.filter);
		}
		if (handler.batches) {
			route.batchSize(5).batchTimeout(Duration.ofMillis(200)).asyncHandler(new Batches(handler, calls, inputs));
		}
		else {
			route.asyncHandler((delivery, acknowledgment) -> calls.call(handler, inputs.apply(delivery)));
		}
		return route.build();
	}

	/** Asks the inbox what a route with {@code deduplicateBy} asks it. */
	private long roundOf(DeployedHandler handler, MqttDelivery delivery) {
		BacklogControl control = this.router.backlogs();
		ReplayNotes notes = (control != null) ? ((Inbox) ReflectionTestUtils.getField(control, "inbox")).replayNotes()
				: null;
		return (notes != null) ? notes.replayOf(handler.ids(), delivery) : 0;
	}

	Instant now() {
		return this.clock.now();
	}

	<T> CompletableFuture<T> newFuture() {
		return this.threads.newFuture();
	}

	/** Blocks the calling handler for a simulated time, while other tasks run. */
	void sleep(Duration duration) {
		await(() -> false, duration);
	}

	private boolean await(BooleanSupplier condition, Duration timeout) {
		long due = this.clock.nanoTime() + timeout.toNanos();
		this.wakeUps.add(due);
		boolean holds = this.threads.await(condition, timeout);
		this.wakeUps.remove(due);
		return holds;
	}

	/**
	 * Returns the time of the next timer or wait deadline, or the given time if that is
	 * earlier.
	 */
	long nextEventBefore(long time) {
		List<Duration> timers = this.loop.delays();
		long next = timers.isEmpty() ? time : Math.min(time, this.clock.nanoTime() + timers.get(0).toNanos());
		return this.wakeUps.isEmpty() ? next : Math.min(next, this.wakeUps.element());
	}

	/**
	 * Whether a lane, or the scheduler that probes for the end of an outage, is waiting
	 * on the simulated clock.
	 */
	boolean hasWaitingThreads() {
		return this.threads.hasTasks();
	}

	/** How many QoS 0 messages were counted as dropped. */
	long dropped() {
		return Stream.of(RouterStatistics.Shed.values()).mapToLong(this.router.statistics()::shedCount).sum();
	}

	CompletableFuture<?> unregister(DeployedHandler handler) {
		return this.registry.unregister(handler.id);
	}

	void declare(DeployedHandler handler, HandlerCalls calls, Function<MqttDelivery, InboxMessage> messages) {
		this.registry.declare(define(handler, calls, messages));
	}

	void receive(MqttDelivery delivery, int packetId) {
		this.inbound.accept(delivery, packetId, new int[0]);
	}

	CompletableFuture<Void> setPaused(DeployedHandler handler, boolean paused) {
		handler.paused = paused;
		return setPaused(handler.id, paused);
	}

	CompletableFuture<Void> setPaused(String route, boolean paused) {
		return paused ? this.registry.pause(route) : this.registry.resume(route);
	}

	/**
	 * Runs one task of a randomly chosen thread, and returns false if no thread has a
	 * task.
	 */
	boolean runTask(Random random) {
		int first = random.nextInt(3);
		for (int thread = first; thread < first + 3; thread++) {
			boolean ran = switch (thread % 3) {
				case 0 -> this.loop.runOne();
				case 1 -> this.preset ? this.threads.runOne() : runNext(this.lanes);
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
		this.threads.end();
		finishFileWork();
		this.loop.close();
	}

	void finishFileWork() {
		while (!this.disk.isEmpty()) {
			runNext(this.disk);
		}
	}

	void reopen(Path directory) {
		this.router.reopenInbox(directory, this.disk::add);
	}

	long lostInFailovers() {
		return this.losses.count(Loss.FAILOVER);
	}

	List<String> reported(Degradation.Reason reason) {
		return this.degradations.current()
			.stream()
			.filter((problem) -> problem.reason() == reason)
			.map(Degradation::subject)
			.sorted()
			.toList();
	}

	private record Batches(DeployedHandler handler, HandlerCalls calls,
			Function<MqttDelivery, HandlerInput> inputs) implements BatchRouteHandler {

		@Override
		public Object read(MqttDelivery delivery) {
			return this.inputs.apply(delivery);
		}

		@Override
		public @Nullable CompletionStage<?> handle(List<Object> elements) {
			this.calls.callBatch(this.handler, elements.stream().map(HandlerInput.class::cast).toList());
			return null;
		}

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

	/**
	 * A simulated clock that shortens real-time waits to zero, so that a start does not
	 * sleep before it retries an unreadable file.
	 */
	private record SleeplessClock(SteppedClock clock, InboxProcess process) implements SessionClock {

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

		@Override
		public void after(Duration delay, Runnable task) {
			this.process.threads.execute(() -> {
				this.process.sleep(delay);
				task.run();
			});
		}

		@Override
		public boolean await(CountDownLatch latch, Duration timeout) {
			return latch.getCount() == 0 || this.process.await(() -> latch.getCount() == 0, timeout);
		}

	}

}
