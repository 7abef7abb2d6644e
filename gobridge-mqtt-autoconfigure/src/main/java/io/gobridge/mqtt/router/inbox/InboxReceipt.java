package io.gobridge.mqtt.router.inbox;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.DeliveryProgress;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.settlement.Settlement;

/**
 * What one route owes the inbox for one delivery of a message. A redelivery gets a new
 * one. Its state is guarded by the lock of its feed.
 */
final class InboxReceipt implements Settlement {

	final InboxEntry entry;

	final MqttDelivery delivery;

	final DeliveryProgress progress;

	private final RouteFeed feed;

	volatile State state = State.WAITING;

	@Nullable Participant participant;

	/** Whether an earlier message with the same order key was left to the inbox. */
	boolean overtakes;

	/** Whether its handler was allowed to begin. */
	boolean begun;

	/** Whether its current call has taken a turn; only for the thread of that call. */
	boolean runsAlone;

	/** Set while it is a parked message that has come back and has not passed. */
	HeldKeys.@Nullable Recall recall;

	InboxReceipt(RouteFeed feed, InboxEntry entry, DeliveryProgress progress, HeldKeys.@Nullable Recall recall) {
		this.feed = feed;
		this.entry = entry;
		this.progress = progress;
		this.recall = recall;
		this.delivery = progress.isRepeated() ? StoredDelivery.of(entry.delivery()).asDuplicate() : entry.delivery();
	}

	/** Its delivery, which it has from the moment that its feed has offered it. */
	RoutedDelivery routed() {
		return (RoutedDelivery) Objects.requireNonNull(this.participant);
	}

	/**
	 * Takes the right to settle from its deliveries.
	 * @return {@code false} if one of them is settling it
	 */
	boolean revoke() {
		return this.progress.revoke() || this.state == State.LEFT;
	}

	/** Whether its route has it, and has not decided about it. */
	boolean isPending() {
		State state = this.state;
		return state == State.WAITING || state == State.CLAIMED;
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
		return state == State.REPLACED || state == State.WITHDRAWN
				|| (state == State.WAITING && this.feed.isStopping());
	}

	@Override
	public String source() {
		return "the inbox";
	}

	@Override
	public String id() {
		return Long.toString(this.entry.sequence());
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
	public @Nullable ParkedMessages hold(Participant participant, Object state) {
		return participant.isSettled() ? null : this.feed.hold(this, state);
	}

	@Override
	public DeliveryProgress progress() {
		return this.progress;
	}

	@Override
	public void handlerReturned() {
		this.feed.handlerReturned(this);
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

		/** Delivered again or parked; either way, it continues with another receipt. */
		REPLACED,

		/** Taken away by an operator. */
		WITHDRAWN

	}

}
