package io.gobridge.mqtt.actuate;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import io.gobridge.mqtt.store.UnansweredRequestException;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.util.MimeTypeUtils;

/**
 * The leader's answer to a {@link LeaderRequest} from a standby. The answer is passed
 * through the database, stored as one line of JSON followed by the body. That line has
 * the HTTP {@code status}. For an export, it also has the field {@code values}, which
 * says whether values are shown or masked.
 *
 * @param json the body, or empty
 * @param export the streaming response of an export, not yet read, which is sent instead
 * of {@code json}. It is {@code null} for any other answer
 */
record LeaderAnswer(int status, String json, @Nullable WebEndpointResponse<Object> export) {

	static final String OUTCOME = "outcome";

	static final String NOT_RUN = "NOT_RUN";

	static final String UNKNOWN = "UNKNOWN";

	/**
	 * The value of the {@code Retry-After} header, in seconds. It is the time after which
	 * a dead leader's lease has run out. The header is sent only with the outcome
	 * {@link #NOT_RUN}, because some clients react to it by repeating the request
	 * automatically.
	 */
	private static final String RETRY_AFTER = "3";

	private static final JsonMapper JSON = JsonMapper.shared();

	static LeaderAnswer of(int status, JsonNode body) {
		return new LeaderAnswer(status, body.toString(), null);
	}

	/**
	 * Wraps the result of an operation that ran on this replica, serialized with the
	 * application's mapper.
	 */
	static LeaderAnswer of(@Nullable Object result, JsonMapper mapper) {
		int status = (result != null) ? WebEndpointResponse.STATUS_OK : WebEndpointResponse.STATUS_NOT_FOUND;
		Object body = result;
		if (result instanceof WebEndpointResponse<?> response) {
			status = response.getStatus();
			body = response.getBody();
		}
		return new LeaderAnswer(status, (body != null) ? mapper.writeValueAsString(body) : "", null);
	}

	/**
	 * Returns a 503 whose field {@code outcome} says whether the request may have had an
	 * effect.
	 */
	static LeaderAnswer unavailable(String message, boolean mayHaveRun) {
		return of(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE,
				JSON.createObjectNode().put("message", message).put(OUTCOME, mayHaveRun ? UNKNOWN : NOT_RUN));
	}

	/** Serializes the result of an operation into the stored form. */
	static InputStream write(@Nullable Object result, JsonMapper mapper) {
		ObjectNode head = JSON.createObjectNode();
		InputStream body;
		if (result instanceof WebEndpointResponse<?> response
				&& response.getBody() instanceof EndpointHeaders.Body raw) {
			head.put("status", response.getStatus()).put("values", raw.values());
			body = raw.stream;
		}
		else {
			LeaderAnswer answer = of(result, mapper);
			head.put("status", answer.status());
			body = stream(answer.json());
		}
		return new SequenceInputStream(stream(head + "\n"), body);
	}

	private static InputStream stream(String text) {
		return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
	}

	/**
	 * Reads an answer from its stored form, and closes the stream unless the answer is an
	 * export.
	 */
	static LeaderAnswer read(InputStream stored) throws UnansweredRequestException {
		try {
			ByteArrayOutputStream line = new ByteArrayOutputStream();
			for (int next = stored.read(); next >= 0 && next != '\n'; next = stored.read()) {
				line.write(next);
			}
			JsonNode head = JSON.readTree(line.toByteArray());
			int status = head.path("status").asInt();
			if (head.hasNonNull("values")) {
				return new LeaderAnswer(status, "",
						EndpointHeaders.relay(stored, "shown".equals(head.path("values").asString())));
			}
			try (stored) {
				return new LeaderAnswer(status, new String(stored.readAllBytes(), StandardCharsets.UTF_8), null);
			}
		}
		catch (UnansweredRequestException ex) {
			throw ex;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	JsonNode body() {
		return JSON.readTree(this.json);
	}

	String message() {
		return body().path("message").asString("The leader has answered with status " + this.status);
	}

	boolean has(String outcome) {
		return this.status == WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE
				&& outcome.equals(body().path(OUTCOME).asString());
	}

	/**
	 * Builds the HTTP response from the leader's raw JSON text, so that no message
	 * converter of this replica changes it.
	 */
	WebEndpointResponse<Object> toResponse() {
		if (this.export != null) {
			return this.export;
		}
		return this.json.isEmpty() ? new WebEndpointResponse<>(this.status)
				: EndpointHeaders.respond(this.status, MimeTypeUtils.APPLICATION_JSON,
						has(NOT_RUN) ? Map.of("Retry-After", RETRY_AFTER) : Map.of(), this.json);
	}

}
