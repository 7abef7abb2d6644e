package io.gobridge.mqtt.router.traffic;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The recent messages of all routes of a session, limited to a number of bytes. At that
 * limit, only routes that use at least the average number of bytes drop their oldest
 * messages. So busy routes cannot push out the few messages of a quiet route. The pool's
 * monitor guards all lists. The only lock that is taken under it is that of an
 * {@link Arrival}.
 */
final class MessagePool {

	/** How many messages a route keeps at most. */
	static final int MESSAGES = 100;

	private final LongSupplier maxBytes;

	/**
	 * The routes that have messages, in the order in which they are considered for
	 * dropping a message.
	 */
	private final Set<Share> holders = new LinkedHashSet<>();

	private long bytes;

	MessagePool(LongSupplier maxBytes) {
		this.maxBytes = maxBytes;
	}

	Share newShare() {
		return new Share();
	}

	private void makeRoom(Share first) {
		Share asked = first;
		while (this.bytes > this.maxBytes.getAsLong()) {
			if (asked.bytes * this.holders.size() >= this.bytes) {
				asked.dropOldest();
				asked.arrivals.trimToSize();
			}
			else {
				asked = this.holders.iterator().next();
				this.holders.remove(asked);
				this.holders.add(asked);
			}
		}
	}

	/**
	 * The messages of one route, oldest first. Messages from the inbox are therefore
	 * sorted by their sequence numbers.
	 */
	final class Share {

		private final ArrayList<Arrival> arrivals = new ArrayList<>(0);

		private long bytes;

		private boolean closed;

		void add(Arrival arrival) {
			synchronized (MessagePool.this) {
				insert(this.arrivals.size(), arrival);
			}
		}

		/**
		 * Inserts a message that arrived before the route was registered, at the position
		 * that its sequence number in the inbox gives it.
		 */
		void addEarlier(Arrival arrival) {
			synchronized (MessagePool.this) {
				int at = 0;
				while (at < this.arrivals.size() && this.arrivals.get(at).sequence() != Arrival.UNSTORED
						&& this.arrivals.get(at).sequence() < arrival.sequence()) {
					at++;
				}
				insert(at, arrival);
			}
		}

		private void insert(int at, Arrival arrival) {
			if (this.closed) {
				return;
			}
			if (this.arrivals.isEmpty()) {
				MessagePool.this.holders.add(this);
			}
			this.arrivals.add(at, arrival);
			charge(arrival.weight());
			if (this.arrivals.size() > MESSAGES) {
				dropOldest();
			}
			makeRoom(this);
		}

		private void dropOldest() {
			Arrival oldest = this.arrivals.remove(0);
			charge(-oldest.weight());
			oldest.forget();
			if (this.arrivals.isEmpty()) {
				MessagePool.this.holders.remove(this);
			}
		}

		/** Drops the payloads of some messages, which stay listed. */
		void erase(Predicate<Arrival> chosen) {
			synchronized (MessagePool.this) {
				for (Arrival arrival : this.arrivals) {
					if (chosen.test(arrival)) {
						int before = arrival.weight();
						arrival.forget();
						charge(arrival.weight() - before);
					}
				}
			}
		}

		private void charge(int weight) {
			this.bytes += weight;
			MessagePool.this.bytes += weight;
		}

		/**
		 * Finds a message by its sequence number, or returns {@link Arrival#NONE}. The
		 * search is linear, but cheap during a long backlog: the message is then older
		 * than all entries, so the first comparison ends the search.
		 */
		Arrival find(long sequence) {
			synchronized (MessagePool.this) {
				for (int i = 0; i < this.arrivals.size(); i++) {
					Arrival arrival = this.arrivals.get(i);
					long other = arrival.sequence();
					if (other >= sequence) {
						return (other == sequence) ? arrival : Arrival.NONE;
					}
				}
				return Arrival.NONE;
			}
		}

		List<Arrival> all() {
			synchronized (MessagePool.this) {
				return List.copyOf(this.arrivals);
			}
		}

		List<RecentMessage> newestFirst() {
			synchronized (MessagePool.this) {
				List<RecentMessage> messages = new ArrayList<>(this.arrivals.size());
				this.arrivals.forEach((arrival) -> messages.add(0, arrival.snapshot()));
				return messages;
			}
		}

		void close() {
			synchronized (MessagePool.this) {
				this.closed = true;
				while (!this.arrivals.isEmpty()) {
					dropOldest();
				}
			}
		}

	}

}
