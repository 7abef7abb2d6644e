package io.gobridge.mqtt.router.settlement;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * What we owe the broker for one QoS 1 or QoS 2 PUBLISH packet of one epoch. It is
 * claimed when the first handler begins, settled when all routes have settled, and
 * released when its acknowledgement is sent; or it is left to the broker.
 * <p>
 * It has no lock: any thread may advance it, and compare-and-set picks the winner.
 */
public class Receipt implements Settlement {

	private static final VarHandle PROGRESS;

	private static final VarHandle REMAINING;

	private static final VarHandle RESULT;

	static {
		try {
			MethodHandles.Lookup lookup = MethodHandles.lookup();
			PROGRESS = lookup.findVarHandle(Receipt.class, "progress", int.class);
			REMAINING = lookup.findVarHandle(Receipt.class, "remaining", int.class);
			RESULT = lookup.findVarHandle(Receipt.class, "result", CompletableFuture.class);
		}
		catch (ReflectiveOperationException ex) {
			throw new ExceptionInInitializerError(ex);
		}
	}

	// In this order: from PURGED on, the line does not wait for it; from SETTLED on, its
	// acknowledgement may be sent.

	private static final int WAITING = 0;

	private static final int CLAIMED = 1;

	private static final int PURGED = 2;

	private static final int GIVEN_BACK = 3;

	private static final int LEFT = 4;

	private static final int SETTLED = 5;

	private static final int WRITTEN = 6;

	private static final int STALE = 7;

	final ConnectionEpoch epoch;

	final int packetId;

	/** Whether an earlier connection may have brought the same message. */
	final boolean repeated;

	private final SettlementLine line;

	/** For the age of the oldest unsettled delivery; dropped when settled. */
	@Nullable MqttDelivery delivery;

	/** What the newest of its routes got; dropped with the delivery. */
	private @Nullable Participant routed;

	/** The packet received after this one, or this one once it has left its line. */
	volatile @Nullable Receipt next;

	/** Its number in the line, which may wrap; set before it is linked. */
	int position;

	@SuppressWarnings("FieldMayBeFinal")
	private volatile int progress = WAITING;

	/** How many routes still have to settle. */
	@SuppressWarnings("FieldMayBeFinal")
	private volatile int remaining = 1;

	/** Completed at release; exists only if someone asked for the result. */
	private volatile @Nullable CompletableFuture<SettlementResult> result;

	/** Exists only if the broker may send further copies of the message. */
	private volatile @Nullable CompletableFuture<Boolean> fate;

	Receipt(ConnectionEpoch epoch, int packetId, SettlementLine line, @Nullable MqttDelivery delivery) {
		this.epoch = epoch;
		this.packetId = packetId;
		this.repeated = delivery != null && (delivery.duplicate() || delivery.retained());
		this.line = line;
		this.delivery = delivery;
	}

	/**
	 * Says how many routes must settle before the packet is. Called by the wire thread
	 * before the first of them can.
	 */
	public final void expect(int routes) {
		REMAINING.setRelease(this, routes);
	}

	/**
	 * Says that more routes must settle than was said before. Called by somebody who
	 * still has to settle it.
	 */
	public final void expectMore(int routes) {
		REMAINING.getAndAdd(this, routes);
	}

	@Override
	public final @Nullable Participant join(Participant participant) {
		Participant before = this.routed;
		this.routed = participant;
		return before;
	}

	/** Visits the routes that have not settled, as far as the calling thread has seen. */
	public final void forEachUnsettled(Consumer<Participant> visitor) {
		for (Participant next = this.routed; next != null; next = next.sibling()) {
			if (!next.isSettled()) {
				visitor.accept(next);
			}
		}
	}

	/** The message, until the packet is settled or left. */
	public final @Nullable MqttDelivery delivery() {
		return this.delivery;
	}

	@Override
	public final String source() {
		return "the broker";
	}

	@Override
	public final boolean isLive() {
		return true;
	}

	@Override
	public final boolean canRedeliver() {
		return this.line.connection.isDurable();
	}

	@Override
	public final boolean isOwed() {
		return !this.epoch.isRetired();
	}

	/** Whether the broker had kept the session when this connection began. */
	public final boolean isOfPresentSession() {
		return this.epoch.connAck().sessionPresent();
	}

	@Override
	public final long round() {
		return this.epoch.number();
	}

	@Override
	public final void requestRedelivery() {
		this.line.connection.requestRedelivery();
	}

	@Override
	public final boolean isStale() {
		if (purge()) {
			this.line.connection.purged();
		}
		// On a live connection another route has left it. It must still reach begin(),
		// which keeps later messages from overtaking it.
		return isPurged() && this.epoch.isRetired();
	}

	/**
	 * A handler wants to begin. Refused if an earlier message with the same order key was
	 * left to the broker: this one is left too.
	 * @return whether the handler may begin
	 */
	@Override
	public final boolean begin(Participant participant) {
		LeftBehind left = this.line.connection.leftBehind();
		if (left.holdsBack(participant) && !this.epoch.isRetired()) {
			if (PROGRESS.compareAndSet(this, WAITING, PURGED)) {
				left.count();
				givenBack();
			}
			else {
				leave();
			}
			return false;
		}
		if (claim()) {
			return true;
		}
		if (!this.epoch.isRetired()) {
			// Another route has left it, so it comes again for this one as well: what
			// follows must not overtake it here either.
			left.holdBack(participant);
		}
		return false;
	}

	/**
	 * Refused if the connection has ended and no other handler of the same packet has
	 * begun: the broker delivers it again, and handling it twice helps nobody.
	 */
	public final boolean claim() {
		int current = this.progress;
		if (current == WAITING && !this.epoch.isRetired()) {
			// An epoch that retires right now may see either outcome.
			return PROGRESS.compareAndSet(this, WAITING, CLAIMED) || this.progress == CLAIMED;
		}
		// If another route has begun, it is carried through.
		return current == CLAIMED || current == GIVEN_BACK;
	}

	/**
	 * The connection has ended: gives the packet back to the broker unless a handler has
	 * begun.
	 * @return whether this call purged it
	 */
	public final boolean purge() {
		return this.epoch.isRetired() && PROGRESS.compareAndSet(this, WAITING, PURGED);
	}

	/**
	 * The connection is about to be ended by us: leaves the packet to the broker, so that
	 * acknowledgements behind it can still be sent. A handler that has begun may finish,
	 * but too late.
	 */
	final void giveBack() {
		if (PROGRESS.compareAndSet(this, WAITING, PURGED)) {
			givenBack();
		}
		else if (PROGRESS.compareAndSet(this, CLAIMED, GIVEN_BACK)) {
			this.line.done(this);
			abandon();
		}
	}

	private void givenBack() {
		this.line.connection.purged();
		this.line.done(this);
		abandon();
	}

	final boolean isPurged() {
		return this.progress == PURGED;
	}

	final boolean isClaimed() {
		return this.progress == CLAIMED;
	}

	/** Whether those behind it need not wait for it. */
	public final boolean isDone() {
		return this.progress >= PURGED;
	}

	final boolean isSettled() {
		return this.progress >= SETTLED;
	}

	public final boolean isAcknowledged() {
		return this.progress == WRITTEN;
	}

	/**
	 * One route has settled. If it was the last, the packet is settled.
	 */
	@Override
	public final void settledByRoute() {
		try {
			if (this.remaining == 1 || (int) REMAINING.getAndAdd(this, -1) == 1) {
				settle();
			}
		}
		catch (Error ex) {
			// Out of memory, or the settling thread has run out of stack: how far it got
			// is not known.
			this.line.connection.unwritten(ex);
			throw ex;
		}
	}

	@Override
	public final void abort(Throwable failure) {
		if (!isDone()) {
			this.line.connection.unwritten(failure);
		}
	}

	/**
	 * Tells whether the packet is settled or goes back to the broker, on the thread that
	 * decides it. Ask once, before a route has the packet.
	 */
	public final CompletableFuture<Boolean> fate() {
		CompletableFuture<Boolean> future = new CompletableFuture<>();
		this.fate = future;
		if (isDone()) {
			future.complete(isSettled());
		}
		return future;
	}

	private void tellFate(boolean settled) {
		CompletableFuture<Boolean> future = this.fate;
		if (future != null) {
			future.complete(settled);
		}
	}

	/** Lets the {@link #fate()} of other packets count like one of its routes. */
	public final void follow(CompletableFuture<Boolean> others) {
		others.thenAccept((settled) -> {
			if (settled) {
				settledByRoute();
			}
			else if (isOwed()) {
				leave();
			}
		});
	}

	/** Settles a packet that no route gets, if there is one to settle. */
	public static void settle(@Nullable Receipt receipt) {
		if (receipt != null) {
			receipt.settle();
		}
	}

	/**
	 * Settles the packet. Called once: by the last of its routes, or by the wire thread
	 * for a packet that no route gets.
	 */
	public final void settle() {
		this.line.connection.beginRelease();
		try {
			if (advance(SETTLED)) {
				settled();
				this.line.done(this);
				tellFate(true);
			}
			else if (PROGRESS.compareAndSet(this, GIVEN_BACK, STALE)) {
				settled();
				this.line.connection.tooLate(this);
			}
		}
		finally {
			this.line.connection.endRelease();
		}
	}

	/**
	 * Leaves the packet to the broker: it is never acknowledged in this epoch, and those
	 * behind it do not wait for it. Those of the same topic are left by the route too.
	 */
	@Override
	public final void leave(Participant participant) {
		this.line.connection.leftBehind().holdBack(participant);
		leave();
	}

	/** The same, if no route has it. */
	public final void leave() {
		this.line.connection.beginRelease();
		try {
			if (advance(LEFT)) {
				left();
				this.line.connection.leftBehind().count();
				this.line.done(this);
				abandon();
			}
			else if (PROGRESS.compareAndSet(this, GIVEN_BACK, LEFT)) {
				left();
			}
		}
		finally {
			this.line.connection.endRelease();
		}
	}

	/** Two threads may want to leave it, or settle it and give it back. */
	private boolean advance(int to) {
		for (int current = this.progress; current < PURGED; current = this.progress) {
			if (PROGRESS.compareAndSet(this, current, to)) {
				forget();
				return true;
			}
		}
		return false;
	}

	private void forget() {
		this.delivery = null;
		this.routed = null;
	}

	/**
	 * The reason code of the acknowledgement.
	 */
	int reasonCode() {
		return ReasonCodes.SUCCESS;
	}

	/** For QoS 2: all routes have settled, whether or not the epoch still lives. */
	void settled() {
	}

	/** For QoS 2: a route left the packet to the broker. */
	void left() {
	}

	/**
	 * The result of the acknowledgement, for a route that has just settled. The result is
	 * usually known by now, so the shared future is created only if a route has to wait.
	 */
	@SuppressWarnings("unchecked")
	@Override
	public final CompletableFuture<SettlementResult> result() {
		SettlementResult known = outcome();
		if (known != null) {
			return CompletableFuture.completedFuture(known);
		}
		CompletableFuture<SettlementResult> future = this.result;
		if (future == null) {
			// Two routes of one packet may ask at the same time.
			CompletableFuture<SettlementResult> mine = new CompletableFuture<>();
			future = (CompletableFuture<SettlementResult>) RESULT.compareAndExchange(this, null, mine);
			future = (future != null) ? future : mine;
		}
		// The thread that decided in the meantime may not have seen the future.
		known = outcome();
		if (known != null) {
			this.line.connection.complete(future, known);
		}
		return future;
	}

	private @Nullable SettlementResult outcome() {
		int current = this.progress;
		if (current == WRITTEN) {
			return SettlementResult.WRITTEN;
		}
		boolean stale = (current >= PURGED && current <= LEFT) || current == STALE || this.epoch.isRetired();
		return stale ? SettlementResult.STALE : null;
	}

	/**
	 * The acknowledgement of a settled packet has been sent, or never will be. The thread
	 * that releases the line and the one that retires the epoch may both say so; the
	 * first wins.
	 * @return whether this call was the first
	 */
	final boolean finish(SettlementResult outcome) {
		if (!PROGRESS.compareAndSet(this, SETTLED, (outcome == SettlementResult.WRITTEN) ? WRITTEN : STALE)) {
			return false;
		}
		CompletableFuture<SettlementResult> future = this.result;
		if (future != null) {
			this.line.connection.complete(future, outcome);
		}
		return true;
	}

	/**
	 * Nobody waits for the packet any more: ends its future, and keeps nothing of the
	 * message.
	 */
	final void abandon() {
		forget();
		tellFate(false);
		CompletableFuture<SettlementResult> future = this.result;
		if (future != null) {
			this.line.connection.complete(future, SettlementResult.STALE);
		}
	}

}
