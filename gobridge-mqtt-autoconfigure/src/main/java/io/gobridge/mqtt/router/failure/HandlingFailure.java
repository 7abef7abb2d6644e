package io.gobridge.mqtt.router.failure;

import java.util.function.BooleanSupplier;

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
 * @param overLimit is asked once, before the message becomes a dead letter, whether the
 * {@link HourlyLimit} drops it instead
 */
record HandlingFailure(DeadLetterCode code, String what, @Nullable Throwable cause, @Nullable String reason,
		BooleanSupplier overLimit) {

	HandlingFailure(DeadLetterCode code, String what, @Nullable Throwable cause, @Nullable String reason) {
		this(code, what, cause, reason, () -> false);
	}

	HandlingFailure limitedBy(BooleanSupplier overLimit) {
		return new HandlingFailure(this.code, this.what, this.cause, this.reason, overLimit);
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
		return new HandlingFailure(DeadLetterCode.PROCESS_CRASHED, what, null, what);
	}

	static HandlingFailure leftByHandler() {
		return new HandlingFailure(DeadLetterCode.REJECTED, "left to the broker by the handler", null, null);
	}

}
