package io.gobridge.mqtt.router.lane;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.RouteOrder;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.support.InboundMemory;

/**
 * A route from one start of its session to the next stop: what was registered, and the
 * lanes that its deliveries go through. The lanes take neither threads nor queues until
 * the first offer.
 */
public final class Route {

	private static final int SPREAD = 0x9E3779B9;

	private final RouteRegistration registration;

	private final DeliveryContext context;

	private final RouteOrder order;

	private final Lane[] lanes;

	private final boolean takesTurns;

	private final InboundMemory memory;

	private final AtomicInteger waits = new AtomicInteger();

	private final AtomicInteger stages = new AtomicInteger();

	private final RouteCalls calls = new RouteCalls();

	private volatile boolean removed;

	private volatile boolean replaced;

	private volatile BooleanSupplier backlog = () -> false;

	public Route(RouteRegistration registration, LaneSettings common, InboundMemory memory) {
		this.registration = registration;
		this.memory = memory;
		this.order = registration.definition().order();
		this.context = DeliveryContext.of(registration.session(), registration.id());
		Executor inContext = this.context.on(Runnable::run);
		this.takesTurns = common.turns() != null && registration.isDynamic();
		LaneSettings settings = this.takesTurns ? common : common.withoutTurns();
		int declared = registration.definition().concurrency();
		this.lanes = new Lane[(declared > 0) ? declared : common.concurrency()];
		for (int i = 0; i < this.lanes.length; i++) {
			this.lanes[i] = new Lane(id() + "#" + i, settings, memory.newAccount(), inContext);
		}
	}

	public String id() {
		return this.registration.id();
	}

	/** Whether its lanes are limited by {@link LaneTurns}. */
	public boolean takesTurns() {
		return this.takesTurns;
	}

	public RouteRegistration registration() {
		return this.registration;
	}

	/** What marks all threads that work for the route. */
	public DeliveryContext context() {
		return this.context;
	}

	public MqttRouteDefinition definition() {
		return this.registration.definition();
	}

	/** The route was unregistered, and only finishes what it has taken. */
	public void remove() {
		this.removed = true;
	}

	/** The route was edited, and this version only finishes what it has begun. */
	public void replace() {
		this.replaced = true;
	}

	public boolean isReplaced() {
		return this.replaced;
	}

	public boolean isPaused() {
		return this.lanes[0].isPaused();
	}

	/**
	 * Counts the stages that handlers returned, until they or their retries have ended.
	 */
	public AtomicInteger stages() {
		return this.stages;
	}

	public RouteCalls calls() {
		return this.calls;
	}

	public boolean isRemoved() {
		return this.removed;
	}

	/** Sets what tells whether an inbox has messages for the route. */
	public void hasBacklogWhen(BooleanSupplier backlog) {
		this.backlog = backlog;
	}

	public boolean hasBacklog() {
		return this.backlog.getAsBoolean();
	}

	/** Something of the route waits out an outage, until {@link #endWait()}. */
	public void beginWait() {
		this.waits.incrementAndGet();
	}

	public void endWait() {
		this.waits.decrementAndGet();
	}

	public boolean waitsOutOutage() {
		return this.waits.get() > 0;
	}

	/** How many lanes there are. */
	public int lanes() {
		return this.lanes.length;
	}

	public Stream<Lane> allLanes() {
		return Arrays.stream(this.lanes);
	}

	/**
	 * What deliveries that this route handles in order have in common.
	 * @param topic the topic of one of them, which is also the result unless the route
	 * says otherwise
	 */
	public String orderKey(String topic) {
		return this.order.key(topic);
	}

	/**
	 * The lane of a topic. Always the same one for deliveries that are handled in order.
	 */
	public Lane lane(String topic) {
		return this.lanes[laneIndex(topic)];
	}

	public Lane laneOfKey(String orderKey) {
		return this.lanes[indexOfKey(orderKey)];
	}

	public int laneIndex(String topic) {
		return (this.lanes.length == 1) ? 0 : indexOfKey(orderKey(topic));
	}

	private int indexOfKey(String orderKey) {
		// Topics that differ only in a counter have consecutive hash codes; the
		// multiplication spreads them, and its high bits are the good ones.
		int hash = orderKey.hashCode() * SPREAD;
		return (int) (((hash & 0xFFFFFFFFL) * this.lanes.length) >>> 32);
	}

	/**
	 * Discards the stale tasks of all lanes.
	 * @return how many tasks were discarded
	 * @see Lane#purge()
	 */
	public int purge() {
		int purged = 0;
		for (Lane lane : this.lanes) {
			purged += lane.purge();
		}
		return purged;
	}

	/** See {@link Lane#trimRedeliverable}. */
	public int trimRedeliverable() {
		return Arrays.stream(this.lanes)
			.mapToInt((lane) -> lane.trimRedeliverable(this.memory.bufferLimit() / this.lanes.length))
			.sum();
	}

	/**
	 * Restarts lanes that lost their thread and failed to get another, and lets idle
	 * lanes forget finished work.
	 */
	public void tendLanes() {
		for (Lane lane : this.lanes) {
			lane.rescheduleIfNeeded();
			lane.forgetFinishedWork();
		}
	}

	/** See {@link Lane#findExits()}. */
	public void findExits() {
		allLanes().forEach(Lane::findExits);
	}

	public void pauseLanes() {
		for (Lane lane : this.lanes) {
			lane.pause();
		}
	}

	public void resumeLanes() {
		for (Lane lane : this.lanes) {
			lane.resume();
		}
	}

	/** How many tasks wait in the lanes. */
	public int queued() {
		int queued = 0;
		for (Lane lane : this.lanes) {
			queued += lane.size();
		}
		return queued;
	}

	/** What runs in the lanes. */
	public List<LaneTask> running() {
		return Arrays.stream(this.lanes).map(Lane::running).filter(Objects::nonNull).toList();
	}

	/**
	 * Whether all lanes are idle.
	 * @see Lane#isIdle()
	 */
	public boolean isIdle() {
		for (Lane lane : this.lanes) {
			if (!lane.isIdle()) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Stops all lanes that are idle.
	 * @return whether all of them are stopped
	 * @see Lane#stopIfIdle()
	 */
	public boolean stopIfIdle() {
		boolean stopped = true;
		for (Lane lane : this.lanes) {
			stopped &= lane.stopIfIdle();
		}
		return stopped;
	}

	/**
	 * Stops all lanes for good.
	 * @see Lane#stop()
	 */
	public void stopLanes() {
		for (Lane lane : this.lanes) {
			lane.stop();
		}
	}

	@Override
	public String toString() {
		return this.registration.toString();
	}

}
