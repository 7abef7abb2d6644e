package io.gobridge.mqtt.chaos.replicated;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The row of a round's provided session. The session is absent at first. Its revisions in
 * turn add it, change its keys and remove it.
 */
record Guest(int revision) {

	/** Of the session, its route and its table. */
	static final String NAME = "guest";

	static final String EDIT = "update guest set revision = revision + 1";

	static void createTable(JdbcTemplate jdbc) {
		jdbc.execute("create table guest (revision int)");
		jdbc.update("insert into guest values (0)");
	}

	static Guest read(JdbcTemplate jdbc) {
		return new Guest(jdbc.queryForObject("select revision from guest", Integer.class));
	}

	/** Adds the session if it is absent, since its messages wait for its return. */
	static void bringBack(JdbcTemplate jdbc) {
		jdbc.update(EDIT + " where mod(revision, 3) = 0");
	}

	/**
	 * Leaves out what the guest's devices sent before its first subscription. A device
	 * counts from its first delivered message on, also while the guest is absent.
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

	/** The key that each revision changes, in seconds. */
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
