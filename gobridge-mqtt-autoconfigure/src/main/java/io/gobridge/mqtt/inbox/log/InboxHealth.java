package io.gobridge.mqtt.inbox.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.store.SharedVolume;
import io.gobridge.mqtt.store.StoreDirectory;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the problems of an inbox, such as a full disk or failing writes. Damage is
 * recorded in an evidence file, whose name ends in {@code .damaged}. The damage is
 * reported as long as that file exists, across restarts too.
 */
public final class InboxHealth {

	private static final Logger logger = LoggerFactory.getLogger("io.gobridge.mqtt.inbox.Inbox");

	private static final String DAMAGED = ".damaged";

	/** The evidence file which says that a whole inbox was missing at a start. */
	private static final String LOST = "directory" + DAMAGED;

	private static final String GONE = "gone";

	private static final double FILLING = 0.8;

	private final String session;

	private final long maxSize;

	private final StoreDirectory directory;

	private final Degradations degradations;

	private final Consumer<List<String>> damage;

	private final Set<String> failures = new HashSet<>();

	private boolean mayBeDamaged = true;

	/**
	 * The size at which the inbox is full: its maximum size, or less if the volume has
	 * less room.
	 */
	private long limit;

	private boolean mostlyDeadLetters;

	private boolean filling;

	private boolean gone;

	/**
	 * The failure that was logged last. One failure can hit many readers, and is logged
	 * only once.
	 */
	private @Nullable Throwable lastLogged;

	/**
	 * Creates the health reporting of an inbox.
	 * @param damage receives the names of all evidence files
	 */
	public InboxHealth(String session, long maxSize, StoreDirectory directory, Degradations degradations,
			Consumer<List<String>> damage) {
		this.damage = damage;
		this.session = session;
		this.maxSize = maxSize;
		this.limit = maxSize;
		this.directory = directory;
		this.degradations = degradations.newOwner();
	}

	/**
	 * Reports a damaged file, and keeps a copy of it as evidence. The caller is about to
	 * replace the file by its readable part.
	 */
	public void damaged(Path file, String consequence) throws IOException {
		Path copy = newEvidencePath(file);
		try {
			this.directory.copy(file, copy);
		}
		catch (IOException ex) {
			// Fall back to a hard link, which needs neither free space nor a readable
			// file.
			Files.deleteIfExists(copy);
			link(copy, file, ex);
		}
		logger.error(
				"Session '{}': the inbox file {} is damaged: {}. It is kept as {}, and the other messages "
						+ "are handled. {}",
				this.session, file, consequence, copy.getFileName(), Runbook.INBOX_DAMAGED);
		checkDamage();
	}

	private static void link(Path link, Path file, IOException copyFailure) throws IOException {
		try {
			Files.createLink(link, file);
		}
		catch (IOException | UnsupportedOperationException ex) {
			copyFailure.addSuppressed(ex);
			throw copyFailure;
		}
	}

	/**
	 * Reports that an inbox which may have held messages is gone. The lost inbox is
	 * either this inbox, or the inbox that the session had under an earlier name.
	 */
	public void lost(Path inbox) throws IOException {
		logger.error(
				"Session '{}': the inbox {} is missing or empty, but was not known to be drained, so "
						+ "acknowledged messages may be lost. Check the volume. {}",
				this.session, inbox, Runbook.INBOX_DAMAGED);
		if (!reportsLoss(this.directory.path())) {
			Files.createFile(this.directory.path().resolve(LOST));
		}
		this.directory.sync();
	}

	/** Whether a directory has the evidence file that {@link #lost} creates. */
	public static boolean reportsLoss(Path directory) {
		return Files.exists(directory.resolve(LOST));
	}

	void missing(Path file, String consequence) throws IOException {
		logger.error("Session '{}': the inbox file {} is missing or unreadable: {}. {}", this.session, file,
				consequence, Runbook.INBOX_DAMAGED);
		Files.createFile(newEvidencePath(file));
		checkDamage();
	}

	private Path newEvidencePath(Path file) {
		this.mayBeDamaged = true;
		Path evidence = file.resolveSibling(file.getFileName() + DAMAGED);
		for (int number = 2; Files.exists(evidence); number++) {
			evidence = file.resolveSibling(file.getFileName() + "." + number + DAMAGED);
		}
		return evidence;
	}

	public void checkDamage() throws IOException {
		if (!this.mayBeDamaged) {
			return;
		}
		List<String> all = listEvidence().stream().map((file) -> String.valueOf(file.getFileName())).toList();
		this.damage.accept(all);
		List<String> names = all.stream().limit(5).toList();
		this.mayBeDamaged = !names.isEmpty();
		report(this.mayBeDamaged, ProblemKind.INBOX_DAMAGED,
				() -> "the inbox " + this.directory.path()
						+ (names.contains(LOST) ? " was missing or empty at a start" : " was damaged")
						+ ", and acknowledged messages may be lost: " + names,
				(this.directory.shared() != null)
						? "Find out what has changed the table GOBRIDGE_INBOX. Restart this replica to end this report."
						: "Check the disk. Move these files out of the directory to end this report.");
	}

	/**
	 * Deletes the evidence files of an inbox in a database, at an orderly stop. Nothing
	 * else would end the damage report, since an operator cannot move files out of a
	 * database.
	 */
	public void dismissSharedEvidence() throws IOException {
		if (this.directory.shared() != null) {
			for (Path file : listEvidence()) {
				Files.delete(file);
			}
		}
	}

	/**
	 * Moves the evidence files to the inbox that has imported this inbox's messages. From
	 * then on, that inbox reports the damage.
	 */
	public void moveEvidenceTo(Path inbox) throws IOException {
		for (Path file : listEvidence()) {
			Files.move(file, newEvidencePath(inbox.resolve("imported-" + this.directory.path().getFileName())));
		}
	}

	public List<Path> listEvidence() throws IOException {
		try (Stream<Path> files = Files.list(this.directory.path())) {
			return files.filter((file) -> file.toString().endsWith(DAMAGED)).sorted().toList();
		}
	}

	/**
	 * Records the latest measurement, for the reports of a filling or full inbox.
	 * @param limit the size at which the inbox is full
	 */
	public void measured(long limit, boolean mostlyDeadLetters) {
		this.limit = limit;
		this.mostlyDeadLetters = mostlyDeadLetters;
	}

	public void checkSize(long bytes) {
		this.filling = bytes > 0 && bytes >= FILLING * this.limit;
		boolean byVolume = this.limit < this.maxSize;
		report(this.filling, ProblemKind.INBOX_FILLING,
				() -> "the inbox holds " + Math.min(100, 100 * bytes / Math.max(1, this.limit)) + " % of "
						+ (byVolume ? "what its volume has room for" : "its maximum size"),
				howToMakeRoom(byVolume));
	}

	/**
	 * Begins or ends the report that handled messages go before their retention ends.
	 * @param wanted the maximum size that the retention needs, or 0 if it is whole
	 */
	public void checkRetention(long wanted, long limit) {
		if (wanted == 0) {
			this.degradations.end(ProblemKind.RETENTION_SHORT, "");
			return;
		}
		String keys = this.degradations.keys().common();
		long megabytes = Math.ceilDiv(Math.max(wanted, limit), 1 << 20);
		Problem problem = new Problem(ProblemKind.RETENTION_SHORT, "",
				"the inbox drops handled messages before " + keys
						+ "inbox.retention ends, so replays cannot reach them",
				"At the present rate, it needs " + keys + "inbox.max-size=" + megabytes + "MB, and a volume with "
						+ 2 * megabytes + " MB for it. Or shorten the retention.");
		if (!this.degradations.has(ProblemKind.RETENTION_SHORT, "")) {
			logger.warn("Session '{}': {}", this.session, problem.show().text());
		}
		this.degradations.begin(problem);
	}

	private String howToMakeRoom(boolean onVolume) {
		String shrink = this.mostlyDeadLetters ? "Most of it is dead letters: let their store take them"
				: "Find the route with the backlog and let it catch up, or discard some of that with the mqtt endpoint";
		String enlarge = onVolume ? "make room on the volume"
				: "raise " + this.degradations.keys().common() + "inbox.max-size";
		return shrink + ", or " + enlarge + ".";
	}

	/** Reports that the volume is full. {@link #full full(false)} ends the report. */
	public void volumeFull() {
		this.degradations.begin(ProblemKind.INBOX_FULL, "full",
				"the volume of the inbox " + this.directory.path() + " has no room left beyond a reserve for "
						+ "draining it, so no message is acknowledged and the broker may drop what exceeds its queue",
				"It continues when there is room. " + howToMakeRoom(true));
	}

	/**
	 * Whether the session already reports another problem that explains a blocked inbox.
	 * Safe for any thread.
	 */
	public boolean isBlockageExplained() {
		return this.degradations.hasCauseOf(ProblemKind.INBOX_DATABASE_STALLED);
	}

	/** Begins or ends the report that file work hangs. Safe for any thread. */
	public void stalled(boolean stalled, Duration time) {
		SharedVolume shared = this.directory.shared();
		ProblemKind kind = (shared != null) ? ProblemKind.INBOX_DATABASE_STALLED : ProblemKind.INBOX_DISK_STALLED;
		if (!stalled) {
			this.degradations.end(kind, "stalled");
			return;
		}
		String obstacle = (shared != null) ? shared.obstacle() : null;
		this.degradations.begin(kind, "stalled",
				"the inbox " + this.directory.path() + " has waited for its " + ((shared != null) ? "database" : "disk")
						+ " for " + time.toSeconds() + " s" + ((obstacle != null) ? " after " + obstacle : "")
						+ ", so no message is acknowledged and the broker may drop what exceeds its queue",
				(shared != null) ? "It continues when the database answers."
						: "It continues when the disk answers. Check the volume.");
	}

	/**
	 * Begins or ends the report of a full inbox. Called after every write, so it builds
	 * no text unless the inbox is full.
	 */
	public void full(boolean full) {
		if (!full) {
			this.degradations.end(ProblemKind.INBOX_FULL, "full");
			return;
		}
		this.degradations.begin(ProblemKind.INBOX_FULL, "full",
				"the inbox is full, so no message is acknowledged and the broker may drop what exceeds its queue",
				"It continues when the routes have made room. " + howToMakeRoom(false));
	}

	/**
	 * Reports that one kind of work has failed and will be retried.
	 * @param action a participle that completes "the inbox could not be"
	 */
	public void failed(String action, Throwable failure) {
		if (failure instanceof IOException && this.directory.shared() != null) {
			// An inbox in a database fails only when the replica loses its lease, which
			// is reported separately.
			logger.debug("Session '{}': the inbox could not be {}", this.session, action, failure);
			return;
		}
		checkDirectory(true);
		if (this.gone) {
			return;
		}
		if (this.failures.add(action) && failure != this.lastLogged) {
			this.lastLogged = failure;
			logger.error("Session '{}': the inbox could not be {}", this.session, action, failure);
		}
		StoreException explained = this.directory.explain(action,
				(failure instanceof IOException io) ? io : new IOException(failure.getClass().getName()));
		// A failing disk makes several kinds of work fail. Name their common fault, so
		// that the remedy is given only once.
		this.degradations.begin(new Problem(ProblemKind.INBOX_FAILING, action,
				"the inbox fails, and acknowledges only what it can store. " + explained.getProblem(),
				(explained.getKind() == StoreException.Kind.FULL) ? StoreDirectory.MAKE_ROOM : explained.getRemedy())
			.withFault(explained.getKind()));
	}

	/**
	 * Checks whether the directory is gone. If so, this method reports the missing
	 * directory, and ends the reports of the failures that result from it.
	 * @param needed whether any message needs the directory. If not, its absence is not
	 * reported, since users may delete an empty inbox that is switched off
	 */
	public void checkDirectory(boolean needed) {
		this.gone = this.directory.isGone();
		if (!this.gone) {
			succeeded(GONE);
		}
		else if (needed && !this.failures.contains(GONE)) {
			StoreException explained = StoreDirectory.explainGone(this.directory.path());
			logger.error("Session '{}': {}", this.session, explained.getMessage());
			this.degradations.begin(ProblemKind.INBOX_GONE, GONE,
					"no message is acknowledged, and the broker may drop what exceeds its queue. "
							+ explained.getProblem(),
					explained.getRemedy());
			List.copyOf(this.failures).forEach(this::succeeded);
			this.failures.add(GONE);
		}
	}

	/** Whether the last {@link #checkDirectory} has found the directory gone. */
	public boolean isGone() {
		return this.gone;
	}

	public void succeeded(String action) {
		if (!this.failures.isEmpty() && this.failures.remove(action)) {
			this.degradations.end(GONE.equals(action) ? ProblemKind.INBOX_GONE : ProblemKind.INBOX_FAILING, action);
		}
	}

	/**
	 * Whether a problem may still apply, so that the periodic checks have to continue.
	 */
	public boolean isTroubled() {
		return this.mayBeDamaged || this.filling || !this.failures.isEmpty();
	}

	/** Ends all reports. The next start finds out again which problems apply. */
	public void closed() {
		this.degradations.stop();
	}

	private void report(boolean applies, ProblemKind kind, Supplier<String> problem, String remedy) {
		if (applies) {
			this.degradations.begin(kind, "", problem.get(), remedy);
		}
		else {
			this.degradations.end(kind, "");
		}
	}

}
