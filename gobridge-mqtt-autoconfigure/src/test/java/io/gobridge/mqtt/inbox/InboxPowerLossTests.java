package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends random traffic through an inbox on a disk that fills up now and then. Crashes
 * come in the middle of any file operation, and lose all data that was not synced.
 */
class InboxPowerLossTests {

	private static final List<String> ROUTES = List.of("fast", "slow", "late");

	private static final long MAX_SIZE = 1 << 20;

	@TempDir
	Path directory;

	Random random;

	private SteppedInbox inbox;

	private Store store;

	private final Map<Integer, List<String>> routesOf = new HashMap<>();

	private final Map<String, List<InboxEntry>> unsettled = new HashMap<>();

	private final Map<String, Integer> lastRead = new HashMap<>();

	/** When each route settled each message. */
	private final Map<String, Map<Integer, Long>> settled = new HashMap<>();

	private final List<Crash> crashes = new ArrayList<>();

	static LongStream seeds() {
		return LongStream.range(0, Long.getLong("inbox.runs", 6));
	}

	@ParameterizedTest
	@MethodSource("seeds")
	void acknowledgedMessagesSurviveInOrderAndLittleIsRepeated(long seed) throws IOException {
		this.random = new Random(seed);
		ROUTES.forEach((route) -> {
			this.unsettled.put(route, new ArrayList<>());
			this.settled.put(route, new HashMap<>());
		});
		this.store = newStore(this::mayCrash);
		this.inbox = new SteppedInbox(this.store.directory(), MAX_SIZE, "fast", "slow");
		for (int step = 0; step < 400; step++) {
			step(step);
		}
		this.store.setFailing(false);
		this.inbox.close();
		// Also check the state after the orderly stop, from which no settled message may
		// be repeated.
		this.crashes.add(crash(Long.MAX_VALUE));
		assertThat(this.crashes).hasSizeGreaterThan(1);
		for (Crash crash : this.crashes) {
			recover(crash);
		}
	}

	private void step(int step) {
		int choice = this.random.nextInt(100);
		if (choice < 35) {
			for (int count = 1 + this.random.nextInt(20); count > 0; count--) {
				append();
			}
		}
		else if (choice < 65) {
			work("fast", 60);
		}
		else if (choice < 75) {
			work(ROUTES.get(1 + this.random.nextInt(2)), 20);
		}
		else if (choice < 92) {
			this.inbox.advance(Duration.ofMillis(this.random.nextInt(700)));
		}
		else if (choice < 98) {
			this.store.setFailing(this.random.nextInt(4) == 0);
		}
		else if (step > 150 && !this.inbox.has("late")) {
			this.inbox.register("late");
		}
		if (this.random.nextInt(4) > 0) {
			this.inbox.run();
		}
	}

	private void append() {
		int choice = this.random.nextInt(20);
		List<String> routes = (choice < 3) ? List.of(ROUTES.get(choice))
				: (choice == 3) ? List.of("fast", "slow") : List.of("fast");
		int number = this.routesOf.size();
		this.routesOf.put(number, routes);
		this.inbox.append(number, this.random.nextInt(1000), routes.toArray(String[]::new));
	}

	/**
	 * Reads messages of a route and settles them in random order, as concurrent and
	 * asynchronous handlers do.
	 */
	private void work(String route, int most) {
		List<InboxEntry> open = this.unsettled.get(route);
		for (int count = this.inbox.has(route) ? this.random.nextInt(most) : 0; count > 0; count--) {
			InboxEntry entry = (open.size() < SteppedInbox.WINDOW) ? this.inbox.reader(route).poll() : null;
			if (entry != null) {
				assertThat(SteppedInbox.number(entry)).isGreaterThan(this.lastRead.getOrDefault(route, -1));
				this.lastRead.put(route, SteppedInbox.number(entry));
				open.add(entry);
			}
			if (!open.isEmpty() && (entry == null || open.size() == SteppedInbox.WINDOW)) {
				InboxEntry done = open.remove(this.random.nextInt(open.size()));
				this.settled.get(route).put(SteppedInbox.number(done), this.inbox.clock.nanoTime());
				this.inbox.reader(route).settle(done);
			}
		}
	}

	private void mayCrash() {
		if (this.inbox != null && this.random.nextInt(40) == 0) {
			this.crashes.add(crash(this.inbox.clock.nanoTime() - Duration.ofSeconds(1).toNanos()));
		}
	}

	private Crash crash(long forgottenBefore) {
		Map<String, Set<Integer>> owed = new HashMap<>();
		Map<String, Set<Integer>> finished = new HashMap<>();
		this.settled.forEach((route, times) -> {
			owed.put(route,
					this.inbox.stored.stream()
						.filter((number) -> this.routesOf.get(number).contains(route) && !times.containsKey(number))
						.collect(Collectors.toSet()));
			finished.put(route, times.keySet()
				.stream()
				.filter((number) -> forgottenBefore == Long.MAX_VALUE || times.get(number) - forgottenBefore < 0)
				.collect(Collectors.toSet()));
		});
		return new Crash(this.store.remains(), owed, finished);
	}

	private void recover(Crash crash) {
		SteppedInbox recovered = new SteppedInbox(crash.remains().get(), MAX_SIZE, ROUTES.toArray(String[]::new));
		for (String route : ROUTES) {
			List<Integer> read = recovered.drain(route);
			assertThat(read).isSorted().doesNotHaveDuplicates();
			Set<Integer> lost = new TreeSet<>(crash.owed().get(route));
			read.forEach(lost::remove);
			assertThat(lost).as("lost for " + route).isEmpty();
			assertThat(read.stream().filter(crash.finished().get(route)::contains)).as("repeated").isEmpty();
		}
		recovered.advance(Duration.ofSeconds(1));
		assertThat(recovered.problems()).isEmpty();
		assertThat(recovered.inbox.backlogs()).isEmpty();
		assertThat(recovered.inbox.bytes()).isZero();
		recovered.close();
	}

	Store newStore(Runnable atOperation) throws IOException {
		return new Disk(new PowerLossDisk(Files.createDirectory(this.directory.resolve("disk")), atOperation),
				new Medium.Disk(this.directory));
	}

	/** The disk or database that holds the inbox's files. */
	interface Store {

		Path directory();

		void setFailing(boolean failing);

		/**
		 * Captures the files that would survive a crash at this moment, and returns a
		 * supplier of a directory with them.
		 */
		ThrowingSupplier<Path> remains();

	}

	private record Disk(PowerLossDisk disk, Medium copies) implements Store {

		@Override
		public Path directory() {
			return this.disk.directory();
		}

		@Override
		public void setFailing(boolean failing) {
			this.disk.setFull(failing);
		}

		@Override
		public ThrowingSupplier<Path> remains() {
			Map<String, byte[]> files = this.disk.remains();
			return () -> {
				Path copy = this.copies.create();
				for (Map.Entry<String, byte[]> file : files.entrySet()) {
					Files.write(copy.resolve(file.getKey()), file.getValue());
				}
				return copy;
			};
		}

	}

	private record Crash(ThrowingSupplier<Path> remains, Map<String, Set<Integer>> owed,
			Map<String, Set<Integer>> finished) {
	}

}
