package io.gobridge.mqtt.router.inbox;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.DeliveryProgress;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.settlement.Settlement;

/**
 * Tracks one delivery of a stored message from the inbox to a route, until the route
 * settles it or leaves it for redelivery. A redelivery gets a new receipt. The state is
 * guarded by the lock of the {@link RouteFeed}.
 */
final class InboxReceipt implements Settlement {

	final InboxEntry entry;

	final MqttDelivery delivery;

	final DeliveryProgress progress;

	private final RouteFeed feed;

	private final int waitingLimit;

	volatile State state = State.WAITING;

	@Nullable Participant participant;

	/**
	 * Whether an earlier message with the same order key (normally the topic) awaits
	 * redelivery, so that this message must not begin.
	 */
	boolean overtakes;

	/** Whether its handler was allowed to begin. */
	boolean begun;

	volatile @Nullable LeftOut leftOut;

	/**
	 * Whether the current call had to go through {@link SuspectSlot}, because the message
	 * may have caused a crash. Only the thread of that call uses this field.
	 */
	boolean runsAlone;

	/**
	 * The recall by which {@link HeldKeys} has read the message back, after it had to
	 * wait on disk because of a failure. It is {@code null} if the message was not
	 * recalled, and again once the message is settled, parked or withdrawn, or its
	 * handler has returned without a failure.
	 */
	HeldKeys.@Nullable Recall recall;

	InboxReceipt(RouteFeed feed, InboxEntry entry, DeliveryProgress progress, HeldKeys.@Nullable Recall recall) {
		this.feed = feed;
		this.entry = entry;
		this.progress = progress;
		this.recall = recall;
		this.waitingLimit = feed.waitingLimit(recall != null);
		this.delivery = progress.isRepeated() ? StoredDelivery.of(entry.delivery()).asDuplicate() : entry.delivery();
	}

	/**
	 * The route's delivery of the message. It exists once the feed has offered this
	 * receipt to the route.
	 */
	RoutedDelivery routed() {
		return (RoutedDelivery) Objects.requireNonNull(this.participant);
	}

	/**
	 * Makes sure that no attempt to handle the message can settle it any more.
	 * @return {@code false} if an attempt is already settling the message
	 */
	boolean revoke() {
		return this.progress.revoke() || this.state == State.LEFT;
	}

	/**
	 * Whether the route has the message, and has neither settled it nor left it for
	 * redelivery.
	 */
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
	public void leaveOutOfReplays(LeftOut reason) {
		this.leftOut = reason;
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
	public int waitingLimit() {
		return this.waitingLimit;
	}

	@Override
	public void waitOnDisk(CompletionStage<?> until) {
		this.feed.waitOnDisk(this, until);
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

		/**
		 * The route has not handled the message. The feed delivers it again after a
		 * delay.
		 */
		LEFT,

		/**
		 * This receipt is obsolete, because the message was delivered again or waits on
		 * disk. Another receipt tracks its next delivery.
		 */
		REPLACED,

		/** Skipped or discarded by an operator. */
		WITHDRAWN

	}

}
