package io.gobridge.mqtt.router.settlement;

import java.time.Duration;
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

	private final Duration silence;

	private final int tooMany;

	private final Runnable whenTooMany;

	private final AtomicInteger count = new AtomicInteger();

	private final Set<Object> orderKeys = ConcurrentHashMap.newKeySet();

	/** Saves a look-up for every message as long as nothing is left. */
	private volatile boolean any;

	/**
	 * Creates it with nothing left.
	 * @param receiveMaximum our Receive Maximum, in which messages that are left take up
	 * room
	 * @param silence how long the broker must be silent before its window counts as full
	 * @param whenTooMany run when half of that room is taken, or all of the broker's
	 * window
	 */
	LeftBehind(int receiveMaximum, SessionLoop loop, InboundActivityMonitor monitor, Duration silence,
			Runnable whenTooMany) {
		this.loop = loop;
		this.monitor = monitor;
		this.silence = silence;
		this.tooMany = (receiveMaximum + 1) / 2;
		this.whenTooMany = whenTooMany;
	}

	boolean holdsBack(Settlement.Participant delivery) {
		return this.any && this.orderKeys.contains(delivery.orderKey());
	}

	void holdBack(Settlement.Participant delivery) {
		this.orderKeys.add(delivery.orderKey());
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
			}, this.silence);
		}
	}

	/** Whether something was left. */
	boolean isAny() {
		return this.count.get() > 0;
	}

}
