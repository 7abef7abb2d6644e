package io.gobridge.mqtt.inbox;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests an inbox whose files are stored as rows of a database: large messages, takeovers
 * during a write, and deleted rows.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource(DatabaseKind.class)
class InboxRowsTests {

	private static final String OF_INBOX = " FROM GOBRIDGE_INBOX WHERE INBOX_ID = ? ";

	private final DatabaseKind kind;

	private StoredInbox rows;

	InboxRowsTests(DatabaseKind kind) {
		this.kind = kind;
		this.rows = new StoredInbox(kind);
	}

	@AfterEach
	void deleteRows() {
		this.rows.delete();
	}

	/**
	 * On MariaDB the payload has 17 MiB, to exceed the server's limit of 16 MiB for one
	 * statement.
	 */
	@Test
	void aMessageLargerThanARowAndAPacketIsReadWhole() {
		byte[] payload = new byte[(this.kind == DatabaseKind.MARIADB) ? 17 << 20 : 1 << 20];
		new Random(1).nextBytes(payload);
		SteppedInbox inbox = lead("route");
		inbox.append(0, new StoredDelivery("route", payload, 1, false, false, null, null, null, null, false,
				UserProperties.empty(), List.of(), "test", inbox.clock.now()), "route");
		inbox.run();
		assertThat(inbox.stored).containsExactly(0);

		SteppedInbox next = lead("route");
		assertThat(Arrays.mismatch(next.reader("route").poll().delivery().payload(), payload)).isEqualTo(-1);
	}

	@Test
	void aFrameThatATakeoverTearsIsNeitherAcknowledgedNorDamage() {
		SteppedInbox inbox = lead("route");
		inbox.appendAll(0, 1, 10, "route");
		long before = this.rows.bytes();
		this.rows.statements.atEachStatement(() -> {
			if (this.rows.bytes() > before) {
				this.rows.takeOver();
			}
		});
		// The message needs several statements in every database, so the takeover
		// interrupts its write.
		inbox.appendAll(1, 2, 3_000_000, "route");
		assertThat(this.rows.bytes() - before).isBetween(1L, 2_500_000L);
		assertThat(inbox.stored).containsExactly(0);

		this.rows.statements.atEachStatement(() -> {
		});
		SteppedInbox next = lead("route");
		next.appendAll(2, 3, 10, "route");
		assertThat(next.drain("route")).containsExactly(0, 2);
		assertThat(next.problems()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3 })
	void aDeletedFrameCostsItsMessagesAndIsReportedUntilAStop(int frame) {
		leaveThreeFrames();
		long file = segment();
		long start = this.rows.sql
			.queryForList("SELECT START_AT" + OF_INBOX + "AND FILE_ID = ? ORDER BY 1", Long.class, this.rows.id(), file)
			.get(frame);
		this.rows.sql.update("DELETE" + OF_INBOX + "AND FILE_ID = ? AND START_AT = ?", this.rows.id(), file, start);

		SteppedInbox inbox = lead("route");
		assertThat(inbox.drain("route"))
			.isEqualTo(IntStream.range(0, 30).filter((number) -> number / 10 != frame - 1).boxed().toList());
		assertThat(inbox.degradations.current()).singleElement().satisfies((problem) -> {
			assertThat(problem.reason()).isEqualTo(Reason.INBOX_DAMAGED);
			assertThat(problem.toString()).contains("GOBRIDGE_INBOX");
		});
		SteppedInbox next = lead("route");
		assertThat(next.problems()).containsExactly(Reason.INBOX_DAMAGED);
		next.close();
		assertThat(lead("route").problems()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "segment", "listing" })
	void aDeletedFileIsReported(String which) {
		leaveThreeFrames();
		this.rows.sql.update(
				"DELETE" + OF_INBOX + "AND FILE_ID " + (which.equals("listing") ? "< 0" : "= " + segment()),
				this.rows.id());

		SteppedInbox inbox = lead("route");
		assertThat(inbox.drain("route")).isEmpty();
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		assertThat(lead("route").problems()).containsExactly(Reason.INBOX_DAMAGED);
	}

	@Test
	void anEmptiedTableIsReportedAndTakesNewMessages() {
		leaveThreeFrames();
		this.rows.delete();
		SteppedInbox inbox = lead("route");
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.appendAll(30, 31, 10, "route");
		SteppedInbox next = lead("route");
		assertThat(next.problems()).containsExactly(Reason.INBOX_DAMAGED);
		assertThat(next.drain("route")).containsExactly(30);
	}

	@Test
	void aFirstLeaderThatVanishesAtAnyStatementLeavesNoDamage() {
		AtomicInteger moments = new AtomicInteger();
		for (int last = 1; moments.get() <= 0; last++) {
			this.rows.delete();
			this.rows = new StoredInbox(this.kind);
			StoredInbox.Tenure first = this.rows.takeOver();
			moments.set(last);
			this.rows.statements.atEachStatement(() -> {
				if (moments.decrementAndGet() == 0) {
					first.vanish();
				}
			});
			Throwable failure = catchThrowable(() -> new SteppedInbox(first.directory(), 1 << 20));
			assertThat(failure == null || first.isOver()).as("%s", failure).isTrue();
			this.rows.statements.atEachStatement(() -> {
			});
			assertThat(lead("route").problems()).isEmpty();
		}
	}

	@Test
	void aListingOfALaterFormatIsRefusedAndNothingIsChanged() {
		leaveThreeFrames();
		this.rows.sql.update("UPDATE GOBRIDGE_INBOX SET CONTENT = ? WHERE INBOX_ID = ? AND FILE_ID < 0",
				new FieldWriter(4).writeInt(2).toByteArray(), this.rows.id());
		long bytes = this.rows.bytes();
		assertThatExceptionOfType(StoreException.class).isThrownBy(this::lead)
			.withMessageContaining("Run the version that wrote it")
			.extracting(StoreException::getKind)
			.isEqualTo(StoreException.Kind.UNKNOWN_FORMAT);
		assertThat(this.rows.bytes()).isEqualTo(bytes);
	}

	@Test
	void formatOneOpensWhole() {
		DataSource database = this.kind.create();
		new ResourceDatabasePopulator(this.kind.released("inbox-database-1/data")).execute(database);
		this.rows = new StoredInbox(database, "billing");

		SteppedInbox inbox = lead("first", "second", "late");
		InboxEntry oldest = inbox.reader("first").poll();
		assertThat(SteppedInbox.number(oldest)).isZero();
		assertThat(inbox.inbox.journal().precedesCrash(oldest)).isTrue();
		inbox.reader("first").settle(oldest);
		assertThat(inbox.drain("first")).containsExactly(3, 5);
		assertThat(inbox.drain("second")).containsExactly(1, 2, 3);
		assertThat(inbox.drain("late")).containsExactly(4);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
		assertThat(this.rows.unnamedFiles()).isEmpty();
	}

	@Test
	void onlyAMessageThatWasStoredBeforeACrashCanHaveCausedIt() {
		SteppedInbox crashed = lead("route");
		crashed.append(0, 100, "route");
		crashed.run();
		SteppedInbox inbox = lead("route");
		inbox.append(1, 100, "route");
		inbox.run();
		assertThat(inbox.inbox.journal().precedesCrash(inbox.reader("route").poll())).isTrue();
		assertThat(inbox.inbox.journal().precedesCrash(inbox.reader("route").poll())).isFalse();
		inbox.close();
	}

	@Test
	void aDeadLetterLeavesTheRowsAfterATakeoverAndTheBacklogStays() {
		SteppedInbox first = lead("route", "slow");
		first.appendAll(0, 1, 10, "route");
		first.appendAll(1, 11, 100, "slow");
		InboxEntry givenUp = first.reader("route").poll();
		givenUp.leaveOutOfReplays(LeftOut.MOVED);
		first.reader("route").settle(givenUp);
		first.close();
		StoredInbox.Tenure tenure = this.rows.takeOver();
		SteppedInbox next = new SteppedInbox(tenure.directory(), 1 << 30, "route", "slow");
		assertThat(texts()).anyMatch((row) -> row.contains("<0>x"));
		next.advance(Duration.ofHours(1));
		tenure.writeBack();
		tenure.deleteUnneeded();
		assertThat(texts()).noneMatch((row) -> row.contains("<0>x"));
		assertThat(next.drain("slow")).hasSize(10);
	}

	private List<String> texts() {
		return this.rows.sql.query("SELECT CONTENT" + OF_INBOX,
				(row, number) -> new String(row.getBytes(1), StandardCharsets.ISO_8859_1), this.rows.id());
	}

	private SteppedInbox lead(String... routes) {
		SteppedInbox inbox = new SteppedInbox(this.rows.takeOver().directory(), 1 << 30, routes);
		inbox.run();
		return inbox;
	}

	private void leaveThreeFrames() {
		SteppedInbox inbox = lead("route");
		inbox.appendAll(0, 30, 100, "route");
		inbox.close();
	}

	/**
	 * Returns the id of the segment file, which holds the messages and so is the largest
	 * file.
	 */
	private long segment() {
		return this.rows.sql.queryForObject(
				"SELECT FILE_ID" + OF_INBOX + "GROUP BY FILE_ID ORDER BY SUM(OCTET_LENGTH(CONTENT)) DESC LIMIT 1",
				Long.class, this.rows.id());
	}

}
