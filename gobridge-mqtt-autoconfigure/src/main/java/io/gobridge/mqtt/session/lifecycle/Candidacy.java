package io.gobridge.mqtt.session.lifecycle;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.session.ProblemKind;
import org.jspecify.annotations.Nullable;

/**
 * Lets a session connect when it may: at once, or after standing by for the takeover of
 * its store directory or inbox.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class Candidacy {

	private final SessionHandle handle;

	private final ConnectionCycle cycle;

	private final SessionStatus status;

	Candidacy(SessionHandle handle, ConnectionCycle cycle, SessionStatus status) {
		this.handle = handle;
		this.cycle = cycle;
		this.status = status;
	}

	void start(boolean standsBy) {
		if (!standsBy) {
			stand();
			return;
		}
		stayDisconnected();
		this.status.awaitingTakeover();
	}

	/** The stores are open, or could not be opened. A stop comes only after this. */
	void takenOver(@Nullable Throwable failure) {
		if (failure == null) {
			stand();
			return;
		}
		String problem = (failure.getMessage() != null) ? failure.getMessage() : failure.toString();
		this.status.failed(problem);
		this.handle.degradations()
			.begin(ProblemKind.TAKEOVER_FAILED, "", this.handle.leadership().takeoverSubject() + " was not taken over",
					problem);
	}

	private void stayDisconnected() {
		this.cycle.stopDialling(() -> {
		}, true);
		// There is one only if the previous stop was abandoned halfway.
		this.cycle.cut();
	}

	private void stand() {
		this.cycle.start(!this.handle.leadership().handsOver());
	}

}
