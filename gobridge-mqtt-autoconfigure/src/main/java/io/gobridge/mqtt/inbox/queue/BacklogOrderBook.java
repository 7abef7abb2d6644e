package io.gobridge.mqtt.inbox.queue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.gobridge.mqtt.inbox.log.InboxRecord;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreException;

/**
 * The running and the recently ended {@link BacklogOrder orders} of an inbox, which are
 * operators' requests such as a discard. The orders are stored at the end of the
 * checkpoint. They therefore need no new file on a full volume, and are always consistent
 * with the stored progress of the queues. Safe for any thread.
 */
public final class BacklogOrderBook {

	/** The version of the format in which the orders are stored. */
	private static final int FORMAT = 1;

	/**
	 * The same format under another number while a replay runs. A release without replays
	 * could not find their messages, and so has to refuse the inbox.
	 */
	private static final int FORMAT_DURING_REPLAY = 2;

	/** The version of the format of all that a checkpoint has about kept messages. */
	private static final int KEPT_FORMAT = 1;

	private static final int ENDED_KEPT = 20;

	private final List<BacklogOrder> orders = new CopyOnWriteArrayList<>();

	/** The routes whose replay is being prepared. Only for the thread of the inbox. */
	final Set<String> preparing = new HashSet<>();

	/** The running and the recently ended orders, oldest first. */
	public List<BacklogOrder> all() {
		return Collections.unmodifiableList(this.orders);
	}

	/** The orders of one kind that are stored and have not ended. */
	public List<BacklogOrder> running(BacklogOrder.Action action) {
		return this.orders.stream().filter((order) -> order.isRunning(action) && order.isAccepted()).toList();
	}

	/**
	 * Adds an order.
	 * @throws IllegalStateException if another order for the same route is running
	 */
	synchronized void add(BacklogOrder order) {
		for (BacklogOrder other : this.orders) {
			// An erasure must not have to wait for a long replay.
			boolean compatible = EnumSet.of(order.action(), other.action())
				.equals(EnumSet.of(BacklogOrder.Action.DISCARD, BacklogOrder.Action.REPLAY));
			if (other.outcome() == null && other.route().equals(order.route()) && !compatible) {
				throw new IllegalStateException("A " + other.action() + " of this backlog is still running. Ask again "
						+ "when inbox.operations shows its end");
			}
		}
		this.orders.add(order);
	}

	void remove(BacklogOrder order) {
		this.orders.remove(order);
	}

	synchronized void end(BacklogOrder order, BacklogOrder.Outcome outcome) {
		order.end(outcome);
		List<BacklogOrder> others = this.orders.stream()
			.filter((other) -> other != order && other.outcome() != null)
			.toList();
		this.orders.removeAll(others.subList(0, Math.max(0, others.size() + 1 - ENDED_KEPT)));
	}

	/**
	 * Whether the reader with this key has to wait, because messages of its route are
	 * being discarded, a backlog is being moved to its route, or a replay is being
	 * prepared for it.
	 */
	boolean holds(QueueKey reader) {
		for (BacklogOrder order : this.orders) {
			boolean discards = order.isRunning(BacklogOrder.Action.DISCARD)
					&& discardsFrom(order).contains(reader.route());
			if (discards || (order.isRunning(BacklogOrder.Action.MOVE) && reader.route().equals(order.target()))) {
				return true;
			}
		}
		return this.preparing.contains(reader.route());
	}

	/**
	 * The routes from which a discard can take messages: its own, and replaying routes.
	 */
	List<String> discardsFrom(BacklogOrder discard) {
		Stream<BacklogOrder> replays = discard.erases() ? running(BacklogOrder.Action.REPLAY).stream() : Stream.empty();
		return Stream.concat(Stream.of(discard), replays).map(BacklogOrder::route).toList();
	}

	/** Counts a message that the replay with this key does not get. */
	void countMissed(QueueKey replay) {
		this.orders.stream().filter((order) -> order.isReplayOf(replay)).forEach((order) -> order.missed++);
	}

	/** Whether a record is to be discarded from a queue. */
	public boolean discards(InboxQueue queue, InboxRecord<?> record, byte[] value) {
		for (BacklogOrder order : this.orders) {
			if (order.isRunning(BacklogOrder.Action.DISCARD) && order.selection().discards(queue, record, value)) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Copies the running orders of an inbox that is being imported. A repeated call adds
	 * no duplicates.
	 */
	public synchronized void takeOver(BacklogOrderBook source) {
		for (BacklogOrder order : source.orders) {
			if (order.outcome() == null && this.orders.stream()
				.noneMatch((own) -> own.route().equals(order.route()) && own.startedAt().equals(order.startedAt()))) {
				this.orders.add(order.imported());
			}
		}
	}

	/** Forgets all orders, once another inbox has taken them over. */
	public void clear() {
		this.orders.clear();
	}

	/**
	 * Writes the orders to a checkpoint, unless there is nothing to write. The part about
	 * kept messages comes last, where releases without them do not read.
	 * @param keeps whether messages are kept
	 * @return whether that part has begun, with the replays
	 */
	boolean write(FieldWriter checkpoint, boolean keeps) {
		List<BacklogOrder> others = new ArrayList<>(this.orders);
		List<BacklogOrder> replays = others.stream()
			.filter((order) -> order.action() == BacklogOrder.Action.REPLAY)
			.toList();
		others.removeAll(replays);
		boolean extended = !replays.isEmpty() || keeps;
		if (extended || !others.isEmpty()) {
			boolean replaying = replays.stream().anyMatch((order) -> order.outcome() == null);
			write(checkpoint.writeInt(replaying ? FORMAT_DURING_REPLAY : FORMAT), others);
		}
		if (extended) {
			write(checkpoint.writeInt(KEPT_FORMAT), replays);
		}
		return extended;
	}

	private static void write(FieldWriter checkpoint, List<BacklogOrder> orders) {
		checkpoint.writeInt(orders.size());
		orders.forEach((order) -> order.write(checkpoint));
	}

	/** Writes which discards spare the kept messages. */
	void writeSparing(FieldWriter checkpoint) {
		QueueKey.writeTexts(checkpoint,
				this.orders.stream()
					.filter((order) -> order.outcome() == null && order.selection().sparesHandled())
					.map(BacklogOrder::route)
					.toList());
	}

	void readSparing(FieldReader checkpoint) {
		List<String> routes = QueueKey.readTexts(checkpoint);
		running(BacklogOrder.Action.DISCARD).stream()
			.filter((order) -> routes.contains(order.route()))
			.forEach((order) -> order.restore(order.selection().sparingHandled()));
	}

	void read(FieldReader checkpoint, Path directory) {
		read(checkpoint, directory, "operations on backlogs", FORMAT_DURING_REPLAY);
		if (checkpoint.hasRemaining()) {
			read(checkpoint, directory, "kept messages", KEPT_FORMAT);
			this.orders.sort(Comparator.comparing(BacklogOrder::startedAt));
		}
	}

	private void read(FieldReader checkpoint, Path directory, String part, int newest) {
		int format = checkpoint.readInt();
		if (format < 1 || format > newest) {
			throw new StoreException(StoreException.Kind.UNKNOWN_FORMAT, directory.toString(),
					"has " + part + " in the format " + format + ", which this version does not know",
					"Nothing was changed. Run the version that wrote it or a later one.", null);
		}
		for (int count = checkpoint.readInt(); count > 0; count--) {
			this.orders.add(BacklogOrder.read(checkpoint));
		}
	}

}
