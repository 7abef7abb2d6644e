package io.gobridge.mqtt.engine;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.gobridge.mqtt.reconcile.UnknownHistory;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * What a session keeps across restarts, and where.
 *
 * @param path the directory of the embedded store
 * @param ledger where the history of subscriptions is kept; only for durable sessions
 * @param baseline filters that an older installation left at the broker
 * @param unknownHistory what to do if it is unknown what the broker holds
 * @param deadLetters where dead letters are kept
 * @param deadLetterTopic the topic that they are published to
 * @param maxDeadLetters how many the embedded store keeps
 * @param clusterId by what the ledger knows the broker, or {@code null} for its address
 * @param onLocked what to do if another process uses the directory
 * @param deadLetterRetention how long dead letters are kept, or {@code null} for no limit
 */
public record StoreSettings(Path path, LedgerStorage ledger, List<TopicFilter> baseline, UnknownHistory unknownHistory,
		DeadLetterStorage deadLetters, String deadLetterTopic, int maxDeadLetters, @Nullable String clusterId,
		OnLocked onLocked, @Nullable Duration deadLetterRetention) {

	/** Fails if another process uses the directory. */
	public StoreSettings(Path path, LedgerStorage ledger, List<TopicFilter> baseline, UnknownHistory unknownHistory,
			DeadLetterStorage deadLetters, String deadLetterTopic, int maxDeadLetters, @Nullable String clusterId) {
		this(path, ledger, baseline, unknownHistory, deadLetters, deadLetterTopic, maxDeadLetters, clusterId,
				OnLocked.FAIL, null);
	}

	public StoreSettings {
		if (maxDeadLetters < 1) {
			throw new InvalidSettingException("dead-letter.max-records", "is " + maxDeadLetters,
					"Set it to 1 or more, or dead-letter.store=none to keep no dead letters.");
		}
		if (deadLetterRetention != null && (deadLetterRetention.isZero() || deadLetterRetention.isNegative())) {
			throw new InvalidSettingException("dead-letter.retention", "is " + deadLetterRetention,
					"Set it to a positive duration such as 30d, or leave it out to keep dead letters without a limit.");
		}
		baseline = List.copyOf(baseline);
	}

	/**
	 * The directory of a session's inbox. It does not depend on the client identifier.
	 */
	public Path inbox(String session) {
		return this.path.resolve("inbox")
			.resolve(URLEncoder.encode(session, StandardCharsets.UTF_8).replace(".", "%2E").replace("*", "%2A"));
	}

	/** The reverse of {@link #inbox}. */
	public static String sessionOf(Path inbox) {
		return URLDecoder.decode(String.valueOf(inbox.getFileName()), StandardCharsets.UTF_8);
	}

}
