package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32;

import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the mark of {@link ValueFreeText} with a dead letter: its identifier has form 2,
 * which ends with a checksum of the marked text. So every store keeps the mark, also a
 * custom one, and it is void as soon as any version replaces the text. Records of earlier
 * versions have none.
 */
final class MessageSeal {

	/** Not a hexadecimal digit, so no other identifier has it. */
	private static final char BEGINNING = 'v';

	private MessageSeal() {
	}

	/** Whether a record that is being built has a text that everybody may see. */
	static boolean applies(DeadLetterCode code, @Nullable Throwable exception) {
		if (exception != null) {
			return code != DeadLetterCode.HANDLER_FAILED && ValueFreeText.isMarked(exception);
		}
		// No code of the application gives the reason for these.
		return switch (code) {
			case OVER_LIMIT, MALFORMED, PROCESS_CRASHED, ROUTE_MISSING, SUBSCRIPTION_REMOVED, SKIPPED -> true;
			default -> false;
		};
	}

	/** The end of the identifier of a record with this text. */
	static String of(String message) {
		CRC32 checksum = new CRC32();
		checksum.update(message.getBytes(StandardCharsets.UTF_8));
		return String.format(Locale.ROOT, "%c%08x", BEGINNING, checksum.getValue());
	}

}
