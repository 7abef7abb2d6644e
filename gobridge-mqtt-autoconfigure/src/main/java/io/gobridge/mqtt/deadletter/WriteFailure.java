package io.gobridge.mqtt.deadletter;

import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreException.Kind;
import org.jspecify.annotations.Nullable;

/**
 * How to treat a failed {@link DeadLetterStore#write}.
 *
 * @param permanent whether the store will never accept the record as it is
 * @param tooLarge whether it may accept a smaller one
 * @param problem what is wrong
 * @param remedy what to do about it, in full sentences
 * @param cause the failure
 */
public record WriteFailure(boolean permanent, boolean tooLarge, String problem, String remedy, Throwable cause) {

	/**
	 * Classifies a failure. Exceptions from a store of the application are taken to be
	 * transient.
	 * @param thrown what the write failed with
	 * @return what it means
	 */
	public static WriteFailure of(Throwable thrown) {
		Throwable cause = Futures.unwrap(thrown);
		if (!(cause instanceof StoreException known)) {
			return new WriteFailure(false, false, cause.toString(), "See what the store says.", cause);
		}
		boolean tooLarge = known.getKind() == Kind.TOO_LARGE;
		return new WriteFailure(tooLarge || known.getKind() == Kind.REFUSED, tooLarge, known.getProblem(),
				known.getRemedy(), known);
	}

	/**
	 * Whether the store has named the problem itself.
	 * @return {@code false} if the problem is the text of some other exception
	 */
	public boolean isClassified() {
		return this.cause instanceof StoreException;
	}

	/**
	 * Whether the store has reached its limit, or its disk is full.
	 * @return {@code false} for a full database, which only its own exception tells
	 */
	public boolean isFull() {
		return this.cause instanceof StoreException known && known.getKind() == Kind.FULL;
	}

	/**
	 * What to write in place of a record that has failed so. The causes go first, so that
	 * they never cost a part of the message.
	 * @return {@code null} if a smaller record would not help, or there is none
	 */
	public @Nullable DeadLetter shortened(DeadLetter form) {
		if (!tooLarge()) {
			return null;
		}
		return form.causes().isEmpty() ? form.smaller() : new DeadLetter(form.metadata(), form.delivery());
	}

}
