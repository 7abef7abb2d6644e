package io.gobridge.mqtt.inbox;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.inbox.log.InboxHealth;
import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.LogRecovery;
import io.gobridge.mqtt.inbox.log.OwnerTable;
import io.gobridge.mqtt.inbox.log.ScrubRound;
import io.gobridge.mqtt.inbox.log.Segment;
import io.gobridge.mqtt.inbox.log.SegmentRewriter;
import io.gobridge.mqtt.inbox.queue.BacklogOperator;
import io.gobridge.mqtt.inbox.queue.BacklogScanner;
import io.gobridge.mqtt.inbox.queue.FailoverBuffer;
import io.gobridge.mqtt.inbox.queue.InboxAppender;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.InboxQueue;
import io.gobridge.mqtt.inbox.queue.InboxReadScheduler;
import io.gobridge.mqtt.inbox.queue.InboxReader;
import io.gobridge.mqtt.inbox.queue.IntakeCallback;
import io.gobridge.mqtt.inbox.queue.JournalReplay;
import io.gobridge.mqtt.inbox.queue.Linger;
import io.gobridge.mqtt.inbox.queue.ProgressJournal;
import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.inbox.queue.QueueSweep;
import io.gobridge.mqtt.inbox.queue.QueueTable;
import io.gobridge.mqtt.inbox.queue.RecordSorter;
import io.gobridge.mqtt.inbox.queue.ReplayNotes;
import io.gobridge.mqtt.inbox.queue.ReplayOperator;
import io.gobridge.mqtt.inbox.queue.Retention;
import io.gobridge.mqtt.inbox.queue.RouteHistory;
import io.gobridge.mqtt.inbox.queue.SingleRecords;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Overdraft;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.store.ReadErrors;
import io.gobridge.mqtt.store.Scrubbing;
import io.gobridge.mqtt.store.SharedVolume;
import io.gobridge.mqtt.store.StoreDirectory;
import org.jspecify.annotations.Nullable;

/**
 * Stores the messages of a session from their arrival until their routes have settled
 * them. Any thread may call this class, and only {@link #open} blocks. All file work runs
 * on the given executor, one task at a time.
 * <p>
 * A commit appends new messages to a segment file and syncs it. Other work is done in
 * small steps between the commits. Each route gets its messages from an
 * {@link InboxReader}. After the routes have changed, a {@link QueueSweep} reassigns
 * stored messages as a {@link RecordSorter} decides.
 * <p>
 * The "reserve" in this class is a file that occupies disk space, and is deleted to make
 * room on a full disk.
 */
public final class Inbox {

	/**
	 * The time between two periodic checkpoints. After a power cut, the messages that
	 * were settled since the last checkpoint are handled again.
	 */
	static final Duration CHECKPOINT_INTERVAL = Duration.ofMillis(500);

	private static final String WRITTEN = "written";

	private static final String MAINTAINED = "checkpointed";

	private static final String REPAIRED = "repaired";

	private static final String SORTED = "sorted";

	private static final String COMPACTED = "compacted";

	private static final String CLEARED = "cleared";

	private static final String TRIMMED = "trimmed";

	private static final String AGED = "cleared of expired messages";

	/**
	 * How long a discard or move pauses after rewriting a segment, so that new messages
	 * can be stored.
	 */
	private static final Duration REST = Duration.ofMillis(250);

	private final InboxSettings settings;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues = new QueueTable();

	private final ProgressJournal journal;

	private final InboxHealth health;

	private final InboxReadScheduler scheduler;

	private final Linger linger = new Linger();

	private final InboxAppender appender;

	private final BacklogScanner scanner;

	private final BacklogOperator operator;

	private final Retention retention;

	private final ReplayOperator replays;

	private final ReplayNotes replayNotes;

	private final ReadErrors readErrors;

	private final StallCheck stalls;

	private final Qos0Mark qos0Mark;

	private final boolean beganWithQos0;

	private final Executor executor;

	private final SessionLoop loop;

	private final Runnable changed;

	/**
	 * The messages to append and the commands to run, in one queue so that they keep
	 * their order.
	 */
	private final Queue<Object> tasks = new ConcurrentLinkedQueue<>();

	private final Queue<InboxEntry> settled = new ConcurrentLinkedQueue<>();

	private final AtomicInteger uncommitted = new AtomicInteger();

	private final MemoryBudget.Share memory;

	/**
	 * Counts how often new work has been signalled. The count is zero while no
	 * {@link #work} task is queued or running.
	 */
	private final AtomicInteger signals = new AtomicInteger();

	private final AtomicBoolean timerSet = new AtomicBoolean();

	private final CompletableFuture<Void> closed = new CompletableFuture<>();

	private volatile boolean due;

	/** Whether discards and sweeps are paused, so that new messages can be stored. */
	private volatile boolean resting;

	private volatile boolean blocked;

	private volatile boolean fullForQos0;

	/** The kinds of work that have failed, and are not retried before the timer fires. */
	private final Set<String> failed = new HashSet<>();

	private @Nullable RecordSorter sorter;

	private @Nullable QueueSweep sweep;

	/** Whether the sorter or the readers have changed since the last sweep began. */
	private boolean sweepDue;

	private List<Segment<InboxQueue>> sparse = List.of();

	/**
	 * Whether the last {@link #step} has left work to do. If so, the next commit is not
	 * delayed to collect more messages.
	 */
	private boolean busy;

	private boolean reserveDue;

	/** Begins the next round of scrubbing, if one is scheduled. */
	private SessionLoop.@Nullable Cancellable scrubTimer;

	private @Nullable ScrubRound<InboxQueue> scrubRound;

	private Duration scrubDelay = Scrubbing.FIRST_DELAY;

	/** Whether a {@link DrainedMark} may be left from the last stop. */
	private boolean mayBeMarked;

	/**
	 * Whether a commit has checked that the directory exists, since the timer last fired.
	 */
	private boolean directoryChecked;

	private Inbox(InboxSettings settings, Executor executor, SessionLoop loop, Degradations degradations,
			Runnable changed) {
		StoreDirectory directory = StoreDirectory.lock(settings.directory(), degradations.keys().common());
		this.settings = settings;
		this.readErrors = directory.readErrors();
		this.readErrors.waitWith(settings.sleeper());
		this.health = new InboxHealth(settings.session(), settings.maxSize(), directory, degradations,
				settings.damage());
		this.log = LogRecovery.open(directory, settings.maxSize(), this.queues, this.health);
		// From here on, a failed read is retried later, between other work. Sleeping
		// until the retry would delay the storing of new messages.
		this.readErrors.waitWith(null);
		FailoverBuffer failover = settings.failover();
		this.journal = JournalReplay.apply(this.log, this.queues, settings.session())
			.resume(failover == null || !failover.isRecovering());
		this.scheduler = new InboxReadScheduler(this.log, this.queues, this.health, settings.session());
		this.appender = new InboxAppender(this.log, this.queues, this.scheduler, this.linger, failover,
				settings.frameLimit());
		this.scanner = new BacklogScanner(this.log, this.queues, settings.session(), this::signal);
		this.operator = new BacklogOperator(this.log, this.queues, this.scheduler, new OperatorHost());
		this.mayBeMarked = this.queues.keptFrom() != OwnerTable.KEEPS_NONE || settings.retention() != null;
		this.retention = new Retention(this.log, this.queues, settings.retention(), settings.ago(),
				this.journal.followsCrash(), this::rewritten);
		this.replayNotes = new ReplayNotes(this.log, this.queues, new OperatorHost(), () -> checkpointNow(1));
		this.replays = new ReplayOperator(this.log, this.queues, this.scheduler, this.scanner, this.retention,
				this.operator, new OperatorHost());
		this.qos0Mark = new Qos0Mark(directory.path());
		this.beganWithQos0 = this.qos0Mark.isSet() && this.queues.hasBacklog();
		this.qos0Mark.set(this.beganWithQos0);
		this.executor = executor;
		this.loop = loop;
		this.changed = changed;
		this.memory = settings.memory().newShare();
		this.stalls = new StallCheck(loop, this.health, () -> this.signals.get() != 0);
		this.log.space().open(settings.session(), degradations.keys().common());
	}

	/**
	 * Opens or creates an inbox.
	 * @param executor runs the file work. Its threads must not be interrupted, since an
	 * interrupt closes the file in use
	 * @param changed called twice a second while there is a backlog, and after a sweep;
	 * never before the first {@link #sort} has been carried out
	 * @throws io.gobridge.mqtt.store.StoreException if the inbox is in use or cannot be
	 * read
	 */
	public static Inbox open(InboxSettings settings, Executor executor, SessionLoop loop, Degradations degradations,
			Runnable changed) {
		Inbox inbox;
		Overdraft.Scope copies = Overdraft.COPIES.open();
		try (copies) {
			inbox = new Inbox(settings, executor, loop, degradations, changed);
			inbox.storeLacking();
		}
		inbox.attempt(MAINTAINED, inbox::checkpoint);
		inbox.setTimer();
		return inbox;
	}

	/**
	 * Stores again the messages that the database has lost in a failover. This runs
	 * before any route is added, so that the first sweep treats the messages like any
	 * backlog.
	 */
	private void storeLacking() {
		if (this.appender.addLacking(this.uncommitted)) {
			this.qos0Mark.set(true);
		}
		boolean stored = true;
		while (stored && !this.appender.isEmpty()) {
			stored = attempt(WRITTEN, this::writePending);
		}
	}

	/**
	 * Whether a directory has segment files that may hold a backlog. After an orderly
	 * stop, that is so only if there is a backlog.
	 */
	public static boolean hasSegments(Path directory) {
		return hasSegments(directory, false);
	}

	private static boolean hasSegments(Path directory, boolean evenHandled) {
		try {
			return Files.isDirectory(directory) && (evenHandled ? !LogRecovery.segmentsIn(directory).isEmpty()
					: DrainedMark.mayHaveBacklog(directory));
		}
		catch (IOException ex) {
			// An unreadable directory may hold messages, so it must not count as empty.
			return true;
		}
	}

	/**
	 * Whether an inbox directory is kept in the database that replicas share, and not on
	 * a disk.
	 */
	public static boolean isShared(Path directory) {
		return SharedVolume.of(directory) != null;
	}

	/**
	 * Whether an inbox directory has a backlog or kept messages, or records a loss of
	 * messages that a session has to report.
	 */
	public static boolean needsOpening(Path directory) {
		return hasSegments(directory, true) || InboxHealth.reportsLoss(directory);
	}

	/**
	 * Whether a directory has no trace of an inbox: neither segments nor a checkpoint.
	 * Every start writes a checkpoint.
	 */
	public static boolean isGone(Path directory) {
		return !LogRecovery.mayHaveCheckpoint(directory) && !hasSegments(directory, true);
	}

	/**
	 * Stores a message once for all its recipients, and tells the callback when it is
	 * durable.
	 */
	public void append(MqttDelivery message, int[] identifiers, List<QueueKey> keys, IntakeCallback intake) {
		submit(new InboxAppender.PendingAppend(message, identifiers, keys, intake, this.uncommitted));
		this.linger.arrived(this.uncommitted.get());
	}

	/**
	 * Opens a reader. It gets no messages until {@link #sort} is called with a sorter
	 * that knows the reader's key.
	 * @param window how many messages the reader's consumer may have unsettled
	 * @param available called on the thread of the inbox when the reader may have entries
	 */
	public InboxReader reader(QueueKey key, int window, Runnable available) {
		InboxReader.Callbacks callbacks = new InboxReader.Callbacks(this::signal, this::settled, this::closed);
		InboxReader reader = new InboxReader(callbacks, key, window, this.memory, available);
		changeRoutes(() -> {
			if (this.scheduler.hasPredecessor(reader)) {
				// The new reader has to wait until the route's previous reader closes.
				// Begin the sweep before adding the new reader, so that the existing
				// queues are assigned to the previous reader.
				beginDueSweep();
			}
			this.scheduler.add(reader);
		});
		return reader;
	}

	/**
	 * Replaces the sorter, and requests a sweep. The sweep applies the new sorter to the
	 * records of the queues that have no reader.
	 */
	public void sort(RecordSorter sorter) {
		changeRoutes(() -> {
			this.sorter = sorter;
			this.appender.sort(sorter);
			this.sweepDue = true;
		});
	}

	private void beginDueSweep() {
		RecordSorter sorter = this.sorter;
		if (!this.sweepDue || sorter == null) {
			return;
		}
		this.sweepDue = false;
		Set<InboxQueue> sources = new HashSet<>(this.scheduler.assignAll());
		sources.removeIf((queue) -> !sorter.concerns(queue.key()));
		this.sweep = new QueueSweep(sorter, this.log, this.queues, this.settings.session(), sources);
		this.scheduler.release(sorter, sources::contains);
		this.log.markDirty();
	}

	private void closed(InboxReader reader) {
		changeRoutes(() -> {
			applySettlements();
			this.scheduler.remove(reader);
			this.sweepDue = true;
		});
	}

	private void settled(InboxEntry entry) {
		this.settled.add(entry);
		this.journal.noteIfLeftOut(entry, this.queues.keptFrom());
		this.journal.finished(entry);
		setTimer();
	}

	public ProgressJournal journal() {
		return this.journal;
	}

	/**
	 * Asks the thread of the inbox to flush the journal, so that the caller need not wait
	 * for the disk.
	 */
	public void flushJournalSoon() {
		signal();
	}

	/**
	 * Whether the backlog that the inbox had when it was opened may hold QoS 0 messages.
	 */
	public boolean beganWithQos0() {
		return this.beganWithQos0;
	}

	/**
	 * Whether the inbox has dropped a QoS 0 message, and has had no room for QoS 0 since.
	 */
	public boolean isFullForQos0() {
		return this.fullForQos0;
	}

	/**
	 * Whether no QoS 1 or 2 message and no dead letter waits to be stored. QoS 0 messages
	 * do not count, because they may never stop arriving. {@link #close} stores the
	 * remaining QoS 0 messages.
	 */
	public boolean isIdle() {
		return this.uncommitted.get() == 0;
	}

	/**
	 * Whether new messages have to wait, because the inbox is full, a write has failed,
	 * or the inbox {@linkplain #isStalled is stalled}.
	 */
	public boolean isBlocked() {
		return this.blocked || isStalled();
	}

	/**
	 * Whether the disk hangs or, for an inbox in a database, this replica cannot renew
	 * its lease. In both cases, handler calls have to wait too.
	 */
	public boolean isStalled() {
		SharedVolume shared = SharedVolume.of(this.settings.directory());
		return this.stalls.isStalled() || (shared != null && !shared.isLeased());
	}

	/** The total size of the segment files. */
	public long bytes() {
		return this.log.bytes();
	}

	/**
	 * The backlogs, oldest queue first. A settled message may still be counted for up to
	 * half a second.
	 */
	public List<QueueBacklog> backlogs() {
		return this.queues.backlogs();
	}

	/**
	 * Whether the messages under a queue key are kept for a route that may be registered
	 * later. Only for the thread of the inbox.
	 */
	public boolean awaitsRoute(QueueKey key) {
		return this.sorter == null || this.sorter.awaitsRoute(key);
	}

	/**
	 * The history of the routes. Changes to it are stored by the checkpoint after the
	 * next {@link #sort}.
	 */
	public RouteHistory history() {
		return this.queues.history();
	}

	/** The scanner, which lists and counts the messages of backlogs. */
	public BacklogScanner scanner() {
		return this.scanner;
	}

	/**
	 * Runs a job that finds or removes single records, on the thread of the inbox.
	 * @return the job's result; fails if the job throws, or if the inbox closes first
	 */
	public <T> CompletableFuture<T> withRecords(SingleRecords.Job<T> job) {
		return call((result) -> result.complete(job.run(new SingleRecords(this.log, this.queues,
				this.settings.session(), this::applySettlements, this::rewritten))));
	}

	private <T> CompletableFuture<T> call(BacklogOperator.Request<T> request) {
		CompletableFuture<T> result = new CompletableFuture<>();
		run(() -> {
			try {
				request.run(result);
			}
			catch (IOException | RuntimeException | OutOfMemoryError ex) {
				result.completeExceptionally(ex);
			}
		});
		CompletableFuture.anyOf(result, this.closed)
			.thenRun(() -> result.completeExceptionally(new IllegalStateException("The session was stopped")));
		return result;
	}

	/**
	 * Like {@link #withRecords}, but completes only after a checkpoint has stored the
	 * job's changes.
	 */
	public <T> CompletableFuture<T> withRecordsDurably(SingleRecords.Job<T> job) {
		return withRecords((records) -> {
			setTimer();
			T result = job.run(records);
			checkpoint();
			return result;
		});
	}

	private void rewritten() {
		this.sparse = List.of();
		this.scheduler.rewritten();
	}

	/** The operator, which discards and moves backlogs. */
	public BacklogOperator operator() {
		return this.operator;
	}

	/** The operator of replays. */
	public ReplayOperator replays() {
		return this.replays;
	}

	/** The notes for replays, or {@code null} without a retention. */
	public @Nullable ReplayNotes replayNotes() {
		return (this.settings.retention() != null) ? this.replayNotes : null;
	}

	/** When the oldest message that a replay can get arrived, or {@code null}. */
	public @Nullable Instant oldestKept() {
		return this.retention.oldest();
	}

	/** Stores the progress and releases the directory. May be called again. */
	public CompletableFuture<Void> close() {
		if (!this.closed.isDone()) {
			run(this::closeNow);
		}
		return this.closed;
	}

	private void closeNow() {
		try {
			checkDirectory();
			this.operator.close();
			this.failed.clear();
			attempt(WRITTEN, this::writeQos0);
			if (!attemptLastCheckpoint() && this.log.space().isExhausted()) {
				// The failed write has caused the reserve file to be deleted, so there
				// may be room. Retry here, since no timer runs after the close.
				this.failed.clear();
				attemptLastCheckpoint();
			}
			if (!this.health.isGone()) {
				this.qos0Mark.set(this.qos0Mark.isSet() && this.queues.hasBacklog());
			}
			holdReserve();
		}
		finally {
			if (this.scrubTimer != null) {
				this.scrubTimer.cancel();
			}
			this.memory.close();
			this.scanner.close();
			this.appender.close();
			this.journal.close();
			this.log.close();
			this.health.closed();
			this.closed.complete(null);
		}
	}

	private boolean writeQos0() throws IOException {
		this.appender.keepOnlyQos0();
		while (!this.appender.isEmpty()) {
			writePending();
		}
		return false;
	}

	private boolean attemptLastCheckpoint() {
		return attempt(MAINTAINED, () -> {
			this.journal.around(this::lastCheckpoint);
			return true;
		});
	}

	private void lastCheckpoint() throws IOException {
		this.journal.flush();
		this.journal.conclude();
		applySettlements();
		// Write twice, so that each of the two alternating checkpoint files has the final
		// state. The next start then needs only one of the files.
		for (int i = 0; i < 2; i++) {
			this.log.markDirty();
			this.log.checkpoint(true);
		}
		this.health.dismissSharedEvidence();
		if (this.retention.isActive() && !this.queues.hasBacklog() && !this.log.segments().isEmpty()) {
			DrainedMark.set(this.log.path(), this.log.segments().lastKey());
		}
	}

	/**
	 * Runs a command on the thread of the inbox, after all earlier route changes have
	 * taken effect.
	 */
	private void run(Runnable command) {
		Runnable task = () -> {
			beginDueSweep();
			command.run();
		};
		submit(task);
	}

	/**
	 * Queues a change of the readers or the sorter. Unlike {@link #run}, this method does
	 * not begin a pending sweep first. Consecutive changes thus share one sweep, which
	 * saves a costly visit of every queue for each change.
	 */
	private void changeRoutes(Runnable change) {
		submit(change);
	}

	private void submit(Object task) {
		this.tasks.add(task);
		signal();
	}

	private void signal() {
		if (this.signals.getAndIncrement() == 0) {
			queueWork();
		}
	}

	private void queueWork() {
		try {
			this.stalls.start();
			this.executor.execute(this::work);
		}
		catch (RuntimeException | Error ex) {
			// The task could not be queued, as when memory is exhausted. The timer tries
			// again.
			this.signals.set(0);
			setTimer();
		}
	}

	private void setTimer() {
		if (!this.timerSet.get() && !this.closed.isDone() && this.timerSet.compareAndSet(false, true)) {
			this.loop.schedule(() -> {
				this.timerSet.set(false);
				this.due = true;
				signal();
			}, CHECKPOINT_INTERVAL);
		}
	}

	/**
	 * Runs one {@link #step}, and queues a new task for the next step. Other inboxes can
	 * use the shared thread in between.
	 */
	private void work() {
		int seen = this.signals.get();
		try (Overdraft.Scope copies = Overdraft.COPIES.open()) {
			boolean more = step();
			// Keep the thread while the next commit is delayed to collect more messages.
			// Each step of that delay lasts a millisecond, and would otherwise need a new
			// task in the executor's queue.
			while (more && !this.busy) {
				copies.repay();
				more = step();
			}
			if (more || !this.signals.compareAndSet(seen, 0)) {
				queueWork();
			}
		}
		catch (RuntimeException | Error ex) {
			this.signals.set(0);
			setTimer();
			throw ex;
		}
	}

	/**
	 * Does a bounded amount of each kind of work, and returns whether more work can be
	 * done without waiting.
	 */
	private boolean step() {
		this.stalls.stepped();
		for (Object task = this.tasks.poll(); task != null; task = this.tasks.poll()) {
			if (task instanceof InboxAppender.PendingAppend append) {
				add(append);
			}
			else if (!this.closed.isDone()) {
				((Runnable) task).run();
			}
		}
		if (this.closed.isDone()) {
			return false;
		}
		beginDueSweep();
		this.journal.flushWithoutQueueing();
		applySettlements();
		if (this.due) {
			this.due = false;
			maintain();
		}
		boolean more = this.scheduler.fill();
		if (!more && !this.busy && this.appender.mayWaitForMore()) {
			this.linger.await(this.uncommitted::get);
			return true;
		}
		if (!this.appender.isEmpty() || this.appender.isFull() || this.blocked) {
			more |= commit();
		}
		checkRoomForQos0();
		this.replayNotes.store();
		more |= this.scanner.advance();
		if (this.replays.advance()) {
			setTimer();
		}
		more |= this.retention.isActive() && trim();
		more |= rewrite();
		// Discard after the rewrite, since a discard may replace the segments chosen for
		// compaction.
		more |= discard();
		if (this.reserveDue) {
			// Recreate the reserve file last, so that dead letters and compaction can
			// first use the disk space that its deletion has freed.
			this.reserveDue = false;
			more |= holdReserve();
		}
		// Fill the readers again, since a commit or a rewrite may have given them unread
		// records.
		this.busy = this.scheduler.fill() | more;
		return this.busy;
	}

	private void add(InboxAppender.PendingAppend append) {
		if (this.closed.isDone()) {
			this.appender.refuse(append);
			return;
		}
		if (append.isQos0()) {
			this.qos0Mark.set(true);
			// The appender drops a QoS 0 message at once if it does not fit.
			makeRoom(append::size);
		}
		this.appender.add(append, this.sorter);
	}

	private void makeRoom(LongSupplier incoming) {
		if (this.retention.isActive()) {
			attempt(TRIMMED, () -> this.retention.makeRoom(incoming.getAsLong()));
		}
	}

	/** Drops expired messages. The timer runs as long as any message is kept. */
	private boolean trim() {
		boolean more = attempt(AGED, this.retention::advance);
		if (!this.log.segments().isEmpty()) {
			setTimer();
		}
		return more;
	}

	private void checkRoomForQos0() {
		this.fullForQos0 = this.appender.isDropping();
		if (this.fullForQos0) {
			// Keep the timer running even without a backlog. The timer's checkpoint
			// measures the free disk space, and so shows when there is room again.
			setTimer();
		}
	}

	private void checkDirectory() {
		this.health.checkDirectory(!this.appender.isEmpty() || this.queues.hasBacklog());
	}

	private boolean commit() {
		// Checking that the directory still exists costs a system call, so only two kinds
		// of commit do it. The first commit after each run of the timer checks, because
		// the timer's own check does not run while the inbox is idle. A commit with dead
		// letters checks too, because they are about to be logged as kept.
		if (!this.directoryChecked || this.appender.hasDeadLetters()) {
			this.directoryChecked = true;
			checkDirectory();
		}
		boolean more = attempt(WRITTEN, this::writePending) && !this.appender.isEmpty();
		// Storing a dead letter settles its message. Write that settlement to the journal
		// now, since the route's thread may not flush it for a long time.
		this.journal.flushWithoutQueueing();
		this.blocked = !this.appender.isEmpty()
				&& (this.appender.isFull() || this.failed.contains(WRITTEN) || this.health.isGone());
		if (this.appender.isFull() && this.log.space().isLimitedByVolume()) {
			this.health.volumeFull();
		}
		else {
			this.health.full(this.appender.isFull());
		}
		setTimer();
		return more;
	}

	private boolean holdReserve() {
		return !this.health.isGone() && this.log.space().holdReserve(this.log.unfinishedBytes((queue) -> true));
	}

	private boolean writePending() throws IOException {
		if (!this.log.hasCheckpoint()) {
			checkpoint();
		}
		makeRoom(this.appender::nextBatchBytes);
		return this.appender.commit();
	}

	private void applySettlements() {
		for (InboxEntry entry = this.settled.poll(); entry != null; entry = this.settled.poll()) {
			this.scheduler.finish(entry);
		}
	}

	private void maintain() {
		checkDirectory();
		this.directoryChecked = false;
		this.failed.clear();
		this.readErrors.elapse(CHECKPOINT_INTERVAL);
		this.reserveDue = true;
		this.scheduler.retryFailed();
		this.appender.dropStale();
		if (this.appender.isFull() || this.log.space().isTight()) {
			// Seal the active segment, since only then can the space of its finished
			// records be reclaimed.
			this.log.seal();
		}
		this.replays.follow();
		attempt(MAINTAINED, this::checkpoint);
		scrub();
		this.sparse = SegmentRewriter.chooseSparse(this.log);
		// Clear the reported failures of work that is no longer needed, and so will not
		// be retried.
		if (this.appender.isEmpty()) {
			this.health.succeeded(WRITTEN);
		}
		if (this.sparse.isEmpty()) {
			this.health.succeeded(COMPACTED);
		}
		if (this.log.firstDamaged() == null) {
			this.health.succeeded(REPAIRED);
		}
		if (this.sweep == null) {
			this.scheduler.forgetFinishedQueues();
			// Do not call the listener before the first sort, since every backlog would
			// then seem to lack a reader.
			if (this.sorter != null) {
				this.changed.run();
			}
		}
		if (this.health.isTroubled() || !this.appender.isEmpty() || this.queues.hasBacklog()
				|| this.log.hasLargeActiveSegment()) {
			setTimer();
		}
	}

	/**
	 * Schedules or continues a round of scrubbing. It takes one segment after each
	 * checkpoint, so that new messages are stored in between.
	 */
	private void scrub() {
		if (this.scrubRound != null && this.scrubRound.hasNext()) {
			attempt(COMPACTED, this.scrubRound::advance);
			rewritten();
			setTimer();
		}
		else if (this.scrubTimer == null && !this.log.stale().unscrubbed().isEmpty()) {
			this.scrubTimer = this.loop.schedule(() -> run(() -> {
				this.scrubTimer = null;
				this.scrubDelay = Scrubbing.INTERVAL;
				this.scrubRound = new ScrubRound<>(this.log);
				setTimer();
			}), this.scrubDelay);
		}
	}

	private boolean checkpoint() throws IOException {
		if (this.health.isGone()) {
			throw new NoSuchFileException(this.log.path().toString());
		}
		// The checkpoint may delete a segment that was chosen for compaction.
		this.sparse = List.of();
		try {
			if (this.mayBeMarked) {
				DrainedMark.clear(this.log.path());
				this.mayBeMarked = false;
			}
			this.journal.around(() -> {
				applySettlements();
				this.log.checkpoint(false);
				if (!this.log.hasBothCheckpointFiles()) {
					this.log.markDirty();
					this.log.checkpoint(false);
				}
			});
		}
		finally {
			this.log.space().measure(this.log.bytes());
			this.retention.measure();
			// Before the size is judged, since the limit may have shrunk.
			makeRoom(() -> 0);
			this.health.measured(this.log.space().limit(), isMostlyDeadLetters());
			this.health.checkSize(this.log.bytes());
			this.health.checkRetention(this.retention.lackingSize(), this.log.space().limit());
		}
		this.health.checkDamage();
		return false;
	}

	/**
	 * Writes the new state to one of the two alternating checkpoint files, or to both.
	 * The timer writes what is left. If the first write fails on a full disk, the reserve
	 * file is deleted to make room for a second write.
	 */
	private void checkpointNow(int files) throws IOException {
		IOException failure = null;
		int stored = 0;
		for (int i = 0; i < 2 && stored < files; i++) {
			try {
				this.log.markDirty();
				checkpoint();
				stored++;
			}
			catch (IOException ex) {
				this.log.space().failed(ex);
				failure = ex;
			}
		}
		if (stored < 2) {
			this.log.markDirty();
		}
		setTimer();
		if (stored == 0) {
			throw Objects.requireNonNull(failure);
		}
	}

	private boolean isMostlyDeadLetters() {
		long letters = this.log.unfinishedBytes((queue) -> queue.key().kind() == QueueKey.Kind.DEAD_LETTER
				|| queue.key().kind() == QueueKey.Kind.GIVEN_UP);
		return letters > 0 && 2 * letters >= this.log.unfinishedBytes((queue) -> true);
	}

	private boolean discard() {
		if (this.resting || !this.operator.isDiscarding()) {
			return false;
		}
		setTimer();
		// Any segment may have discarded messages, or handled ones that are to be erased.
		this.log.stale().addAll();
		return attempt(CLEARED, this.operator::discard);
	}

	/**
	 * Pauses discards and sweeps if new messages are waiting. One commit can store only
	 * as many messages as the broker's window allows. If a slow segment rewrite followed
	 * every commit, messages would pile up at the broker until its queue overflows.
	 */
	private void yieldToIntake() {
		if (!this.tasks.isEmpty()) {
			this.resting = true;
			this.loop.schedule(() -> {
				this.resting = false;
				signal();
			}, REST);
		}
	}

	/** Does at most one rewrite of segments, for a repair, a sweep or a compaction. */
	private boolean rewrite() {
		Segment<InboxQueue> damaged = this.log.firstDamaged();
		QueueSweep sweep = (this.sweep == null || this.resting || this.operator.delays(this.sweep)) ? null : this.sweep;
		List<Segment<InboxQueue>> sparse = this.sparse;
		if (damaged == null && sweep == null && sparse.isEmpty()) {
			return false;
		}
		// Any rewrite may replace the segments chosen for compaction, so forget that
		// choice.
		this.sparse = List.of();
		setTimer();
		boolean rewritten = (damaged != null && attempt(REPAIRED, () -> rewrite(List.of(damaged))))
				|| (sweep != null && attempt(SORTED, () -> advance(sweep)))
				|| (!sparse.isEmpty() && attempt(COMPACTED, () -> rewrite(sparse)));
		if (sweep != null && this.failed.contains(SORTED)) {
			// A reader normally waits while the sweep may still give it older messages.
			// Messages that matched no filter may go to any reader, so they make all
			// readers wait. While the sweep fails, let the readers stop waiting for those
			// unmatched messages. The cause may be a full disk, and only running routes
			// can free space.
			this.scheduler.release(sweep.sorter,
					(queue) -> sweep.includes(queue) && queue.key().kind() != QueueKey.Kind.UNMATCHED);
		}
		this.scheduler.rewritten();
		return rewritten;
	}

	private boolean rewrite(List<Segment<InboxQueue>> segments) throws IOException {
		new SegmentRewriter<>(this.log, (record, value) -> record.owners()).run(segments);
		return true;
	}

	private boolean advance(QueueSweep sweep) throws IOException {
		if (!sweep.advance()) {
			this.sweep = null;
			this.scheduler.assignAll();
			this.scheduler.release(sweep.sorter, (queue) -> false);
			this.operator.swept(sweep.sorter);
			this.changed.run();
		}
		else if (this.operator.isMoving()) {
			yieldToIntake();
		}
		return true;
	}

	/**
	 * Runs one kind of work. If the work fails, the failure is reported, and that kind of
	 * work is skipped until the timer fires. The other kinds continue.
	 */
	private boolean attempt(String action, Work work) {
		// Write nothing once the directory is gone, since another process may use its
		// path by now.
		if (this.failed.contains(action) || this.health.isGone()) {
			return false;
		}
		try {
			boolean more = work.run();
			// Once a full disk has refused a write, a commit may succeed by storing
			// nothing. That must not clear the reported failure.
			if (!action.equals(WRITTEN) || !this.log.space().isExhausted()) {
				this.health.succeeded(action);
			}
			return more;
		}
		catch (IOException | RuntimeException | OutOfMemoryError ex) {
			if (ex instanceof IOException failure) {
				this.log.space().failed(failure);
			}
			this.failed.add(action);
			this.health.failed(action, ex);
			setTimer();
			return false;
		}
	}

	private final class OperatorHost implements BacklogOperator.Host {

		@Override
		public void run(Runnable command) {
			Inbox.this.run(command);
		}

		@Override
		public <T> CompletableFuture<T> call(BacklogOperator.Request<T> request) {
			return Inbox.this.call(request);
		}

		@Override
		public void applySettlements() {
			Inbox.this.applySettlements();
		}

		@Override
		public void checkpoint() throws IOException {
			checkpointNow(2);
		}

		@Override
		public void yieldToIntake() {
			Inbox.this.yieldToIntake();
		}

		@Override
		public void changed() {
			Inbox.this.log.markDirty();
			setTimer();
			Inbox.this.sweepDue = true;
			beginDueSweep();
		}

	}

	private interface Work {

		boolean run() throws IOException;

	}

}
