package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;

import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.InboxReader;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.ReplayNotes;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.route.MqttBatch;
import io.gobridge.mqtt.route.RouteState;
import io.gobridge.mqtt.router.dispatch.BatchTiming;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.inbox.InboxReceipt.State;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.settlement.AcknowledgmentTracker;
import io.gobridge.mqtt.router.settlement.DeliveryProgress;
import io.gobridge.mqtt.router.settlement.DeliveryState;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.settlement.Settlement.Participant;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.traffic.Arrival;
import io.gobridge.mqtt.router.traffic.ArrivalOutcome;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds one route from the inbox, as a broker would: in order, and with no more unsettled
 * deliveries than the route window allows. Messages that the route leaves unhandled are
 * delivered again together after a delay, in a round of redeliveries.
 * <p>
 * With {@code route.isolate-failures}, a failed message blocks only its order key
 * (normally the topic). The messages of that key do not stay in the window:
 * {@link HeldKeys} parks them on disk, and recalls them later.
 */
final class RouteFeed {

	private static final Logger logger = LoggerFactory.getLogger(RouteFeed.class);

	private static final Duration FIRST_ROUND = Duration.ofSeconds(1);

	/**
	 * How many parked messages are recalled at a time: enough to keep a handler busy
	 * while the next are read.
	 */
	private static final int RECALLS = 128;

	final RouteDispatch dispatch;

	final QueueKey key;

	/**
	 * A list that contains only {@link #key}. It is reused for each appended message,
	 * which saves an allocation.
	 */
	final List<QueueKey> keys;

	private final RouterContext context;

	private final Inbox inbox;

	private final LogLimit limit;

	private final ClockSteps clock;

	private final BooleanSupplier open;

	private final int window;

	private final Mutex lock = new Mutex();

	private final InboxReader reader;

	private final HoldAccount holdAccount;

	private final HeldKeys held;

	private final @Nullable RouteReplayRecorder replays;

	/** How many recalled messages may be unfinished at a time, on top of the window. */
	private final int recallShare;

	/**
	 * The unsettled deliveries by sequence number, in the order in which they were
	 * offered. This field and the fields below are guarded by the lock.
	 */
	private final Map<Long, InboxReceipt> unsettled = new LinkedHashMap<>();

	/**
	 * The order keys that are blocked until the next round of redeliveries, because the
	 * route has left one of their messages. Their messages stay in memory. Keys whose
	 * messages are parked are tracked by {@link HeldKeys} instead.
	 */
	private final Set<Object> heldBack = new HashSet<>();

	private final Backoff rounds = new Backoff(FIRST_ROUND, AcknowledgmentTracker.REDELIVERY_SPACING);

	/** How many more messages a route that was removed still gets. */
	private long allowance = Long.MAX_VALUE;

	/**
	 * The {@code nanoTime} until which an edited route waits for outstanding manual
	 * acknowledgements, or {@code null} if the route was not edited. The wait needs a
	 * limit, because the old version gets no more messages. A handler that collects
	 * messages before it acknowledges them would otherwise wait forever.
	 */
	private @Nullable Long acknowledgementsDue;

	/** Whether the window is full, or the route is at its hold limit. */
	private volatile boolean full;

	private volatile long round;

	private volatile boolean stopping;

	/** Whether the inbox is switched off, and this route has read all of its backlog. */
	private volatile boolean bypassed;

	RouteFeed(RouterContext context, Inbox inbox, RouteDispatch dispatch, QueueKey key, LogLimit limit,
			ClockSteps clock, BooleanSupplier open, MemoryBudget.Share holdPool) {
		this.context = context;
		this.dispatch = dispatch;
		this.inbox = inbox;
		this.limit = limit;
		this.clock = clock;
		this.open = open;
		this.window = context.settings().routeWindow().of(dispatch.route().definition(), dispatch.route().lanes());
		this.key = key;
		this.keys = List.of(this.key);
		dispatch.recordCalls(ReplicaRecorder.of(inbox.journal(), dispatch.life()::isStopped));
		ReplayNotes notes = inbox.replayNotes();
		this.replays = (notes != null) ? RouteReplayRecorder.attach(dispatch, notes) : null;
		MqttBatch batch = dispatch.route().definition().batch();
		long wanted = Math.max(RECALLS, (batch != null) ? 2L * batch.size() : 0);
		this.recallShare = (int) Math.min(this.window, wanted);
		this.holdAccount = new HoldAccount(context, key.route(), holdPool, this.lock, this::pump);
		// Holds the lock, since the reader may call pump() before these fields are
		// assigned.
		this.lock.lock();
		try {
			this.reader = inbox.reader(this.key, this.window, this::pump);
			this.held = new HeldKeys(dispatch.route(), this.reader, this.holdAccount, this.lock, context.loop(),
					this.recallShare);
		}
		finally {
			this.lock.unlock();
		}
		dispatch.batchesEndWhen(this::endsBatches);
		dispatch.route().hasBacklogWhen(() -> !this.bypassed && !isEmpty());
	}

	/** Whether the route can get no further message until it settles a message. */
	private boolean isFull() {
		return this.full || this.reader.isStarved();
	}

	private boolean endsBatches() {
		return isFull() || this.held.awaitsRoute();
	}

	private boolean isPaused() {
		return this.dispatch.route().isPaused();
	}

	/** Hands the route the messages that have been read from disk and fit its window. */
	void pump() {
		this.lock.lock();
		try {
			boolean paused = isPaused();
			this.reader.setPaused(paused);
			if (!this.held.isEmpty() && !this.stopping) {
				offerRecalled(paused);
			}
			while (!paused && !this.stopping && this.allowance > 0 && hasRoom()) {
				InboxEntry entry = this.reader.poll();
				if (entry == null) {
					break;
				}
				this.allowance--;
				if (!entry.key().isReplay()) {
					this.dispatch.traffic().read(entry.sequence(), entry.delivery());
				}
				if (!this.held.parks(entry)) {
					offer(new InboxReceipt(this, entry, new DeliveryProgress(), null));
				}
			}
			this.full = this.holdAccount.isFull() || inWindow() >= this.window;
			if (endsBatches()) {
				this.dispatch.endBatches();
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	private boolean hasRoom() {
		return inWindow() < this.window && !this.holdAccount.isFull();
	}

	private int inWindow() {
		return this.unsettled.size() - this.held.offered();
	}

	private void offerRecalled(boolean paused) {
		for (InboxReceipt receipt = this.held.poll(this); receipt != null; receipt = this.held.poll(this)) {
			offer(receipt);
		}
		if (!paused) {
			this.held.flow(this.window + this.recallShare - this.unsettled.size());
		}
	}

	private void offer(InboxReceipt receipt) {
		this.unsettled.put(receipt.entry.sequence(), receipt);
		if (!this.dispatch.offer(receipt.delivery, receipt, arrival(receipt))) {
			this.stopping = true;
		}
	}

	private Arrival arrival(InboxReceipt receipt) {
		return this.dispatch.traffic().stored(receipt.entry.sequence());
	}

	boolean begin(InboxReceipt receipt, Participant participant) {
		this.lock.lock();
		try {
			if (receipt.isStale() || receipt.state == State.LEFT || receipt.state == State.SETTLED) {
				return false;
			}
			if (receipt.state == State.WAITING && !receipt.progress.state().isOpen()) {
				followEarlierDecision(receipt);
				return false;
			}
			if (receipt.overtakes || (!this.heldBack.isEmpty() && this.heldBack.contains(participant.orderKey()))) {
				leave(receipt);
				return false;
			}
			if (this.held.parks(receipt)) {
				parked(receipt);
				return false;
			}
			receipt.state = State.CLAIMED;
			receipt.begun = true;
		}
		finally {
			this.lock.unlock();
		}
		if (expires(receipt)) {
			return false;
		}
		if (this.replays != null) {
			this.replays.begins(receipt.delivery);
		}
		return true;
	}

	@Nullable ParkedMessages hold(InboxReceipt receipt, Object state) {
		if (!isolates()) {
			return null;
		}
		return this.lock.<@Nullable ParkedMessages>get(() -> {
			ParkedMessages hold = (receipt.isPending() && !this.stopping) ? this.held.hold(receipt, state) : null;
			if (hold != null) {
				parked(receipt);
			}
			return hold;
		});
	}

	/**
	 * How many messages may wait in memory for the unfinished work of their keys. They
	 * leave half of the room to other keys: half of the window, or for recalled messages
	 * half of the share at which {@link HeldKeys#flow} stops.
	 */
	int waitingLimit(boolean recalled) {
		return recalled ? this.recallShare / 4 : this.window / 2;
	}

	void waitOnDisk(InboxReceipt receipt, CompletionStage<?> until) {
		this.lock.run(() -> {
			Runnable resume = (receipt.state == State.WAITING && !this.stopping) ? this.held.awaitWork(receipt) : null;
			if (resume != null) {
				parked(receipt);
				until.thenRun(() -> {
					this.lock.run(resume);
					pump();
				});
			}
		});
	}

	private void parked(InboxReceipt receipt) {
		receipt.state = State.REPLACED;
		this.unsettled.remove(receipt.entry.sequence());
		pump();
	}

	/**
	 * Called when a handler returns without settling its message. The key's next parked
	 * messages may then be recalled, since the handler may be waiting for more messages
	 * before it acknowledges.
	 */
	void handlerReturned(InboxReceipt receipt) {
		if (this.held.offered() > 0) {
			this.lock.run(() -> {
				if (receipt.state == State.CLAIMED) {
					this.held.passed(receipt, false);
					pump();
				}
			});
		}
	}

	private boolean expires(InboxReceipt receipt) {
		Duration expiry = receipt.delivery.messageExpiry();
		// An expiry of zero counts as one second, since a broker rounds the remaining
		// time down.
		if (expiry == null || receipt.entry.key().isReplay() || this.clock.since(receipt.delivery.receivedAt())
			.compareTo(expiry.isZero() ? Duration.ofSeconds(1) : expiry) < 0) {
			return false;
		}
		String id = this.key.route();
		this.dispatch.route().registration().countExpired();
		arrival(receipt).ended(ArrivalOutcome.EXPIRED);
		this.context.statistics().lost(Loss.INBOX_EXPIRED);
		this.limit.log("expired in " + id,
				(first) -> logger.warn("Route '{}': a message on {} has expired in the inbox, and is not handled", id,
						TopicNames.printable(receipt.delivery.topic())),
				(rest) -> logger.warn("Route '{}': {} more messages have expired in the inbox", id, rest));
		if (this.replays != null) {
			this.replays.expired(receipt);
		}
		receipt.leaveOutOfReplays(LeftOut.DROPPED);
		settle(receipt, true);
		return true;
	}

	void settle(InboxReceipt receipt) {
		settle(receipt, false);
	}

	private void settle(InboxReceipt settled, boolean unhandled) {
		this.lock.lock();
		try {
			InboxReceipt receipt = current(settled);
			if (!isOpen() || (receipt != null && !receipt.isPending())) {
				return;
			}
			settled.state = State.SETTLED;
			LeftOut leftOut = settled.leftOut;
			if (leftOut != null) {
				((receipt != null) ? receipt : settled).entry.leaveOutOfReplays(leftOut);
			}
			if (receipt == null) {
				this.reader.settle(settled.entry);
				this.held.endWait(settled);
			}
			else {
				receipt.state = State.SETTLED;
				this.unsettled.remove(receipt.entry.sequence());
				this.reader.settle(receipt.entry);
				this.held.passed(receipt, unhandled || receipt != settled);
			}
			pump();
			// The settlement has to be written to the inbox's journal. Request a flush
			// only if no handler call is likely to follow, since each call flushes the
			// journal anyway.
			if (!this.dispatch.expectsCall() || isPaused() || this.stopping) {
				this.inbox.flushJournalSoon();
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * The receipt that a settlement applies to, or {@code null} while the message is
	 * parked. It can differ from the given receipt, since a handler may acknowledge an
	 * earlier attempt late.
	 */
	private @Nullable InboxReceipt current(InboxReceipt receipt) {
		if (receipt.state != State.REPLACED || receipt.progress.state().isOpen()) {
			return receipt;
		}
		InboxReceipt current = this.unsettled.get(receipt.entry.sequence());
		return (current == null || current.progress == receipt.progress) ? current : receipt;
	}

	/**
	 * Applies the outcome of an earlier attempt, whose handler reported it late, while
	 * the message was parked. The message is settled or left for redelivery, without a
	 * new call. If the message's dead letter is still being written, the message waits
	 * for that write.
	 */
	private void followEarlierDecision(InboxReceipt receipt) {
		receipt.state = State.CLAIMED;
		receipt.begun = true;
		DeliveryState outcome = receipt.progress.state();
		if (outcome == DeliveryState.SETTLED) {
			settle(receipt, true);
		}
		else if (outcome == DeliveryState.LEFT) {
			leave(receipt);
		}
	}

	void leave(InboxReceipt left) {
		this.lock.lock();
		try {
			InboxReceipt receipt = current(left);
			if (receipt == null) {
				left.state = State.LEFT;
				this.held.endWait(left);
				return;
			}
			Participant participant = receipt.participant;
			if (participant == null || !receipt.isPending()) {
				return;
			}
			receipt.state = State.LEFT;
			if (this.dispatch.route().isRemoved()) {
				this.stopping = true;
			}
			if (!awaitsRound()) {
				this.context.loop().schedule(this::nextRound, this.rounds.next());
			}
			if (isolates() && !this.stopping && this.held.leave(receipt)) {
				this.unsettled.remove(receipt.entry.sequence());
				pump();
			}
			else if (this.heldBack.add(participant.orderKey())) {
				holdBackClaimed(receipt, participant.orderKey());
			}
		}
		finally {
			this.lock.unlock();
		}
	}

	private boolean awaitsRound() {
		return !this.heldBack.isEmpty() || this.held.awaitsRound();
	}

	private boolean isolates() {
		return this.context.settings().inbox().isolateFailures();
	}

	/**
	 * Marks the later messages of a key, so that they cannot overtake a message that was
	 * left for redelivery. Adding the key to {@link #heldBack} is not enough: the next
	 * round of redeliveries may clear that set before the remaining messages of a batch
	 * are checked.
	 */
	private void holdBackClaimed(InboxReceipt left, Object orderKey) {
		boolean behind = false;
		for (InboxReceipt other : this.unsettled.values()) {
			Participant participant = other.participant;
			other.overtakes |= behind && participant != null && orderKey.equals(participant.orderKey());
			behind |= other == left;
		}
	}

	/** Delivers again, in order, all unsettled messages that no handler is working on. */
	private void nextRound() {
		long begun = this.lock.get(() -> {
			this.heldBack.clear();
			this.held.nextRound();
			long next = this.round + 1;
			this.round = next;
			List<InboxReceipt> receipts = new ArrayList<>(this.unsettled.values());
			// Restores the inbox's order, since recalled messages were added after newer
			// messages.
			receipts.sort(Comparator.comparingLong((receipt) -> receipt.entry.sequence()));
			for (InboxReceipt receipt : receipts) {
				if (!this.stopping && receipt.state != State.CLAIMED) {
					DeliveryProgress progress = (receipt.state == State.LEFT) ? new DeliveryProgress(0, true)
							: receipt.progress;
					receipt.state = State.REPLACED;
					offer(new InboxReceipt(this, receipt.entry, progress, receipt.recall));
				}
			}
			return next;
		});
		this.dispatch.purge();
		pump();
		this.context.loop().schedule(() -> resetBackoffIfIdle(begun), AcknowledgmentTracker.REDELIVERY_SPACING);
	}

	private void resetBackoffIfIdle(long round) {
		this.lock.run(() -> {
			if (this.round == round && !awaitsRound()) {
				this.rounds.reset();
			}
		});
	}

	long round() {
		return this.round;
	}

	/**
	 * Begins to end the feed of a removed route. The route still gets up to one route
	 * window of messages, so that it leaves no backlog if it was keeping up. A route that
	 * is paused or at its hold limit gets no more messages.
	 */
	void finish() {
		this.lock.run(() -> {
			this.allowance = (isPaused() || this.holdAccount.isFull()) ? 0 : this.window;
			this.held.end();
		});
	}

	/**
	 * Stops feeding an edited route at once, since its next version continues from the
	 * first unsettled message.
	 */
	void yieldToNextVersion() {
		this.lock.run(() -> this.acknowledgementsDue = this.context.clock().nanoTime()
				+ this.context.settings().unmatchedGrace().toNanos());
		stop();
		if (this.context.settings().inbox().enabled() || this.dispatch.route().hasBacklog()) {
			// Mark the old version as removed, so that its messages stop waiting for the
			// end of an outage. They stay in the inbox for the next version.
			this.dispatch.route().remove();
		}
	}

	/**
	 * Whether a removed route gets no more messages, and none of its messages is still
	 * being settled, for example by writing its dead letter.
	 */
	boolean isFinished(boolean blocked) {
		return this.lock.get(() -> getsNothingMore(blocked) && !isSettling());
	}

	private boolean getsNothingMore(boolean blocked) {
		// The last condition covers a full window with no running call. Nothing could
		// settle a message then, so the window would stay full.
		return this.stopping || this.allowance == 0 || this.reader.isHeld()
				|| ((blocked || !this.reader.isExpecting()) && this.reader.isExhausted())
				|| (isFull() && this.dispatch.isIdle());
	}

	/**
	 * Whether a message is being settled or awaits its manual acknowledgement. If the
	 * feed ended now, the route's successor would get that message again, out of order.
	 */
	private boolean isSettling() {
		boolean awaitsHandler = this.acknowledgementsDue != null
				&& this.acknowledgementsDue - this.context.clock().nanoTime() > 0;
		return isOpen() && this.unsettled.values()
			.stream()
			.anyMatch((receipt) -> receipt.progress.state() == DeliveryState.SETTLING || (awaitsHandler
					&& receipt.state == State.CLAIMED && receipt.progress.state() != DeliveryState.QUEUED));
	}

	/**
	 * Whether new messages can go straight to the route without overtaking messages in
	 * the inbox.
	 */
	boolean isBypassed(BatchTiming timing) {
		if (!this.bypassed && isEmpty()) {
			this.bypassed = true;
			this.dispatch.batchesEndWhen(timing::isFull);
		}
		return this.bypassed;
	}

	/** Whether the inbox has nothing for the route. */
	boolean isEmpty() {
		this.lock.lock();
		try {
			return !this.reader.isExpecting() && this.reader.isExhausted() && this.unsettled.isEmpty()
					&& this.held.isEmpty();
		}
		finally {
			this.lock.unlock();
		}
	}

	/**
	 * Whether the route was unregistered or edited, even if the route table still lists
	 * it.
	 */
	boolean isLeaving() {
		Route route = this.dispatch.route();
		return route.isRemoved() || route.isReplaced() || route.registration().state() == RouteState.STOPPED;
	}

	/** Lets no further handler call begin. The backlog stays in the inbox. */
	void stop() {
		this.lock.run(() -> {
			this.stopping = true;
			this.held.end();
		});
	}

	boolean isStopping() {
		return this.stopping;
	}

	boolean isOpen() {
		return this.open.getAsBoolean();
	}

	/**
	 * Takes messages away from the route, wherever they wait in memory: no handler gets
	 * them any more, and nothing settles them. Their records stay unfinished, for the
	 * caller to remove. Call it on the thread of the inbox, so that no message is on its
	 * way from the disk. Never blocks.
	 * @param chosen accepts the sequence numbers of the messages
	 * @param outcome what becomes of the messages. A skip makes dead letters. It takes
	 * messages that are in a handler too, and abandons their calls
	 */
	Withdrawal withdraw(LongPredicate chosen, ArrivalOutcome outcome) {
		boolean evenRunning = outcome == ArrivalOutcome.DEAD_LETTERED;
		Withdrawal result = new Withdrawal(new HashSet<>(), new ArrayList<>());
		List<RoutedDelivery> begun = new ArrayList<>();
		this.lock.run(() -> {
			this.reader.withdraw(chosen);
			this.held.withdraw(chosen, result.kept());
			boolean heldOthersBack = false;
			for (InboxReceipt receipt : List.copyOf(this.unsettled.values())) {
				if (!chosen.test(receipt.entry.sequence())) {
					continue;
				}
				if ((!evenRunning && receipt.routed().isRunning()) || !receipt.revoke()) {
					result.kept().add(receipt.entry.sequence());
					continue;
				}
				heldOthersBack |= receipt.state == State.LEFT;
				withdraw(receipt, evenRunning);
				result.deliveries().add(receipt.routed());
				if (receipt.begun) {
					begun.add(receipt.routed());
				}
			}
			if (heldOthersBack) {
				this.context.loop().schedule(this::nextRound, Duration.ZERO);
			}
		});
		this.dispatch.traffic()
			.withdrawn((sequence, topic, receivedAt) -> chosen.test(sequence) && !result.kept().contains(sequence),
					outcome);
		// Call this outside the feed's lock. It takes the lock of failure handling, which
		// comes before the feed's lock in the lock order.
		begun.forEach(this.dispatch.failures()::released);
		this.dispatch.purge();
		pump();
		return result;
	}

	private void withdraw(InboxReceipt receipt, boolean abandons) {
		receipt.state = State.WITHDRAWN;
		receipt.routed().withdraw(abandons);
		this.unsettled.remove(receipt.entry.sequence());
		this.reader.release(receipt.entry);
		this.held.passed(receipt, true);
	}

	/** When each running handler call began, by the sequence number of its message. */
	Map<Long, Instant> runningSince() {
		Map<Long, Instant> running = new HashMap<>();
		this.lock.run(() -> this.unsettled.forEach((sequence, receipt) -> {
			Instant since = receipt.routed().runningSince();
			if (since != null) {
				running.put(sequence, since);
			}
		}));
		return running;
	}

	/**
	 * Ends a removed route's feed. A message that is settled after this call is still
	 * finished in the inbox.
	 */
	void close() {
		this.lock.run(() -> {
			stop();
			this.unsettled.values().forEach((receipt) -> this.reader.release(receipt.entry));
		});
		this.reader.close();
	}

	/** The deliveries whose handler call has begun, and that are not settled yet. */
	List<Participant> claimed() {
		return this.lock.get(() -> this.unsettled.values()
			.stream()
			.filter((receipt) -> receipt.state == State.CLAIMED)
			.map((receipt) -> Objects.requireNonNull(receipt.participant))
			.toList());
	}

}
