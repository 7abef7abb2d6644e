package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.reconcile.RecordedHistory;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topic.InvalidTopicFilterException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParserFactory;

/**
 * Tells a session in {@code MIGRATION_REQUIRED} what the broker holds.
 */
record BaselineOperation(MqttSessionParts parts) {

	private static final Logger logger = LoggerFactory.getLogger(BaselineOperation.class);

	private static final Duration PATIENCE = Duration.ofSeconds(30);

	private static final String FORM = "filters must be an array of topic filters, as in {\"filters\": [\"a/#\"]}, or, "
			+ "with Jersey, that array as a string, as in {\"filters\": \"[\\\"a/#\\\"]\"}";

	WebEndpointResponse<Object> run(String filters) {
		return Responses.withStore(this.parts, () -> perform(filters));
	}

	private WebEndpointResponse<Object> perform(String filters) {
		List<TopicFilter> baseline;
		try {
			baseline = parse(filters).stream().map(TopicFilter::of).distinct().toList();
		}
		catch (InvalidTopicFilterException ex) {
			return Responses.badRequest(ex.getMessage());
		}
		catch (JsonParseException ex) {
			return Responses.badRequest(FORM);
		}
		RecordedHistory ledger = this.parts.ledger();
		SessionState state = this.parts.session().state();
		if (ledger == null || state != SessionState.MIGRATION_REQUIRED) {
			return Responses.conflict("The session is " + state + ", not MIGRATION_REQUIRED: its history is its own");
		}
		return record(ledger, baseline);
	}

	/**
	 * Accepts only an array of strings: a misread filter would be looked for at the
	 * broker, and the intended one missed.
	 */
	private static List<String> parse(String filters) {
		if (!filters.strip().startsWith("[")) {
			throw new JsonParseException();
		}
		List<String> texts = new ArrayList<>();
		for (@Nullable
		Object filter : JsonParserFactory.getJsonParser().parseList(filters.strip())) {
			if (!(filter instanceof String text)) {
				throw new JsonParseException();
			}
			texts.add(text);
		}
		return texts;
	}

	private WebEndpointResponse<Object> record(RecordedHistory ledger, List<TopicFilter> baseline) {
		try {
			ledger.baseline(baseline).get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
		}
		catch (ExecutionException ex) {
			return Responses.unavailable((ex.getCause() != null) ? ex.getCause().getMessage() : ex.getMessage());
		}
		catch (TimeoutException ex) {
			return Responses.unavailable("The ledger was not written within " + PATIENCE + "; ask again");
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return Responses.unavailable("Interrupted; ask again");
		}
		List<String> recorded = baseline.stream().map(TopicFilter::value).toList();
		logger.info("Session '{}': an operator has recorded the baseline {}", this.parts.name(), recorded);
		// The state of the session shows the result.
		this.parts.session().reconnect();
		return new WebEndpointResponse<>(
				Map.of("session", this.parts.name(), "baseline", recorded, "reconnect", "REQUESTED"),
				Responses.ACCEPTED);
	}

}
