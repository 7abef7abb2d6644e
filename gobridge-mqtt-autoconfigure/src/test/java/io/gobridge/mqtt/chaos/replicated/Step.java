package io.gobridge.mqtt.chaos.replicated;

import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One fault of a schedule, such as {@code 4.5 cut leader database 12.0}.
 *
 * @param at seconds after the start of the round
 * @param replica the replica that the fault strikes, or {@code null} if the action takes
 * no replica
 * @param server the server that the fault strikes, or {@code null} if the action takes
 * none
 * @param seconds how long the fault lasts; for a failover, how long the standby database
 * lags beforehand; for a replay, how far back it reaches
 */
record Step(double at, Action action, Role replica, Server server, double seconds) {

	Step {
		at = Math.round(at * 10) / 10.0;
		seconds = Math.round(seconds * 10) / 10.0;
	}

	static Step parse(String text) {
		try {
			Iterator<String> words = List.of(text.strip().toUpperCase(Locale.ROOT).replace('-', '_').split(" +"))
				.iterator();
			double at = Double.parseDouble(words.next());
			Action action = Action.valueOf(words.next());
			return new Step(at, action, action.takesReplica ? Role.valueOf(words.next()) : null,
					action.takesServer ? Server.valueOf(words.next()) : null, Double.parseDouble(words.next()));
		}
		catch (IllegalArgumentException | NoSuchElementException ex) {
			throw new IllegalArgumentException(
					"'" + text.strip() + "' is no step. A replica is leader or standby, a server "
							+ "is broker, database or inbox, and the steps are: "
							+ Stream.of(Action.values()).map(Action::usage).collect(Collectors.joining(", ")),
					ex);
		}
	}

	@Override
	public String toString() {
		return Stream.of(this.at, this.action, this.replica, this.server, this.seconds)
			.filter(Objects::nonNull)
			.map(Step::word)
			.collect(Collectors.joining(" "));
	}

	private static String word(Object part) {
		return part.toString().toLowerCase(Locale.ROOT).replace('_', '-');
	}

	enum Action {

		/** Kills the replica, and starts a new one after the step's duration. */
		KILL(true, false),

		FREEZE(true, false),

		/** Starts a new replica, and stops the old one once that is ready. */
		DEPLOY(true, false),

		/** Resets the replica's connections to the server, and refuses new ones. */
		CUT(true, true),

		/** Pauses the link to the server, also for new connections, and loses no byte. */
		SILENCE(true, true),

		SLOW(true, true),

		/** Resets the replica's connections to the broker every few seconds. */
		FLAP(true, false),

		/** Leaves too little bandwidth from the replica to the broker. */
		NARROW_UP(true, false),

		/** Leaves too little bandwidth from the broker to the replica. */
		NARROW_DOWN(true, false),

		RESTART(false, true),

		/** Crashes a database server, and starts it again after the step's duration. */
		CRASH(false, true),

		/** Blocks a database's writes, and counts its connections. */
		BLOCK(false, true),

		/** Promotes a lagging standby database, and resets the old connections. */
		FAILOVER(false, true),

		/**
		 * Promotes a lagging standby database, and lets the old connections go silent.
		 */
		SILENT_FAILOVER(false, true),

		/**
		 * Simulates the loss of an availability zone: a {@link #SILENT_FAILOVER} in which
		 * the leading replica dies with the primary database.
		 */
		ZONE(false, true),

		/** Pauses a route through the replica, and resumes it through any replica. */
		PAUSE(true, false),

		REDRIVE(true, false),

		/**
		 * Repairs the last seconds of a route through the replica, by the procedure of
		 * the manual. If the range is incomplete or another step is pausing the route, it
		 * only replays them. Of every four ranges, the third has an {@code until} and the
		 * fourth a {@code topicFilter}.
		 */
		REPLAY(true, false),

		/** Erases one device's messages that are older than the step's duration. */
		ERASE(true, false),

		/**
		 * Has the replica publish durably at full speed. This is load, and counts as no
		 * fault.
		 */
		BURST(true, false),

		/**
		 * Has the replica edit the provided routes. The other replicas find the edit in
		 * the table.
		 */
		EDIT(true, false),

		/** Has the replica add, change or remove the {@link Guest}, whichever is next. */
		GUEST(true, false);

		final boolean takesReplica;

		final boolean takesServer;

		Action(boolean takesReplica, boolean takesServer) {
			this.takesReplica = takesReplica;
			this.takesServer = takesServer;
		}

		String usage() {
			return "<second> " + word(this) + (this.takesReplica ? " <replica>" : "")
					+ (this.takesServer ? " <server>" : "") + " <duration>";
		}

		boolean isFault() {
			return this != BURST && this != EDIT && this != GUEST;
		}

		boolean needsDatabase() {
			return this == CRASH || this == BLOCK || isFailover();
		}

		boolean isFailover() {
			return this == FAILOVER || this == SILENT_FAILOVER || this == ZONE;
		}

	}

	/** A replica's role in the default session when the step begins. */
	enum Role {

		LEADER, STANDBY

	}

	enum Server {

		BROKER,

		/** The application's database. */
		DATABASE,

		/** The database of the inbox, which may be the application's. */
		INBOX

	}

}
