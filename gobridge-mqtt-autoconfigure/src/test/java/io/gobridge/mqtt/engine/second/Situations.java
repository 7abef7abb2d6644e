package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.second.Facts.Deadlines;
import io.gobridge.mqtt.engine.second.Observation.Link;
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

	static Stream<Facts> all() {
		return Stream.concat(standbys(), instances());
	}

	/**
	 * The facts of a standby that polls the lease, with every state of the lease and the
	 * broker row.
	 */
	static Stream<Facts> standbys() {
		Observation standby = standby(0);
		List<Set<Mark>> marks = subsets(EnumSet.of(Mark.ENABLED, Mark.LOOKED, Mark.WATCHING), Mark.ACCEPTED,
				Mark.REFUSED, Mark.TURNED_AWAY);
		return looks().stream()
			.flatMap((look) -> marks.stream()
				.flatMap((set) -> VERDICTS.stream().map((verdict) -> facts(standby, verdict, set, look, PASSED))));
	}

	static Observation standby(long now) {
		return new Observation(now, Role.STANDBY, SessionState.STANDBY, false, 0, Link.DOWN, false);
	}

	/**
	 * The facts for every role, session state and deadline, with either no leader or a
	 * leader on another broker.
	 */
	private static Stream<Facts> instances() {
		List<Set<Mark>> marks = new ArrayList<>(List.of(Set.of(), Set.of(Mark.SESSION_PAUSES, Mark.LOOKED)));
		for (Set<Mark> sight : List.of(Set.of(Mark.ENABLED), Set.of(Mark.ENABLED, Mark.LOOKED),
				Set.of(Mark.ENABLED, Mark.LOOKED, Mark.WATCHING, Mark.LOOK_FAILED))) {
			marks.addAll(
					subsets(sight, Mark.STARTING, Mark.ACCEPTED, Mark.REFUSED, Mark.RECHECK_DUE, Mark.SESSION_PAUSES));
		}
		BrokerRow foreign = new BrokerRow(OTHER, BROKERS.get(2), true, Connection.CONNECTED, Verdict.COEXISTS);
		List<Look> looks = List.of(new Look(SELF, BROKER, null, Duration.ZERO, false, null, false, true),
				new Look(SELF, BROKER, OTHER, Duration.ZERO, true, foreign, false, true));
		List<Deadlines> deadlines = List.of(PASSED, new Deadlines(1, 1, 0), new Deadlines(0, 0, 1));
		return observations().flatMap((observed) -> marks.stream()
			.flatMap((set) -> VERDICTS.stream()
				.flatMap((verdict) -> looks.stream()
					.flatMap((look) -> deadlines.stream().map((due) -> facts(observed, verdict, set, look, due))))));
	}

	private static Stream<Observation> observations() {
		return Stream.of(Role.values())
			.flatMap((role) -> Stream.concat(
					Stream.of(SessionState.values())
						.map((state) -> new Observation(0, role, state, false, 0, Link.DOWN, false)),
					Stream.of(Link.NEW, Link.RESUMED)
						.map((link) -> new Observation(0, role, SessionState.ACTIVE, true, 0, link, false))));
	}

	private static Facts facts(Observation observed, Verdict verdict, Set<Mark> marks, Look look, Deadlines due) {
		boolean failed = !verdict.closes() && (marks.contains(Mark.REFUSED) || marks.contains(Mark.TURNED_AWAY));
		return new Facts(observed, verdict, marks, failed ? "refused" : null, look, null, due);
	}

	private static List<Look> looks() {
		List<Look> looks = new ArrayList<>();
		for (Duration age : AGES) {
			for (BrokerRow row : rows()) {
				for (boolean missing : (row != null) ? List.of(false) : List.of(false, true)) {
					looks.add(new Look(SELF, BROKER, OTHER, age, true, row, missing, true));
					looks.add(new Look(SELF, BROKER, null, age, true, row, missing, true));
					looks.add(new Look(SELF, BROKER, null, age, false, row, missing, true));
					looks.add(new Look(SELF, BROKER, null, age, true, row, missing, false));
				}
			}
		}
		return looks;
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

	private static List<Set<Mark>> subsets(Set<Mark> always, Mark... optional) {
		return IntStream.range(0, 1 << optional.length).mapToObj((bits) -> {
			Set<Mark> marks = EnumSet.copyOf(always);
			IntStream.range(0, optional.length)
				.filter((i) -> (bits >> i & 1) != 0)
				.forEach((i) -> marks.add(optional[i]));
			return marks;
		}).toList();
	}

}
