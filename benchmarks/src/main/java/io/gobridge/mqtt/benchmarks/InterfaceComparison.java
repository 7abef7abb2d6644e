package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.gobridge.mqtt.benchmarks.RateRounds.Target;

import org.springframework.util.function.ThrowingFunction;

/**
 * Times the ways to write a handler, each on two inputs and beside hand-written code on
 * another client. All applications run in this JVM.
 */
final class InterfaceComparison {

	private static final Input SMALL = new Input(128, 1, RateTrack.AHEAD);

	private static final Input LARGE = new Input(10_000, 1000, RateTrack.AHEAD);

	private final Testbed testbed;

	private final RateRounds rounds;

	private final List<Target> targets = new ArrayList<>();

	private InterfaceComparison(Testbed testbed) {
		this.testbed = testbed;
		this.rounds = new RateRounds(testbed);
	}

	public static void main(String[] args) {
		// Paho logs two lines for each message at the default level.
		Logger.getLogger("").setLevel(Level.WARNING);
		EndToEnd.exitAfter(() -> EndToEnd.withTestbed(EndToEndOptions.from(System.getProperties()), System.out,
				System.err, (testbed) -> new InterfaceComparison(testbed).run()));
	}

	private void run() throws Exception {
		List<String> all = List.of("jpa", "async", "publishing", "requests", "adapters", "payloads");
		String chosen = System.getProperty("bench.interfaces", "all");
		for (String part : chosen.equals("all") ? all : List.of(chosen.split(","))) {
			switch (part) {
				case "jpa" -> jpa();
				case "async" -> compare("Work on another thread", AsyncHandlers.contenders(), SMALL,
						new Input(128, 1000, RateTrack.AHEAD));
				case "publishing" -> compare("A handler that publishes", Forwarding.handlers(), SMALL, LARGE);
				case "requests" -> requests(new Input(128, 1, 1), new Input(10_000, 1, 100));
				case "adapters" -> {
					compare("An inbound flow", IntegrationFlows.inbound(), SMALL, LARGE);
					compare("A flow that publishes", IntegrationFlows.forwarding(), SMALL, LARGE.withAhead(20));
				}
				case "payloads" -> compare("Large payloads",
						List.of(HiveMqContender.manual(), BootContender.of("bytes", GoBridgeContender.BytesRoute.class),
								BareSocketContender.synced()),
						new Input(100_000, 10, 200), new Input(4_000_000, 10, 10));
				default -> throw new IllegalArgumentException("Set bench.interfaces to all, or some of " + all);
			}
		}
		this.rounds.printTargets(this.targets);
	}

	private void jpa() throws Exception {
		DatabaseLink link = new DatabaseLink(this.testbed.newDirectory("jpa").toString());
		link.delay(this.testbed.options().delay());
		for (Input input : List.of(SMALL, LARGE)) {
			compare("JPA, row by row", JpaHandlers.contenders(false, this.testbed, link), input.withAhead(100));
			compare("JPA, in batches", JpaHandlers.contenders(true, this.testbed, link),
					input.withAhead(4 * JpaHandlers.BATCH_SIZE));
		}
	}

	private void requests(Input... inputs) throws Exception {
		for (Input input : inputs) {
			compare("Request and reply", input, List.of(Contenders.HIVEMQ, "resilient", "none"),
					(client) -> new RequestTrack(client, input));
		}
	}

	private void compare(String name, List<Contender> contenders, Input... inputs) throws Exception {
		for (Input input : inputs) {
			compare(name, input, contenders, (contender) -> new IntakeTrack(contender, RateComparison.RECEIVE_MAXIMUM,
					input, Mosquitto.start()));
		}
	}

	/** Compares the other clients with the first. */
	private <T> void compare(String name, Input input, List<T> clients, ThrowingFunction<T, Track> start)
			throws Exception {
		String title = name + ": " + input;
		List<Track> tracks = new ArrayList<>();
		try {
			clients.forEach((client) -> tracks.add(start.apply(client)));
		}
		catch (RuntimeException ex) {
			Await.all(tracks, Track::stop);
			throw ex;
		}
		this.rounds.compare(title, "Messages", tracks);
		tracks.stream()
			.skip(1)
			.forEach((track) -> this.targets.add(new Target(title, track.id(), tracks.getFirst().id(), Target.NONE)));
	}

}
