package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.Acknowledgment;
import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.HandlerMethodSettings;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener.Poison;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.ReportedProblems;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

import org.springframework.core.convert.support.DefaultConversionService;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * A router that is stepped: lanes and timers run only when the test lets them.
 */
@SuppressWarnings("this-escape")
public abstract class RouterFixture {

	public static final Duration GRACE = Duration.ofSeconds(30);

	private static final Duration NEVER = Duration.ofDays(1000);

	public static final int[] NONE = {};

	public final Deque<Runnable> lanes = new ArrayDeque<>();

	/** Gets the lanes that have something to run, and the checks of the probes. */
	public Executor executor = this.lanes::add;

	public final List<RouteRegistration> routes = new ArrayList<>();

	public final List<String> handled = new ArrayList<>();

	public final List<Acknowledgment> acknowledgments = new ArrayList<>();

	public final RecordedConnection connection = new RecordedConnection();

	public final SteppedClock clock = new SteppedClock().withTimer((task) -> this.executor.execute(task));

	public final SteppedLoop loop = new SteppedLoop(this.clock);

	public final List<String> orphans = new ArrayList<>();

	public @Nullable DeadLetterStore deadLetters;

	public @Nullable DeadLetterStore reserve;

	public @Nullable RetryLater retryLater;

	public final List<DeadLetterMetadata> deadLettered = new ArrayList<>();

	public final Degradations degradations = new Degradations("test", this.clock);

	/** The spacing of each reconnect that was asked for. */
	public final List<Duration> recoveries = new ArrayList<>();

	/** Completes the futures that the application has. */
	public Executor callers = Runnable::run;

	public int maxRedeliveries = 3;

	/** Never, or the watch over the handlers would be seen among the timers. */
	public Duration stuckAfter = NEVER.multipliedBy(8);

	public Duration retryInterval = Duration.ofMillis(1);

	public boolean durable = true;

	public long maxHeldBytes = Long.MAX_VALUE;

	public InboundMemory memory = new InboundMemory(1);

	public RouterSettings.Inbox inbox = RouterSettings.Inbox.OFF;

	public Router router = router(AckOrder.RECEIVED, 8);

	public Router router(AckOrder order, int receiveMaximum) {
		return builder(receiveMaximum).ackOrder(order).build();
	}

	public RouterContext context(AckOrder order, int receiveMaximum) {
		return builder(receiveMaximum).ackOrder(order).context();
	}

	public final TestRouter builder() {
		return builder(8);
	}

	/** The problems that degrade health, but not the state. */
	public List<Degradation> healthProblems() {
		return ReportedProblems.ofHealth(this.degradations);
	}

	public @Nullable Problem problem(ProblemKind kind) {
		return ReportedProblems.first(this.degradations, kind);
	}

	/** Redrives a message without a correction. */
	public CompletableFuture<Void> redriveOnRoutes(String id, MqttDelivery delivery, String route) {
		return this.router.redrive(id, delivery, delivery, route);
	}

	/** This class's constructor calls it too, before the fields of a subclass are set. */
	public TestRouter builder(int receiveMaximum) {
		return new TestRouter().loop(this.loop)
			.clock(this.clock)
			.lanes((lane) -> this.executor.execute(lane), receiveMaximum)
			.receiveMaximum(receiveMaximum)
			.durable(this.durable)
			.maxHeldBytes(this.maxHeldBytes)
			.grace(GRACE)
			.retry(new RouterSettings.Retry(2, this.retryInterval, 1.0, this.retryInterval))
			.maxRedeliveries(this.maxRedeliveries)
			.stuckAfter(this.stuckAfter)
			.memory(this.memory)
			.inbox(this.inbox)
			.recovery(this::recover)
			.orphans((topic, identifiers) -> this.orphans.add(topic))
			.deadLetters(this.deadLetters)
			.reserve(this.reserve)
			.onDeadLetter(this.deadLettered::add)
			.degradations(this.degradations)
			.callers((task) -> this.callers.execute(task))
			.retryLater(this.retryLater);
	}

	private void recover(ConnectionEpoch epoch, Duration spacing) {
		if (!epoch.isRetired()) {
			this.recoveries.add(spacing);
		}
	}

	public void route(MqttRouteDefinition definition) {
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default",
				() -> new HandlerMethodSettings(DefaultConversionService.getSharedInstance(), List.of(), null,
						List.of(), null, null));
		registry.register(definition);
		this.routes.addAll(registry.routes("default"));
		useRoutes(this.routes, plan());
	}

	public SubscriptionPlan plan() {
		return SubscriptionPlan.of(this.routes.stream().flatMap((route) -> route.demands(false).stream()).toList());
	}

	/**
	 * Says what the application wants: the filters of the routes and these.
	 */
	public void wanted(String... filters) {
		coverage(List.of(filters), List.of());
	}

	public void coverage(List<String> held, List<String> removed) {
		List<TopicFilter> all = new ArrayList<>(held.stream().map(TopicFilter::of).toList());
		this.routes.forEach((route) -> all.addAll(route.definition().filters()));
		this.router.coverage(Coverage.of(all, removed.stream().map(TopicFilter::of).toList(), Map.of()));
	}

	public MqttRouteDefinition automatic(String id, String topic) {
		return MqttRouteDefinition.builder(id)
			.topic(topic)
			.handler((delivery) -> this.handled.add(id + ":" + ((Delivered) CallDelivery.originalOf(delivery)).text()))
			.build();
	}

	public MqttRouteDefinition manual(String id, String topic) {
		return MqttRouteDefinition.builder(id)
			.topic(topic)
			.ackMode(AckMode.MANUAL)
			.handler((delivery, acknowledgment) -> {
				this.handled.add(id + ":" + ((Delivered) CallDelivery.originalOf(delivery)).text());
				this.acknowledgments.add(acknowledgment);
			})
			.build();
	}

	public MqttRouteDefinition failing(String id, String topic, OnFailure onFailure, Throwable failure) {
		return MqttRouteDefinition.builder(id).topic(topic).onFailure(onFailure).handler((delivery) -> {
			this.handled.add(id);
			sneakyThrow(failure);
		}).build();
	}

	@SuppressWarnings("unchecked")
	public static <T extends Throwable> void sneakyThrow(Throwable failure) throws T {
		throw (T) failure;
	}

	/** When the timers are due. */
	public List<Duration> timers() {
		return this.loop.delays().stream().filter((delay) -> delay.compareTo(NEVER) < 0).toList();
	}

	public InboundFlow.OfEpoch open(long number, boolean sessionPresent) {
		return this.router.open(this.connection.epoch(number, sessionPresent));
	}

	public void runLanes() {
		Runnable lane;
		while ((lane = this.lanes.poll()) != null) {
			lane.run();
		}
	}

	/** What the broker sends again on a later connection. */
	public static Delivered again(String topic, String text, int qos) {
		return new Delivered(topic, text, qos, true);
	}

	public static Delivered delivered(String topic, String text, int qos) {
		return new Delivered(topic, text, qos, false);
	}

	public static PoisonMessage poison(Poison kind, int qos, int packetId) {
		return new PoisonMessage(kind, "not allowed", (kind == Poison.MALFORMED) ? 0x83 : 0,
				delivered("po\nison", "cut", qos), 1_000_000, packetId);
	}

	public static PoisonMessage again(PoisonMessage poison) {
		MqttDelivery first = poison.delivery();
		return new PoisonMessage(poison.kind(), poison.problem(), poison.reasonCode(),
				again(first.topic(), "cut", first.qos()), poison.payloadSize(), poison.packetId());
	}

	static int identifier(SubscriptionPlan plan, String filter) {
		return plan.subscriptions()
			.stream()
			.filter((subscription) -> subscription.filter().value().equals(filter))
			.findFirst()
			.orElseThrow()
			.identifier();
	}

	public void retire(InboundFlow.OfEpoch epoch) {
		epochOf(epoch).retire();
		epoch.retired();
	}

	public static ConnectionEpoch epochOf(InboundFlow.OfEpoch flow) {
		Object packets = (flow instanceof IntakeGate) ? ReflectionTestUtils.getField(flow, "packets") : flow;
		return ((InboundPacketHandler) packets).epoch();
	}

	// The dispatcher is package-private. Tests of other packages reach it here.

	public void useRoutes(Collection<RouteRegistration> routes, SubscriptionPlan plan) {
		this.router.dispatcher().routes(routes, plan);
	}

	public void pauseRoute(RouteRegistration route) {
		this.router.dispatcher().pause(route);
	}

	public void resumeRoute(RouteRegistration route) {
		this.router.dispatcher().resume(route);
	}

	public boolean isDrained(RouteRegistration route) {
		return this.router.dispatcher().isDrained(route);
	}

	public List<RouteDispatch> dispatches() {
		return this.router.dispatcher().running();
	}

}
