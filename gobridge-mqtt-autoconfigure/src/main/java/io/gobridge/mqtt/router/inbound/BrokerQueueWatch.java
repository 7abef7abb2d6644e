package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.UnsettledDelivery;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when the window of a session without an inbox stays full. The broker then queues
 * what is published, and silently drops what exceeds its queue. Works from samples;
 * messages that pass record nothing for it.
 */
public final class BrokerQueueWatch {

	private static final Logger logger = LoggerFactory.getLogger(BrokerQueueWatch.class);

	private static final Duration IDLE_INTERVAL = Duration.ofMillis(500);

	/** How many samples in a row end the warning, so that it does not flap. */
	private static final int RECOVERY = 6;

	private final RouterContext context;

	private final Supplier<List<RouteDispatch>> routes;

	private final Supplier<@Nullable UnsettledDelivery> oldest;

	private final LogLimit limit;

	private volatile boolean enabled;

	private volatile @Nullable Degradation warning;

	/** Touched by the session's thread. */
	private int recovered;

	BrokerQueueWatch(RouterContext context, Supplier<List<RouteDispatch>> routes,
			Supplier<@Nullable UnsettledDelivery> oldest) {
		this.context = context;
		this.routes = routes;
		this.oldest = oldest;
		this.limit = new LogLimit(context.clock(), (task, delay) -> {
		});
	}

	/** Switches it on where it applies. Called before the session starts. */
	public void enable() {
		RouterSettings settings = this.context.settings();
		this.enabled = !settings.inbox().enabled() && !settings.emptying();
	}

	/**
	 * Returns the warning, which changes neither the health status nor the session's
	 * state.
	 * @return the warning while the window stays full, otherwise {@code null}
	 */
	public @Nullable Degradation warning() {
		return this.warning;
	}

	/** Watches a new connection until it ends. */
	void begin(AcknowledgmentTracker connection) {
		if (this.enabled) {
			WindowSamples samples = new WindowSamples(this.context.settings().receiveMaximum(),
					connection.epoch().connAck());
			this.context.loop().execute(() -> look(connection, samples));
		}
	}

	/** The session stops, and its timers with it. */
	void stop() {
		this.warning = null;
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void look(AcknowledgmentTracker connection, WindowSamples samples) {
		if (connection.isEnding()) {
			this.warning = null;
			return;
		}
		WindowSamples.Sample sample = sample(connection);
		if (samples.add(sample)) {
			this.recovered = 0;
			warn();
		}
		else if (this.warning != null && ++this.recovered >= RECOVERY) {
			this.warning = null;
		}
		this.context.loop()
			.schedule(() -> look(connection, samples),
					(samples.isEmpty() && this.warning == null) ? IDLE_INTERVAL : WindowSamples.INTERVAL);
	}

	private WindowSamples.Sample sample(AcknowledgmentTracker connection) {
		int unacknowledged = connection.unsettled();
		long acknowledged = this.context.statistics().resultCount(SettlementResult.WRITTEN);
		List<RouteDispatch> routes = (unacknowledged > 0) ? this.routes.get() : List.of();
		return new WindowSamples.Sample(this.context.clock().nanoTime(), onlyCollects(routes) ? 0 : unacknowledged,
				acknowledged, routes.stream().anyMatch((dispatch) -> dispatch.route().queued() > 0));
	}

	/** Whether the oldest message merely waits for its batch to fill up. */
	private boolean onlyCollects(List<RouteDispatch> routes) {
		List<String> collecting = routes.stream()
			.filter((dispatch) -> dispatch.route().definition().batch() != null && dispatch.isIdle()
					&& !dispatch.route().lane(0).isPaused())
			.map((dispatch) -> dispatch.route().id())
			.toList();
		UnsettledDelivery oldest = collecting.isEmpty() ? null : this.oldest.get();
		return oldest != null && !oldest.routes().isEmpty() && collecting.containsAll(oldest.routes());
	}

	private void warn() {
		String session = this.context.settings().session();
		Degradation known = this.warning;
		Degradation current = (known != null) ? known : describe(SessionSettings.prefix(session));
		this.limit.logFirst(session, () -> logger.warn("Session '{}': {}", session, current.text()));
		this.warning = current;
	}

	private Degradation describe(String prefix) {
		UnsettledDelivery oldest = this.oldest.get();
		String waitsFor = (oldest == null) ? ""
				: oldest.routes().isEmpty()
						? ". The oldest message waits for a paused or missing route, or for its dead letter"
						: ". The oldest message waits for the routes " + oldest.routes();
		return new Degradation(Degradation.Reason.BROKER_QUEUEING, "",
				"the window of unacknowledged messages has been full for " + WindowSamples.SPAN.toSeconds()
						+ " s, so the broker is queueing messages and may drop them at its queue limit" + waitsFor,
				"Raise the broker's queue limit (1,000 by default on Mosquitto and HiveMQ CE), raise the concurrency of "
						+ "slow routes, or set " + prefix + "inbox.enabled=true. " + Runbook.BROKER_QUEUEING,
				this.context.clock().now());
	}

}
