package io.gobridge.mqtt.inbox;

import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Counts the statements of an inbox in a database whose messages arrive one by one. Each
 * statement commits by itself.
 */
@Tag("slow")
class QuietInboxTests {

	private static final int MESSAGES = 100;

	@ParameterizedTest
	@CsvSource({ "POSTGRESQL, 3", "MARIADB, 4", "H2, 4" })
	void aMessageCostsOnlyTheCommitsOfItsFrameJournalAndCheckpoint(DatabaseKind kind, int commits) {
		StoredInbox rows = new StoredInbox(kind);
		StoredInbox.Tenure tenure = rows.takeOver();
		SteppedInbox inbox = new SteppedInbox(tenure.directory(), 1 << 30, "route");
		handleAlone(0, inbox, tenure);
		AtomicInteger beginsAndEnds = new AtomicInteger();
		rows.statements.atEachStatement(beginsAndEnds::incrementAndGet);

		for (int number = 1; number <= MESSAGES; number++) {
			handleAlone(number, inbox, tenure);
		}

		assertThat(beginsAndEnds.get() / 2).as("with a few deletions")
			.isBetween(commits * MESSAGES, commits * MESSAGES + 10);
		assertThat(rows.unnamedFiles()).hasSizeBetween(1, 63);
		SteppedInbox next = new SteppedInbox(rows.takeOver().directory(), 1 << 30, "route");
		assertThat(next.drain("route")).as("repeated after a crash").isEmpty();
		assertThat(next.problems()).isEmpty();
		next.close();
		assertThat(rows.unnamedFiles()).isEmpty();
		rows.delete();
	}

	private static void handleAlone(int number, SteppedInbox inbox, StoredInbox.Tenure tenure) {
		inbox.append(number, 10, "route");
		assertThat(inbox.drain("route")).containsExactly(number);
		inbox.inbox.journal().flush();
		tenure.writeBack();
		inbox.advance(Inbox.CHECKPOINT_INTERVAL);
		tenure.writeBack();
		tenure.deleteUnneeded();
	}

}
