package io.gobridge.mqtt.reconcile;

import java.util.function.Consumer;

import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;

/**
 * The connections of reconciling to the rest of the session.
 *
 * @param settings how to ask the broker
 * @param loop the thread of the session
 * @param clock the time
 * @param coverage receives every change of what is covered, on the session's thread or on
 * the one that sets the first plan
 * @param history the ledger of the session, or {@code null} if the session ends with its
 * connection
 * @param displaced the messages of filters being removed
 * @param listener the session
 */
public record ReconcilePorts(ReconcileSettings settings, SessionLoop loop, SessionClock clock,
		Consumer<Coverage> coverage, @Nullable RecordedHistory history, DisplacedMessages displaced,
		ReconcileListener listener) {

	String session() {
		return this.settings.session();
	}

	/**
	 * The end of a window in which messages may still arrive.
	 */
	long windowAfter(long begin) {
		return begin + this.settings.unmatchedGrace().toNanos();
	}

}
