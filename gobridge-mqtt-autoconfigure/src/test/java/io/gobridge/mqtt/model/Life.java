package io.gobridge.mqtt.model;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.gobridge.mqtt.harness.TestRouter;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.DisplacedMessages;
import io.gobridge.mqtt.reconcile.Orphan;
import io.gobridge.mqtt.reconcile.ReconcileListener;
import io.gobridge.mqtt.reconcile.ReconcileSettings;
import io.gobridge.mqtt.reconcile.SubscriptionStatus;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnFailure;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RoutePlanner;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.router.support.RouteActivity;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.PoisonMessage;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.ReconnectSettings;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionProtocol;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SteppedLoop;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.session.lifecycle.SteppedSession;
import org.jspecify.annotations.Nullable;

/**
 * One process: a durable session put together as the application does it, on a stepped
 * thread, from its start until it is killed.
 */
final class Life implements ReconcileListener, InboundFlow {

	static final Duration GRACE = Duration.ofSeconds(30);

	static final Duration QOS_RECHECK = Duration.ofHours(1);

	final SteppedLoop loop;

	final Conversation conversation;

	final List<ModelRoute> routes = new ArrayList<>();

	final List<Version.Late> late;

	final long readyAt;

	final ManagedSession session;

	final Router router;

	final Reconciling reconciling;

	final LifeRules rules;

	final Deque<Runnable> lanes = new ArrayDeque<>();

	/** What the thread of the inbox has to do. */
	private final Deque<Runnable> disk = new ArrayDeque<>();

	final List<Runnable> unfinished = new ArrayList<>();

	private final Surroundings world;

	private final long startedAt;

	private final DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("model"), "model");

	private boolean ready;

	private @Nullable ConnectionEpoch known;

	Life(Surroundings world, Version version) {
		this.world = world;
		this.loop = new SteppedLoop(world.clock);
		this.conversation = new Conversation(world.clock, this.loop);
		this.startedAt = world.clock.nanoTime();
		this.readyAt = this.startedAt + version.ready().toNanos();
		this.late = new ArrayList<>(version.late());
		this.rules = new LifeRules(world, this);
		world.broker.watch(this.rules);
		world.letters.listener = this.rules::deadLetter;
		Setup setup = world.setup;
		ReconcileSettings reconcile = new ReconcileSettings(KeyPrefix.ofConfigured("model"), true, Conversation.TIMEOUT,
				2, GRACE, Duration.ofSeconds(10), QOS_RECHECK, false, BrokerType.AUTO);
		this.router = new TestRouter().session("model")
			.loop(this.loop)
			.clock(world.clock)
			.lanes(this.lanes::add, setup.receiveMaximum())
			.receiveMaximum(setup.receiveMaximum())
			.ackOrder(setup.settledOrder() ? AckOrder.SETTLED : AckOrder.RECEIVED)
			.grace(GRACE)
			.orphans(this::orphaned)
			.recovery(this::recover)
			.onFailure(OnFailure.DEAD_LETTER)
			.stuckAfter(GRACE)
			.inbox(new RouterSettings.Inbox(world.files != null, 1 << 20, false))
			.deadLetters(world.keeping ? world.letters : null)
			.build();
		this.reconciling = new Reconciling(reconcile, world.ledger, this.loop, world.clock, this::coverage,
				displaced(world.keeping), this);
		this.session = SteppedSession.of(
				SessionSettings.builder("model")
					.clientId("me")
					.protocol(setup.isMqtt311() ? SessionProtocol.MQTT_3_1_1 : SessionProtocol.MQTT_5)
					.addresses("tcp://localhost:1883")
					.mode(SessionMode.PERSISTENT)
					.receiveMaximum(setup.receiveMaximum())
					.reconnect(new ReconnectSettings(Duration.ofSeconds(1), Duration.ofSeconds(4), 2.0))
					.build(),
				world.broker, this, this.reconciling.history(), this::reconcile, world.clock, this.loop,
				world.random::nextDouble);
		RoutePlanner planner = new RoutePlanner(this.router, this.loop, this::apply, Runnable::run, Runnable::run,
				List.of(), false);
		version.declared().forEach((route) -> this.registry.declare(definition(route)));
		if (world.files != null) {
			this.router.start(world.files.directory(), this.disk::add);
		}
		else {
			this.router.start();
		}
		this.reconciling.start();
		this.registry.attach("model", planner);
		planner.start();
		this.session.start();
	}

	private DisplacedMessages displaced(boolean kept) {
		return new DisplacedMessages() {

			@Override
			public List<String> topics() {
				return Life.this.router.displacedTopics();
			}

			@Override
			public long settled() {
				return Life.this.router.displacedSettled();
			}

			@Override
			public InboundActivity activity() {
				return Life.this.router.activity();
			}

			@Override
			public boolean areTaken() {
				return true;
			}

			@Override
			public boolean areKept() {
				return kept;
			}

		};
	}

	/** The process is killed. */
	void kill() {
		this.loop.close();
		this.lanes.clear();
		this.unfinished.clear();
		if (this.world.inbox != null) {
			this.world.inbox.killed();
			this.world.files.freeze();
			releaseInbox();
		}
	}

	/** Begins an orderly stop. */
	CompletableFuture<Void> beginStop() {
		this.world.violations.trace("the process stops");
		this.late.clear();
		this.registry.detach("model");
		return this.session.stop();
	}

	void releaseInbox() {
		this.router.closeInbox();
		runDisk();
	}

	void runDisk() {
		while (!this.disk.isEmpty()) {
			this.disk.remove().run();
		}
		if (this.world.inbox != null) {
			this.world.inbox.caughtUp();
		}
	}

	/** Time goes on, and what the application does at its time is done. */
	void advance(Duration duration) {
		long end = this.world.clock.nanoTime() + duration.toNanos();
		for (long next = nextOfApplication(); next <= end; next = nextOfApplication()) {
			this.loop.advance(Duration.ofNanos(Math.max(0, next - this.world.clock.nanoTime())));
			actAsApplication();
		}
		this.loop.advance(Duration.ofNanos(Math.max(0, end - this.world.clock.nanoTime())));
	}

	private long nextOfApplication() {
		long next = this.ready ? Long.MAX_VALUE : this.readyAt;
		for (Version.Late route : this.late) {
			next = Math.min(next, dueOf(route));
		}
		return next;
	}

	long dueOf(Version.Late route) {
		return this.startedAt + route.after().toNanos();
	}

	private void actAsApplication() {
		long now = this.world.clock.nanoTime();
		if (!this.ready && this.readyAt <= now) {
			this.ready = true;
			this.world.violations.trace("the application is ready");
			this.reconciling.ready();
		}
		List<Version.Late> due = this.late.stream().filter((route) -> dueOf(route) <= now).toList();
		this.late.removeAll(due);
		due.forEach((route) -> register(route.route()));
	}

	void register(ModelRoute route) {
		if (this.routes.stream().noneMatch((other) -> other.registered && other.id.equals(route.id))) {
			this.registry.register(definition(route));
		}
	}

	private MqttRouteDefinition definition(ModelRoute route) {
		MqttRouteDefinitionBuilder builder = MqttRouteDefinition.builder(route.id)
			.qos(route.qos)
			.onFailure(redelivers(route) ? OnFailure.REDELIVER : route.onFailure)
			.autoStartup(!route.paused)
			.asyncHandler((delivery, acknowledgment) -> handle(route, copyOf(delivery)));
		String filter = route.filters.get(0);
		if (Filters.isShared(filter)) {
			builder.group("g").topic(filter.substring("$share/g/".length()));
		}
		else {
			builder.topic(filter);
		}
		this.world.violations.trace("register ", route, " at QoS ", route.qos, route.paused ? ", paused" : "");
		this.routes.add(route);
		return builder.build();
	}

	/** The inbox has rounds of its own; those of a broker are in the other model. */
	private boolean redelivers(ModelRoute route) {
		return this.world.inbox != null && Set.of("a/1", "b/#", "c", "e").contains(route.id);
	}

	List<ModelRoute> registered() {
		return this.routes.stream().filter((route) -> route.registered).toList();
	}

	void unregister(ModelRoute route) {
		this.world.violations.trace("unregister ", route);
		route.registered = false;
		route.unregistered = this.registry.unregister(route.id);
	}

	void pause(ModelRoute route) {
		this.world.violations.trace("pause ", route);
		route.paused = true;
		this.registry.pause(route.id);
	}

	void resume(ModelRoute route) {
		this.world.violations.trace("resume ", route);
		route.paused = false;
		this.registry.resume(route.id);
	}

	private Copy copyOf(MqttDelivery delivery) {
		return this.world.broker.copies.get(Integer.parseInt(new String(delivery.payload(), StandardCharsets.UTF_8)));
	}

	private @Nullable CompletionStage<?> handle(ModelRoute route, Copy copy) {
		this.world.violations.trace(route, " begins with ", copy);
		this.world.violations.unless(!route.isGone(), route, " handles after its removal: ", copy);
		if (this.world.inbox != null) {
			this.world.inbox.begins(route, copy);
		}
		int choice = (this.world.setup.careless() && !this.world.calm) ? this.world.random.nextInt(8) : 0;
		if (choice < 4) {
			succeed(route, copy);
			return null;
		}
		if (choice == 4) {
			if (redelivers(route)) {
				this.world.inbox.left(route, copy);
			}
			throw failure(copy);
		}
		CompletableFuture<@Nullable Void> stage = new CompletableFuture<>();
		this.unfinished.add(() -> {
			if (choice == 5 && !this.world.calm) {
				stage.completeExceptionally(failure(copy));
			}
			else {
				succeed(route, copy);
				stage.complete(null);
				noteIfLaneRecords(route, copy);
			}
		});
		return stage;
	}

	/** A lane that has messages queued writes the journal itself, in its next turn. */
	private void noteIfLaneRecords(ModelRoute route, Copy copy) {
		if (this.world.inbox != null && !this.lanes.isEmpty()) {
			RouteActivity activity = this.router.watch().activities().get(route.id);
			if (activity != null && activity.queued() > 0) {
				this.world.inbox.awaitsLane(route, copy);
			}
		}
	}

	private void succeed(ModelRoute route, Copy copy) {
		this.world.violations.trace(route, " has handled ", copy);
		this.world.handled.add(copy);
		if (this.world.inbox != null) {
			this.world.inbox.succeeds(route, copy);
		}
	}

	private IllegalStateException failure(Copy copy) {
		if (!this.world.keeping) {
			this.world.dropped.add(copy);
		}
		return new IllegalStateException("failed as it should");
	}

	private CompletableFuture<Void> apply(SubscriptionPlan plan) {
		this.conversation.wanted.clear();
		plan.subscriptions()
			.forEach((subscription) -> this.conversation.wanted.put(subscription.filter().value(), subscription.qos()));
		this.world.violations.trace("plan: ", this.conversation.wanted);
		CompletableFuture<Void> applied = this.reconciling.plan(plan);
		this.session.reconcile();
		return applied;
	}

	private CompletableFuture<Reconciler.Outcome> reconcile(ConnectionEpoch epoch) {
		if (epoch != this.known) {
			this.known = epoch;
			this.conversation.connected(epoch.connAck().sessionPresent());
		}
		this.conversation.reconciling();
		return this.reconciling.reconcile(epoch);
	}

	private void recover(ConnectionEpoch epoch, Duration notBefore) {
		this.session.reconnect();
	}

	private void coverage(Coverage coverage) {
		this.rules.coverage(coverage);
		this.router.coverage(coverage);
	}

	@Override
	public void reconcileDue() {
		this.session.reconcile();
	}

	@Override
	public void reconnectDue() {
		this.world.violations.trace("a new connection is asked for");
		this.rules.reconnecting();
		this.session.reconnect();
	}

	@Override
	public void migrationRequired(MigrationRequired migration) {
		this.world.violations.trace("migration required: ", migration.filters());
		this.rules.migrationRequired(migration);
		this.session.requireMigration(migration);
	}

	@Override
	public void refused(SubscriptionStatus refused) {
	}

	private void orphaned(String topic, int[] identifiers) {
		this.reconciling.orphaned(topic, identifiers);
	}

	@Override
	public void orphanDetected(Orphan orphan) {
		this.world.violations.trace("detected: ", orphan);
	}

	@Override
	public OfEpoch open(ConnectionEpoch epoch) {
		this.rules.opened();
		OfEpoch opened = this.router.open(epoch);
		return new OfEpoch() {

			@Override
			public void accept(MqttDelivery delivery, int packetId, int[] subscriptionIdentifiers) {
				Life.this.rules.accepted((Arrival) delivery);
				opened.accept(delivery, packetId, subscriptionIdentifiers);
			}

			@Override
			public void poison(PoisonMessage message) {
				opened.poison(message);
			}

			@Override
			public void released(int packetId) {
				opened.released(packetId);
			}

			@Override
			public void quiesce() {
				opened.quiesce();
			}

			@Override
			public void giveBack() {
				opened.giveBack();
			}

			@Override
			public void retired() {
				opened.retired();
			}

		};
	}

	@Override
	public void quiesce() {
		this.router.quiesce();
	}

	@Override
	public boolean isIdle() {
		return this.router.isIdle();
	}

	@Override
	public boolean needsAttention() {
		return this.router.needsAttention();
	}

	@Override
	public void stop() {
		this.router.stop();
	}

}
