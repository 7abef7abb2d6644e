package io.gobridge.mqtt.router.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.InboxSettings;
import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Tests a power loss at every moment of discarding or moving a backlog, by restarting
 * from the files that would have survived.
 */
@Tag("slow")
class BacklogPowerLossTests extends BacklogFixture {

	private static final int MESSAGES = 200;

	private static final Path FIXTURE = Path.of("src/test/resources/released-data/inbox-orders-1");

	/**
	 * The files that a power loss would leave, for each moment after the discard or move
	 * was stored.
	 */
	private final List<Map<String, byte[]>> remains = new ArrayList<>();

	private PowerLossDisk disk;

	private Path inbox;

	private BacklogOrder order;

	private int starts;

	@BeforeEach
	void createDisk() throws IOException {
		this.disk = new PowerLossDisk(Files.createDirectory(this.directory.resolve("disk")), this::remember);
		this.inbox = this.disk.directory();
	}

	private void remember() {
		if (this.order == null || !this.order.stored().isDone()) {
			return;
		}
		Map<String, byte[]> now = this.disk.remains();
		// Skip states without a change. Map.equals works here, because an unchanged file
		// keeps the same byte array.
		if (this.remains.isEmpty() || !this.remains.get(this.remains.size() - 1).equals(now)) {
			this.remains.add(now);
		}
	}

	@Override
	public Path inbox() {
		return this.inbox;
	}

	@ParameterizedTest
	@ValueSource(strings = { "#", "a/odd" })
	void discardIsCompletedAndLosesNothingElse(String topicFilter) throws IOException {
		deploy(paused("route", "a/#"), paused("other", "a/#"));
		publishNumbers(0, MESSAGES);
		BacklogCount count = count(selection("route", topicFilter));
		publishNumbers(MESSAGES + 1, MESSAGES + 2);
		carryOut(control().discard(count));
		List<String> expected = new ArrayList<>(numbers("route", 0, topicFilter.equals("#") ? 0 : MESSAGES, 2));
		expected.add("route:" + (MESSAGES + 1));
		for (Map<String, byte[]> files : this.remains) {
			restore(files);
			deploy(running("route", "a/#"), running("other", "a/#"));
			assertThat(handledBy("route")).isEqualTo(expected);
			assertThat(handledBy("other")).hasSize(MESSAGES + 1).doesNotHaveDuplicates();
			assertCompleted(control().orders().get(0), count.messages());
		}
	}

	@Test
	void moveIsCompletedAndDoublesNothing() throws IOException {
		beginMove();
		for (Map<String, byte[]> files : this.remains) {
			restore(files);
			deploy(running("new", "a/+"));
			assertThat(this.handled).isEqualTo(numbers("new", 0, MESSAGES + 20, 1));
			assertCompleted(control().orders().get(0), MESSAGES);
		}
	}

	private void beginMove() {
		deploy(paused("old", "a/#"));
		publishNumbers(0, MESSAGES);
		deploy(paused("new", "a/+"));
		publishNumbers(MESSAGES, MESSAGES + 20);
		carryOut(control().move("old", "new"));
	}

	@Test
	void importLeavesOutWhatIsDiscarded() throws IOException {
		deploy(paused("route", "a/#"));
		publishNumbers(0, MESSAGES);
		carryOut(control().discard(count(selection("route", "a/odd"))));
		importFirstRemains();
		deploy(running("route", "a/#"));
		assertThat(this.handled).isEqualTo(numbers("route", 0, MESSAGES, 2));
		assertCompleted(control().orders().get(0), MESSAGES / 2);
	}

	@Test
	void importContinuesAMove() throws IOException {
		beginMove();
		importFirstRemains();
		deploy(running("new", "a/+"));
		assertThat(this.handled).isEqualTo(numbers("new", 0, MESSAGES + 20, 1));
	}

	@Test
	void ordersOfFormatOneAreContinued() throws IOException {
		this.inbox = this.directory.resolve("released");
		FileSystemUtils.copyRecursively(FIXTURE, this.inbox);
		deploy(running("route", "a/#"), running("new", "b/+"));
		assertThat(this.handled).containsExactlyInAnyOrder("route:kept", "route:later", "new:moved");
		assertThat(control().orders()).extracting(BacklogOrder::action, BacklogOrder::done)
			.containsExactly(tuple(BacklogOrder.Action.DISCARD, 1L), tuple(BacklogOrder.Action.DISCARD, 1L),
					tuple(BacklogOrder.Action.MOVE, 1L));
	}

	private void carryOut(BacklogOrder order) {
		this.order = order;
		order.stored().thenRun(this::remember);
		settle();
		remember();
		this.order = null;
		assertThat(this.remains).hasSizeGreaterThan(1);
	}

	private void importFirstRemains() throws IOException {
		restore(this.remains.get(0));
		Path target = this.directory.resolve("target");
		try (ClosedInbox from = closed(this.inbox); ClosedInbox to = closed(target)) {
			from.moveTo(to);
		}
		this.inbox = target;
	}

	private ClosedInbox closed(Path directory) {
		return new ClosedInbox(KeyPrefix.ofConfigured("default"),
				new InboxSettings("default", directory, maxSize(), 1 << 20, (time) -> {
				}));
	}

	private void restore(Map<String, byte[]> files) throws IOException {
		stop();
		this.handled.clear();
		this.inbox = Files.createDirectory(this.directory.resolve("start-" + this.starts++));
		for (Map.Entry<String, byte[]> file : files.entrySet()) {
			Files.write(this.inbox.resolve(file.getKey()), file.getValue());
		}
	}

}
