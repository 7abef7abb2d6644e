package io.gobridge.mqtt.router.failure;

import java.time.Instant;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.router.settlement.KeyHold;
import io.gobridge.mqtt.router.support.HeldKey;
import io.gobridge.mqtt.router.support.HeldKey.Cause;
import org.jspecify.annotations.Nullable;

/**
 * One wait of a held key, until the outcome of the attempt that follows it. The lock of
 * its {@link HeldKeyRegistry} guards it.
 */
final class KeyWait {

	final KeyHold hold;

	final Cause cause;

	/** The hashes of its key's branches in the topic tree, from the root. */
	final int[] branches;

	/** How many failures of its message in a row were put down to an outage. */
	final int outageFailures;

	private final @Nullable String exception;

	private final int attempts;

	/** Whether a probe makes no sense for now. */
	BooleanSupplier postponed = () -> false;

	/** Whether it is untried because of its branch, and not of the whole route. */
	boolean inSlowBranch;

	Instant since = Instant.EPOCH;

	/** When this wait began, in the nanoseconds of the session's clock. */
	long begun;

	/** How long the call took that met an outage, in nanoseconds. */
	long callLength;

	boolean resumed;

	KeyWait(KeyHold hold, Cause cause, FailureHistory message, @Nullable Throwable failure) {
		this.hold = hold;
		this.cause = cause;
		this.branches = KeyProbeOrder.branches(hold.key());
		this.outageFailures = message.outageFailures;
		this.attempts = message.attempts;
		this.exception = (failure != null) ? OutageFailures.describeWithoutText(failure) : null;
	}

	/** Whether it ends with a probe or a success, and not after a delay. */
	boolean isForOutage() {
		return this.cause != Cause.RETRY && this.cause != Cause.THROTTLED;
	}

	/** Whether the success of any key ends it. */
	boolean endsWithAnySuccess() {
		return this.cause == Cause.UNTRIED && !this.inSlowBranch;
	}

	HeldKey describe() {
		return new HeldKey(this.hold.key(), this.cause, this.exception, this.attempts, this.hold.waiting(), this.since);
	}

}
