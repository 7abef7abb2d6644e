package io.gobridge.mqtt.chaos.replicated;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import io.gobridge.mqtt.chaos.replicated.Step.Action;
import io.gobridge.mqtt.chaos.replicated.Step.Role;
import io.gobridge.mqtt.chaos.replicated.Step.Server;

/**
 * Generates the {@link Schedule} of a chaos round from a seed. Evenly spread faults
 * seldom hit work in progress, so they come in episodes: work builds up, a main fault
 * strikes, and further faults overlap it.
 */
final class RandomSchedule {

	private static final int EPISODES = 4;

	/** In seconds. With the shorter one, kept messages are removed during the round. */
	private static final List<Integer> RETENTIONS = List.of(20, 0, 3600);

	private static final List<Action> MAIN = List.of(Action.KILL, Action.KILL, Action.FREEZE, Action.DEPLOY, Action.CUT,
			Action.CUT, Action.SILENCE, Action.RESTART, Action.CRASH, Action.BLOCK, Action.BLOCK);

	private static final List<Action> FAILOVERS = List.of(Action.FAILOVER, Action.FAILOVER, Action.SILENT_FAILOVER,
			Action.ZONE);

	private static final List<Action> OVERLAPPING = List.of(Action.KILL, Action.FREEZE, Action.DEPLOY, Action.CUT,
			Action.CUT, Action.SILENCE, Action.SILENCE, Action.SLOW, Action.SLOW, Action.RESTART, Action.PAUSE,
			Action.REDRIVE, Action.REDRIVE);

	/** On a link that flaps and is narrow, publishes are unanswered at each reset. */
	private static final List<List<Action>> BAD_LINKS = List.of(List.of(Action.SILENCE), List.of(Action.FLAP),
			List.of(Action.NARROW_UP), List.of(Action.NARROW_DOWN), List.of(Action.FLAP, Action.NARROW_UP),
			List.of(Action.FLAP, Action.NARROW_DOWN));

	private final SplittableRandom random;

	/**
	 * A separate generator for the choices about provided routes, so that a seed has the
	 * same faults with annotated and with provided routes.
	 */
	private final SplittableRandom routes;

	/** A separate generator too, so that replays leave a seed's other steps alone. */
	private final SplittableRandom replays;

	/** When the main fault of each episode strikes. */
	private final List<Double> strikes = new ArrayList<>();

	private final List<Step> steps = new ArrayList<>();

	private RandomSchedule(long seed) {
		this.random = new SplittableRandom(seed);
		SplittableRandom parent = new SplittableRandom(seed);
		this.routes = parent.split();
		this.replays = parent.split();
	}

	static Schedule of(long seed) {
		return of(seed, null, true);
	}

	/**
	 * Returns the schedule for a seed. Every fifth seed runs on MariaDB.
	 * @param provided whether the routes and one session come from a topology provider,
	 * or {@code null} to let the seed choose
	 * @param mayRetain whether the seed may choose a retention, and with it replays
	 */
	static Schedule of(long seed, Boolean provided, boolean mayRetain) {
		return new RandomSchedule(seed).create((seed % 5 == 0) ? "mariadb" : "postgresql", provided,
				mayRetain ? RETENTIONS.get(Math.floorMod(seed, RETENTIONS.size())) : 0);
	}

	private Schedule create(String platform, Boolean provided, int retention) {
		boolean chosen = this.routes.nextBoolean();
		boolean hasProvider = (provided != null) ? provided : chosen;
		Setup setup = new Setup(platform, pick(List.of(1, 1, 1, 2)), pick(List.of(2, 2, 3)), pick(List.of(1, 1, 2)),
				pick(List.of("single", "shared", "batch")), pick(List.of(true, true, false)), pick(List.of(1, 4)),
				hasProvider, hasProvider, retention);
		double at = 1;
		for (int episode = 0; episode < EPISODES; episode++) {
			at = episode(at, setup.isPostgreSql() && chance(0.45)) + between(1, 6);
		}
		badNetwork(at);
		if (setup.provided()) {
			List<Step> faults = this.steps.stream().filter((step) -> step.action().isFault()).toList();
			faults.forEach((fault) -> addEdit(fault, Action.EDIT));
			// Only two faults in three get an edit of the provided session, so that the
			// other faults hit it while it runs unchanged.
			faults.stream()
				.filter((fault) -> this.routes.nextInt(3) > 0)
				.forEach((fault) -> addEdit(fault, Action.GUEST));
		}
		if (retention > 0) {
			this.strikes.forEach(this::addReplay);
			Step replay = this.steps.get(this.steps.size() - 1 - this.replays.nextInt(EPISODES));
			add(Math.max(0, replay.at() - this.replays.nextDouble(-1, 3)), Action.ERASE, replay.replica(), null,
					this.replays.nextDouble(2));
		}
		return new Schedule(setup, this.steps);
	}

	/**
	 * Adds a replay that a main fault hits while it starts or runs, or else one that
	 * begins during the recovery. Its range is short, so that the round takes no longer.
	 */
	private void addReplay(double strike) {
		double delay = (this.replays.nextInt(4) > 0) ? -this.replays.nextDouble(2.5) : this.replays.nextDouble(10);
		add(strike + delay, Action.REPLAY, this.replays.nextBoolean() ? Role.LEADER : Role.STANDBY, null,
				this.replays.nextDouble(3, 10));
	}

	/**
	 * Adds an edit of the routes or the provided session just before a fault or during
	 * it, so that the fault hits the change.
	 */
	private void addEdit(Step fault, Action edit) {
		double delay = this.routes.nextBoolean() ? -this.routes.nextDouble(0.3)
				: this.routes.nextDouble(fault.seconds() + 1);
		add(fault.at() + delay, edit, this.routes.nextBoolean() ? Role.LEADER : Role.STANDBY, null, 0);
	}

	/** Adds an episode, and returns the time at which its main fault ends. */
	private double episode(double begin, boolean failover) {
		double strike = begin + between(2, 5);
		this.strikes.add(strike);
		double end;
		if (failover) {
			double lag = between(0.5, strike - begin);
			add(strike - lag, pick(FAILOVERS), null, pick(List.of(Server.INBOX, Server.INBOX, Server.DATABASE)), lag);
			end = strike + 5;
		}
		else {
			end = strike + addAny(strike, pick(MAIN), chance(0.8) ? Role.LEADER : Role.STANDBY, 14);
		}
		buildUp(begin, strike);
		for (int others = this.random.nextInt(1, 4); others > 0; others--) {
			addAny(chance(0.5) ? strike + between(-1, 1) : between(begin, end), pick(OVERLAPPING), anyRole(), 7);
		}
		return end;
	}

	/**
	 * Adds an episode in which the leader's link to the broker is bad for longer than
	 * {@code publish.ack-timeout}. It comes last, so that no later restart hides its
	 * effects.
	 */
	private void badNetwork(double begin) {
		double seconds = between(15, 40);
		pick(BAD_LINKS).forEach((action) -> add(begin, action, Role.LEADER, Server.BROKER, seconds));
		pick(BAD_LINKS).forEach((action) -> add(begin, action, Role.STANDBY, Server.BROKER, between(15, 30)));
		addAny(begin + between(0, seconds), pick(OVERLAPPING), anyRole(), 7);
	}

	private void buildUp(double begin, double strike) {
		double untilAfter = strike - begin + between(1, 5);
		switch (this.random.nextInt(6)) {
			case 0 -> add(begin, Action.PAUSE, anyRole(), null, strike - begin - between(0, 0.5));
			case 1 -> add(begin, Action.SLOW, Role.LEADER, pick(List.of(Server.values())), untilAfter);
			case 2, 3, 4 -> {
				// Delays the leader's traffic with the broker, so that publishes are in
				// flight at the main fault, and adds more publishes after the fault.
				boolean silent = pick(List.of(true, false));
				add(silent ? strike - 0.3 : begin, silent ? Action.SILENCE : Action.SLOW, Role.LEADER, Server.BROKER,
						untilAfter + 2);
				Role publisher = anyRole();
				add(strike - 1, Action.BURST, publisher, null, 1);
				add(strike + 1.5, Action.BURST, publisher, null, 3);
			}
			default -> {
				// No work builds up beyond the ordinary traffic.
			}
		}
	}

	/**
	 * Adds a step with a random server and duration, and returns how many seconds its
	 * effect lasts.
	 */
	private double addAny(double at, Action action, Role replica, double longest) {
		Server server = pick(
				action.needsDatabase() ? List.of(Server.DATABASE, Server.INBOX) : List.of(Server.values()));
		double seconds = switch (action) {
			case DEPLOY, REDRIVE -> 0;
			case KILL, RESTART, CRASH -> between(0, 4);
			// A round fails if the replicas open too many connections while writes are
			// blocked. The block is long, so that leaked connections have time to add up.
			case BLOCK -> between(25, 40);
			default -> between(1, longest);
		};
		add(at, action, replica, server, seconds);
		return (action == Action.KILL || action == Action.DEPLOY) ? seconds + 6 : seconds;
	}

	private void add(double at, Action action, Role replica, Server server, double seconds) {
		this.steps.add(new Step(at, action, action.takesReplica ? replica : null, action.takesServer ? server : null,
				seconds));
	}

	private Role anyRole() {
		return pick(List.of(Role.values()));
	}

	private <T> T pick(List<T> choices) {
		return choices.get(this.random.nextInt(choices.size()));
	}

	private boolean chance(double probability) {
		return this.random.nextDouble() < probability;
	}

	private double between(double least, double most) {
		return this.random.nextDouble(least, most);
	}

}
