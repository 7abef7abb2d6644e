package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.inbox.queue.ProgressJournal;
import io.gobridge.mqtt.router.dispatch.CallRecorder;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;

/**
 * Records a route's handler calls in a journal in the database, so that another replica
 * knows after a crash which messages were running. A commit for each call would halve the
 * throughput, so the journal is written asynchronously. Calls wait only when the journal
 * lags or the lease has lapsed.
 * <p>
 * With asynchronous writes alone, a message that kills its process would leave no trace,
 * and would kill one replica after the other. So after a crash, the first
 * {@link #RECORDED_AFTER_CRASH} calls for the old backlog each wait until the database
 * has recorded them. If the fatal message comes later, the process crashes again. But
 * each new leader starts closer to that message, so some leader eventually records its
 * call.
 */
final class ReplicaRecorder extends JournalRecorder {

	private static final int RECORDED_AFTER_CRASH = 1000;

	/**
	 * How many more calls have to wait until the database has recorded them. This counts
	 * only calls for messages that were stored before a crash.
	 */
	private final AtomicInteger careful;

	private ReplicaRecorder(ProgressJournal journal, BooleanSupplier stopped) {
		super(journal, stopped);
		this.careful = new AtomicInteger(journal.followsCrash() ? RECORDED_AFTER_CRASH : 0);
	}

	/**
	 * Creates the recorder of a route: this class if the journal is in a database, and
	 * otherwise a plain {@link JournalRecorder}.
	 */
	static CallRecorder of(ProgressJournal journal, BooleanSupplier stopped) {
		return journal.isShared() ? new ReplicaRecorder(journal, stopped) : new JournalRecorder(journal, stopped);
	}

	@Override
	public void admit() {
		if (!this.journal.awaitRecent(this.stopped)) {
			throw cancelled();
		}
	}

	@Override
	public void called(List<RoutedDelivery> deliveries) {
		// Waits before the call is recorded, so that a crash during the wait is not
		// blamed on the message.
		admit();
		super.called(deliveries);
		if (mustBeRecorded(deliveries) && !this.journal.awaitStored(this.stopped)) {
			returned(deliveries);
			throw cancelled();
		}
	}

	private boolean mustBeRecorded(List<RoutedDelivery> deliveries) {
		return (this.careful.get() > 0 && anyPrecedesCrash(deliveries) && this.careful.getAndDecrement() > 0)
				|| (deliveries.size() == 1 && deliveries.get(0).settlement() instanceof InboxReceipt receipt
						&& this.journal.isSuspect(receipt.entry));
	}

	private boolean anyPrecedesCrash(List<RoutedDelivery> deliveries) {
		for (RoutedDelivery delivery : deliveries) {
			if (delivery.settlement() instanceof InboxReceipt receipt && this.journal.precedesCrash(receipt.entry)) {
				return true;
			}
		}
		return false;
	}

	private static CancellationException cancelled() {
		return new CancellationException("The session stopped before the handler was called");
	}

	/**
	 * Delays failure handling while the lease has lapsed. A new leader may be handling
	 * the same message by now, and that conflict may have caused the failure.
	 */
	@Override
	public void threw() {
		super.threw();
		this.journal.awaitRecent(this.stopped);
	}

}
