package io.gobridge.mqtt.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterRun;
import io.gobridge.mqtt.deadletter.RedriveResult;
import io.gobridge.mqtt.runtime.ValueFreeText;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;

/**
 * Describes dead letters. The messages of exceptions pass through the sanitizer, with the
 * key {@code exceptionMessage}.
 */
final class DeadLetterDescriber {

	private final MessageDescriber messages;

	DeadLetterDescriber(Iterable<SanitizingFunction> sanitizers) {
		this.messages = new MessageDescriber(sanitizers);
	}

	/**
	 * Describes a page.
	 * @param deadLetters one more than fit, if there are more
	 * @param size how many fit
	 */
	Map<String, @Nullable Object> page(List<DeadLetterMetadata> deadLetters, int size, boolean shown) {
		List<DeadLetterMetadata> page = deadLetters.subList(0, Math.min(size, deadLetters.size()));
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("deadLetters", page.stream().map((metadata) -> metadata(metadata, shown)).toList());
		described.put("next", (deadLetters.size() > size) ? page.get(size - 1).id() : null);
		return described;
	}

	private Map<String, @Nullable Object> metadata(DeadLetterMetadata metadata, boolean shown) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("id", metadata.id());
		described.put("direction", metadata.direction().name());
		described.put("session", metadata.session());
		described.put("route", metadata.route());
		described.put("topic", metadata.topic());
		described.put("removedFilter", metadata.removedFilter());
		described.put("qos", metadata.qos());
		described.put("retained", metadata.retained());
		described.put("payloadSize", metadata.payloadSize());
		described.put("code", metadata.code().name());
		described.put("exceptionClass", metadata.exceptionClass());
		described.put("exceptionMessage",
				exceptionMessage(metadata.exceptionMessage(), shown || metadata.hasValueFreeMessage()));
		described.put("attempts", metadata.attempts());
		described.put("receivedAt", metadata.receivedAt());
		described.put("failedAt", metadata.failedAt());
		return described;
	}

	Map<String, @Nullable Object> describe(DeadLetter deadLetter, boolean shown) {
		Map<String, @Nullable Object> described = metadata(deadLetter.metadata(), shown);
		described.put("payloadCut", deadLetter.isCut());
		described.putAll(this.messages.describe(deadLetter.delivery(), shown));
		return described;
	}

	/** The result of redriving one. */
	Map<String, @Nullable Object> redriven(RedriveResult result, boolean shown) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("id", result.id());
		described.put("redrive", result.outcome().name());
		Throwable failure = result.failure();
		if (result.message() != null) {
			described.put("message", result.message());
		}
		if (failure != null) {
			described.put("exceptionClass", failure.getClass().getName());
			described.put("exceptionMessage",
					exceptionMessage(failure.getMessage(), shown || ValueFreeText.isMarked(failure)));
		}
		return described;
	}

	Map<String, @Nullable Object> run(DeadLetterRun run, boolean shown) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("action", run.action().name());
		described.put("state", run.state().name());
		described.put("filter", filter(run.filter()));
		described.put("rate", run.perSecond());
		described.put("succeeded", run.succeeded());
		described.put("failed", run.failed());
		described.put("lastFailure", (run.lastFailure() != null) ? redriven(run.lastFailure(), shown) : null);
		described.put("message", run.message());
		described.put("startedAt", run.startedAt());
		described.put("endedAt", run.endedAt());
		return described;
	}

	private static Map<String, Object> filter(DeadLetterFilter filter) {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("session", filter.session());
		described.put("route", filter.route());
		described.put("code", filter.code());
		described.put("topicFilter", filter.topicFilter());
		described.put("from", filter.from());
		described.put("until", filter.until());
		described.values().removeIf(Objects::isNull);
		return described;
	}

	private @Nullable Object exceptionMessage(@Nullable String message, boolean shown) {
		return this.messages.value("exceptionMessage", message, shown);
	}

}
