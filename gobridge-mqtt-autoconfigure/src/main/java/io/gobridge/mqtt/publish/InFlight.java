package io.gobridge.mqtt.publish;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnAck;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * The QoS 1 and QoS 2 messages that were sent and are not fully acknowledged, across
 * connections (MQTT 5, sections 4.3, 4.4 and 4.9). Guarded by the lock of
 * {@link OutboundMessages}.
 * <p>
 * A message counts towards the window from PUBLISH to PUBACK, PUBCOMP or an error in
 * PUBREC, including exchanges that are still open in a resumed session. So the window
 * never exceeds what the broker counts.
 */
final class InFlight {

	/** Leaves packet identifiers for SUBSCRIBE and UNSUBSCRIBE. */
	static final int MAX_WINDOW = 65_000;

	/**
	 * While 100 messages await their PUBREL, EMQX ends the connection at any QoS 2
	 * PUBLISH, whatever its Receive Maximum. That includes a resend, so it would be too
	 * late to learn this limit from the broker.
	 */
	static final int MAX_UNANSWERED_QOS_2 = 99;

	/** A message is given up after this many lost connections, or counted timeouts. */
	static final int GIVE_UP_AFTER = 5;

	private final PacketIdentifiers identifiers;

	private final LongSupplier maxBytes;

	/** In the order of the first PUBLISH; entries wait here for PUBACK or PUBREC. */
	private final Map<Integer, PendingPublish> sent = new LinkedHashMap<>();

	/** In the order of PUBREC; entries wait here for PUBCOMP. */
	private final Map<Integer, PendingPublish> received = new LinkedHashMap<>();

	/** The part of {@link #sent} that still has to be resent on this connection. */
	private final Deque<PendingPublish> resend = new ArrayDeque<>();

	private final OpenExchanges open;

	private final Runnable resume;

	/** Whether another process may have used the session since this one did. */
	private boolean usedByOthers = true;

	private int limit;

	/** Unanswered PUBLISH packets on this connection. */
	private int unanswered;

	private int unansweredQos2;

	private Suspects suspects;

	/** The size of {@link #sent} and {@link #received}. */
	private long bytes;

	private long lastSent;

	/** The highest sequence number that was answered. */
	private long lastAnswered;

	private long answers;

	InFlight(PacketIdentifiers identifiers, LongSupplier maxBytes, Runnable resume) {
		this.resume = resume;
		this.suspects = new Suspects(resume);
		this.maxBytes = maxBytes;
		this.identifiers = identifiers;
		this.open = new OpenExchanges(identifiers);
	}

	int size() {
		return this.sent.size() + this.received.size();
	}

	/** How many PUBLISH packets were answered, on all connections. */
	long answers() {
		return this.answers;
	}

	/** How many exchanges without a message the broker has completed. */
	long released() {
		return this.open.released();
	}

	/**
	 * The first message waiting for PUBACK, PUBREC or PINGRESP, and the first waiting for
	 * PUBCOMP.
	 */
	List<PendingPublish> oldest() {
		PendingPublish suspect = this.suspects.awaitingPing();
		return Stream
			.concat((suspect != null) ? Stream.of(suspect)
					: this.sent.values().stream().limit(1).filter((pending) -> pending.onWire),
					this.received.values().stream().limit(1))
			.toList();
	}

	/** Whether the broker has answered a later PUBLISH, but not that of this message. */
	boolean isOvertaken(PendingPublish pending) {
		return pending.onWire && pending.sequence < this.lastAnswered;
	}

	/** Notes a timeout, which counts only against the messages that were overtaken. */
	void timedOut() {
		this.received.values().forEach((pending) -> pending.timeouts++);
		for (PendingPublish pending : this.sent.values()) {
			if (pending.onWire) {
				pending.timeouts++;
			}
			if (isOvertaken(pending)) {
				pending.skipped++;
			}
		}
	}

	Stream<PendingPublish> stream() {
		return Stream.concat(this.received.values().stream(), this.sent.values().stream());
	}

	/**
	 * The broker has kept the session: resends PUBREL in the order of the PUBRECs, and
	 * queues every other message to be resent with its identifier, in the old order.
	 * @return the messages that are given up instead
	 */
	List<PendingPublish> resume(BrokerConnection connection, int receiveMaximum) {
		if (this.usedByOthers) {
			this.open.inheritAll();
			stream().filter((pending) -> pending.qos() == 2 && pending.begun)
				.forEach((pending) -> this.open.used(pending.packetId));
		}
		begin(receiveMaximum);
		this.open.resume(connection);
		this.received.keySet().forEach(connection::pubRel);
		List<PendingPublish> givenUp = new ArrayList<>(0);
		for (PendingPublish pending : this.sent.values()) {
			if (pending.isExhausted()) {
				givenUp.add(pending);
			}
			else {
				this.resend.add(pending);
			}
		}
		givenUp.forEach(this::abandon);
		return givenUp;
	}

	/**
	 * The session is new, or comes from another instance: no exchange continues. A PUBREC
	 * is no proof of delivery, since Mosquitto forwards a message only at its PUBREL.
	 * @return the unfinished messages, in the old order and without identifiers
	 */
	List<PendingPublish> restart(ConnAck broker) {
		begin(broker.receiveMaximum());
		List<PendingPublish> unfinished = stream().sorted(Comparator.comparingLong((pending) -> pending.firstSequence))
			.toList();
		unfinished.forEach(this::release);
		this.received.clear();
		this.sent.clear();
		this.bytes = 0;
		this.open.forget();
		if (broker.sessionPresent()) {
			this.open.inheritAll();
		}
		return unfinished;
	}

	private void begin(int receiveMaximum) {
		suspend();
		this.usedByOthers = false;
		this.limit = Math.min(receiveMaximum, MAX_WINDOW);
	}

	/**
	 * The connection has ended.
	 * @param lost whether the broker or the network has ended it
	 */
	void disconnected(ConnectionEpoch epoch, boolean lost) {
		if (lost) {
			// A message can explain a keep-alive timeout only if it takes long to send.
			stream().filter((pending) -> pending.onWire || awaitsCompletion(pending.packetId))
				.filter((pending) -> !epoch.isSilent() || AnswerWait.secondsToSend(pending) > 0)
				.forEach(this.suspects::lostWith);
		}
		this.usedByOthers |= epoch.disconnectCode() == ReasonCodes.SESSION_TAKEN_OVER;
		if (epoch.disconnectCode() == ReasonCodes.RECEIVE_MAXIMUM_EXCEEDED && epoch.connAck().maximumQos() == 2) {
			this.open.crowdedOut();
			// No answer before the DISCONNECT is lost. So the broker has read neither
			// an unanswered PUBREL nor the PUBLISH behind it.
			this.sent.values()
				.stream()
				.filter((pending) -> pending.onWire && !pending.mistakable && this.open.isDoubtful(pending.packetId))
				.forEach(this::startOver);
		}
		else if (epoch.connAck().protocol() == ProtocolVersion.MQTT_3_1_1 && this.suspects.isQos2Alone()
				&& this.open.answersReleases()) {
			// There a broker cannot say why it ends one connection after the other.
			this.open.crowdedOut();
		}
		suspend();
	}

	/** The next PUBLISH of the message begins a new exchange, behind a PUBREL. */
	private void startOver(PendingPublish pending) {
		this.open.inherit(pending.packetId);
		pending.begun = false;
	}

	private void suspend() {
		this.sent.values().forEach((pending) -> pending.onWire = false);
		stream().forEach((pending) -> pending.answerWait = null);
		this.unanswered = 0;
		this.unansweredQos2 = 0;
		this.suspects = new Suspects(this.resume);
		this.resend.clear();
		this.open.suspend();
	}

	@Nullable PendingPublish nextToResend() {
		return this.resend.peek();
	}

	/**
	 * Forgets a message that must not be resent.
	 */
	void abandon(PendingPublish pending) {
		this.resend.remove(pending);
		this.sent.remove(pending.packetId);
		this.bytes -= pending.bytes;
		leave(pending);
	}

	/**
	 * Forgets a message that is not worth resending. Nothing is wrong with it, so its
	 * identifier can be reused, like one of an earlier process.
	 */
	void expire(PendingPublish pending) {
		this.resend.remove(pending);
		this.sent.remove(pending.packetId);
		this.bytes -= pending.bytes;
		this.open.inherit(pending.packetId);
		release(pending);
	}

	private void leave(PendingPublish pending) {
		if (pending.qos() == 2) {
			this.open.abandon(pending.packetId);
			pending.packetId = 0;
		}
		else {
			release(pending);
		}
	}

	/**
	 * Releases the identifier of a message that was admitted but not sent.
	 */
	void giveBack(PendingPublish pending) {
		if (pending.packetId != 0) {
			release(pending);
		}
	}

	/**
	 * Forgets everything; nothing is resent.
	 */
	void clear() {
		suspend();
		this.usedByOthers = true;
		stream().forEach(this::leave);
		this.bytes = 0;
		this.sent.clear();
		this.received.clear();
	}

	/**
	 * Finds room in the window and an identifier.
	 * @return whether the message can be sent now
	 */
	boolean admits(PendingPublish pending, BrokerConnection connection) {
		if (!this.suspects.admits(pending, this.unanswered, connection)) {
			return false;
		}
		if (pending.qos() == 0) {
			return true;
		}
		if (this.unanswered + this.received.size() >= this.limit
				|| (pending.qos() == 2 && this.unansweredQos2 >= MAX_UNANSWERED_QOS_2)) {
			return false;
		}
		if (pending.packetId == 0 && this.bytes < this.maxBytes.getAsLong()) {
			pending.packetId = this.identifiers.take();
		}
		return pending.packetId != 0;
	}

	/**
	 * Sends a message that was admitted.
	 * @param packet the message as it is now
	 * @return whether the connection accepted it; if not, nothing has changed
	 */
	boolean send(PendingPublish pending, OutboundPublish packet, BrokerConnection connection) {
		int packetId = pending.packetId;
		if (pending.qos() == 0) {
			return connection.publish(packet, 0, false);
		}
		boolean again = this.sent.containsKey(packetId);
		if (pending.kept != null && this.open.isDoubtful(packetId) && this.open.mayRelease()) {
			// A durable message may arrive twice, but must not be overtaken or lost.
			startOver(pending);
		}
		pending.mistakable = pending.qos() == 2 && !this.open.beforeUse(packetId, connection);
		if (!connection.publish(packet, packetId, pending.begun)) {
			if (!again) {
				release(pending);
			}
			return false;
		}
		if (pending.qos() == 2) {
			this.open.used(packetId);
			this.unansweredQos2++;
		}
		pending.repeated = pending.begun;
		pending.begun = true;
		if (again) {
			this.resend.remove(pending);
		}
		else {
			this.sent.put(packetId, pending);
			pending.firstSequence = this.lastSent;
			this.bytes += pending.bytes;
		}
		this.suspects.sent(pending, this.unanswered);
		pending.answerWait = null;
		pending.connections++;
		pending.sequence = ++this.lastSent;
		pending.onWire = true;
		this.unanswered++;
		return true;
	}

	/**
	 * Handles a PUBACK. It ends a QoS 2 message too: brokers that have no QoS 2 take such
	 * a message as one of QoS 1, instead of refusing it.
	 * @return the message that it completes, or {@code null}
	 */
	@Nullable PendingPublish acknowledged(int packetId) {
		PendingPublish pending = ended(packetId, 1);
		return (pending != null) ? pending : ended(packetId, 2);
	}

	/**
	 * Handles a PUBREC with an error: the exchange is over, without a PUBREL.
	 * @param held whether the broker may hold the identifier all the same
	 */
	void refused(PendingPublish pending, boolean held) {
		if (held) {
			this.open.inherit(pending.packetId);
		}
		ended(pending.packetId, 2);
	}

	private @Nullable PendingPublish ended(int packetId, int qos) {
		PendingPublish pending = onWire(packetId, qos);
		if (pending != null) {
			answered(pending);
			this.suspects.answered(pending);
			this.bytes -= pending.bytes;
			release(pending);
		}
		return pending;
	}

	/**
	 * The broker refuses a message for want of room.
	 */
	void crowded(BrokerConnection connection) {
		this.open.crowded(connection);
	}

	boolean awaitsCompletion(int packetId) {
		return this.received.containsKey(packetId);
	}

	/**
	 * Handles a PUBREC that may have meant another message, by sending this one anew.
	 */
	void sendAnew(PendingPublish pending, BrokerConnection connection) {
		this.suspects.answered(pending);
		takeOffWire(pending);
		startOver(pending);
		this.resend.clear();
		this.sent.values().stream().filter((other) -> !other.onWire).forEach(this.resend::add);
		this.open.releaseAfter(pending.packetId, connection);
	}

	/**
	 * Handles a PUBREC that asks for a PUBREL, and sends that.
	 */
	void received(PendingPublish pending, int reasonCode, @Nullable String reasonString, BrokerConnection connection) {
		int packetId = pending.packetId;
		answered(pending);
		pending.receivedCode = reasonCode;
		pending.receivedReason = reasonString;
		this.received.put(packetId, pending);
		connection.pubRel(packetId);
		this.open.releaseAfter(packetId, connection);
	}

	/**
	 * Handles a PUBCOMP.
	 * @return the message that it completes, or {@code null}
	 */
	@Nullable PendingPublish completed(int packetId) {
		this.open.answered(packetId);
		PendingPublish pending = this.received.remove(packetId);
		if (pending != null) {
			this.suspects.answered(pending);
			this.bytes -= pending.bytes;
			release(pending);
		}
		return pending;
	}

	/**
	 * Ignores answers of the wrong kind, and those to packets that were not sent on this
	 * connection.
	 */
	@Nullable PendingPublish onWire(int packetId, int qos) {
		PendingPublish pending = this.sent.get(packetId);
		return (pending != null && pending.onWire && pending.qos() == qos) ? pending : null;
	}

	private void answered(PendingPublish pending) {
		this.sent.remove(pending.packetId);
		takeOffWire(pending);
	}

	private void takeOffWire(PendingPublish pending) {
		pending.onWire = false;
		pending.answerWait = null;
		this.unanswered--;
		if (pending.qos() == 2) {
			this.unansweredQos2--;
		}
		this.answers++;
		this.lastAnswered = Math.max(this.lastAnswered, pending.sequence);
	}

	private void release(PendingPublish pending) {
		if (this.open.isDoubtful(pending.packetId)) {
			this.open.inherit(pending.packetId);
		}
		this.identifiers.release(pending.packetId);
		pending.begun = false;
		pending.packetId = 0;
	}

}
