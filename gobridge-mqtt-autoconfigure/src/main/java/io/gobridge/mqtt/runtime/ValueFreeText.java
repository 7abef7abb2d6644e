package io.gobridge.mqtt.runtime;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Decides which exception messages the health indicator and the endpoints may show to
 * everybody. An exception message is masked, unless the engine wrote it and it quotes no
 * value. A value here means an MQTT message's payload, correlation data or user property
 * values. Topic and content type do not count, since they are shown anyway.
 * <p>
 * The code that writes a message without values calls {@link #mark} for its exception.
 * The exception's class, text or fields cannot be trusted, since an application may throw
 * the engine's public exceptions with any text. Safe for any thread.
 */
public final class ValueFreeText {

	private static final Mutex lock = new Mutex();

	/**
	 * The marked exceptions, held weakly. The engine's exceptions do not override
	 * {@code equals}, so they are compared by identity.
	 */
	private static final Set<Throwable> marked = Collections.newSetFromMap(new WeakHashMap<>());

	private ValueFreeText() {
	}

	/**
	 * Declares that the engine wrote the whole message of an exception, without a value.
	 * @return the same exception
	 */
	public static <T extends Throwable> T mark(T exception) {
		lock.run(() -> marked.add(exception));
		return exception;
	}

	/**
	 * Removes the mark from an exception that a handler has thrown. Its message may name
	 * a topic that the handler has built from a payload.
	 */
	public static void unmark(Throwable exception) {
		lock.run(() -> marked.remove(exception));
	}

	/** Whether everybody may see the message of an exception. */
	public static boolean isMarked(Throwable exception) {
		return lock.get(() -> marked.contains(exception));
	}

}
