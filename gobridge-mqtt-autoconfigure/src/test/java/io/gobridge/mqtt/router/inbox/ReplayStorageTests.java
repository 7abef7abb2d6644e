package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.harness.DeadLetterStores;
import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests what is stored about kept messages: after a power loss, an import or an upgrade.
 */
class ReplayStorageTests extends ReplayFixture {

	private static final Path FIXTURE = Path.of("src/test/resources/released-data/inbox-kept-1");

	/** The files that a power loss would leave, for each moment that is watched. */
	private final List<Map<String, byte[]>> remains = new ArrayList<>();

	private boolean watching;

	private PowerLossDisk disk;

	private Path inbox;

	@BeforeEach
	void createDisk() throws IOException {
		this.disk = new PowerLossDisk(Files.createDirectory(this.directory.resolve("disk")), this::remember);
		this.inbox = this.disk.directory();
		this.deadLetters = DeadLetterStores.writingWith((letter) -> CompletableFuture.completedFuture(null));
	}

	private void remember() {
		// An unchanged file keeps its array, so the maps can be compared.
		if (this.watching && (this.remains.isEmpty() || !this.remains.getLast().equals(this.disk.remains()))) {
			this.remains.add(this.disk.remains());
		}
	}

	@Override
	public Path inbox() {
		return this.inbox;
	}

	@Test
	void powerLossDuringAnErasureKeepsAReplayAndEndsTheErasure() throws IOException {
		deploy(running("route", "a/#"), running("other", "a/#"));
		publishNumbers(0, 150);
		pause("route");
		replay(all("route"));
		control().discard(count(selection("other", "a/odd"))).stored().thenRun(() -> {
			this.watching = true;
			remember();
		});
		settle();
		this.watching = false;
		assertThat(this.remains).hasSizeGreaterThan(1);
		for (Map<String, byte[]> files : this.remains) {
			restore(files);
			deploy(running("route", "a/#"), running("other", "a/#"));
			assertThat(this.handled).isEqualTo(numbers("route", 0, 150, 2));
			assertThat(replayed("other")).isEqualTo(numbers("other", 0, 150, 2));
		}
	}

	@Test
	@Tag("slow")
	void powerLossWhileRoomIsMadeLeavesNoGap() throws IOException {
		deploy(running("route", "a/#"), paused("slow", "b"));
		// The first segment is mostly backlog, so that a rewrite begins with the second.
		publishNumbers(0, 10);
		for (int i = 0; i < 50; i++) {
			publish("b", PADDING);
		}
		for (int from = 10; from < 650; from += 20) {
			this.watching = from > 550;
			publishNumbers(from, from + 20);
			publish("b", "b");
			settle();
		}
		this.watching = false;
		for (Map<String, byte[]> files : this.remains) {
			restore(files);
			deploy(running("route", "a/#"), paused("slow", "b"));
			List<String> kept = replayed("route");
			int last = Integer.parseInt(kept.getLast().split(":")[1]);
			assertThat(kept).isEqualTo(numbers("route", last + 1 - kept.size(), last + 1, 1));
		}
		assertThat(this.handled).doesNotContain("route:0");
	}

	private void restore(Map<String, byte[]> files) throws IOException {
		stop();
		this.inbox = Files.createTempDirectory(this.directory, "start");
		for (Map.Entry<String, byte[]> file : files.entrySet()) {
			Files.write(this.inbox.resolve(file.getKey()), file.getValue());
		}
		this.handled.clear();
	}

	@Test
	void importBringsARunningReplayAndDeletesTheOtherKeptMessages() {
		deploy(running("route", "a/#"));
		publishNumbers(0, 100);
		pause("route");
		replay(selection("route", "a/odd").since(this.clock.now().minusSeconds(60)));
		publishNumbers(100, 102);
		stop();
		Path source = this.inbox;
		this.inbox = this.directory.resolve("target");
		try (ClosedInbox from = closed(source); ClosedInbox to = closed(this.inbox)) {
			from.moveTo(to);
		}
		assertThat(Inbox.needsOpening(source)).isFalse();
		this.handled.clear();
		deploy(running("route", "a/#"));
		List<String> expected = new ArrayList<>(numbers("route", 1, 100, 2));
		expected.addAll(numbers("route", 100, 102, 1));
		assertThat(this.handled).isEqualTo(expected);
		assertCompleted(control().orders().get(0), 50);
	}

	/**
	 * The fixture is from a crash during a replay of "route". Both routes had got "one",
	 * "erased" and "two", and then "skipped", which "route" skipped. After a restart,
	 * they got "three" and "late", and "route" skipped "late" too. "waiting" is in its
	 * backlog.
	 */
	@Test
	void keptMessagesOfFormatOneAreReplayed() throws IOException {
		this.inbox = this.directory.resolve("released");
		this.retention = Duration.ofDays(100_000);
		FileSystemUtils.copyRecursively(FIXTURE, this.inbox);
		deploy(running("route", "a/#"), running("other", "a/#"));
		assertThat(this.handled).containsExactly("route:one", "route:two", "route:three", "route:waiting");
		assertThat(control().orders()).extracting(BacklogOrder::action)
			.containsExactly(BacklogOrder.Action.DISCARD, BacklogOrder.Action.REPLAY);
		assertThat(replayed("route")).containsExactly("route:one", "route:two", "route:three", "route:waiting");
		assertThat(replayed("other")).containsExactly("other:one", "other:two", "other:skipped", "other:three",
				"other:late", "other:waiting");
		assertThat(isComplete("other", this.router.inbox().oldestKept())).isFalse();
	}

	/**
	 * The route had handled "erased", and after the erasure "one" and "two". A replay of
	 * those followed, also to the route "new", and then the redrive of "redriven". The
	 * discard of "waiting" was stored just before the crash, and spares handled messages.
	 */
	@Test
	void historyOfFormatOneIsContinued() throws IOException {
		this.inbox = this.directory.resolve("released");
		FileSystemUtils.copyRecursively(FIXTURE.resolveSibling("inbox-history-1"), this.inbox);
		Instant start = Instant.parse("2026-01-01T00:00:00Z");
		Instant afterErasure = start.plusSeconds(3);
		this.loop.advance(Duration.ofMinutes(1));
		deploy(running("route", "a/#"), running("new", "b"));
		assertThat(isComplete("new", afterErasure)).as("without its filter").isFalse();
		assertThat(control().orders().get(1).selection().topicFilter()).hasToString("a/+");
		assertThat(isComplete("route", start)).isFalse();
		assertThat(isComplete("route", afterErasure)).isTrue();
		assertThat(this.handled).isEmpty();
		assertThat(replayed("route")).containsExactly("route:one", "route:redriven", "route:two");
	}

}
