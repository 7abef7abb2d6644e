package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import io.gobridge.mqtt.message.MqttDelivery;

/**
 * Applies a {@link Sorter} to the records that no reader takes, one segment at a time so
 * that appends are not held up. Moved records go to new queues, since an existing one may
 * have passed their sequence numbers.
 */
final class Sweep {

	final Sorter sorter;

	private final InboxLog log;

	private final InboxHealth health;

	private final String session;

	private final Set<InboxQueue> sources;

	private final Map<Address, InboxQueue> targets = new HashMap<>();

	/** Records from this sequence number on were sorted when they arrived. */
	private final long end;

	private long position;

	Sweep(Sorter sorter, InboxLog log, InboxHealth health, String session, Set<InboxQueue> sources) {
		this.sorter = sorter;
		this.log = log;
		this.health = health;
		this.session = session;
		this.sources = sources;
		this.end = sources.isEmpty() ? 0 : log.nextSequence;
	}

	boolean includes(InboxQueue queue) {
		return this.sources.contains(queue);
	}

	/** Sorts the next segment, and returns whether there was one. */
	boolean advance() throws IOException {
		for (Segment segment : this.log.segments.subMap(this.position, Math.max(this.position, this.end)).values()) {
			if (!Collections.disjoint(this.sources, segment.shares.keySet())) {
				if (hasChange(segment)) {
					new SegmentRewrite(this.log, this.health, this::readdress).run(List.of(segment));
				}
				this.position = segment.first + 1;
				return true;
			}
		}
		return false;
	}

	private boolean hasChange(Segment segment) throws IOException {
		if (!Files.exists(segment.path)) {
			return true;
		}
		boolean[] change = { false };
		boolean intact = segment.scan(this.log, (record) -> {
			for (InboxQueue queue : record.queues()) {
				if (!change[0] && isToBeSorted(record, queue)) {
					byte[] value = segment.value(record);
					change[0] = value == null || this.sorter.sort(queue.address, message(record, value)) != null;
				}
			}
		});
		return change[0] || !intact;
	}

	private boolean isToBeSorted(InboxRecord record, InboxQueue queue) {
		return this.sources.contains(queue) && record.sequence() < this.end && queue.isUnfinished(record.sequence());
	}

	private MqttDelivery message(InboxRecord record, byte[] value) {
		return MessageCodec.decode(value, this.session, record.receivedAt(), false);
	}

	private List<InboxQueue> readdress(InboxRecord record, byte[] value) {
		Set<InboxQueue> queues = new LinkedHashSet<>();
		for (InboxQueue queue : record.queues()) {
			List<Address> addresses = isToBeSorted(record, queue)
					? this.sorter.sort(queue.address, message(record, value)) : null;
			if (addresses == null) {
				queues.add(queue);
			}
			else {
				addresses.forEach((address) -> queues.add(this.targets.computeIfAbsent(address, this.log::newQueue)));
			}
		}
		if (queues.isEmpty()) {
			this.sorter.dropped(message(record, value));
		}
		return List.copyOf(queues);
	}

}
