package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.ProgressJournal;
import io.gobridge.mqtt.router.dispatch.CallRecorder;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;

/**
 * Records the handler calls of a route in the journal of the inbox. After a crash, the
 * messages that were in a handler are suspects, and run one at a time.
 */
class JournalRecorder implements CallRecorder {

	/**
	 * A suspect is given up after this many crashes are counted against it. One crash is
	 * not enough: somebody may have killed the process, or a message that is not a
	 * suspect may have caused the crash.
	 */
	private static final int MAX_CRASHES = 2;

	final ProgressJournal journal;

	final BooleanSupplier stopped;

	JournalRecorder(ProgressJournal journal, BooleanSupplier stopped) {
		this.journal = journal;
		this.stopped = stopped;
	}

	@Override
	public boolean isSuspect(RoutedDelivery delivery) {
		// Suspects are kept out of batches. A message that failure handling has made wait
		// counts as a suspect here, so that it stays out of batches too. Unlike a real
		// suspect, it may run at the same time as other suspects.
		return delivery.settlement() instanceof InboxReceipt receipt
				&& (receipt.progress.heldWith() != null || this.journal.isSuspect(receipt.entry));
	}

	@Override
	public boolean waitsForSuspects(RoutedDelivery delivery) {
		return delivery.settlement() instanceof InboxReceipt receipt && this.journal.isSuspect(receipt.entry)
				&& delivery.runningProbe() == 0;
	}

	@Override
	public boolean crashesProcess(RoutedDelivery delivery) {
		return delivery.settlement() instanceof InboxReceipt receipt
				&& this.journal.crashes(receipt.entry) >= MAX_CRASHES;
	}

	@Override
	public void called(List<RoutedDelivery> deliveries) {
		boolean stored = false;
		for (RoutedDelivery delivery : deliveries) {
			if (delivery.settlement() instanceof InboxReceipt receipt) {
				stored = true;
				// Do not record a probe. During an outage, a probe may hang until
				// somebody kills the process, and the message must not become a suspect
				// for that reason.
				if (delivery.runningProbe() == 0) {
					called(receipt);
				}
			}
		}
		if (stored) {
			this.journal.flush();
		}
	}

	private void called(InboxReceipt receipt) {
		boolean suspect = this.journal.isSuspect(receipt.entry);
		if (suspect) {
			// Flush first, so that the journal shows the end of the previous handler
			// call. The wait for other suspects may be long.
			this.journal.flush();
			SuspectSlot.OF_PROCESS.take(receipt, () -> lostSlot(receipt.entry),
					() -> this.stopped.getAsBoolean() || receipt.state == InboxReceipt.State.WITHDRAWN);
		}
		receipt.runsAlone = suspect;
		this.journal.called(receipt.entry, suspect);
	}

	private void lostSlot(InboxEntry entry) {
		this.journal.called(entry, false);
		this.journal.flush();
	}

	@Override
	public void returned(List<RoutedDelivery> deliveries) {
		for (RoutedDelivery delivery : deliveries) {
			if (delivery.settlement() instanceof InboxReceipt receipt && delivery.runningProbe() == 0) {
				returned(receipt);
			}
		}
	}

	private void returned(InboxReceipt receipt) {
		if (receipt.runsAlone) {
			SuspectSlot.OF_PROCESS.giveBack(receipt, () -> {
				this.journal.returned(receipt.entry);
				this.journal.flush();
			});
		}
		else {
			this.journal.returned(receipt.entry);
		}
	}

	@Override
	public void flush() {
		this.journal.flush();
	}

}
