package io.gobridge.mqtt.router.failure;

import java.time.Instant;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.router.dispatch.FailureCause;
import io.gobridge.mqtt.router.dispatch.HeldKey;
import io.gobridge.mqtt.router.dispatch.HeldKey.Cause;
import io.gobridge.mqtt.router.settlement.ParkedMessages;
import org.jspecify.annotations.Nullable;

/**
 * Makes the messages of one order key (normally a topic) wait on disk in the inbox, while
 * the route continues with other keys. Opening the gate gives the oldest message an
 * attempt. The gate exists until that attempt has an outcome. If the attempt fails, a new
 * gate replaces this gate. The lock of the {@link RouteScheduler} guards the fields.
 */
final class KeyGate {

	final ParkedMessages messages;

	final Cause cause;

	/**
	 * Hashes of the key's topic prefixes, and of the group (such as a tenant) that
	 * interceptors have given the key. {@link KeyProbeOrder} uses the hashes to spread
	 * probes fairly during an outage.
	 */
	final int[] branches;

	/**
	 * How many failures in a row of the key's oldest message were attributed to an
	 * outage.
	 */
	int outageFailures;

	/**
	 * The cause of the failure if the key waits for an inferred outage, otherwise
	 * {@code null}.
	 */
	final @Nullable FailureCause failureCause;

	/**
	 * Whether the key's failure is a sign of an outage, because a dependency may have
	 * caused it.
	 */
	final boolean isEvidence;

	private final @Nullable String exception;

	private final int attempts;

	/**
	 * Whether another attempt is useless for now, because the handler's last publish
	 * still waits in the outbox. Another attempt would only store a second copy.
	 */
	BooleanSupplier postponed = () -> false;

	/**
	 * When the key began to wait. A gate that replaces an earlier gate of the key
	 * inherits this time.
	 */
	Instant since = Instant.EPOCH;

	/** When this gate was closed, in the nanoseconds of the session's clock. */
	long begun;

	/** How long the failed call took, in nanoseconds, or 0 if there was no call. */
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

	/** Whether the key waits for an outage to end, and not for a fixed delay. */
	boolean isForOutage() {
		return this.cause != Cause.RETRY && this.cause != Cause.THROTTLED;
	}

	HeldKey describe() {
		return new HeldKey(owner(), this.cause, this.exception, this.attempts, this.messages.waiting(), this.since);
	}

}
