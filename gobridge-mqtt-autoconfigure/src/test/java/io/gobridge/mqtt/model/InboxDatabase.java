package io.gobridge.mqtt.model;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

import io.gobridge.mqtt.replica.volume.LaggingStandby;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.replica.volume.StoredInbox.Tenure;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.SharedVolume;

/**
 * The database that holds the inbox in an {@link InboxRun}, instead of a disk. A tenure
 * is the time in which one process holds the lease and leads. A killed process acts as a
 * stale leader: its statements still reach the database, and only their check of the
 * lease stops them.
 */
final class InboxDatabase implements AutoCloseable {

	private final StoredInbox rows;

	private final Random random;

	/** The tenure of the running process, or of the last process. */
	private Tenure tenure;

	private Runnable stop;

	/** Whether the leader renews its lease now and then. */
	boolean renews;

	InboxDatabase(DatabaseKind kind, long seed, Runnable atStatement) {
		this.rows = new StoredInbox(kind);
		this.random = new Random(seed);
		this.rows.statements.atEachStatement(atStatement);
		this.rows.statements.failAtRandom(this.random, 2);
	}

	/**
	 * Takes the lease for a new process, and returns the inbox's directory.
	 * @param stop stops the process's handlers, as the engine does when the tenure is
	 * over
	 */
	Path lead(Runnable stop) {
		this.stop = stop;
		return begin(this.rows.takeOver());
	}

	Path leadAgain() {
		return begin(this.rows.takeAgain());
	}

	private Path begin(Tenure next) {
		this.tenure = next;
		next.stopWith(this.stop);
		return next.directory();
	}

	LaggingStandby standby() {
		return new LaggingStandby(this.rows);
	}

	boolean isAheadOf(LaggingStandby standby) {
		return standby.isBehind(this.tenure);
	}

	boolean wentBack() {
		return this.tenure.wentBack();
	}

	void renew() {
		this.tenure.renew();
	}

	void takeLease() {
		if (this.random.nextBoolean()) {
			this.rows.statements.deliverAll();
		}
		this.rows.takeOver();
	}

	void changeFailureRate() {
		this.rows.statements.failAtRandom(this.random, Deployment.pick(List.of(0, 5, 20, 50), this.random));
	}

	/**
	 * Runs the engine's background work at random: renewing the lease, storing the
	 * inbox's journal, and deleting unneeded rows.
	 */
	void mayWriteBack() {
		int choice = this.random.nextInt(40);
		if (this.tenure.isOver()) {
			return;
		}
		if (choice == 4 && this.renews) {
			renew();
		}
		if (choice < 4) {
			this.tenure.writeBack();
		}
		if (choice == 0) {
			this.tenure.deleteUnneeded();
		}
	}

	/**
	 * Checks that no stale leader has changed rows, and that no orphaned files remain.
	 * Call it only when no process runs.
	 */
	void check(Violations violations, Consumer<InboxEvent> events) {
		this.rows.statements.injected.keySet().forEach((fault) -> events.accept(switch (fault) {
			case NO_EFFECT -> InboxEvent.FAILED_COMMIT;
			case ANSWER_LOST -> InboxEvent.UNANSWERED_COMMIT;
			case LATE -> InboxEvent.LATE_COMMIT;
		}));
		this.rows.statements.failAtRandom(this.random, 0);
		this.rows.statements.deliverAll();
		SharedVolume.of(this.rows.takeOver().directory()).flush();
		violations.unless(this.rows.staleChanges() == 0, "A stale leader has changed rows");
		violations.unless(this.rows.unnamedFiles().isEmpty(), "Files without a name remain");
	}

	@Override
	public void close() {
		this.rows.delete();
	}

}
