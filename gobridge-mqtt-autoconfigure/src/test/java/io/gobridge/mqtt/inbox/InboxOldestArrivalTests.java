package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.gobridge.mqtt.inbox.queue.QueueBacklog;

import static org.assertj.core.api.Assertions.assertThat;

/** De-duplication relies on no message being older than its backlog says. */
class InboxOldestArrivalTests {

	@TempDir
	Path directory;

	@Test
	void aMessageThatOthersHaveOvertakenKeepsItsAgeAcrossARestart() {
		SteppedInbox inbox = new SteppedInbox(this.directory, 1 << 20, "route");
		Instant first = inbox.clock.now().truncatedTo(ChronoUnit.MILLIS);
		inbox.append(0, 10, "route");
		inbox.run();
		assertThat(inbox.reader("route").poll()).isNotNull();
		inbox.advance(Duration.ofSeconds(5));
		inbox.append(1, 10, "route");
		assertThat(inbox.drain("route")).containsExactly(1);
		inbox.close();

		SteppedInbox again = new SteppedInbox(this.directory, 1 << 20);
		assertThat(again.inbox.backlogs()).map(QueueBacklog::oldest).containsExactly(first);
		again.close();
	}

}
