package io.gobridge.mqtt.router.failure;

import java.time.Instant;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.router.settlement.ParkedMessages;
import io.gobridge.mqtt.router.support.FailureCause;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import org.jspecify.annotations.Nullable;

/**
 * The gate of an order key. Its messages are parked in the inbox, so the lane continues
 * with other keys. An opened gate stays until its oldest message has an outcome, and a
 * new one replaces it if that fails again. The lock of the {@link RouteScheduler} guards
 * it.
 */
final class KeyGate {

	final ParkedMessages messages;

	final Cause cause;

	/** See {@link KeyProbeOrder#branches}. */
	final int[] branches;

	/** How many failures of its message in a row were put down to an outage. */
	int outageFailures;

	/** Set for an inferred outage. */
	final @Nullable FailureCause failureCause;

	/** Whether its key has met a failure that a dependency may have caused. */
	final boolean isEvidence;

	private final @Nullable String exception;

	private final int attempts;

	/** Whether a probe makes no sense for now. */
	BooleanSupplier postponed = () -> false;

	/** When the first of the key's gates in a row was closed. */
	Instant since = Instant.EPOCH;

	/** When this one was closed, in the nanoseconds of the session's clock. */
	long begun;

	/** How long the call took that met an outage, in nanoseconds. */
	long callLength;

	boolean opened;

	KeyGate(ParkedMessages messages, Object group, Cause cause, FailureHistory oldest, @Nullable String exception) {
		this.messages = messages;
		this.cause = cause;
		this.branches = KeyProbeOrder.branches(group, messages.key());
		this.outageFailures = oldest.outageFailures;
		this.attempts = oldest.attempts;
		this.failureCause = (cause == Cause.INFERRED_OUTAGE) ? oldest.cause : null;
		this.isEvidence = cause != Cause.UNTRIED && !oldest.ownFault;
		this.exception = exception;
	}

	String owner() {
		return this.messages.key();
	}

	/** Whether a probe or a success opens it, and not a delay. */
	boolean isForOutage() {
		return this.cause != Cause.RETRY && this.cause != Cause.THROTTLED;
	}

	HeldKey describe() {
		return new HeldKey(owner(), this.cause, this.exception, this.attempts, this.messages.waiting(), this.since);
	}

}
