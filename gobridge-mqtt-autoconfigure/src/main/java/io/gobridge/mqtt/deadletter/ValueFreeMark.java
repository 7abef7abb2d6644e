package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32;

import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.transaction.UndoneTransactionException;
import org.jspecify.annotations.Nullable;

/**
 * Marks a dead letter whose exception message quotes no payload or other sensitive value
 * ({@link ValueFreeText}), and may therefore be shown to everybody. The mark is a
 * checksum of the exception message, and is appended to the dead letter's identifier.
 * Every store keeps the identifier, so even a custom store keeps the mark. Replacing the
 * exception message invalidates the mark, because the checksum then differs. Dead letters
 * of earlier versions have no mark.
 * <p>
 * An identifier of form 1 has 28 hexadecimal digits: 16 that sort by the time of the
 * failure, and 12 random ones. Form 2 adds the mark: {@code v} and the CRC-32 of the
 * message in UTF-8, as 8 hexadecimal digits.
 */
final class ValueFreeMark {

	/**
	 * The first character of the mark. It is not a hexadecimal digit, so an identifier
	 * without a mark never contains it.
	 */
	private static final char BEGINNING = 'v';

	private ValueFreeMark() {
	}

	/**
	 * Whether the exception message or reason of a new dead letter may be shown to
	 * everybody.
	 */
	static boolean applies(DeadLetterCode code, @Nullable Throwable exception) {
		if (exception != null) {
			return (code != DeadLetterCode.HANDLER_FAILED || exception instanceof UndoneTransactionException)
					&& ValueFreeText.isMarked(exception);
		}
		// For these codes, the engine writes the reason, never the application.
		return switch (code) {
			case OVER_LIMIT, MALFORMED, PROCESS_CRASHED, ROUTE_MISSING, SUBSCRIPTION_REMOVED, SKIPPED -> true;
			default -> false;
		};
	}

	/**
	 * The mark of an exception message, to be appended to the dead letter's identifier.
	 */
	static String of(String message) {
		CRC32 checksum = new CRC32();
		checksum.update(message.getBytes(StandardCharsets.UTF_8));
		return String.format(Locale.ROOT, "%c%08x", BEGINNING, checksum.getValue());
	}

}
