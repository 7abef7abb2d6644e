package io.gobridge.mqtt.reconcile;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;

/**
 * Determines whether Artemis has sent all messages that it had queued when a connection
 * began, even while new messages keep arriving. Unsubscribing a filter before then would
 * delete the filter's queued messages.
 * <p>
 * Artemis sends from each filter's queue until the queue is empty or the window (our
 * Receive Maximum) is full. So the queues are empty if the window has never filled and
 * the broker repeatedly sends nothing. Messages and acknowledgements in transit would
 * distort both observations, so the probe measures across round trips to the broker. Each
 * round trip is an UNSUBSCRIBE, which Artemis processes in order with the
 * acknowledgements.
 * <p>
 * A series of round trips is called a run. The first run starts with the connection, when
 * Artemis is known to send from every queue. Later, Artemis may have stopped sending from
 * a queue that is not empty. A later run can therefore prove a queue empty only if the
 * queue's filter delivers a message during that run.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class BacklogProbe {

	static final Duration INTERVAL = Duration.ofMillis(50);

	/**
	 * How many round trips without an arriving packet show that the queues are empty.
	 * Together they last a second, because the broker sends queued messages on other
	 * threads than it answers on, and those threads may lag behind.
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
	 * How many packets had arrived when the first round trip of this run ended. These
	 * packets prove nothing about the run, since the broker may have sent them before it
	 * began.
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
	 * Whether the filter's queue was found empty, and the number of acknowledged packets
	 * has reached the number that had arrived at that moment. Both are needed, since
	 * Artemis also deletes unacknowledged messages when it deletes the queue.
	 */
	boolean isBacklogAcknowledged(String filter, InboundActivity activity) {
		return released(activity) >= this.caughtUp.getOrDefault(filter, Long.MAX_VALUE);
	}

	private static long released(InboundActivity activity) {
		return activity.packets() - activity.inFlight();
	}

	/**
	 * Starts a round trip.
	 * @param released how many of the received packets were no longer unacknowledged
	 * before the previous round trip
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
