package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.election.ElectionFacts.Deadlines;
import io.gobridge.mqtt.engine.election.SessionFacts.TransportState;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.BrokerRow.Connection;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.store.BrokerName;

/**
 * Enumerates {@link ElectionFacts} for exhaustive tests, with the clock at zero. There
 * are billions of combinations, so {@link #standbys} and {@link #instances} each vary
 * only the facts that one group of rules reads.
 */
final class Situations {

	static final String SELF = "self";

	static final String OTHER = "other";

	static final BrokerName BROKER = new BrokerName("tcp://a:1883", "north");

	private static final List<BrokerName> BROKERS = List.of(BROKER, new BrokerName("tcp://b:1883", "north"),
			new BrokerName("tcp://a:1883", "south"));

	/**
	 * The verdicts that an instance can have. {@code UNKNOWN} occurs only in a
	 * {@link BrokerRow}.
	 */
	private static final List<Verdict> VERDICTS = List.of(Verdict.PENDING, Verdict.COEXISTS, Verdict.SAME_CLIENT,
			Verdict.REFUSED);

	/**
	 * Times since the last change of leader: one from each range that the rules tell
	 * apart.
	 */
	static final List<Duration> AGES = List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(3),
			Duration.ofMinutes(1));

	private static final Deadlines PASSED = new Deadlines(0, 0, 0);

	private Situations() {
	}

	static Stream<ElectionFacts> all() {
		return Stream.concat(standbys(), instances());
	}

	/**
	 * The facts of a standby that polls the lease, with every state of the lease and the
	 * broker row.
	 */
	static Stream<ElectionFacts> standbys() {
		SessionFacts standby = standby(0);
		List<Set<ElectionFlag>> flags = subsets(
				EnumSet.of(ElectionFlag.SECOND_ENABLED, ElectionFlag.LEASE_READ, ElectionFlag.WATCHING_LEASE),
				ElectionFlag.ACCEPTED, ElectionFlag.REFUSED, ElectionFlag.PROBE_TURNED_AWAY);
		return leases().stream()
			.flatMap((lease) -> flags.stream()
				.flatMap((set) -> VERDICTS.stream().map((verdict) -> facts(standby, verdict, set, lease, PASSED))));
	}

	static SessionFacts standby(long now) {
		return new SessionFacts(now, ReplicaRole.STANDBY, SessionState.STANDBY, false, 0, TransportState.DOWN, false);
	}

	/**
	 * The facts for every role, session state and deadline, with either no leader or a
	 * leader on another broker.
	 */
	private static Stream<ElectionFacts> instances() {
		List<Set<ElectionFlag>> flags = new ArrayList<>(
				List.of(Set.of(), Set.of(ElectionFlag.SESSION_BACKING_OFF, ElectionFlag.LEASE_READ)));
		for (Set<ElectionFlag> sight : List.of(Set.of(ElectionFlag.SECOND_ENABLED),
				Set.of(ElectionFlag.SECOND_ENABLED, ElectionFlag.LEASE_READ), Set.of(ElectionFlag.SECOND_ENABLED,
						ElectionFlag.LEASE_READ, ElectionFlag.WATCHING_LEASE, ElectionFlag.LEASE_READ_FAILED))) {
			flags.addAll(subsets(sight, ElectionFlag.STARTING, ElectionFlag.ACCEPTED, ElectionFlag.REFUSED,
					ElectionFlag.RECHECK_DUE, ElectionFlag.SESSION_BACKING_OFF));
		}
		BrokerRow foreign = new BrokerRow(OTHER, BROKERS.get(2), true, Connection.CONNECTED, Verdict.COEXISTS);
		List<LeaseSnapshot> leases = List.of(new LeaseSnapshot(SELF, BROKER, null, Duration.ZERO, false, null, true),
				new LeaseSnapshot(SELF, BROKER, OTHER, Duration.ZERO, true, foreign, true));
		List<Deadlines> deadlines = List.of(PASSED, new Deadlines(1, 1, 0), new Deadlines(0, 0, 1));
		return sessionFacts().flatMap((observed) -> flags.stream()
			.flatMap((set) -> VERDICTS.stream()
				.flatMap((verdict) -> leases.stream()
					.flatMap((lease) -> deadlines.stream().map((due) -> facts(observed, verdict, set, lease, due))))));
	}

	private static Stream<SessionFacts> sessionFacts() {
		return Stream.of(ReplicaRole.values())
			.flatMap((role) -> Stream.concat(
					Stream.of(SessionState.values())
						.map((state) -> new SessionFacts(0, role, state, false, 0, TransportState.DOWN, false)),
					Stream.of(TransportState.NEW, TransportState.RESUMED)
						.map((transport) -> new SessionFacts(0, role, SessionState.ACTIVE, true, 0, transport,
								false))));
	}

	private static ElectionFacts facts(SessionFacts observed, Verdict verdict, Set<ElectionFlag> flags,
			LeaseSnapshot lease, Deadlines due) {
		boolean failed = !verdict.closes()
				&& (flags.contains(ElectionFlag.REFUSED) || flags.contains(ElectionFlag.PROBE_TURNED_AWAY));
		return new ElectionFacts(observed, verdict, flags, failed ? "refused" : null, lease, null, due);
	}

	private static List<LeaseSnapshot> leases() {
		List<LeaseSnapshot> leases = new ArrayList<>();
		for (Duration age : AGES) {
			for (BrokerRow row : rows()) {
				leases.add(new LeaseSnapshot(SELF, BROKER, OTHER, age, true, row, true));
				leases.add(new LeaseSnapshot(SELF, BROKER, null, age, true, row, true));
				leases.add(new LeaseSnapshot(SELF, BROKER, null, age, false, row, true));
				leases.add(new LeaseSnapshot(SELF, BROKER, null, age, true, row, false));
			}
		}
		return leases;
	}

	private static List<BrokerRow> rows() {
		List<BrokerRow> rows = new ArrayList<>();
		rows.add(null);
		for (String holder : List.of(SELF, OTHER)) {
			for (BrokerName broker : BROKERS) {
				for (Connection connection : Connection.values()) {
					for (Verdict verdict : Verdict.values()) {
						rows.add(new BrokerRow(holder, broker, false, connection, verdict));
						rows.add(new BrokerRow(holder, broker, true, connection, verdict));
					}
				}
			}
		}
		return rows;
	}

	private static List<Set<ElectionFlag>> subsets(Set<ElectionFlag> always, ElectionFlag... optional) {
		return IntStream.range(0, 1 << optional.length).mapToObj((bits) -> {
			Set<ElectionFlag> flags = EnumSet.copyOf(always);
			IntStream.range(0, optional.length)
				.filter((i) -> (bits >> i & 1) != 0)
				.forEach((i) -> flags.add(optional[i]));
			return flags;
		}).toList();
	}

}
