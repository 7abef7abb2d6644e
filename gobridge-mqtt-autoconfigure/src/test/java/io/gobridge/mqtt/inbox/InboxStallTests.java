package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.DiskFaults.Operation;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the inbox reports a file operation that hangs. */
@Timeout(30)
class InboxStallTests {

	@ParameterizedTest
	@EnumSource(names = { "SYNC", "WRITE", "OPEN", "RENAME", "DELETE" })
	void operationThatHangsIsReportedUntilItReturns(Operation operation, @TempDir Path root) throws Exception {
		PowerLossDisk disk = new PowerLossDisk(root);
		ThreadPoolExecutor thread = (ThreadPoolExecutor) Executors.newFixedThreadPool(1);
		SteppedInbox inbox = new SteppedInbox(disk.directory(), 1 << 20, thread, new String[] { "route" });
		try {
			awaitIdle(thread);
			try (DiskFaults.Hang hang = disk.faults().hang(operation)) {
				inbox.append(1, 10, "route");
				hang.reached().get();
				inbox.advance(Duration.ofSeconds(4));
				assertThat(inbox.problems()).isEmpty();
				inbox.advance(Duration.ofSeconds(3));
				assertThat(inbox.problems()).containsExactly(Reason.INBOX_BLOCKED);
				assertThat(inbox.degradations.current().get(0).text()).contains("disk", root.toString());
				assertThat(inbox.stored).isEmpty();
			}
			awaitIdle(thread);
			inbox.advance(Duration.ofSeconds(1));
			assertThat(inbox.problems()).isEmpty();
			assertThat(inbox.stored).containsExactly(1);
		}
		finally {
			inbox.inbox.close().get();
			thread.shutdown();
		}
	}

	/** Each step of the inbox queues the next, so one empty task would not do. */
	private static void awaitIdle(ThreadPoolExecutor thread) {
		await().until(() -> thread.submit(() -> thread.getQueue().isEmpty()).get());
	}

}
