package io.gobridge.mqtt.reconcile;

import org.jspecify.annotations.Nullable;

/**
 * The state of a filter at the broker. A filter that this process has subscribed goes
 * {@code REMOVING -> REMOVED -> ABSENT}. One that an older installation has subscribed
 * takes the long way {@code INHERITED -> DRAINING -> DRAINED -> EVICTING -> UNPROVEN ->
 * VERIFYING -> CLEARED}, since it is unknown what is still in flight for it.
 */
enum BrokerState {

	/** It does not have it. */
	ABSENT,

	/** It may have it; nothing was asked on this connection. */
	UNKNOWN,

	/** A SUBSCRIBE for a new filter is unanswered. */
	ASKED,

	/** A SUBSCRIBE for a filter that may have existed before is unanswered. */
	ASKED_AGAIN,

	/** It has it. */
	GRANTED,

	/** It has it, and a request for a higher QoS is unanswered. */
	PROBING,

	/** An UNSUBSCRIBE is unanswered. */
	REMOVING,

	/** It was removed a moment ago, and the broker may still be completing deliveries. */
	REMOVED,

	/** An older installation has subscribed it. */
	INHERITED,

	/** As before; its messages become dead letters until no more come. */
	DRAINING,

	/** As before; no message has come for a while. */
	DRAINED,

	/** An UNSUBSCRIBE for a filter of an older installation is unanswered. */
	EVICTING,

	/** The broker says that it has removed it, which proves nothing. */
	UNPROVEN,

	/**
	 * It is unsubscribed once more: the answer comes after everything that the broker had
	 * sent.
	 */
	VERIFYING,

	/**
	 * It is unsubscribed and nothing of it came for a window, but its messages may still
	 * wait behind other traffic. It stays in the ledger until that pauses.
	 */
	WATCHED,

	/** The broker is proven to have nothing left of it, or cannot be asked. */
	CLEARED;

	/**
	 * The state after an event, or {@code null} if the event must not happen in this
	 * state.
	 */
	@Nullable BrokerState after(FilterEvent event) {
		return switch (event) {
			case WANT -> (this == DRAINING || this == DRAINED) ? INHERITED : this;
			// Requests on the previous connection may or may not have taken effect.
			case RESUME -> switch (this) {
				case UNKNOWN, ASKED, ASKED_AGAIN, GRANTED, PROBING, REMOVING -> UNKNOWN;
				case INHERITED, DRAINING, DRAINED, EVICTING -> INHERITED;
				case UNPROVEN, VERIFYING -> UNPROVEN;
				case ABSENT, REMOVED, WATCHED, CLEARED -> this;
			};
			case BEGIN -> ABSENT;
			case SUBSCRIBE -> switch (this) {
				case ABSENT, REMOVED, UNPROVEN, WATCHED, CLEARED -> ASKED;
				case UNKNOWN, GRANTED, INHERITED -> ASKED_AGAIN;
				default -> null;
			};
			case PROBE -> (this == GRANTED) ? PROBING : null;
			case EXCLUDE -> (isInFlight() || this == DRAINING) ? null : this;
			case GRANT -> (this == ASKED || this == ASKED_AGAIN || this == PROBING) ? GRANTED : null;
			case REFUSE -> switch (this) {
				case ASKED -> ABSENT;
				case ASKED_AGAIN -> UNKNOWN;
				case PROBING -> GRANTED;
				default -> null;
			};
			case DRAIN -> (this == INHERITED || this == DRAINING) ? DRAINING : null;
			case PASS -> switch (this) {
				case REMOVED -> ABSENT;
				case DRAINING -> DRAINED;
				case VERIFYING -> WATCHED;
				case WATCHED -> UNPROVEN;
				default -> null;
			};
			case UNSUBSCRIBE -> switch (this) {
				case UNKNOWN, GRANTED -> REMOVING;
				case INHERITED, DRAINED -> EVICTING;
				case UNPROVEN -> VERIFYING;
				default -> null;
			};
			case GONE -> switch (this) {
				case REMOVING -> REMOVED;
				case EVICTING -> UNPROVEN;
				case VERIFYING -> CLEARED;
				default -> null;
			};
			case STAY -> switch (this) {
				case REMOVING -> UNKNOWN;
				case EVICTING -> INHERITED;
				case VERIFYING -> UNPROVEN;
				case WATCHED -> WATCHED;
				default -> null;
			};
			case SILENCE -> switch (this) {
				case PROBING -> GRANTED;
				case ASKED, ASKED_AGAIN, REMOVING, EVICTING, VERIFYING -> after(FilterEvent.RESUME);
				default -> null;
			};
			case ABANDON -> (this == UNKNOWN || this == INHERITED) ? CLEARED : null;
			case FOUND -> isGone() ? INHERITED : this;
			// The ledger only forgets filters that the broker does not have.
			case FORGET -> isGone() ? this : null;
			case DROP, RECORD, WRITTEN, NOT_WRITTEN, MISSED -> this;
		};
	}

	/**
	 * Whether a packet was sent and not answered.
	 */
	boolean isInFlight() {
		return switch (this) {
			case ASKED, ASKED_AGAIN, PROBING, REMOVING, EVICTING, VERIFYING -> true;
			default -> false;
		};
	}

	/**
	 * Whether a SUBSCRIBE was sent that was neither refused nor followed by an
	 * UNSUBSCRIBE.
	 */
	boolean isAsked() {
		return this == ASKED || this == ASKED_AGAIN || isGranted();
	}

	/** Whether it waits for an answer, or for time to pass. */
	boolean isWaited() {
		return this == REMOVED || this == DRAINING || this == UNPROVEN || this == VERIFYING || this == WATCHED;
	}

	boolean isGranted() {
		return this == GRANTED || this == PROBING;
	}

	/** Whether there is nothing to remove. */
	boolean isGone() {
		return this == ABSENT || this == CLEARED;
	}

	/** Whether the broker has it or may have it. */
	boolean isLeft() {
		return !isGone() && this != REMOVED && this != WATCHED;
	}

	/**
	 * Whether an older installation has subscribed it, and it is not proven to be gone.
	 */
	boolean isInherited() {
		return switch (this) {
			case INHERITED, DRAINING, DRAINED, EVICTING, UNPROVEN, VERIFYING, WATCHED -> true;
			case ABSENT, UNKNOWN, ASKED, ASKED_AGAIN, GRANTED, PROBING, REMOVING, REMOVED, CLEARED -> false;
		};
	}

}
