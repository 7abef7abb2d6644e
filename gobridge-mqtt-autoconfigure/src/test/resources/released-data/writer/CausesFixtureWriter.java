package io.gobridge.mqtt.deadletter;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.EmbeddedStore;

/**
 * Writes a dead letter and a stored retry with causes to the embedded store in the given
 * directory.
 */
public final class CausesFixtureWriter {

	private static final Instant FAILED = Instant.parse("2026-05-01T10:00:00Z");

	public static void main(String[] args) {
		Exception root = new NumberFormatException();
		root.setStackTrace(new StackTraceElement[0]);
		Exception failure = new IllegalStateException("No valid Z\u00e4hler", root);
		failure.setStackTrace(new StackTraceElement[] { new StackTraceElement("com.example.A", "b", "A.java", 12) });
		DeadLetter letter = DeadLetter
			.of(new StoredDelivery("meters/1", "21,5".getBytes(StandardCharsets.UTF_8), 1, false, false, null, null,
					null, null, false, UserProperties.empty().and("unit", "kWh"), List.of(), "default", FAILED),
					DeadLetterCode.HANDLER_FAILED, FAILED)
			.route("meters")
			.exception(failure)
			.build();
		try (EmbeddedStore embedded = new EmbeddedStore(Path.of(args[0]))) {
			new EmbeddedDeadLetterStore(embedded, 10, "gobridge.mqtt.").write(letter).join();
			new EmbeddedRetryStore(embedded, "owner").add(letter, FAILED).join();
		}
	}

}
