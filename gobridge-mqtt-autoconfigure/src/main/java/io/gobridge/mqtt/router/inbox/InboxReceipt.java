package io.gobridge.mqtt.router.inbox;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.settlement.Settlement;
import org.jspecify.annotations.Nullable;

/**
 * What one route owes the inbox for one delivery of a message. A redelivery gets a new
 * one. Its state is guarded by the lock of its feed.
 */
final class InboxReceipt implements Settlement {

	final InboxEntry entry;

	final MqttDelivery delivery;

	private final RouteFeed feed;

	volatile State state = State.WAITING;

	volatile @Nullable Participant participant;

	/** Whether an earlier message with the same order key was left to the inbox. */
	boolean overtakes;

	/** Whether its current call has taken a turn; only for the thread of that call. */
	boolean runsAlone;

	InboxReceipt(RouteFeed feed, InboxEntry entry, MqttDelivery delivery) {
		this.feed = feed;
		this.entry = entry;
		this.delivery = delivery;
	}

	@Override
	public @Nullable Participant join(Participant participant) {
		this.participant = participant;
		return null;
	}

	@Override
	public boolean begin(Participant participant) {
		return this.feed.begin(this, participant);
	}

	@Override
	public boolean isStale() {
		State state = this.state;
		return state == State.REPLACED || (state == State.WAITING && this.feed.isStopping());
	}

	@Override
	public String source() {
		return "the inbox";
	}

	@Override
	public boolean canRedeliver() {
		return true;
	}

	@Override
	public boolean isOwed() {
		return this.feed.isOpen();
	}

	@Override
	public void settledByRoute() {
		this.feed.settle(this);
	}

	@Override
	public void leave(Participant participant) {
		this.feed.leave(this);
	}

	@Override
	public void requestRedelivery() {
		// Leaving it has scheduled that.
	}

	@Override
	public long round() {
		return this.feed.round();
	}

	@Override
	public void abort(Throwable failure) {
		this.feed.leave(this);
	}

	@Override
	public CompletableFuture<SettlementResult> result() {
		return CompletableFuture
			.completedFuture((this.state == State.SETTLED) ? SettlementResult.WRITTEN : SettlementResult.STALE);
	}

	enum State {

		WAITING, CLAIMED, SETTLED,

		/** To be delivered again in the next round. */
		LEFT,

		/** Delivered again, with another receipt. */
		REPLACED

	}

}
