package io.gobridge.mqtt.replica.lease;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

import io.gobridge.mqtt.replica.FaultyStatements;
import io.gobridge.mqtt.replica.volume.LaggingStandby;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.SharedVolume;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

/**
 * Checks that the {@link Fence} stops a leader's statements after a failover in which the
 * database has lost its last commits.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource(DatabaseKind.class)
class FenceTests {

	private final StoredInbox inbox;

	private final StoredInbox.Tenure leader;

	private final Path directory;

	FenceTests(DatabaseKind kind) throws IOException {
		this.inbox = new StoredInbox(kind);
		this.leader = this.inbox.takeOver();
		this.directory = this.leader.directory();
		write("old");
		this.leader.renew();
	}

	private void write(String name) throws IOException {
		Files.writeString(this.directory.resolve(name), name);
		this.leader.writeBack();
	}

	private void lose(Commits commits) throws IOException {
		LaggingStandby standby = new LaggingStandby(this.inbox);
		commits.run();
		standby.promote();
	}

	@Test
	void noRowIsStoredAfterALostRow() throws IOException {
		lose(() -> write("lost"));
		long bytes = this.inbox.bytes();
		write("later");
		assertThat(this.leader.wentBack()).isTrue();
		assertThat(this.inbox.bytes()).isEqualTo(bytes);
	}

	@Test
	void noRowFollowsALostRenewal() throws IOException {
		lose(this.leader::renew);
		long bytes = this.inbox.bytes();
		write("later");
		assertThat(this.leader.wentBack()).isTrue();
		assertThat(this.inbox.bytes()).isEqualTo(bytes);
	}

	@Test
	void aRenewalNoticesALostRow() throws IOException {
		lose(() -> write("lost"));
		this.leader.renew();
		assertThat(this.leader.wentBack()).isTrue();
	}

	@Test
	void aRenewalWhoseAnswerWasLostHidesNoLaterLoss() throws IOException {
		this.inbox.statements.failNext(FaultyStatements.Fault.ANSWER_LOST);
		this.leader.renew();
		this.leader.renew();
		lose(this.leader::renew);
		this.leader.renew();
		assertThat(this.leader.wentBack()).isTrue();
	}

	@Test
	void aFileIsNotDeletedWhileTheSurvivingListingNamesIt() throws IOException {
		lose(() -> {
			Files.delete(this.directory.resolve("old"));
			this.leader.writeBack();
		});
		this.leader.deleteUnneeded();
		assertThat(this.inbox.takeAgain().directory().resolve("old")).hasContent("old");
	}

	@Test
	void lostRowsAreNotReadAsDamage() throws IOException {
		lose(() -> write("lost"));
		assertThatIOException().isThrownBy(() -> Files.readString(this.directory.resolve("lost")));
		assertThat(this.leader.wentBack()).isTrue();
	}

	/**
	 * A read from a lagging standby must fail. For a while after a database failover, a
	 * connection may lead to either that standby or the current server.
	 */
	@Test
	void aStandbyThatLagsAnswersNoRead() throws IOException {
		LaggingStandby lagging = new LaggingStandby(this.inbox);
		write("new");
		answerOnceFrom(lagging);
		assertThatIOException().isThrownBy(() -> Files.readString(this.directory.resolve("new")));
	}

	@Test
	void aStandbyThatLagsGivesANewLeaderNoOldListing() throws IOException {
		LaggingStandby lagging = new LaggingStandby(this.inbox);
		write("new");
		StoredInbox.Tenure next = this.inbox.takeOver();
		answerOnceFrom(lagging);
		assertThatExceptionOfType(UncheckedIOException.class).isThrownBy(next::directory);
		assertThat(this.inbox.takeOver().directory().resolve("new")).hasContent("new");
	}

	private void answerOnceFrom(LaggingStandby standby) {
		Deque<LaggingStandby> servers = new ArrayDeque<>(List.of(standby, new LaggingStandby(this.inbox)));
		this.inbox.statements
			.atEachStatement(() -> Optional.ofNullable(servers.poll()).ifPresent(LaggingStandby::promote));
	}

	@Test
	void aDeposedLeaderLearnsHowManyOfItsRenewalsSurvived() throws IOException {
		SharedVolume volume = SharedVolume.of(this.directory);
		long replicated = volume.renewals();
		lose(this.leader::renew);
		this.inbox.takeOver().renew();
		this.leader.renew();
		assertThat(this.leader.isOver()).isTrue();
		assertThat(this.leader.wentBack()).isFalse();
		assertThat(volume.survivingRenewals()).isEqualTo(replicated);
	}

	@Test
	void aTakeoverWithoutAFailoverReportsNoLostRenewals() {
		this.inbox.takeOver();
		this.leader.renew();
		assertThat(this.leader.isOver()).isTrue();
		assertThat(SharedVolume.of(this.directory).survivingRenewals()).isEqualTo(Long.MAX_VALUE);
	}

	private interface Commits {

		void run() throws IOException;

	}

}
