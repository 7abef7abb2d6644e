package io.gobridge.mqtt.router;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.SessionLoop;

/**
 * What is left to the broker on a connection that is still up. It comes again only on the
 * next one, so whatever the route would handle in order behind it, and has not begun, is
 * left too: handled now, it would overtake. Safe for any thread.
 */
final class LeftBehind {

	/**
	 * The default windows of RabbitMQ, Mosquitto over MQTT 3.1.1, EMQX and HiveMQ CE. At
	 * other counts silence more likely means that there is nothing to send, and an early
	 * reconnect would only use up a message's redeliveries.
	 */
	private static final Set<Integer> BROKER_WINDOWS = Set.of(10, 20, 32, 50);

	private final SessionLoop loop;

	private final InboundActivityMonitor monitor;

	private final int tooMany;

	private final Runnable whenTooMany;

	private final AtomicInteger count = new AtomicInteger();

	private final Set<Place> places = ConcurrentHashMap.newKeySet();

	/** Saves a look-up for every message as long as nothing is left. */
	private volatile boolean any;

	/**
	 * Creates it with nothing left.
	 * @param receiveMaximum our Receive Maximum, in which messages that are left take up
	 * room
	 * @param whenTooMany run when half of that room is taken, or all of the broker's
	 * window
	 */
	LeftBehind(int receiveMaximum, SessionLoop loop, InboundActivityMonitor monitor, Runnable whenTooMany) {
		this.loop = loop;
		this.monitor = monitor;
		this.tooMany = (receiveMaximum + 1) / 2;
		this.whenTooMany = whenTooMany;
	}

	boolean holdsBack(RouteDispatch route, String orderKey) {
		return this.any && this.places.contains(new Place(route, orderKey));
	}

	void holdBack(RouteDispatch route, String orderKey) {
		this.places.add(new Place(route, orderKey));
		this.any = true;
	}

	/** One more packet has been left. */
	void count() {
		int left = this.count.incrementAndGet();
		if (left == this.tooMany) {
			this.whenTooMany.run();
		}
		else if (left < this.tooMany && BROKER_WINDOWS.contains(left)) {
			BooleanSupplier silent = this.monitor.watchSilence();
			this.loop.schedule(() -> {
				if (this.count.get() == left && silent.getAsBoolean()) {
					this.whenTooMany.run();
				}
			}, EpochRouter.FULL_SPACING);
		}
	}

	/** Whether something was left. */
	boolean isAny() {
		return this.count.get() > 0;
	}

	private record Place(RouteDispatch route, String orderKey) {
	}

}
