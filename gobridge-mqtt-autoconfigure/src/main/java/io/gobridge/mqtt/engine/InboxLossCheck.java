package io.gobridge.mqtt.engine;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

import io.gobridge.mqtt.inbox.ClosedInbox;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;

/**
 * Detects that an inbox has disappeared from disk while it may have held messages, and
 * reports the loss as damage to this session's inbox. For this purpose, each inbox has a
 * mark outside its own directory (see {@link InboxMarks}). The mark is set when the inbox
 * opens, and removed when the inbox is known to be empty.
 */
public final class InboxLossCheck {

	private static final Duration DRAIN_CHECK_INTERVAL = Duration.ofMillis(500);

	private final SessionBase base;

	private final Router router;

	private final String inboxName;

	private final StoreSettings stores;

	private final InboxMarks marks;

	/**
	 * Counts the starts of the session, so that a timer from an earlier start can tell
	 * that it is obsolete. Guarded by this.
	 */
	private int run;

	private boolean open;

	InboxLossCheck(SessionBase base, Router router) {
		this.base = base;
		this.router = router;
		this.inboxName = base.settings.origin().inbox();
		this.stores = base.settings.stores();
		this.marks = new InboxMarks(this.stores, base.store.embedded());
	}

	/** The sessions in the same directory whose inboxes may hold messages. */
	public Set<String> markedSessions() {
		return this.marks.sessions();
	}

	/**
	 * Reports the loss of this session's inbox, if the inbox has a mark but is missing on
	 * disk.
	 * @return whether the inbox has a mark
	 */
	public boolean checkOwn() {
		boolean marked = markedSessions().contains(this.inboxName);
		if (marked) {
			reportIfGone(this.stores.inbox(this.inboxName));
		}
		return marked;
	}

	/**
	 * Reports the loss of an inbox that has a mark, if the inbox is missing on disk. The
	 * report is stored in this session's own inbox, which must be closed.
	 * @return whether the given inbox is missing
	 * @throws io.gobridge.mqtt.store.StoreException if the report cannot be stored
	 */
	public boolean reportIfGone(Path inbox) {
		if (!Inbox.isGone(inbox)) {
			return false;
		}
		try (ClosedInbox own = this.base.settings.openInbox(this.stores.inbox(this.inboxName))) {
			own.reportLossOf(inbox);
		}
		return true;
	}

	/** Records whether the inbox of a session in the same directory holds messages. */
	public void mark(String session, boolean holdsMessages) {
		this.marks.update(session, holdsMessages).join();
	}

	/**
	 * Starts the router, which opens the inbox if one is needed. Checks for a lost inbox
	 * before that, and updates the mark afterwards.
	 */
	void start(Runnable routerStart) {
		boolean marked = checkOwn();
		routerStart.run();
		boolean opened = this.router.inbox() != null;
		// An open inbox may not exist on disk yet: a full disk can keep a new inbox from
		// writing its first checkpoint.
		boolean exists = opened && !Inbox.isGone(this.stores.inbox(this.inboxName));
		if (exists != marked) {
			mark(this.inboxName, exists);
		}
		synchronized (this) {
			this.open = opened;
			this.run++;
			if (opened && !this.router.isInboxEnabled()) {
				checkDrainedLater(this.run);
			}
		}
	}

	/**
	 * Polls an inbox that is disabled but still open, and removes its mark once it is
	 * empty. An operator may then delete the inbox, which must not be reported as a loss.
	 */
	private void checkDrainedLater(int run) {
		this.base.loop.schedule(() -> this.base.inboxWork.execute(() -> checkDrained(run)), DRAIN_CHECK_INTERVAL);
	}

	private synchronized void checkDrained(int run) {
		InboxSnapshot inbox = this.router.inbox();
		if (!this.open || run != this.run || inbox == null) {
			return;
		}
		if (inbox.routes().isEmpty() && inbox.unrouted() == 0) {
			this.marks.update(this.inboxName, false);
		}
		else {
			checkDrainedLater(run);
		}
	}

	/**
	 * Updates the mark after the inbox has closed. Does not wait for the update, since
	 * the embedded store finishes pending updates before it closes.
	 */
	synchronized void stopped() {
		Path inbox = this.stores.inbox(this.inboxName);
		if (this.open && !Inbox.isGone(inbox)) {
			this.marks.update(this.inboxName, Inbox.hasSegments(inbox));
		}
		this.open = false;
	}

}
