package io.gobridge.mqtt.router.inbox;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.deadletter.RedriveException;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.AbandonableCall.Ending;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.ProblemKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Tracks the abandoned calls of one session. Such a handler call still runs, although an
 * operator has skipped its message and so made it a dead letter. A call may continue
 * after the session has stopped. Safe for any thread.
 */
public final class AbandonedCalls {

	private static final Logger logger = LoggerFactory.getLogger(AbandonedCalls.class);

	/**
	 * The number of running calls, by dead letter id. Shared by all sessions, since a
	 * redrive may go to a route of another session.
	 */
	private static final Map<String, Integer> DEAD_LETTERS = new ConcurrentHashMap<>();

	private final String session;

	private final Degradations degradations;

	private final Mutex lock = new Mutex();

	/** The abandoned calls that still run, oldest first. */
	private final Set<Call> calls = new LinkedHashSet<>();

	AbandonedCalls(String session, Degradations degradations) {
		this.session = session;
		// The report must not end when the session stops, since a call may outlive that
		// stop.
		this.degradations = degradations.ofProcess();
	}

	/**
	 * Refuses to redrive a dead letter while a handler still works on its message.
	 * @throws RedriveException if such a call is running
	 */
	public static void checkRedrive(String deadLetter) {
		if (DEAD_LETTERS.containsKey(deadLetter)) {
			throw new RedriveException(RedriveException.Reason.STILL_RUNNING,
					"It was skipped, and the call of the handler that had it is still running, so both might take "
							+ "effect. When that call has ended, check what it did before you redrive. "
							+ Runbook.STUCK_HANDLER);
		}
	}

	/**
	 * Keeps a dead letter from being redriven until a call has ended.
	 * @param lateEnd receives a text that says how the call has ended, unless the ending
	 * is {@link Ending#CUT_SHORT}
	 */
	void add(String route, String deadLetter, AbandonableCall call, Consumer<String> lateEnd) {
		Call entry = new Call(route, deadLetter, call);
		DEAD_LETTERS.merge(deadLetter, 1, Integer::sum);
		this.lock.run(() -> this.calls.add(entry));
		call.end().thenAccept((ending) -> {
			String text = describe(ending);
			logger.atLevel((ending == Ending.CUT_SHORT) ? Level.INFO : Level.WARN)
				.log("Session '{}', route '{}', dead letter {}: {}", this.session, route, deadLetter, text);
			if (ending != Ending.CUT_SHORT) {
				lateEnd.accept(text);
			}
			DEAD_LETTERS.computeIfPresent(deadLetter, (same, count) -> (count > 1) ? count - 1 : null);
			this.lock.run(() -> this.calls.remove(entry));
			report(route);
		});
	}

	private static String describe(Ending ending) {
		return "The abandoned call of the handler " + switch (ending) {
			case RETURNED -> "has returned normally, so a redrive may repeat its effects. Check them first";
			case FAILED -> "has failed. Check whether it has left effects that a redrive would repeat";
			case ROLLED_BACK -> "has ended, and its transaction was rolled back";
			case CUT_SHORT -> "was cut short";
		};
	}

	/**
	 * Reports the session as degraded if the route has abandoned calls, and otherwise
	 * ends that report.
	 */
	void report(String route) {
		this.lock.run(() -> {
			List<String> letters = this.calls.stream()
				.filter((call) -> call.route().equals(route))
				.map(Call::deadLetter)
				.toList();
			if (letters.isEmpty()) {
				this.degradations.end(ProblemKind.ABANDONED_CALL, route);
				return;
			}
			String others = (letters.size() > 1) ? " and " + (letters.size() - 1) + " more" : "";
			this.degradations.begin(ProblemKind.ABANDONED_CALL, route,
					"the handler of route '" + route + "' still works on a message that was skipped (dead letter "
							+ letters.get(0) + others + ")",
					"The route continues, but the dead letter cannot be redriven before the call ends. A thread dump "
							+ "shows what it waits for: restore that, or restart the application. "
							+ "The call may still take effect, so check what it did before you redrive.");
		});
	}

	private record Call(String route, String deadLetter, AbandonableCall call) {
	}

}
