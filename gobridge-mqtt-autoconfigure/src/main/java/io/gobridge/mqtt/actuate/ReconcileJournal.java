package io.gobridge.mqtt.actuate;

import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

import io.gobridge.mqtt.runtime.SessionSet;
import io.gobridge.mqtt.session.Reconciler;
import io.gobridge.mqtt.session.event.MqttReconciledEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationListener;

/**
 * Remembers the last reconciliation of each session.
 */
public final class ReconcileJournal implements ApplicationListener<MqttReconciledEvent> {

	private final Map<String, Entry> entries = new ConcurrentHashMap<>();

	private volatile Predicate<String> exists = (session) -> true;

	/** Forgets each session that leaves, and ignores its late events. */
	public void follow(SessionSet<MqttSessionParts> sessions) {
		this.exists = (session) -> sessions.find(session) != null;
		sessions.watch((entered) -> {
		}, (left) -> this.entries.remove(left.name()));
	}

	@Override
	public void onApplicationEvent(MqttReconciledEvent event) {
		Entry entry = new Entry(Instant.ofEpochMilli(event.getTimestamp()), event.outcome());
		this.entries.compute(event.session(), (session, last) -> this.exists.test(session) ? entry : null);
	}

	@Nullable Entry last(String session) {
		return this.entries.get(session);
	}

	/**
	 * One reconciliation.
	 *
	 * @param at when it ended
	 * @param outcome how it ended
	 */
	record Entry(Instant at, Reconciler.Outcome outcome) {

		String label() {
			return (this.outcome == Reconciler.Outcome.CONVERGED) ? "SUCCESS" : this.outcome.name();
		}

	}

}
