package io.gobridge.mqtt.router.inbound;

import java.util.BitSet;

import io.gobridge.mqtt.session.PacketIdentifiers;
import org.jspecify.annotations.Nullable;

/**
 * Counts the gaps in Mosquitto's consecutive packet identifiers on one connection. Such
 * gaps show dropped messages. See docs/adr/0024-gaps-count-what-mosquitto-drops.md.
 * Thread-safe.
 * <p>
 * Gaps are measured from the identifier {@link #base}. The base is chosen so that no
 * earlier connection can have received an identifier that comes after it. A repeat is a
 * PUBLISH with DUP set. A check waits until all received messages are acknowledged, to
 * see whether the missing messages were only queued.
 * <p>
 * A false report is worse than a missing report, so the other causes of a gap are ruled
 * out:
 * <ul>
 * <li>Mosquitto 2.0.11 lets a new message overtake queued messages once the window has
 * been exceeded. The overtaken messages arrive during the check, since acknowledgements
 * make Mosquitto send its oldest queued messages.
 * <li>Another replica may have received the messages, or a restarted broker may have
 * returned to earlier identifiers. So no gap is measured across connections.
 * <li>An earlier connection may have acknowledged out of order, or received a message
 * that overtook others. This connection then begins with repeats, and counting waits
 * until a check has found the queue empty. Counting need not wait if there are fewer
 * repeats than both Mosquitto's default window and our window, and the identifiers have
 * no gap up to the first new message. Our current window alone is not a safe bound, since
 * the earlier connection may have had a smaller window.
 * <li>Identifiers wrap, so if the first message overtook others, their lower identifiers
 * look like a long jump forward. The base is therefore discarded after an early jump of
 * more than half the range of identifiers. If our window is wider than half the range,
 * jumps up to the size of the window are accepted. That is safe enough, since a
 * connection's first message overtakes others only after a whole window of messages has
 * expired.
 * </ul>
 * <p>
 * A long overflow carries the identifiers around their whole range before any check can
 * end. A late message then cannot be told from a new one, so {@link IdentifierLaps}
 * counts until the broker's queue is empty.
 * <p>
 * These rules can fail:
 * <ul>
 * <li>When a message expires, Mosquitto 2.0 does not send the next queued message at
 * once. So a check can miss queued messages if a whole window has expired.
 * <li>The persistence plugins of Mosquitto 2.1 restore messages without DUP.
 * <li>With {@code queue_qos0_messages}, an acknowledgement might make Mosquitto send
 * nothing but queued QoS 0 messages, which have no identifier.
 * <li>With {@code max_queued_messages} between 1 and 999, packets are discarded earlier
 * than {@link SkippedMessages} expects.
 * </ul>
 */
final class IdentifierGaps {

	/**
	 * Mosquitto's default limit of unacknowledged messages. If a connection begins with
	 * fewer repeats than this, the earlier connection had not reached the limit. The
	 * broker then had no queued messages, and only queued messages can arrive out of
	 * order.
	 */
	private static final int SMALLEST_WINDOW = 20;

	private final int window;

	/**
	 * The greatest distance from the base that is trusted. Identifiers wrap, so an
	 * identifier further ahead could just as well be an older identifier, from before the
	 * base.
	 */
	private final int horizon;

	private State state = State.NEW;

	private int base;

	private int repeats;

	/** How far the newest identifier is ahead of the base. */
	private int reach;

	/**
	 * How many identifiers between the base and the newest identifier have not arrived.
	 */
	private int missing;

	/** The distances from the base that have arrived. Empty while nothing is missing. */
	private BitSet seen = new BitSet();

	/** Set in the state {@link State#LAPPING}. */
	private @Nullable IdentifierLaps laps;

	/**
	 * How many more messages must arrive to show that the first one overtook no others.
	 * The first acknowledgement would have brought those.
	 */
	private int untilProven;

	/**
	 * Whether a check is under way and still valid. It becomes invalid if one of the
	 * missing messages arrives, or if the base changes.
	 */
	private boolean checking;

	private int checkedReach;

	private int checkedMissing;

	private long arrivalsInCheck;

	/**
	 * Starts counting for a new connection.
	 * @param window the Receive Maximum of its CONNECT
	 */
	IdentifierGaps(int window) {
		this.window = window;
		this.untilProven = Math.min(window + 1, SkippedMessages.PACKET_QUEUE);
		this.horizon = Math.max(PacketIdentifiers.LAST / 2, window);
	}

	/**
	 * Notes a PUBLISH at QoS 1 or 2.
	 * @param packetId 0 if it is unreadable
	 * @return whether a check is needed
	 */
	synchronized boolean arrived(int packetId, boolean duplicate) {
		this.arrivalsInCheck++;
		if (packetId == 0 || (this.state == State.REPEATING && packetId != PacketIdentifiers.after(this.base))) {
			loseBase();
		}
		else if (duplicate) {
			repeated(packetId);
		}
		else if (this.state == State.COUNTING || this.state == State.LAPPING) {
			count(Math.floorMod(packetId - this.base - 1, PacketIdentifiers.LAST) + 1);
		}
		else if (this.state != State.UNSURE) {
			this.untilProven = (this.state == State.DRAINED) ? 0 : this.untilProven;
			this.state = State.COUNTING;
			this.base = packetId;
		}
		this.untilProven = Math.max(0, this.untilProven - 1);
		return needsCheck();
	}

	/**
	 * Notes a PUBREL. If it comes before the first new PUBLISH, it may belong to an
	 * earlier connection's QoS 2 exchange, so the base is unknown.
	 * @return whether a check is needed
	 */
	synchronized boolean released() {
		if (isOpening()) {
			loseBase();
		}
		return needsCheck();
	}

	private boolean isOpening() {
		return this.state == State.NEW || this.state == State.REPEATING;
	}

	private void repeated(int packetId) {
		if (isOpening() && ++this.repeats < Math.min(this.window, SMALLEST_WINDOW)) {
			this.state = State.REPEATING;
			this.base = packetId;
		}
		else {
			loseBase();
		}
	}

	private void count(int distance) {
		if (this.laps == null && (distance > this.horizon || this.seen.get(distance))) {
			if (this.untilProven > 0) {
				loseBase();
				return;
			}
			this.state = State.LAPPING;
			this.laps = new IdentifierLaps(this.seen);
			this.checking = false;
		}
		if (this.laps != null) {
			this.laps.arrived(distance);
			return;
		}
		if (distance > this.reach) {
			this.missing += distance - this.reach - 1;
			this.reach = distance;
		}
		else {
			// This message was missing, and was only overtaken by a newer message. Other
			// missing messages may still be queued too.
			this.missing--;
			this.checking &= distance > this.checkedReach;
		}
		if (this.missing == 0) {
			advanceBase(this.reach);
		}
		else {
			this.seen.set(distance);
		}
	}

	private void advanceBase(int distance) {
		this.base = (this.base + distance) % PacketIdentifiers.LAST;
		this.reach -= distance;
		if (!this.seen.isEmpty()) {
			this.seen = this.seen.get(distance, PacketIdentifiers.LAST + 1);
			this.seen.clear(0);
		}
		this.checking = false;
	}

	private void loseBase() {
		this.state = State.UNSURE;
		this.reach = 0;
		this.missing = 0;
		this.seen.clear();
		this.laps = null;
		this.checking = false;
	}

	synchronized boolean needsCheck() {
		return this.state == State.UNSURE || this.state == State.LAPPING || this.missing > 0;
	}

	/** Begins a check of the gaps found so far. */
	synchronized void beginCheck() {
		this.checking = needsCheck();
		this.checkedReach = this.reach;
		this.checkedMissing = this.missing;
		this.arrivalsInCheck = 0;
	}

	/**
	 * Ends the check. By now, the broker must have read the acknowledgements of all
	 * messages that arrived before the check began. The queued messages that those
	 * acknowledgements made it send must have arrived too.
	 * @return how many messages will never come
	 */
	synchronized int endCheck() {
		if (!this.checking) {
			return 0;
		}
		this.checking = false;
		if (this.state == State.UNSURE || this.state == State.LAPPING) {
			// If few messages have arrived during the check, the broker's queue is empty.
			// Queued messages would have refilled the whole window, except for the few
			// places whose acknowledgements were just being written.
			if (2 * this.arrivalsInCheck >= this.window) {
				return 0;
			}
			int dropped = (this.laps != null) ? this.laps.missing() : 0;
			loseBase();
			this.state = State.DRAINED;
			return dropped;
		}
		this.missing -= this.checkedMissing;
		advanceBase(this.checkedReach);
		return this.checkedMissing;
	}

	private enum State {

		/** Nothing has arrived. The first message is the base, unless it is a repeat. */
		NEW,

		/**
		 * Only a few repeats have arrived. A new message with the next identifier becomes
		 * the base.
		 */
		REPEATING,

		/** There is no base until the broker's queue has been empty. */
		UNSURE,

		/** The queue has been empty, so the next message is the base. */
		DRAINED,

		/** The base is known, and gaps are counted from it. */
		COUNTING,

		/** The base is known, but not how often the identifiers have wrapped since. */
		LAPPING

	}

}
