package io.gobridge.mqtt.chaos.replicated;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.broker.Noise;
import io.gobridge.mqtt.broker.PacketType;
import io.gobridge.mqtt.broker.TcpTap;

/**
 * What was visible of a round from outside. Times are milliseconds of the machine's
 * clock, which all its processes share.
 *
 * @param confirmed the messages that the broker has confirmed to the devices
 * @param deliveries what the broker has sent to the replicas, by message
 * @param rows those of the surviving database, in the order of their inserts
 * @param deadLetters the numbers of their messages, by their identifiers
 * @param received the tokens that the independent subscriber got, in order
 * @param leases each change of a lease that the tester saw, in order
 * @param unhealthy what was still wrong a minute after the last fault
 */
record History(Setup setup, Set<Integer> confirmed, Map<Integer, Delivery> deliveries, List<Row> rows,
		Map<String, Integer> deadLetters, List<String> received, List<Replica> replicas, List<Failover> failovers,
		List<LeaseChange> leases, List<Request> requests, List<String> unhealthy) {

	/**
	 * The copies of one message.
	 *
	 * @param first the position of the first among all packets
	 * @param last the same for the last
	 * @param acknowledgedAt the last time, or 0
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
	 * The work of one call, which has also published its token.
	 *
	 * @param number that of the message, its negative for a redrive, or 0 for a request
	 */
	record Row(int number, String topic, String token, String process, long calledAt) {
	}

	/**
	 * One process.
	 *
	 * @param holder its name in a lease
	 * @param life from its readiness until it was killed or told to stop
	 * @param hindered when it was frozen, or its link to a database had a fault
	 * @param guestStarts when it added the guest, or restarted it with new keys
	 * @param published the tokens whose {@code published()} has succeeded
	 * @param unstored how many publishes of its requests were not stored
	 * @param warnings the lines of its log that are warnings or errors
	 */
	record Replica(String name, String holder, Span life, List<Span> hindered, List<Long> guestStarts,
			Set<String> published, int unstored, List<Report> losses, List<String> warnings) {

		/** Such a session has no failover buffer and no memory of earlier renewals. */
		boolean started(String session, Span time) {
			return session.equals(Guest.NAME) && this.guestStarts.stream().anyMatch(time::contains);
		}

	}

	/** A rise in a counter of the endpoint's losses. */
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
	 * What a promotion took.
	 *
	 * @param ofRows whether the database has the application's rows and the outbox
	 * @param ofInbox whether it has the inbox, the leases, the pauses and the dead
	 * letters
	 * @param cutAt when the replicas lost the old primary
	 * @param before the leases on the old primary, by session
	 * @param after the same on the new one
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
	 * @param action {@code pause}, {@code resume}, {@code redrive} or {@code baseline};
	 * or {@code paused} when the tester has found the route paused at the end
	 * @param subject the route, or the identifier of the dead letter
	 * @param number the message of that dead letter
	 */
	record Request(String action, String subject, int number, Span time, boolean confirmed) {
	}

}
