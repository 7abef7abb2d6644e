package io.gobridge.mqtt.router.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DiskFaults;
import io.gobridge.mqtt.store.PowerLossDisk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a handler thread that blocks while it writes the inbox's journal to a hanging
 * disk.
 */
@Timeout(30)
class InboxHangingJournalTests extends InboxRouterFixture {

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private Executor inboxThread = this.loop;

	private PowerLossDisk disk;

	@Override
	public Path inbox() {
		return this.disk.directory();
	}

	@Override
	Executor inboxThread() {
		return (task) -> this.inboxThread.execute(task);
	}

	@Test
	void diskIsReportedAndNotTheHandler() throws Exception {
		this.disk = new PowerLossDisk(this.directory);
		this.stuckAfter = Duration.ofSeconds(20);
		deploy(running("route", "a"));
		receive("a", "1");
		this.loop.runReady();
		Future<?> lane;
		try (DiskFaults.Hang hang = this.disk.faults().hang(DiskFaults.Operation.WRITE)) {
			this.inboxThread = this.threads;
			lane = this.threads.submit(this.lanes.remove());
			hang.reached().get();
			// The inbox's thread may begin its step at any moment of the first minute.
			await().pollInSameThread().untilAsserted(() -> {
				this.loop.advance(Duration.ofMinutes(1));
				assertThat(reported(Reason.INBOX_BLOCKED)).containsExactly("stalled");
				assertThat(healthProblems()).isEmpty();
			});
		}
		finally {
			this.inboxThread = this.loop;
			this.threads.shutdown();
			assertThat(this.threads.awaitTermination(20, TimeUnit.SECONDS)).isTrue();
		}
		lane.get();
		settle();
		assertThat(this.handled).containsExactly("route:1");
		assertThat(this.degradations.current()).isEmpty();
	}

}
