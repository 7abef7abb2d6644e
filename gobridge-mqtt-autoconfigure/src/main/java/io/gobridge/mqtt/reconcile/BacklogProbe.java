package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.support.InboundActivity;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;

/**
 * Determines, under live traffic, whether Artemis has sent everything it had queued when
 * a connection began. Unsubscribing a filter earlier would delete its queued messages.
 * <p>
 * Artemis sends from each filter's queue until the queue is empty or the window (our
 * Receive Maximum) is full. So the queues are empty if the window has never filled and
 * the broker repeatedly sends nothing. Messages and acknowledgements in transit would
 * distort both observations, so the probe measures across round trips to the broker. Each
 * round trip is an UNSUBSCRIBE, which Artemis processes in order with the
 * acknowledgements.
 * <p>
 * The first run of round trips starts with the connection, when Artemis sends from every
 * queue. A later run proves a queue empty only if its filter delivers a message during
 * that run, since any other queue may be stalled.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class BacklogProbe {

	static final Duration INTERVAL = Duration.ofMillis(50);

	/**
	 * How many round trips without an arriving packet show that the queues are empty.
	 * They span a second, because the broker serves its queues on other threads.
	 */
	private static final int SILENT_ROUND_TRIPS = 20;

	private static final int MAX_ROUND_TRIPS = 200;

	private final ReconcilePorts ports;

	private final ConnectionEpoch epoch;

	private int roundTrips;

	private int silent;

	/** The filters from whose queues the broker is known to send during this run. */
	private final Set<String> served = new HashSet<>();

	/**
	 * For each filter whose queue was found empty, how many packets had arrived by then.
	 */
	private final Map<String, Long> caughtUp = new HashMap<>();

	/**
	 * How many packets had arrived when the first round trip of this run ended. The
	 * broker may have sent them before the run began.
	 */
	private long earlierPackets;

	private boolean earlierPacketsReleased;

	private boolean running;

	private boolean first = true;

	BacklogProbe(ReconcilePorts ports, ConnectionEpoch epoch) {
		this.ports = ports;
		this.epoch = epoch;
	}

	void start(Collection<String> filters) {
		this.served.addAll(filters);
		this.running = true;
		send(0);
	}

	/**
	 * Starts another run, unless a run is under way or the filter's queue was found
	 * empty.
	 */
	void repeat(String filter, InboundActivity activity) {
		if (!this.running && !this.caughtUp.containsKey(filter)) {
			this.running = true;
			this.first = false;
			this.earlierPacketsReleased = false;
			this.roundTrips = 0;
			this.silent = 0;
			this.served.clear();
			send(released(activity));
		}
	}

	void deadLettered(String filter) {
		if (this.earlierPacketsReleased && this.served.add(filter)) {
			this.silent = 0;
		}
	}

	/**
	 * Whether the first run has ended without finding the filter's queue empty. Draining
	 * that queue may then need another connection.
	 */
	boolean hasFailed(String filter) {
		return !(this.first && this.running) && !this.caughtUp.containsKey(filter);
	}

	/**
	 * Whether the filter's queue was found empty, and as many packets are acknowledged as
	 * had arrived by then. Artemis would delete unacknowledged messages with the queue,
	 * too.
	 */
	boolean isBacklogAcknowledged(String filter, InboundActivity activity) {
		return released(activity) >= this.caughtUp.getOrDefault(filter, Long.MAX_VALUE);
	}

	private static long released(InboundActivity activity) {
		return activity.packets() - activity.inFlight();
	}

	/**
	 * Starts a round trip.
	 * @param released how many packets had left the window before the previous round trip
	 */
	private void send(long released) {
		if (this.epoch.isRetired() || !this.ports.displaced().areTaken() || this.roundTrips++ == MAX_ROUND_TRIPS) {
			this.running = false;
			return;
		}
		InboundActivity before = this.ports.displaced().activity();
		SessionLoop.Cancellable timeout = this.ports.loop()
			.schedule(() -> this.running = false, this.ports.settings().timeout());
		this.epoch.connection()
			.unsubscribe(List.of(Packet.UNUSED_FILTER))
			.whenComplete((ack, failure) -> this.ports.loop().execute(() -> {
				timeout.cancel();
				this.running = this.running && failure == null && !this.epoch.isRetired() && evaluate(before, released);
				if (this.running) {
					this.ports.loop().schedule(() -> send(released(before)), INTERVAL);
				}
			}));
	}

	/** Returns whether another round trip is needed. */
	private boolean evaluate(InboundActivity before, long released) {
		InboundActivity after = this.ports.displaced().activity();
		long occupied = Math.max(after.packets() - released, after.inFlight());
		// The window counts as full at three quarters. The margin covers packets that are
		// counted while a sample is taken.
		if (occupied >= after.receiveMaximum() - after.receiveMaximum() / 4) {
			return false;
		}
		if (this.roundTrips == 1) {
			this.earlierPackets = after.packets();
		}
		this.earlierPacketsReleased = this.roundTrips > 1 && released >= this.earlierPackets;
		if (this.served.isEmpty() || after.packets() != before.packets() || ++this.silent < SILENT_ROUND_TRIPS) {
			return true;
		}
		this.served.forEach((filter) -> this.caughtUp.putIfAbsent(filter, after.packets()));
		return false;
	}

}
