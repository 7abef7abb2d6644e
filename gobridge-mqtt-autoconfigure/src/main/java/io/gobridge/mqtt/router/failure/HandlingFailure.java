package io.gobridge.mqtt.router.failure;

import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.route.MqttDeduplicationException;
import io.gobridge.mqtt.route.PayloadValidationException;
import org.jspecify.annotations.Nullable;

/**
 * Why a route has given a delivery up.
 *
 * @param code the kind of failure
 * @param what what happened, for the log
 * @param cause the last exception, or {@code null}
 * @param reason what the handler said when it rejected the delivery, or {@code null}
 * @param limited whether the {@link HourlyLimit} may drop the message
 */
record HandlingFailure(DeadLetterCode code, String what, @Nullable Throwable cause, @Nullable String reason,
		boolean limited) {

	HandlingFailure(DeadLetterCode code, String what, @Nullable Throwable cause, @Nullable String reason) {
		this(code, what, cause, reason, true);
	}

	/** The same for a message whose device may not be at fault. */
	HandlingFailure unlimitedIf(boolean excused) {
		return excused ? new HandlingFailure(this.code, this.what, this.cause, this.reason, false) : this;
	}

	static HandlingFailure of(Throwable failure) {
		if (failure instanceof MqttConversionException) {
			return new HandlingFailure(DeadLetterCode.CONVERSION_FAILED,
					"the message could not be converted: " + failure.getMessage(), failure, null);
		}
		if (failure instanceof MqttDeduplicationException key) {
			return key.isKeyReused() ? new HandlingFailure(DeadLetterCode.KEY_REUSED,
					"its key was used for another payload", failure, null)
					: new HandlingFailure(DeadLetterCode.KEY_MISSING, "it has no key", failure, null);
		}
		if (failure instanceof PayloadValidationException) {
			return new HandlingFailure(DeadLetterCode.VALIDATION_FAILED, "the message is not valid", failure, null);
		}
		return new HandlingFailure(DeadLetterCode.HANDLER_FAILED, "the handler failed", failure, null);
	}

	static HandlingFailure rejected(String reason) {
		return new HandlingFailure(DeadLetterCode.REJECTED, "rejected: " + reason, null, reason);
	}

	static HandlingFailure crashed() {
		String what = "the process crashed or exited twice while this message ran alone";
		return new HandlingFailure(DeadLetterCode.PROCESS_CRASHED, what, null, what, false);
	}

	static HandlingFailure leftByHandler() {
		return new HandlingFailure(DeadLetterCode.REJECTED, "left to the broker by the handler", null, null);
	}

}
