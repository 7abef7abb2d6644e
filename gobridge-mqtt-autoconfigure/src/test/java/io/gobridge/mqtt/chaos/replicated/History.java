package io.gobridge.mqtt.chaos.replicated;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.gobridge.mqtt.broker.Noise;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;

/**
 * Everything that the test observed of a chaos round, for the {@link Checker}. A message
 * is identified by its number, and a publish by a unique token in its payload. Times are
 * milliseconds of the machine's clock, which all its processes share.
 *
 * @param confirmed the messages that the broker has confirmed to the devices
 * @param deliveries the broker's deliveries to the replicas, by message number
 * @param rows the application's rows in the surviving database, in the order of their
 * inserts
 * @param deadLetters the message number of each dead letter, by the dead letter's
 * identifier
 * @param received the tokens that the independent subscriber got, in order
 * @param leases each change of a lease that the tester saw, in order
 * @param unhealthy the problems that remained a minute after the last fault
 * @param deadPublishes the token and code of each durable publish that is a dead letter
 */
record History(Setup setup, Set<Integer> confirmed, Map<Integer, Delivery> deliveries, List<Row> rows,
		Map<String, Integer> deadLetters, List<String> received, List<Replica> replicas, List<Failover> failovers,
		List<LeaseChange> leases, List<Request> requests, List<Replay> replays, List<Repair> repairs,
		List<Erasure> erasures, List<String> unhealthy, List<String> deadPublishes, CaughtUp caughtUp) {

	/** The rows that no replay has caused. */
	List<Row> ordinaryRows() {
		return this.rows.stream().filter(Row::isOrdinary).toList();
	}

	/** The erasures that may have taken a message. */
	Stream<Erasure> erasuresOf(int number) {
		Delivery delivery = this.deliveries.get(number);
		return this.erasures.stream()
			.filter((erasure) -> delivery != null && delivery.deliveredAt() <= erasure.until()
					&& erasure.topic().equals(this.setup.topic(number)));
	}

	/**
	 * Whether the broker delivered message {@code number} after message {@code than}.
	 * Returns false if redeliveries have reversed their order, since either order of the
	 * rows is then right.
	 */
	boolean wasDeliveredLater(int number, int than) {
		Delivery one = this.deliveries.get(number);
		Delivery other = this.deliveries.get(than);
		return one.first() > other.first() && one.last() > other.last();
	}

	/**
	 * When the sessions had caught up after the last fault.
	 *
	 * @param healthyAt when the replicas were healthy and messages flowed
	 * @param drainedAt when the inbox and the outbox were empty too
	 */
	record CaughtUp(long healthyAt, long drainedAt) {

		/**
		 * Whether the publish began late enough that it must succeed. An ordinary publish
		 * takes the second connection, where no backlog of the stores is ahead of it.
		 */
		boolean precedes(Publish publish) {
			return publish.beganAt() >= (publish.durable() ? this.drainedAt : this.healthyAt);
		}

	}

	/**
	 * A publish outside a handler.
	 *
	 * @param outcome {@link #SUCCEEDED}, {@link #PENDING} or the failure
	 */
	record Publish(boolean durable, long beganAt, String outcome) {

		static final String SUCCEEDED = "succeeded";

		static final String PENDING = "pending";

		boolean succeeded() {
			return this.outcome.equals(SUCCEEDED);
		}

	}

	/**
	 * The broker's deliveries of one message, including redeliveries.
	 *
	 * @param first the position of the first delivery among all packets
	 * @param last the position of the last delivery
	 * @param acknowledgedAt when the message was last acknowledged, or 0 if never
	 */
	record Delivery(int first, int last, long deliveredAt, long acknowledgedAt) {

		static Map<Integer, Delivery> of(List<Noise.Passed> packets) {
			Map<Integer, Delivery> deliveries = new HashMap<>();
			Map<List<Integer>, Integer> unacknowledged = new HashMap<>();
			for (int position = 0; position < packets.size(); position++) {
				Noise.Passed packet = packets.get(position);
				List<Integer> key = List.of(packet.connection(), packet.packetId());
				long at = packet.at().toEpochMilli();
				if (packet.direction() == TcpTap.Direction.TO_CLIENT && packet.type() == PacketType.PUBLISH) {
					int number = Integer.parseInt(packet.payload());
					unacknowledged.put(key, number);
					deliveries.merge(number, new Delivery(position, position, at, 0),
							(old, copy) -> new Delivery(old.first, copy.last, old.deliveredAt, old.acknowledgedAt));
				}
				else if (packet.direction() == TcpTap.Direction.TO_BROKER && unacknowledged.containsKey(key)
						&& (packet.type() == PacketType.PUBACK || packet.type() == PacketType.PUBREC)) {
					deliveries.computeIfPresent(unacknowledged.remove(key),
							(number, old) -> new Delivery(old.first, old.last, old.deliveredAt, at));
				}
			}
			return deliveries;
		}

	}

	/**
	 * A row that the application inserted, in one transaction with a durable publish of
	 * the row's token.
	 *
	 * @param number the message's number, its negative for a redriven dead letter, or 0
	 * for a row inserted outside a handler
	 * @param receivedAt the message's {@code receivedAt()}
	 * @param replay the number of the message's replay, which is the time of the replay's
	 * start, or 0
	 */
	record Row(int number, String topic, String token, String process, long calledAt, String route, long receivedAt,
			long replay) {

		/** The number of the message, also if it was redriven. */
		int message() {
			return Math.abs(this.number);
		}

		boolean isOrdinary() {
			return this.replay == 0;
		}

	}

	/**
	 * One replica's process.
	 *
	 * @param holder its name in the lease table
	 * @param life from its readiness until it was killed or told to stop
	 * @param hindered when it was frozen, or its link to a database had a fault
	 * @param guestStarts when it added the {@link Guest} session, or restarted that
	 * session with new settings
	 * @param published the tokens whose publish has succeeded
	 * @param unstored how many of its durable publishes outside handlers could not be
	 * stored
	 * @param warnings the lines of its log that are warnings or errors
	 */
	record Replica(String name, String holder, Span life, List<Span> hindered, List<Long> guestStarts,
			Set<String> published, int unstored, List<Report> losses, List<String> warnings, List<Publish> publishes) {

		/**
		 * Whether this replica started or restarted the session in the given time, which
		 * happens only to the {@link Guest}. A new session has nothing in memory with
		 * which to detect or repair a failover's loss.
		 */
		boolean started(String session, Span time) {
			return session.equals(Guest.NAME) && this.guestStarts.stream().anyMatch(time::contains);
		}

	}

	/** A loss that a replica reported: the increase of one of its loss counters. */
	record Report(long at, String session, String kind, long count) {
	}

	record Span(long from, long to) {

		boolean contains(long time) {
			return this.from <= time && time <= this.to;
		}

		boolean overlaps(Span other) {
			return this.from <= other.to && other.from <= this.to;
		}

	}

	/**
	 * A database failover, which lost the commits from {@code lagBegan} to {@code cutAt}.
	 *
	 * @param ofRows whether the database has the application's rows and the outbox
	 * @param ofInbox whether it has the inbox, the leases, the pauses and the dead
	 * letters
	 * @param cutAt when the replicas lost the old primary
	 * @param before the leases on the old primary, by session
	 * @param after the leases on the new primary, by session
	 */
	record Failover(boolean ofRows, boolean ofInbox, long lagBegan, long cutAt, long promotedAt, Set<Row> lostRows,
			Map<String, LeaseState> before, Map<String, LeaseState> after) {

		Span lostSeconds() {
			return new Span(this.lagBegan, this.cutAt);
		}

	}

	/** A row of the lease table. The holder of a free lease is {@code null}. */
	record LeaseState(long number, int renewals, String holder) {
	}

	record LeaseChange(long at, String session, LeaseState state) {
	}

	/**
	 * An operator's request.
	 *
	 * @param action {@code pause}, {@code resume} or {@code redrive}; or {@code paused}
	 * when the tester has found the route paused at the end
	 * @param subject the route, or the identifier of the dead letter
	 * @param number the message number of that dead letter
	 */
	record Request(String action, String subject, int number, Span time, boolean confirmed) {
	}

	/**
	 * An operator's second request for a replay, unless it was refused.
	 *
	 * @param until {@link Long#MAX_VALUE} if the range has no end
	 * @param topic the only topic to replay, or {@code null} for all
	 * @param confirmed false if the request's outcome is unknown
	 */
	record Replay(String route, long from, long until, String topic, Span time, boolean confirmed) {

		boolean selects(Row row, Setup setup) {
			return row.number() != 0 && this.route.equals(row.route()) && this.route.equals(setup.session(row.number()))
					&& this.from <= row.receivedAt() && row.receivedAt() < this.until
					&& (this.topic == null || this.topic.equals(setup.topic(row.number())));
		}

	}

}
