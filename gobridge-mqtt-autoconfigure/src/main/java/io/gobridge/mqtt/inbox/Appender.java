package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Commits the messages that have arrived since the last sync as one frame. Those that do
 * not fit, or could not be written, stay unacknowledged in memory; the broker's window
 * bounds them. Only for the thread of the inbox.
 */
final class Appender {

	private static final int FRAME_BYTES = 1 << 20;

	/** Below the smallest usual window of a broker, 20, so that a burst never waits. */
	private static final int GROUP = 16;

	private final Deque<Append> pending = new ArrayDeque<>();

	private final InboxLog log;

	private final Readers readers;

	private final long maxSize;

	private boolean full;

	Appender(InboxLog log, Readers readers, long maxSize) {
		this.log = log;
		this.readers = readers;
		this.maxSize = maxSize;
	}

	void add(Append append) {
		this.pending.add(append);
	}

	boolean isEmpty() {
		return this.pending.isEmpty();
	}

	/** Whether a message found no room, and not all have been stored since. */
	boolean isFull() {
		return this.full;
	}

	/**
	 * Whether the messages are few, and no route would get to them soon. A sync for each
	 * would then only take the disk from the database.
	 */
	boolean mayWaitForMore(int window) {
		if (this.pending.isEmpty() || this.full || this.pending.size() >= Math.min(GROUP, window / 2)) {
			return false;
		}
		for (Append append : this.pending) {
			for (Address address : append.addresses) {
				if (this.log.backlogOf(address) < 2 * GROUP) {
					return false;
				}
			}
		}
		return true;
	}

	/** Returns whether anything was stored. */
	boolean commit() throws IOException {
		List<Append> batch = take();
		if (batch.isEmpty()) {
			this.full &= !this.pending.isEmpty();
			return false;
		}
		List<InboxRecord> records = new ArrayList<>(batch.size());
		List<MqttDelivery> messages = new ArrayList<>(batch.size());
		long at;
		try {
			List<byte[]> values = new ArrayList<>(batch.size());
			for (Append append : batch) {
				byte[] value = MessageCodec.encode(append.message, append.identifiers);
				values.add(value);
				messages.add(append.message);
				records.add(InboxRecord.of(this.log.nextSequence++, append.message.receivedAt().toEpochMilli(),
						queues(append), value));
			}
			at = this.log.append(records, values);
		}
		catch (IOException | RuntimeException | Error ex) {
			for (int i = batch.size() - 1; i >= 0; i--) {
				this.pending.addFirst(batch.get(i));
			}
			throw ex;
		}
		try {
			// Backwards, so that the acknowledgements leave together.
			for (int i = batch.size() - 1; i >= 0; i--) {
				batch.get(i).intake.stored();
			}
		}
		finally {
			this.readers.appended(records, messages, at);
			batch.forEach(Append::done);
		}
		return true;
	}

	private List<Append> take() {
		List<Append> batch = new ArrayList<>();
		long bytes = 0;
		for (Append next = this.pending.peek(); next != null && bytes < FRAME_BYTES; next = this.pending.peek()) {
			long size = InboxRecord.LISTED + next.message.estimatedSize();
			if (!next.addresses.isEmpty() && !fits(bytes, size)) {
				this.full = true;
				break;
			}
			this.pending.remove();
			if (!next.intake.claim()) {
				next.done();
			}
			else if (next.addresses.isEmpty()) {
				next.intake.stored();
				next.done();
			}
			else {
				batch.add(next);
				bytes += size;
			}
		}
		return batch;
	}

	/** A message larger than the inbox is taken alone, or it would block it forever. */
	private boolean fits(long batched, long size) {
		return this.log.bytes() + batched + size <= this.maxSize || (batched == 0 && !this.log.hasBacklog());
	}

	private List<InboxQueue> queues(Append append) {
		InboxQueue[] queues = new InboxQueue[append.addresses.size()];
		for (int i = 0; i < queues.length; i++) {
			queues[i] = this.log.appendingTo(append.addresses.get(i));
			if (queues[i].reader == null) {
				this.readers.assign(queues[i]);
			}
		}
		return List.of(queues);
	}

	/** Without this, every reconnect would add a window to an inbox that is full. */
	void purge() {
		this.pending.removeIf((append) -> {
			boolean stale = append.intake.isStale();
			if (stale) {
				append.done();
			}
			return stale;
		});
	}

	/** Sorts the messages without a route that are not on the disk yet. */
	void sort(Sorter sorter) {
		for (Append append : this.pending) {
			Address address = append.addresses.isEmpty() ? null : append.addresses.get(0);
			List<Address> addresses = (address != null && address.kind() != Address.Kind.ROUTE)
					? sorter.sort(address, append.message) : null;
			if (addresses != null) {
				append.readdress(addresses);
				if (addresses.isEmpty()) {
					sorter.dropped(append.message);
				}
			}
		}
	}

	void close() {
		for (Append append = this.pending.poll(); append != null; append = this.pending.poll()) {
			append.intake.refused();
			append.done();
		}
	}

	/** A message on its way to the disk. */
	static final class Append {

		private final MqttDelivery message;

		private final int[] identifiers;

		private final Intake intake;

		private final AtomicInteger uncommitted;

		private List<Address> addresses = List.of();

		Append(MqttDelivery message, int[] identifiers, List<Address> addresses, Intake intake,
				AtomicInteger uncommitted) {
			this.message = message;
			this.identifiers = identifiers;
			this.intake = intake;
			this.uncommitted = uncommitted;
			uncommitted.incrementAndGet();
			readdress(addresses);
		}

		private void readdress(List<Address> addresses) {
			addresses.forEach((address) -> address.uncommitted.incrementAndGet());
			this.addresses.forEach((address) -> address.uncommitted.decrementAndGet());
			this.addresses = addresses;
		}

		private void done() {
			readdress(List.of());
			this.uncommitted.decrementAndGet();
		}

	}

}
