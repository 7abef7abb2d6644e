package io.gobridge.mqtt.router.inbound;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.lane.Lane;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.support.BrokerQuirks;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.UnsettledDelivery;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when messages of a session have queued for five seconds. The window of
 * unacknowledged messages may then be full, and a broker silently drops the messages that
 * exceed its own queue.
 * <p>
 * Few brokers disclose their window, so this class watches the queues on our side: the
 * queue of each lane, and the unacknowledged messages of the connection as a whole. With
 * an inbox, messages are acknowledged once they are on disk, so the messages that wait to
 * be written to disk are watched instead of the lanes.
 * <p>
 * While the number of unacknowledged messages keeps reaching new highs, the broker's
 * window cannot be full. So there is no warning in that case, unless over half of our
 * Receive Maximum is used.
 * <p>
 * The session's thread owns the state, and publishes the warning to any thread.
 */
public final class BrokerQueueCheck {

	private static final Logger logger = LoggerFactory.getLogger("io.gobridge.mqtt.router.inbound.BrokerQueueWatch");

	private static final Duration LIMIT = Duration.ofSeconds(5);

	/**
	 * The time between checks. It does not divide a second evenly, so that the checks do
	 * not fall into step with a publisher that sends periodically.
	 */
	private static final Duration INTERVAL = Duration.ofMillis(170);

	private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

	/**
	 * How long the disk counts as slow after a message has waited for it, since a slow
	 * disk does not show at every check.
	 */
	private static final Duration SLOW_DISK_MEMORY = Duration.ofSeconds(1);

	private final RouterContext context;

	private final Degradations problems;

	private final Supplier<List<RouteDispatch>> routes;

	private final Supplier<@Nullable UnsettledDelivery> oldest;

	/** Whether the oldest message waits for something other than a running handler. */
	private final BooleanSupplier oldestWaits;

	private final LogLimit limit;

	/**
	 * Whether the check runs. The field need not be volatile: it is set while the session
	 * is assembled, before other threads see this object.
	 */
	private boolean enabled;

	private boolean warnedOfEmqx;

	private @Nullable Path inbox;

	/**
	 * The arrival time of the oldest unacknowledged message at the last check, or
	 * {@code null} if there was none. Set only if the session has an inbox.
	 */
	private @Nullable Instant lastOldest;

	/** When a message was last found to have waited from one check to the next. */
	private long lastDiskWait;

	/**
	 * The highest number of unacknowledged messages since messages started to pile up.
	 * The next field has the time at which that number was reached.
	 */
	private int peak;

	private long peakAt;

	BrokerQueueCheck(RouterContext context, Supplier<List<RouteDispatch>> routes,
			Supplier<@Nullable UnsettledDelivery> oldest, BooleanSupplier oldestWaits) {
		this.context = context;
		// Reports the warning as a problem of the process, so that it is not cleared when
		// a database failover stops the handlers.
		this.problems = context.ports().degradations().ofProcess();
		this.routes = routes;
		this.oldest = oldest;
		this.oldestWaits = oldestWaits;
		this.limit = new LogLimit(context.clock(), (task, delay) -> {
		});
	}

	/**
	 * Enables the check, except for a session that is about to be retired and runs only
	 * to empty its queue at the broker. Called before the session starts.
	 */
	public void enable() {
		this.enabled = !this.context.settings().emptying();
	}

	/** Tells the check that all messages go to the inbox in this directory. */
	void storedIn(Path inbox) {
		this.context.loop().execute(() -> this.inbox = inbox);
	}

	/** Watches a new connection until it ends. */
	void begin(AcknowledgmentTracker connection) {
		if (this.enabled) {
			this.context.loop().execute(() -> {
				warnOfEmqxDefaults(connection.epoch().connAck(), connection.receiveMaximum());
				update(connection, Map.of());
			});
		}
	}

	/**
	 * Warns once if the broker has the defaults of EMQX. EMQX's default window is so
	 * small that the broker's queue can overflow before any messages pile up on our side.
	 */
	private void warnOfEmqxDefaults(ConnAck broker, int asked) {
		if (!this.warnedOfEmqx && BrokerQuirks.hasEmqxDefaults(broker, asked)) {
			this.warnedOfEmqx = true;
			logger.warn("Session '{}': the broker announces the default limits of EMQX. With its defaults, EMQX sends "
					+ "{} unacknowledged messages, queues 1,000 more, and then drops the oldest, even while the "
					+ "application runs. Raising only its queue can lose the whole session, so use all settings of "
					+ "docs/brokers.md#emqx", this.context.settings().session(),
					BrokerQuirks.likelyWindow(broker, asked));
		}
	}

	/** Clears the warning when the session stops, since no further check will run. */
	void stop() {
		endWarning();
	}

	/**
	 * Checks the queues, and schedules the next check.
	 * @param previous the lanes, or the connection, in which the previous check found
	 * messages piling up, each with the time at which that started
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	private void update(AcknowledgmentTracker connection, Map<Object, Long> previous) {
		if (connection.isEnding()) {
			endWarning();
			return;
		}
		long now = this.context.clock().nanoTime();
		Map<Object, Long> queues = new HashMap<>();
		boolean overdue = false;
		boolean waits = (this.inbox != null) ? waitsForDisk(previous.containsKey(connection), now)
				: this.oldestWaits.getAsBoolean();
		if (connection.pollFull() || waits) {
			long since = previous.getOrDefault(connection, now);
			queues.put(connection, since);
			overdue = now - since >= LIMIT.toNanos();
		}
		for (Lane lane : lanes(connection)) {
			boolean queued = lane.size() > 0;
			// A lane counts as having a queue until its last message is handled. HiveMQ
			// CE sends further messages only after that last message, so an empty queue
			// in the lane does not show that the broker's queue is empty.
			if (queued || (previous.containsKey(lane) && !lane.isIdle())) {
				long since = previous.getOrDefault(lane, now);
				queues.put(lane, since);
				overdue |= queued && now - since >= LIMIT.toNanos();
			}
		}
		int used = connection.windowUsed();
		if (previous.isEmpty() || used > this.peak) {
			this.peak = used;
			this.peakAt = now;
		}
		if (overdue && (now - this.peakAt >= LIMIT.toNanos() || isShortOfRoom(connection))) {
			warn(connection);
		}
		else {
			endWarning();
		}
		boolean idle = queues.isEmpty() && this.lastOldest == null;
		this.context.loop().scheduleCheck(() -> update(connection, queues), idle ? IDLE_INTERVAL : INTERVAL);
	}

	/**
	 * Whether over half of the window has been used, or messages were refused at the
	 * memory limit.
	 */
	private boolean isShortOfRoom(AcknowledgmentTracker connection) {
		return 2 * this.peak > connection.receiveMaximum() || connection.refused() > 0;
	}

	/**
	 * Whether messages queue for the inbox's disk. Under load, some message always waits
	 * for the disk. Messages therefore count as queued only if the same message is often
	 * still waiting at the next check, and no check finds that the disk has caught up.
	 */
	private boolean waitsForDisk(boolean queued, long now) {
		UnsettledDelivery oldest = this.oldest.get();
		Instant before = this.lastOldest;
		this.lastOldest = (oldest != null) ? oldest.since() : null;
		if (oldest == null) {
			return false;
		}
		if (oldest.since().equals(before)) {
			this.lastDiskWait = now;
			return true;
		}
		return queued && now - this.lastDiskWait < SLOW_DISK_MEMORY.toNanos();
	}

	private List<Lane> lanes(AcknowledgmentTracker connection) {
		if (connection.unsettled() == 0 || this.inbox != null) {
			// Messages at QoS 0, and those from an inbox, take no room in the window.
			return List.of();
		}
		return this.routes.get().stream().flatMap((dispatch) -> dispatch.route().allLanes()).toList();
	}

	private void warn(AcknowledgmentTracker connection) {
		String session = this.context.settings().session();
		Cause cause = cause(this.context.keys().common());
		Problem warning = new Problem(ProblemKind.BROKER_QUEUEING, "",
				"the window of unacknowledged messages is " + connection.windowUse() + ", and messages have queued for "
						+ LIMIT.toSeconds() + " s. Once the broker grants no more, which may be far below 100 %, it "
						+ "queues later messages, and may drop them at its queue limit" + cause.waitsFor(),
				cause.remedy());
		this.limit.logFirst(session, () -> logger.warn("Session '{}': {}", session, warning.show().text()));
		this.problems.begin(warning);
	}

	private void endWarning() {
		this.problems.end(ProblemKind.BROKER_QUEUEING, "");
	}

	private Cause cause(String prefix) {
		if (this.inbox != null && this.context.settings().inbox().shared()) {
			return new Cause(". They wait for the inbox " + this.inbox + ", which is slow, away or full",
					"Check that database, or raise the broker's queue limit (1,000 by default on Mosquitto and HiveMQ CE).");
		}
		if (this.inbox != null) {
			return new Cause(
					". They wait for the disk of the inbox " + this.inbox
							+ ", which is slow, hangs, is full or is gone",
					"Check that disk and the session's problems, or raise the broker's queue limit (1,000 by default on Mosquitto and HiveMQ CE).");
		}
		UnsettledDelivery oldest = this.oldest.get();
		String waitsFor = (oldest == null) ? ""
				: oldest.routes().isEmpty()
						? ". The oldest message waits for a paused or missing route, or for its dead letter"
						: ". The oldest message waits for the routes " + oldest.routes();
		return new Cause(waitsFor,
				"Raise the broker's queue limit (1,000 by default on Mosquitto and HiveMQ CE), raise the concurrency of "
						+ "slow routes, or set " + prefix + Remedies.INBOX + ".");
	}

	private record Cause(String waitsFor, String remedy) {
	}

}
