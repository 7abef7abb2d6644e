package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.session.Degradation.Reason;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how an inbox frees space and deals with partly written or damaged files.
 * Subclasses put the files on a disk or in a database.
 */
abstract class InboxFilesContract extends OnMedium {

	static final long MAX_SIZE = 1 << 20;

	static final Duration TICK = Inbox.CHECKPOINT_INTERVAL;

	Path directory;

	@BeforeEach
	void createDirectory() {
		this.directory = this.medium.create();
	}

	@Test
	void fewWaitingMessagesDoNotPinTheTrafficAroundThem() throws IOException {
		SteppedInbox inbox = open("busy", "paused");
		List<Integer> waiting = new ArrayList<>();
		for (int number = 0; number < 5000; number++) {
			boolean waits = number % 50 == 0;
			inbox.append(number, 1000, waits ? "paused" : "busy");
			if (waits) {
				waiting.add(number);
				inbox.drain("busy");
				inbox.advance(TICK.dividedBy(5));
			}
		}
		inbox.drain("busy");
		inbox.advance(TICK.multipliedBy(10));

		assertThat(inbox.stored).hasSize(5000);
		assertThat(inbox.problems()).isEmpty();
		assertThat(segments().stream().mapToLong(InboxFilesContract::size).sum()).isEqualTo(inbox.inbox.bytes())
			.isLessThan(250_000);
		assertThat(inbox.drain("paused")).isEqualTo(waiting);
		inbox.close();
		assertThat(segments()).isEmpty();
	}

	@Test
	void unsettledMessageDoesNotPinWhatItsRouteHasFinishedSince() {
		SteppedInbox inbox = open("route");
		inbox.append(0, 10, "route");
		inbox.run();
		assertThat(inbox.reader("route").poll()).isNotNull();
		for (int number = 1; number < 3000; number++) {
			inbox.append(number, 1000, "route");
			if (number % 100 == 0) {
				inbox.drain("route");
				inbox.advance(TICK);
			}
		}
		inbox.drain("route");
		inbox.close();

		assertThat(inbox.stored).hasSize(3000);
		SteppedInbox again = open("route");
		assertThat(again.drain("route")).containsExactly(0);
		again.close();
	}

	@Test
	void fullInboxStopsAcknowledgingAndRecoversAsItDrains() {
		SteppedInbox inbox = open("route");
		append(inbox, 0, 850);
		inbox.advance(TICK);
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_FILLING);
		append(inbox, 850, 1200);
		inbox.advance(TICK);
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_FILLING, Reason.INBOX_BLOCKED);
		assertThat(inbox.stored).hasSizeBetween(900, 1024);

		List<Integer> read = inbox.drain("route");
		inbox.advance(TICK.multipliedBy(2));
		read.addAll(inbox.drain("route"));
		inbox.advance(TICK);

		assertThat(read).isEqualTo(numbers(0, 1200));
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@Test
	void messageLargerThanTheInboxIsTakenAlone() {
		SteppedInbox inbox = open("route");
		inbox.append(0, 10, "route");
		inbox.append(1, 2 << 20, "route");
		inbox.append(2, 10, "route");
		List<Integer> read = new ArrayList<>();
		for (int round = 0; round < 3; round++) {
			read.addAll(inbox.drain("route"));
			inbox.advance(TICK);
		}
		assertThat(read).containsExactly(0, 1, 2);
		inbox.close();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 500, 1050, 1110 })
	void tornTailIsCutWithoutAReport(int missing) throws IOException {
		SteppedInbox inbox = open("route");
		append(inbox, 0, 10);
		inbox.advance(TICK);
		append(inbox, 10, 11);
		Path crashed = this.medium.copy(this.directory);
		inbox.close();
		this.directory = crashed;
		byte[] bytes = Files.readAllBytes(segments().get(0));
		Files.write(segments().get(0), Arrays.copyOf(bytes, bytes.length - missing));

		SteppedInbox again = open("route");
		append(again, 10, 12);
		assertThat(again.drain("route")).isEqualTo(numbers(0, 12));
		assertThat(again.problems()).isEmpty();
		again.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void deletedOrEmptiedSegmentIsReported(boolean deleted) throws IOException {
		leaveBacklog(200);
		Path last = segments().get(segments().size() - 1);
		if (deleted) {
			Files.delete(last);
		}
		else {
			Files.write(last, new byte[0]);
		}

		SteppedInbox inbox = open("route");
		assertThat(inbox.drain("route")).hasSizeBetween(100, 199).isSorted();
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();
	}

	@Test
	void withoutItsProgressFilesTheBacklogIsStillRead() throws IOException {
		leaveBacklog(200);
		Files.delete(this.directory.resolve("progress-0"));
		Files.delete(this.directory.resolve("progress-1"));

		SteppedInbox inbox = open("route");
		assertThat(inbox.drain("route")).isEqualTo(numbers(0, 200));
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();
	}

	@Test
	void formatOneOpensWhole() throws IOException {
		this.directory = this.medium.copy(Path.of("src/test/resources/released-data/inbox-1"));

		SteppedInbox inbox = open("first", "second", "late");
		inbox.run();
		assertThat(inbox.reader("first").poll().delivery()).usingRecursiveComparison()
			.isEqualTo(new StoredDelivery("first", new byte[] { '<', '0', '>', 0, -1 }, 2, true, true, "text/plain",
					"replies/\u00e4", new byte[] { 1, 2 }, Duration.ofSeconds(60), true,
					UserProperties.empty().and("a", "1").and("a", "2"), List.of(3, 4), "test",
					Instant.ofEpochMilli(1_800_000_000_000L)));
		assertThat(inbox.drain("first")).containsExactly(2);
		assertThat(inbox.drain("second")).containsExactly(1, 2);
		assertThat(inbox.drain("late")).containsExactly(3);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	/**
	 * The expiry of de-duplication keys relies on a backlog reporting the true arrival
	 * time of its oldest message.
	 */
	@Test
	void aMessageThatOthersHaveOvertakenKeepsItsAgeAcrossARestart() {
		SteppedInbox inbox = open("route");
		Instant first = inbox.clock.now().truncatedTo(ChronoUnit.MILLIS);
		inbox.append(0, 10, "route");
		inbox.run();
		assertThat(inbox.reader("route").poll()).isNotNull();
		inbox.advance(Duration.ofSeconds(5));
		inbox.append(1, 10, "route");
		assertThat(inbox.drain("route")).containsExactly(1);
		inbox.close();
		SteppedInbox again = open();
		assertThat(again.inbox.backlogs()).map(QueueBacklog::oldest).containsExactly(first);
		again.close();
	}

	private static long size(Path file) {
		return ThrowingSupplier.of(() -> Files.size(file)).get();
	}

	SteppedInbox open(String... routes) {
		this.directory = this.medium.reopen(this.directory);
		return new SteppedInbox(this.directory, MAX_SIZE, routes);
	}

	void leaveBacklog(int messages) {
		SteppedInbox inbox = open("route");
		append(inbox, 0, messages);
		inbox.close();
	}

	static void append(SteppedInbox inbox, int from, int to) {
		for (int number = from; number < to; number++) {
			inbox.append(number, 1000, "route");
			if (number % 10 == 9) {
				inbox.run();
			}
		}
		inbox.run();
	}

	static List<Integer> numbers(int from, int to) {
		return IntStream.range(from, to).boxed().toList();
	}

	List<Path> segments() throws IOException {
		try (Stream<Path> files = Files.list(this.directory)) {
			return files.filter((file) -> file.toString().endsWith(Segment.SUFFIX)).sorted().toList();
		}
	}

}
