package io.gobridge.mqtt.runtime;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The rule for the texts of exceptions in health and endpoints: a text is masked, unless
 * the engine wrote it and quoted no value. Values are the payload, correlation data and
 * the values of user properties; topic and content type are shown anyway.
 * <p>
 * The code that writes such a text marks the exception. Neither class nor wording could
 * tell, since an application may throw the engine's public exceptions with any text, and
 * for the same reason the mark is not a part of them. Safe for any thread.
 */
public final class ValueFreeText {

	private static final Mutex lock = new Mutex();

	/** The engine's exceptions are equal only to themselves. */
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
	 * Takes the mark back from an exception that a handler has thrown. It may name a
	 * topic that the handler has made of a payload.
	 */
	public static void unmark(Throwable exception) {
		lock.run(() -> marked.remove(exception));
	}

	/** Whether everybody may see the message of an exception. */
	public static boolean isMarked(Throwable exception) {
		return lock.get(() -> marked.contains(exception));
	}

}
