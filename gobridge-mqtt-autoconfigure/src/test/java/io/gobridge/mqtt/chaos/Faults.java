package io.gobridge.mqtt.chaos;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import io.gobridge.mqtt.broker.TcpTap.Direction;
import io.gobridge.mqtt.harness.Commands;
import io.gobridge.mqtt.store.PostgreSql;
import org.jspecify.annotations.Nullable;

/**
 * Everything that can break. Each fault lasts for a while and is over when its method
 * returns, except that of the line, which others may join.
 */
final class Faults {

	private final World world;

	private final Random random;

	private final List<Fault> all = new ArrayList<>();

	Faults(World world, Random random, String chosen, Path store, @Nullable PostgreSql database) {
		this.world = world;
		this.random = random;
		add("the line is cut", world.tap::cutAll);
		add("connections end in the middle of a packet", () -> {
			world.tap.noise().tear(1 + random.nextInt(4));
			lasting(500, 2_000);
		});
		add("the line stalls", () -> during(world.tap::stall, world.tap::resume, 500, 9_000));
		add("the link pauses beyond the ack timeout",
				() -> during(world.tap::stall, world.tap::resume, 11_000, 25_000));
		add("the link flaps", () -> {
			for (int cuts = 3 + random.nextInt(6); cuts > 0; cuts--) {
				world.tap.cutAll();
				lasting(1_000, 3_000);
			}
		});
		add("the link to the broker is narrow", () -> narrow(Direction.TO_BROKER));
		add("the link to the application is narrow", () -> narrow(Direction.TO_CLIENT));
		add("nothing reaches the broker",
				() -> during(() -> world.tap.hold(Direction.TO_BROKER), world.tap::resume, 500, 9_000));
		add("nothing reaches the application",
				() -> during(() -> world.tap.hold(Direction.TO_CLIENT), world.tap::resume, 500, 9_000));
		add("no connection is accepted", () -> {
			world.tap.refuse();
			world.tap.cutAll();
			lasting(500, 6_000);
			world.tap.welcome();
		});
		add("the line is slow", () -> world.tap.noise().delay(20 + random.nextInt(300)));
		add("packets come in pieces", () -> world.tap.noise().split(1 + random.nextInt(12)));
		add("the broker sends packets twice", () -> world.tap.noise().repeat(1 + random.nextInt(10)));
		add("the broker restarts", () -> during(world.broker::stop, world.broker::start, 0, 4_000));
		add("the broker is killed", () -> {
			// The kill waits for an empty outbox, which a narrow link may never allow.
			world.tap.slow(0, Duration.ZERO);
			world.killBroker(random.nextInt(300));
			lasting(0, 3_000);
			world.broker.start();
			world.flow();
		});
		add("the application is killed", world::restartApplication);
		add("the application is deployed", world::redeploy);
		if (world.mode == Mode.PRESET) {
			add("a standby takes over from a deployed application", () -> world.handOver(true));
			add("a standby takes over from a killed application", () -> world.handOver(false));
			add("a route is replayed", this::replay);
			add("the application is killed in a replay", () -> during(this::replay, world::restartApplication, 0, 500));
			add("a standby takes over in a replay", () -> world.handOver(random.nextBoolean(), this::replay));
		}
		add("the application is suspended", () -> during(() -> world.application().freeze(),
				() -> world.application().wake(), 500, 3_000 * World.KEEP_ALIVE_SECONDS));
		add("no file descriptors are left", () -> {
			during(() -> limit("10"), () -> limit("1024"), 2_000, 6_000);
		});
		if (world.disk && (database == null || world.inbox)) {
			add("the disk is full", () -> during(() -> fill(store), () -> empty(store), 1_000, 5_000));
		}
		if (world.clock) {
			add("the clock jumps", () -> world.setClock(List.of("+1d", "-1d", "+0").get(random.nextInt(3))));
		}
		if (database != null) {
			add("the database stops", () -> during(database::stop, database::startAgain, 500, 6_000));
		}
		this.all.removeIf((fault) -> !fault.name.contains(chosen));
	}

	private void add(String name, Runnable begin) {
		this.all.add(new Fault(name, begin));
	}

	/** One of them. */
	void next() {
		Fault fault = this.all.get(this.random.nextInt(this.all.size()));
		this.world.log(fault.name);
		fault.run.run();
	}

	/** Nothing is broken any more, but the clock may be wrong for good. */
	void end() {
		this.world.tap.noise().end();
		this.world.tap.slow(0, Duration.ZERO);
	}

	/**
	 * Repairs a route that makes no dead letters. Later faults may hit the replay. A long
	 * range reaches messages that have expired, or that the inbox has evicted.
	 */
	private void replay() {
		this.world.replay(List.of(Kind.PLAIN, Kind.BATCH, Kind.ASYNC, Kind.LATER).get(this.random.nextInt(4)),
				2 + this.random.nextInt(this.random.nextBoolean() ? 9 : 60));
	}

	private void narrow(Direction direction) {
		this.world.tap.narrow(direction, 1_000 + this.random.nextInt(3_000));
		lasting(2_000, 12_000);
	}

	private void during(Runnable begin, Runnable end, int shortest, int longest) {
		begin.run();
		lasting(shortest, longest);
		end.run();
	}

	private void lasting(int shortest, int longest) {
		World.pause(shortest + this.random.nextInt(longest - shortest));
	}

	private void limit(String files) {
		Commands.run("prlimit", "--pid=" + this.world.application().pid(), "--nofile=" + files + ":");
		this.world.tap.cutAll();
	}

	private static void fill(Path store) {
		try (OutputStream output = Files.newOutputStream(store.resolve("ballast"))) {
			while (true) {
				output.write(new byte[4096]);
			}
		}
		catch (IOException ex) {
			// It is full.
		}
	}

	private static void empty(Path store) {
		try {
			Files.delete(store.resolve("ballast"));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private record Fault(String name, Runnable run) {

	}

}
