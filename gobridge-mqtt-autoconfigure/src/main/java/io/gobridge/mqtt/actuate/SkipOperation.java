package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.SkipResult;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Skips one message of a route by making it a dead letter, and answers once the skip is
 * durable. The message may be waiting, or its handler may hang. The operator need not
 * confirm the skip, since the message is not lost.
 * <p>
 * If the id belongs to a dead letter that is being redriven or to a stored retry, the
 * operation abandons the handler call for that record instead.
 */
record SkipOperation(MqttSessionParts parts, String route) {

	private static final Pattern ID = Pattern.compile("[0-9]{1,18}");

	/**
	 * The id of a dead letter or a stored retry, which is always longer than the
	 * {@link #ID} of a message in the inbox.
	 */
	private static final Pattern STORED_ID = Pattern.compile("[0-9a-z]{28,64}");

	private static final Duration PATIENCE = Duration.ofSeconds(15);

	/**
	 * How long to wait for the dead letter to reach the dead-letter store, so that the
	 * endpoint can show it. The skip itself is durable before this wait begins.
	 */
	private static final Duration PATIENCE_WITH_STORE = Duration.ofSeconds(3);

	WebEndpointResponse<Object> run(@Nullable String message, boolean routeExists) {
		return Responses.withStore(this.parts, () -> perform(message, routeExists));
	}

	private WebEndpointResponse<Object> perform(@Nullable String message, boolean routeExists) {
		boolean stored = message != null && STORED_ID.matcher(message).matches();
		// Try to abandon the call before checking that the route exists, since a removed
		// route may still have a running handler call.
		if (message != null && stored
				&& this.parts.router().abandon(this.route, message) instanceof SkipResult.Skipped skipped) {
			return respond(skipped, message);
		}
		if (!routeExists && !isStranded()) {
			return Responses.notFound();
		}
		if (message == null) {
			return badId("is required");
		}
		if (stored) {
			return Responses.conflict("Route '" + this.route + "' has no redrive or stored retry " + message
					+ " now: it has ended, or another route or instance has it");
		}
		if (!ID.matcher(message).matches()) {
			return badId("is not an id");
		}
		CompletableFuture<SkipResult> result;
		try {
			result = this.parts.router().skip(this.route, Long.parseLong(message));
		}
		catch (IllegalStateException ex) {
			return Responses.conflict(ex.getMessage());
		}
		return await(result, message);
	}

	private boolean isStranded() {
		InboxSnapshot inbox = this.parts.router().inbox();
		return (inbox != null && inbox.routes().containsKey(this.route))
				|| this.parts.router().hasSkippedFor(this.route);
	}

	private WebEndpointResponse<Object> await(CompletableFuture<SkipResult> result, String message) {
		try {
			return respond(result.get(PATIENCE.toSeconds(), TimeUnit.SECONDS), message);
		}
		catch (ExecutionException ex) {
			return Responses.unavailable("The skip of message " + message + " has failed: "
					+ Objects.requireNonNullElse(ex.getCause(), ex).getMessage()
					+ ". Check the backlog, and ask again");
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return notDurable(message);
		}
		catch (TimeoutException ex) {
			return notDurable(message);
		}
	}

	private static WebEndpointResponse<Object> notDurable(String message) {
		return Responses.unavailable("The skip of message " + message + " is not durable yet, since the inbox "
				+ "cannot be written. It continues, and the log tells of its end. " + Runbook.INBOX_FULL);
	}

	private WebEndpointResponse<Object> respond(SkipResult result, String message) {
		if (result instanceof SkipResult.Skipped skipped) {
			skipped.stored().copy().completeOnTimeout(null, PATIENCE_WITH_STORE.toSeconds(), TimeUnit.SECONDS).join();
			return new WebEndpointResponse<>(Map.of("session", this.parts.name(), "route", this.route, "skipped",
					message, "deadLetter", skipped.deadLetter()));
		}
		if (result == SkipResult.Refusal.UNKNOWN_ID) {
			return badId("is " + message + ", which no message has had");
		}
		return Responses.conflict("Message " + message + " is settled: the backlog of route '" + this.route
				+ "' does not have it, or is about to let it go");
	}

	private static WebEndpointResponse<Object> badId(String problem) {
		return Responses.badRequest("Field 'message' " + problem
				+ ". Give the id of a message in the backlog's listing, or in the report of a stuck handler");
	}

}
