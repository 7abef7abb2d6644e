package io.gobridge.mqtt.inbox;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.SharedVolume;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.util.function.ThrowingSupplier;

/**
 * Runs the inbox's file, journal, import and crash tests on each database, with injected
 * statement failures.
 */
@Tag("slow")
class InboxOnDatabaseTests {

	@Nested
	@ParameterizedClass
	@EnumSource(DatabaseKind.class)
	class Segments extends InboxFilesContract {

		@Parameter
		DatabaseKind kind;

		@Override
		Medium newMedium() {
			return new Medium.Database(this.kind);
		}

	}

	@Nested
	@ParameterizedClass
	@EnumSource(DatabaseKind.class)
	class Journal extends InboxJournalTests {

		@Parameter
		DatabaseKind kind;

		@Override
		Medium newMedium() {
			return new Medium.Database(this.kind);
		}

	}

	@Nested
	@ParameterizedClass
	@EnumSource(DatabaseKind.class)
	class Import extends ClosedInboxContract {

		@Parameter
		DatabaseKind kind;

		@Override
		Medium newMedium() {
			return new Medium.Database(this.kind);
		}

	}

	@Nested
	@ParameterizedClass
	@EnumSource(DatabaseKind.class)
	class Crashes extends InboxPowerLossTests {

		@Parameter
		DatabaseKind kind;

		private final List<StoredInbox> inboxes = new ArrayList<>();

		static LongStream seeds() {
			return LongStream.range(0, Long.getLong("inbox.runs", 1));
		}

		@AfterEach
		void deleteRows() {
			this.inboxes.forEach(StoredInbox::delete);
		}

		@Override
		Store newStore(Runnable atOperation) {
			StoredInbox inbox = new StoredInbox(this.kind);
			this.inboxes.add(inbox);
			inbox.statements.atEachStatement(atOperation);
			return new Rows(inbox, inbox.takeOver().directory(), this.random, this.inboxes);
		}

	}

	private record Rows(StoredInbox inbox, Path directory, Random random,
			List<StoredInbox> copies) implements InboxPowerLossTests.Store {

		@Override
		public void setFailing(boolean failing) {
			this.inbox.statements.failAtRandom(this.random, failing ? 40 : 5);
			SharedVolume.of(this.directory).flush();
		}

		@Override
		public ThrowingSupplier<Path> remains() {
			StoredInbox copy = this.inbox.copy();
			this.copies.add(copy);
			return () -> copy.takeOver().directory();
		}

	}

}
