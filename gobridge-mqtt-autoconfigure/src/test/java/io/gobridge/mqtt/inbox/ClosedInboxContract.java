package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.KeyPrefix;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests importing the backlog of an inbox on disk into another inbox. Subclasses put the
 * target on a disk or in a database.
 */
abstract class ClosedInboxContract extends OnMedium {

	static final long MAX_SIZE = 1 << 20;

	@TempDir
	Path source;

	Path target;

	@BeforeEach
	void createTarget() {
		this.target = this.medium.create();
	}

	@Test
	void unfinishedMessagesMoveBehindThoseOfTheTarget() {
		leave(this.target, 0, 0);
		SteppedInbox old = new SteppedInbox(this.source, MAX_SIZE, "a", "b");
		old.append(1, 0, "a", "b");
		assertThat(old.drain("a")).containsExactly(1);
		old.append(2, 0, "a", "b");
		old.run();
		old.close();

		assertThat(move(MAX_SIZE)).isEqualTo(3);

		assertThat(Inbox.hasSegments(this.source)).isFalse();
		SteppedInbox inbox = new SteppedInbox(this.medium.reopen(this.target), MAX_SIZE, "a", "b");
		assertThat(inbox.drain("a")).containsExactly(0, 2);
		assertThat(inbox.drain("b")).containsExactly(1, 2);
		assertThat(inbox.problems()).isEmpty();
		inbox.close();
	}

	@Test
	void backlogMovesEvenBeyondTheMaximumSize() {
		leave(this.source, 70_000, 1, 2, 3);
		move(1000);
		SteppedInbox inbox = new SteppedInbox(this.medium.reopen(this.target), 1000, "a");
		assertThat(inbox.drain("a")).containsExactly(1, 2, 3);
		inbox.close();
	}

	@Test
	void reportOfDamageFollowsTheMessages() throws IOException {
		leave(this.source, 0, 1, 2, 3);
		Path segment = this.source.resolve("0000000000000000001.inbox");
		Files.writeString(segment, Files.readString(segment, StandardCharsets.ISO_8859_1).replace("<2>", "<9>"),
				StandardCharsets.ISO_8859_1);
		move(MAX_SIZE);

		SteppedInbox inbox = new SteppedInbox(this.medium.reopen(this.target), MAX_SIZE, "a");
		assertThat(inbox.drain("a")).containsExactly(1, 3);
		assertThat(inbox.problems()).containsExactly(Reason.INBOX_DAMAGED);
		inbox.close();
	}

	static void leave(Path directory, int size, int... numbers) {
		SteppedInbox inbox = new SteppedInbox(directory, MAX_SIZE, "a");
		for (int number : numbers) {
			inbox.append(number, size, "a");
			inbox.run();
		}
		inbox.close();
	}

	/**
	 * Moves the source's messages to the target, and returns the size of the source's
	 * backlog before the move.
	 */
	private long move(long targetSize) {
		this.target = this.medium.reopen(this.target);
		try (ClosedInbox from = open(this.source, MAX_SIZE); ClosedInbox to = open(this.target, targetSize)) {
			long backlog = from.backlog();
			from.moveTo(to);
			return backlog;
		}
	}

	static ClosedInbox open(Path directory, long maxSize) {
		return new ClosedInbox(KeyPrefix.ofConfigured("test"), new InboxSettings("test", directory, maxSize, 0));
	}

}
