package io.gobridge.mqtt.router.inbound;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.dispatch.RouteDispatch;
import io.gobridge.mqtt.router.settlement.Receipt;
import io.gobridge.mqtt.router.support.InboundMemory;
import org.jspecify.annotations.Nullable;

/**
 * Deliveries that wait for a route, in order of arrival. Guarded by the lock of the
 * dispatcher.
 */
final class PendingBuffer {

	private final LinkedList<Entry> entries = new LinkedList<>();

	private final InboundMemory.Account memory;

	private int qos0;

	/** Retained deliveries at QoS 1 and QoS 2; read by any thread. */
	private volatile int backlog;

	PendingBuffer(InboundMemory.Account memory) {
		this.memory = memory;
	}

	/** Returns {@code false} for a QoS 0 message that exceeds the memory budget. */
	boolean add(Entry entry) {
		if (entry.receipt == null) {
			entry.charge = this.memory.charge(entry.delivery);
			if (entry.charge == InboundMemory.Account.REFUSED) {
				return false;
			}
			this.qos0++;
		}
		return this.entries.add(entry);
	}

	/**
	 * Takes out the oldest delivery at QoS 0, or nothing.
	 */
	@Nullable Entry evict() {
		if (this.qos0 == 0) {
			return null;
		}
		for (Iterator<Entry> candidates = this.entries.iterator(); candidates.hasNext();) {
			Entry entry = candidates.next();
			if (entry.receipt == null) {
				candidates.remove();
				removed(entry);
				return entry;
			}
		}
		return null;
	}

	/**
	 * Takes out every entry that meets a condition, in order of arrival.
	 */
	List<Entry> takeIf(Predicate<Entry> condition) {
		List<Entry> taken = new ArrayList<>();
		for (Iterator<Entry> candidates = this.entries.iterator(); candidates.hasNext();) {
			Entry entry = candidates.next();
			if (condition.test(entry)) {
				candidates.remove();
				removed(entry);
				taken.add(entry);
			}
		}
		return taken;
	}

	private void removed(Entry entry) {
		if (entry.receipt == null) {
			this.qos0--;
			this.memory.release(entry.charge);
		}
		else if (entry.retained) {
			this.backlog--;
		}
	}

	/**
	 * Marks an entry as one that waits past the grace window.
	 * @return whether this call marked it
	 */
	boolean retain(Entry entry) {
		if (entry.retained) {
			return false;
		}
		entry.retained = true;
		if (entry.receipt != null) {
			this.backlog++;
		}
		return true;
	}

	boolean anyMatch(Predicate<Entry> condition) {
		return this.entries.stream().anyMatch(condition);
	}

	void forEach(Consumer<Entry> action) {
		this.entries.forEach(action);
	}

	/**
	 * Takes out one entry.
	 * @return whether it was there
	 */
	boolean remove(Entry entry) {
		boolean there = this.entries.remove(entry);
		if (there) {
			removed(entry);
		}
		return there;
	}

	int size() {
		return this.entries.size();
	}

	int backlog() {
		return this.backlog;
	}

	/**
	 * A delivery that waits.
	 */
	static final class Entry {

		final MqttDelivery delivery;

		/** What we owe the broker for it, {@code null} at QoS 0. */
		final @Nullable Receipt receipt;

		final int[] identifiers;

		/** The ids of the routes that have another copy of the message. */
		final Set<String> served;

		/**
		 * Set if it relies on earlier copies. If one of those goes back to the broker, so
		 * must this one: after a redelivery, each may serve only the routes that it
		 * names.
		 */
		@Nullable CompletableFuture<Boolean> earlierCopies;

		/** Whether it was counted as one that waits past the grace window. */
		private boolean retained;

		private boolean givenUp;

		private int charge;

		Entry(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers) {
			this(delivery, receipt, identifiers, Set.of());
		}

		Entry(MqttDelivery delivery, @Nullable Receipt receipt, int[] identifiers, Set<String> served) {
			this.served = served;
			this.delivery = delivery;
			this.receipt = receipt;
			this.identifiers = identifiers;
		}

		/** Those of the routes that have no other copy. */
		List<RouteDispatch> unserved(List<RouteDispatch> routes) {
			return this.served.isEmpty() ? routes
					: routes.stream().filter((route) -> !this.served.contains(route.route().id())).toList();
		}

		String topic() {
			return this.delivery.topic();
		}

		/**
		 * Marks an entry whose dead letter is being written.
		 * @return whether this call marked it
		 */
		boolean beginGivingUp() {
			boolean first = !this.givenUp;
			this.givenUp = true;
			return first;
		}

		boolean isGivenUp() {
			return this.givenUp;
		}

		boolean isRetained() {
			return this.retained;
		}

		/** Its connection has ended: the broker delivers it again. */
		boolean isStale() {
			return this.receipt != null && !this.receipt.isOwed();
		}

	}

}
