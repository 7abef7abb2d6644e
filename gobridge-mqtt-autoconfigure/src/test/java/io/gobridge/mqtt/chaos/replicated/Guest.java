package io.gobridge.mqtt.chaos.replicated;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The guest: a session that a topology provider adds, changes and removes during a chaos
 * round. Its state is a revision number in a table. At revision 0 the session is absent,
 * and further revisions in turn add it, change its settings and remove it.
 */
record Guest(int revision) {

	/** The name of the session, of its route and of its table. */
	static final String NAME = "guest";

	static final String EDIT = "update guest set revision = revision + 1";

	static void createTable(JdbcTemplate jdbc) {
		jdbc.execute("create table guest (revision int)");
		jdbc.update("insert into guest values (0)");
	}

	static Guest read(JdbcTemplate jdbc) {
		return new Guest(jdbc.queryForObject("select revision from guest", Integer.class));
	}

	/** Adds the session if it is absent, so that its waiting messages can be handled. */
	static void bringBack(JdbcTemplate jdbc) {
		jdbc.update(EDIT + " where mod(revision, 3) = 0");
	}

	/**
	 * Returns the published messages that must arrive, leaving out those sent to the
	 * guest before it first subscribed. A device's messages count from its first
	 * delivered message on, even while the guest is absent.
	 */
	static Set<Integer> sinceSubscription(Setup setup, Set<Integer> confirmed, Set<Integer> delivered) {
		Map<Integer, Integer> first = new HashMap<>();
		delivered.forEach((number) -> first.merge(Setup.device(number), number, Math::min));
		return confirmed.stream()
			.filter((number) -> !setup.session(number).equals(NAME)
					|| number >= first.getOrDefault(Setup.device(number), 0))
			.collect(Collectors.toSet());
	}

	boolean isPresent() {
		return this.revision % 3 != 0;
	}

	/**
	 * The session's Keep Alive in seconds, which is the setting that each revision
	 * changes.
	 */
	int keepAlive() {
		return 20 + this.revision;
	}

	int additions() {
		return (this.revision + 2) / 3;
	}

	int changes() {
		return (this.revision + 1) / 3;
	}

	int removals() {
		return this.revision / 3;
	}

}
