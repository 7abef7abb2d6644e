package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that routes reading a large backlog do not delay the storing of newly arriving
 * messages.
 */
class InboxIntakeFirstTests {

	private static final int ROUTES = 1000;

	private static final int BACKLOG = 60_000;

	private final String[] routes = IntStream.range(0, ROUTES).mapToObj((route) -> "r" + route).toArray(String[]::new);

	private final QueueKey live = QueueKey.ofRoute("live", List.of("live"), true);

	/**
	 * The total of bytes read from the disk: at the start, and each time a new message
	 * was stored.
	 */
	private final List<Long> readAtCommit = new ArrayList<>();

	@Test
	void workBetweenCommitsIsBoundedAndRoutesShareOnePassOverTheBacklog(@TempDir Path root) {
		PowerLossDisk disk = new PowerLossDisk(root);
		SteppedInbox before = new SteppedInbox(disk.directory(), 1 << 30, this.routes);
		for (int number = 0; number < BACKLOG; number++) {
			before.append(number, 20, this.routes[number % ROUTES]);
			if (number % 20 == 19) {
				before.run();
			}
		}
		long size = before.inbox.bytes();
		before.close();

		SteppedInbox inbox = new SteppedInbox(disk.directory(), 1 << 30, this.routes);
		this.readAtCommit.add(disk.faults().bytesRead());
		appendAfterEachCommit(inbox, disk.faults(), 50);
		inbox.run();

		assertThat(this.readAtCommit).hasSize(51);
		for (int i = 1; i < this.readAtCommit.size(); i++) {
			assertThat(this.readAtCommit.get(i) - this.readAtCommit.get(i - 1)).isLessThan(2 << 20);
		}
		assertThat(disk.faults().bytesRead() - this.readAtCommit.get(0)).isLessThan(2 * size);
		for (int route = 0; route < ROUTES; route += 111) {
			assertThat(inbox.drain(this.routes[route]))
				.isEqualTo(IntStream.iterate(route, (number) -> number < BACKLOG, (number) -> number + ROUTES)
					.boxed()
					.toList());
		}
		inbox.close();
	}

	private void appendAfterEachCommit(SteppedInbox inbox, DiskFaults faults, int count) {
		MqttDelivery message = new StoredDelivery("live", new byte[10], 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", inbox.clock.now());
		inbox.append(message, List.of(this.live), () -> {
			this.readAtCommit.add(faults.bytesRead());
			if (count > 1) {
				appendAfterEachCommit(inbox, faults, count - 1);
			}
		});
	}

}
