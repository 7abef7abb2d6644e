package io.gobridge.mqtt.inbox.queue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.gobridge.mqtt.inbox.log.InboxLog;
import io.gobridge.mqtt.inbox.log.InboxRecord;

/**
 * Lists and counts backlogs. Any thread may make a request, and may cancel its future.
 * The thread of the inbox serves the requests round-robin, and takes one small step
 * between two writes of new messages.
 */
public final class BacklogScanner {

	/** The size limit of a page. The message that reaches the limit is still included. */
	private static final int PAGE_BYTES = 1 << 20;

	private final InboxLog<InboxQueue> log;

	private final QueueTable queues;

	private final String session;

	private final Runnable signal;

	private final Queue<Scan<?>> scans = new ConcurrentLinkedQueue<>();

	private volatile boolean closed;

	/**
	 * Creates a scanner.
	 * @param signal makes the thread of the inbox call {@link #advance()}
	 */
	public BacklogScanner(InboxLog<InboxQueue> log, QueueTable queues, String session, Runnable signal) {
		this.log = log;
		this.queues = queues;
		this.session = session;
		this.signal = signal;
	}

	/**
	 * Reads the next page of messages. Once the future has completed, the same cursor can
	 * be used for the following page.
	 */
	public CompletableFuture<BacklogPage> page(BacklogCursor cursor, int limit) {
		return submit(new PageScan(cursor, limit));
	}

	/** Counts the selected messages from the cursor's position to its end. */
	public CompletableFuture<BacklogCount> count(BacklogCursor cursor) {
		return submit(new CountScan(cursor));
	}

	/** Lets a plan choose its messages, and counts them. */
	public CompletableFuture<BacklogCount> choose(ReplayPlan plan) {
		return submit(new Scan<>(plan.cursor) {

			@Override
			BacklogCursor.Step step() throws IOException {
				BacklogCursor.Step step = plan.match().advance(BacklogScanner.this.log, BacklogScanner.this.queues);
				return (step == BacklogCursor.Step.ENDED) ? super.step() : step;
			}

			@Override
			public boolean visit(InboxRecord<InboxQueue> record, List<InboxQueue> owners, boolean selected)
					throws IOException {
				plan.visit(record);
				return true;
			}

			@Override
			BacklogCount finish(boolean stopped) {
				return plan.count();
			}

		});
	}

	private <T> CompletableFuture<T> submit(Scan<T> scan) {
		this.scans.add(scan);
		if (this.closed) {
			close();
		}
		else {
			this.signal.run();
		}
		return scan.result;
	}

	/**
	 * Takes a step of one request, and returns whether more can be done without waiting.
	 */
	public boolean advance() {
		if (this.scans.isEmpty()) {
			return false;
		}
		for (int untried = this.scans.size(); untried > 0; untried--) {
			Scan<?> scan = this.scans.poll();
			if (scan != null && !scan.result.isDone()) {
				boolean advanced = scan.advance();
				if (!scan.result.isDone()) {
					this.scans.add(scan);
				}
				if (advanced) {
					return true;
				}
			}
		}
		return false;
	}

	/** Fails the unfinished requests, and all later requests. */
	public void close() {
		this.closed = true;
		for (Scan<?> scan = this.scans.poll(); scan != null; scan = this.scans.poll()) {
			scan.result.completeExceptionally(new IllegalStateException("The session is stopped. Start it first"));
		}
	}

	private abstract class Scan<T> implements BacklogCursor.Visitor {

		final BacklogCursor cursor;

		final CompletableFuture<T> result = new CompletableFuture<>();

		Scan(BacklogCursor cursor) {
			this.cursor = cursor;
		}

		/**
		 * Takes one step. Returns {@code false} if the scan has to wait for the repair of
		 * a damaged segment.
		 */
		boolean advance() {
			try {
				BacklogCursor.Step step = step();
				if (step == BacklogCursor.Step.STOPPED || step == BacklogCursor.Step.ENDED) {
					this.result.complete(finish(step == BacklogCursor.Step.STOPPED));
				}
				return step != BacklogCursor.Step.AWAITS_REPAIR;
			}
			catch (IOException ex) {
				this.result.completeExceptionally(BacklogScanner.this.log.explain("read", ex));
			}
			catch (RuntimeException | OutOfMemoryError ex) {
				this.result.completeExceptionally(ex);
			}
			return true;
		}

		BacklogCursor.Step step() throws IOException {
			return this.cursor.advance(BacklogScanner.this.log, BacklogScanner.this.queues, this);
		}

		abstract T finish(boolean stopped);

	}

	private final class PageScan extends Scan<BacklogPage> {

		private final List<BacklogPage.Message> messages = new ArrayList<>();

		private final int limit;

		private long bytes;

		PageScan(BacklogCursor cursor, int limit) {
			super(cursor);
			this.limit = limit;
		}

		@Override
		public boolean visit(InboxRecord<InboxQueue> record, List<InboxQueue> owners, boolean selected)
				throws IOException {
			if (!selected) {
				return true;
			}
			if (this.messages.size() == this.limit || this.bytes >= PAGE_BYTES) {
				return false;
			}
			this.messages.add(new BacklogPage.Message(record.sequence(), MessageCodec.decode(this.cursor.value(record),
					BacklogScanner.this.session, record.receivedAt(), false)));
			this.bytes += record.size();
			return true;
		}

		@Override
		BacklogPage finish(boolean stopped) {
			return new BacklogPage(this.messages, stopped);
		}

	}

	private final class CountScan extends Scan<BacklogCount> {

		private long messages;

		private long handled;

		CountScan(BacklogCursor cursor) {
			super(cursor);
			if (cursor.selection().erases()) {
				cursor.includeKept(BacklogScanner.this.queues);
			}
		}

		@Override
		boolean advance() {
			// Limit the selection to the queues that exist now. An operator may confirm
			// this count to start a discard. Messages that are moved to this route in the
			// meantime go to new queues, so that discard cannot delete them.
			this.cursor.endWithQueue(BacklogScanner.this.queues::sealQueues);
			return super.advance();
		}

		@Override
		public boolean visit(InboxRecord<InboxQueue> record, List<InboxQueue> owners, boolean selected) {
			if (selected && !owners.isEmpty()) {
				this.messages++;
			}
			else if (selected && BacklogScanner.this.queues.kept().isHandled(record)) {
				this.handled++;
			}
			return true;
		}

		@Override
		BacklogCount finish(boolean stopped) {
			return new BacklogCount(this.messages + this.handled, this.cursor.selection(), this.handled, false);
		}

	}

}
