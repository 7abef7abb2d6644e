package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.settlement.ParkedMessages;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Randomly holds messages in the inbox, settles them late, redelivers, restarts and
 * crashes. A handler must never get a finished message, nor one that overtakes a waiting
 * message of its topic. {@code -Dhold.runs} sets the number of seeds.
 */
@Tag("slow")
class RandomHoldTests extends KeyHoldFixture {

	private final Map<String, NavigableSet<Integer>> unfinished = new HashMap<>();

	/** The deliveries whose handler has returned without settling or holding them yet. */
	private final List<RoutedDelivery> undecided = new ArrayList<>();

	private final Deque<ParkedMessages> waiting = new ArrayDeque<>();

	private final List<String> violations = new ArrayList<>();

	private Random random;

	private boolean calm;

	private int published;

	static LongStream seeds() {
		return LongStream.rangeClosed(1, Long.getLong("hold.runs", 10));
	}

	@Override
	public long maxSize() {
		return 1 << 20;
	}

	@ParameterizedTest
	@MethodSource("seeds")
	void orderHoldsAndNothingIsLostOrRepeated(long seed) throws IOException {
		this.random = new Random(seed);
		if (seed % 3 == 0) {
			// So many sessions that the route gets little memory for reading ahead and
			// for tracking held messages.
			this.sessions = (int) (Runtime.getRuntime().maxMemory() / 8 / 4096);
		}
		restart();
		for (int i = 0; i < 600; i++) {
			step();
		}
		this.calm = true;
		for (int i = 0; i < 200 && this.unfinished.values().stream().anyMatch((left) -> !left.isEmpty()); i++) {
			while (!this.undecided.isEmpty()) {
				decide(this.undecided.remove(0));
			}
			while (!this.waiting.isEmpty()) {
				this.waiting.remove().resume();
			}
			settle();
		}
		settle();
		assertThat(this.violations).isEmpty();
		assertThat(this.unfinished.values()).allMatch(Set::isEmpty);
		assertThat(backlog("route")).isNull();
	}

	private void step() throws IOException {
		int choice = this.random.nextInt(100);
		if (choice < 30) {
			String topic = "t" + this.random.nextInt(4);
			this.unfinished.computeIfAbsent(topic, (absent) -> new TreeSet<>()).add(++this.published);
			receive(topic, this.published + " ".repeat(this.random.nextInt(4000)));
			this.loop.runReady();
		}
		else if (choice < 50 && !this.undecided.isEmpty()) {
			decide(this.undecided.remove(this.random.nextInt(this.undecided.size())));
		}
		else if (choice < 70 && !this.waiting.isEmpty()) {
			this.waiting.remove().resume();
		}
		else if (choice < 80) {
			runLanes();
		}
		else if (choice < 90) {
			this.loop.runReady();
		}
		else if (choice < 98) {
			this.loop.advance(Duration.ofMillis(500));
		}
		else {
			work();
			if (choice == 99) {
				// Let a checkpoint store the settlements made outside a handler, which
				// the crash could otherwise repeat.
				settle();
				crash();
			}
			restart();
		}
	}

	private void restart() {
		this.undecided.clear();
		this.waiting.clear();
		start(deciding("route", this::handle).concurrency(1 + this.random.nextInt(3)));
	}

	private void handle(RoutedDelivery delivery) {
		Set<Integer> older = new HashSet<>(unfinishedOf(delivery).headSet(number(delivery)));
		this.undecided.forEach((other) -> older.remove(number(other)));
		if (!older.isEmpty() || !unfinishedOf(delivery).contains(number(delivery))) {
			this.violations.add(number(delivery) + " is finished, or overtakes " + older);
		}
		if (!this.calm && this.random.nextInt(4) == 0) {
			this.undecided.add(delivery);
		}
		else {
			decide(delivery);
		}
	}

	private void decide(RoutedDelivery delivery) {
		int choice = this.calm ? 100 : this.random.nextInt(100);
		if (choice < 25) {
			this.waiting.add(hold(delivery));
		}
		else if (choice < 28) {
			delivery.redeliver();
		}
		else {
			unfinishedOf(delivery).remove(number(delivery));
			delivery.acknowledge();
		}
	}

	private NavigableSet<Integer> unfinishedOf(RoutedDelivery delivery) {
		return this.unfinished.get(delivery.delivery().topic());
	}

	private static int number(RoutedDelivery delivery) {
		return Integer.parseInt(text(delivery));
	}

}
