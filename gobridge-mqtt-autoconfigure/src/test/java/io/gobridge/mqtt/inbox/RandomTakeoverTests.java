package io.gobridge.mqtt.inbox;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.replica.FaultyStatements;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.replica.volume.StoredInbox.Tenure;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends random traffic through an inbox in a database, while new leaders take its lease
 * before or after any statement. The old leader either dies, or becomes stale: it keeps
 * appending, checkpointing and deleting beside its successor. {@code -Dtakeover.runs} and
 * {@code -Dtakeover.seed} set the number of runs and the first seed.
 */
@Tag("slow")
class RandomTakeoverTests {

	private static final List<String> ROUTES = List.of("fast", "slow");

	private static final int STEPS = 200;

	private final Map<Event, Integer> events = new EnumMap<>(Event.class);

	@ParameterizedTest
	@CsvSource({ "H2, 10", "POSTGRESQL, 3", "MARIADB, 3" })
	void noAcknowledgedMessageIsLost(DatabaseKind kind, int defaultRuns) {
		int runs = Integer.getInteger("takeover.runs", defaultRuns);
		long first = Long.getLong("takeover.seed", 1);
		Map<FaultyStatements.Fault, Integer> faults = new EnumMap<>(FaultyStatements.Fault.class);
		for (long seed = first; seed < first + runs; seed++) {
			StoredInbox rows = new StoredInbox(kind);
			try {
				new Run(rows, new Random(seed * 0x9E3779B97F4A7C15L)).play();
			}
			catch (AssertionError | RuntimeException ex) {
				throw new AssertionError("-Dtakeover.seed=" + seed + " -Dtakeover.runs=1: " + ex, ex);
			}
			rows.statements.injected.forEach((fault, count) -> faults.merge(fault, count, Integer::sum));
			rows.delete();
		}
		System.out.println("Random takeovers on " + kind + ": " + runs + " runs: " + this.events + " " + faults);
		if (runs >= defaultRuns) {
			assertThat(this.events).containsOnlyKeys(Event.values());
			assertThat(faults).containsOnlyKeys(FaultyStatements.Fault.values());
		}
	}

	private enum Event {

		ACKNOWLEDGED, ORDERLY_STOP, VANISHED, TAKEN_AT_STATEMENT, TAKEN_BETWEEN_STEPS, STALE_STEP, STALE_APPEND

	}

	private record Work(String route, int number) {
	}

	private final class Run {

		private final StoredInbox rows;

		private final Random random;

		private final List<Leader> leaders = new ArrayList<>();

		private final List<List<String>> routesOf = new ArrayList<>();

		/** The messages that leaders have settled while they had the lease. */
		private final Set<Work> settled = new HashSet<>();

		/**
		 * The settled messages whose progress has reached the database, and which
		 * therefore must not be delivered again.
		 */
		private final Set<Work> recorded = new HashSet<>();

		/**
		 * Failures of the code that runs inside a statement's hook. They are collected
		 * here, because the inbox's file system would catch them.
		 */
		private final List<Throwable> failures = new ArrayList<>();

		private Leader current;

		private int momentsUntilTakeover = -1;

		Run(StoredInbox rows, Random random) {
			this.rows = rows;
			this.random = random;
		}

		void play() {
			this.rows.statements.atEachStatement(this::reachMoment);
			this.rows.statements.failAtRandom(this.random, 5);
			takeOver();
			for (int step = 0; step < STEPS; step++) {
				step();
			}
			this.momentsUntilTakeover = -1;
			this.leaders.stream().filter((leader) -> leader != this.current).forEach(Leader::close);
			drain();
			assertThat(this.failures).isEmpty();
			assertThat(this.rows.staleChanges()).as("rows that stale leaders changed").isZero();
		}

		private void step() {
			int choice = this.random.nextInt(100);
			if (choice < 6) {
				this.momentsUntilTakeover = this.random.nextInt(this.random.nextBoolean() ? 10 : 60);
			}
			else if (choice < 8) {
				count(Event.TAKEN_BETWEEN_STEPS);
				takeOver();
			}
			else if (choice < 10) {
				stop();
			}
			else if (choice < 14) {
				this.rows.statements.failAtRandom(this.random, List.of(0, 5, 40).get(this.random.nextInt(3)));
			}
			else {
				// Sometimes pick a stale leader, which keeps working until it notices
				// that it has lost the lease.
				List<Leader> alive = this.leaders.stream().filter((leader) -> !leader.tenure.isOver()).toList();
				Leader leader = (choice < 40) ? alive.get(this.random.nextInt(alive.size())) : this.current;
				leader.step();
			}
		}

		private void stop() {
			Leader leader = this.current;
			leader.close();
			if (leader == this.current) {
				count(Event.ORDERLY_STOP);
				this.recorded.addAll(leader.settled);
				// An orderly stop leaves no rows of unlisted files, unless an insert was
				// delayed. The next leader deletes such rows.
				if (lateStatements() == leader.lateBefore) {
					assertThat(this.rows.unnamedFiles()).as("files without a name").isEmpty();
				}
				takeOver();
			}
		}

		private int lateStatements() {
			return this.rows.statements.injected.getOrDefault(FaultyStatements.Fault.LATE, 0);
		}

		/**
		 * Runs before and after each statement. When the countdown ends, a new leader
		 * takes over and works while the old leader is still inside that statement.
		 */
		private void reachMoment() {
			if (this.momentsUntilTakeover < 0 || this.momentsUntilTakeover-- > 0) {
				return;
			}
			boolean vanishes = this.random.nextInt(3) == 0;
			count(vanishes ? Event.VANISHED : Event.TAKEN_AT_STATEMENT);
			if (vanishes) {
				this.current.tenure.vanish();
			}
			try {
				takeOver();
				for (int steps = this.random.nextInt(12); steps > 0; steps--) {
					this.current.step();
				}
			}
			catch (AssertionError | RuntimeException ex) {
				this.failures.add(ex);
			}
		}

		private void takeOver() {
			if (this.random.nextInt(3) == 0) {
				this.rows.statements.deliverAll();
			}
			Leader next = new Leader();
			this.current = next;
			next.open();
		}

		private void drain() {
			this.rows.statements.failAtRandom(this.random, 0);
			this.rows.statements.deliverAll();
			takeOver();
			SteppedInbox inbox = this.current.inbox;
			ROUTES.forEach((route) -> inbox.drain(route).forEach((number) -> {
				this.current.read(route, number);
				this.settled.add(new Work(route, number));
			}));
			for (Leader leader : this.leaders) {
				leader.check();
				RandomTakeoverTests.this.events.merge(Event.ACKNOWLEDGED, leader.inbox.stored.size(), Integer::sum);
				assertThat(leader.inbox.stored.stream()
					.flatMap((number) -> this.routesOf.get(number).stream().map((route) -> new Work(route, number)))
					.filter((work) -> !this.settled.contains(work))).as("acknowledged and lost").isEmpty();
			}
			inbox.advance(Duration.ofSeconds(1));
			assertThat(inbox.problems()).isEmpty();
			this.current.close();
			assertThat(this.rows.unnamedFiles()).as("files without a name").isEmpty();
			assertThat(this.current.tenure.directory())
				.isDirectoryNotContaining((file) -> !file.toString().contains("progress-"));
			assertThat(this.rows.bytes()).as("two checkpoints and a listing").isLessThan(50_000);
		}

		private void count(Event event) {
			RandomTakeoverTests.this.events.merge(event, 1, Integer::sum);
		}

		private final class Leader {

			private final Tenure tenure = Run.this.rows.takeOver();

			private final int lateBefore = lateStatements();

			private final Map<String, List<InboxEntry>> unsettled = new HashMap<>();

			private final Map<String, Integer> lastRead = new HashMap<>();

			private final List<Work> settled = new ArrayList<>();

			/**
			 * The messages that this leader got after its lease was taken, and so must
			 * not acknowledge.
			 */
			private final List<Integer> tooLate = new ArrayList<>();

			private SteppedInbox inbox;

			void open() {
				try {
					// The inbox is small, so that its segment files are often sealed,
					// merged and deleted.
					this.inbox = new SteppedInbox(this.tenure.directory(), 1 << 20, ROUTES.toArray(String[]::new));
					Run.this.leaders.add(this);
				}
				catch (StoreException | UncheckedIOException ex) {
					assertThat(this.tenure.isCurrent()).as("has the lease, and fails with %s", ex).isFalse();
				}
			}

			void step() {
				Random random = Run.this.random;
				if (!this.tenure.isCurrent()) {
					count(Event.STALE_STEP);
				}
				switch (random.nextInt(12)) {
					case 0, 1, 2, 3 -> append(1 + random.nextInt(20));
					case 4, 5, 6 -> work("fast", random.nextInt(60));
					case 7 -> work("slow", random.nextInt(10));
					case 8, 9 -> this.inbox.advance(Duration.ofMillis(random.nextInt(900)));
					case 10 -> writeBack();
					default -> this.tenure.deleteUnneeded();
				}
				if (random.nextInt(4) > 0) {
					this.inbox.run();
				}
				check();
			}

			private void append(int count) {
				Random random = Run.this.random;
				for (int i = 0; i < count; i++) {
					int choice = random.nextInt(12);
					List<String> routes = (choice == 0) ? ROUTES : List.of((choice == 1) ? "slow" : "fast");
					int number = Run.this.routesOf.size();
					Run.this.routesOf.add(routes);
					if (!this.tenure.isCurrent()) {
						count(Event.STALE_APPEND);
						this.tooLate.add(number);
					}
					// A few messages need two rows, so that a takeover can interrupt
					// their write.
					int size = (random.nextInt(150) == 0) ? 300_000 : random.nextInt(2000);
					this.inbox.append(number, size, routes.toArray(String[]::new));
				}
			}

			/**
			 * Reads messages of a route and settles them in random order, as concurrent
			 * and asynchronous handlers do.
			 */
			private void work(String route, int turns) {
				List<InboxEntry> open = this.unsettled.computeIfAbsent(route, (absent) -> new ArrayList<>());
				for (int turn = 0; turn < turns; turn++) {
					InboxEntry entry = (open.size() < SteppedInbox.WINDOW) ? this.inbox.reader(route).poll() : null;
					if (entry != null) {
						read(route, SteppedInbox.number(entry));
						open.add(entry);
					}
					if (!open.isEmpty() && (entry == null || open.size() == SteppedInbox.WINDOW)) {
						settle(route, open.remove(Run.this.random.nextInt(open.size())));
					}
				}
			}

			private void read(String route, int number) {
				if (this.tenure.isCurrent()) {
					assertThat(number).as("order of " + route).isGreaterThan(this.lastRead.getOrDefault(route, -1));
					assertThat(Run.this.recorded.contains(new Work(route, number))).as("%d repeats", number).isFalse();
					this.lastRead.put(route, number);
				}
			}

			private void settle(String route, InboxEntry entry) {
				if (this.tenure.isCurrent()) {
					Work work = new Work(route, SteppedInbox.number(entry));
					this.settled.add(work);
					Run.this.settled.add(work);
				}
				this.inbox.reader(route).settle(entry);
				this.inbox.run();
			}

			private void writeBack() {
				this.inbox.inbox.journal().flush();
				this.tenure.writeBack();
				if (this.tenure.isCurrent()) {
					Run.this.recorded.addAll(this.settled);
				}
			}

			void check() {
				assertThat(this.inbox.problems()).doesNotContain(Reason.INBOX_DAMAGED);
				assertThat(this.tooLate.stream().filter(this.inbox.stored::contains))
					.as("acknowledged by a stale leader")
					.isEmpty();
				assertThat(this.tenure.isCurrent() && this.tenure.isOver()).as("has given up its lease").isFalse();
			}

			void close() {
				this.inbox.close();
				this.tenure.vanish();
			}

		}

	}

}
