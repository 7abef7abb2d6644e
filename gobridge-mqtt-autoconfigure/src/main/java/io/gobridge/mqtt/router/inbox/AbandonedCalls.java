package io.gobridge.mqtt.router.inbox;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.Degradation.Reason;
import io.gobridge.mqtt.session.Degradations;

/**
 * The calls of one session that still run although their messages were skipped. They
 * outlast a stop of the session. Safe for any thread.
 */
public final class AbandonedCalls {

	/** Of all sessions, since a redrive may name the route of another. */
	private static final Set<String> DEAD_LETTERS = ConcurrentHashMap.newKeySet();

	private final Degradations degradations;

	private final Mutex lock = new Mutex();

	/** The route of each call, by the id of its dead letter, oldest first. */
	private final Map<String, String> routes = new LinkedHashMap<>();

	AbandonedCalls(Degradations degradations) {
		this.degradations = degradations;
	}

	/**
	 * Refuses to redrive a dead letter while a handler still works on its message.
	 * @throws RedriveException if one does
	 */
	public static void checkRedrive(String deadLetter) {
		if (DEAD_LETTERS.contains(deadLetter)) {
			throw new RedriveException(RedriveException.Reason.STILL_RUNNING,
					"It was skipped, and the call of the handler that had it is still running, so both might take "
							+ "effect. Redrive it when that call has ended, or after a restart. "
							+ Runbook.STUCK_HANDLER);
		}
	}

	/** Keeps a dead letter from being redriven until a call has ended. */
	void add(String route, String deadLetter, AbandonableCall call) {
		DEAD_LETTERS.add(deadLetter);
		this.lock.run(() -> this.routes.put(deadLetter, route));
		call.whenEnded(() -> {
			DEAD_LETTERS.remove(deadLetter);
			this.lock.run(() -> this.routes.remove(deadLetter));
			report(route);
		});
	}

	/** Degrades the session if a route has such calls, and otherwise ends that. */
	void report(String route) {
		this.lock.run(() -> {
			List<String> letters = this.routes.entrySet()
				.stream()
				.filter((call) -> call.getValue().equals(route))
				.map(Map.Entry::getKey)
				.toList();
			if (letters.isEmpty()) {
				this.degradations.end(Reason.ABANDONED_CALL, route);
				return;
			}
			String others = (letters.size() > 1) ? " and " + (letters.size() - 1) + " more" : "";
			this.degradations.begin(Reason.ABANDONED_CALL, route,
					"the handler of route '" + route + "' still works on a message that was skipped (dead letter "
							+ letters.get(0) + others + ")",
					"The route continues, but the dead letter cannot be redriven before the call ends. A thread dump "
							+ "shows what it waits for: restore that, or restart the application. "
							+ Runbook.STUCK_HANDLER);
		});
	}

}
