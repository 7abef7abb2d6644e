package io.gobridge.mqtt.router.inbound;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.router.inbox.InboxRouterFixture;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the log level at which a stopping session reports the messages left in its inbox.
 */
@ExtendWith(OutputCaptureExtension.class)
class StopLogTests extends InboxRouterFixture {

	@Test
	void anOrdinaryBacklogIsNoWarning(CapturedOutput log) {
		deploy(paused("readings", "t"));
		publish("t", "1", "2");
		assertThat(lineOfStop(log)).contains("INFO", "2 messages", "{readings=2}");
	}

	@Test
	void warnsIfTheSessionWasDegraded(CapturedOutput log) {
		deploy(paused("readings", "t"));
		publish("t", "1");
		this.degradations.begin(ProblemKind.OUTAGE, "readings", "the database is down", "");
		this.degradations.stopping(true);
		this.degradations.end(ProblemKind.OUTAGE, "readings");
		assertThat(lineOfStop(log)).contains("WARN", "was degraded");
	}

	@Test
	void warnsOfAStrandedBacklog(CapturedOutput log) {
		deploy(paused("readings", "t"));
		publish("t", "1");
		deploy(running("other", "u"));
		pass(GRACE.plusSeconds(2));
		assertThat(lineOfStop(log)).contains("WARN", "does not exist");
	}

	@Test
	void theStopEndsAfterItsLine(CapturedOutput log) {
		deploy(paused("readings", "t"));
		publish("t", "1");
		this.router.stop();
		CompletableFuture<String> atTheEnd = this.router.closeInbox().thenApply((closed) -> log.getAll());
		work();
		assertThat(atTheEnd.getNow("")).contains("stops with a backlog of 1 ");
	}

	private String lineOfStop(CapturedOutput log) {
		stop();
		return log.getAll()
			.lines()
			.filter((line) -> line.contains("stops with a backlog"))
			.reduce((earlier, later) -> later)
			.orElseThrow();
	}

}
