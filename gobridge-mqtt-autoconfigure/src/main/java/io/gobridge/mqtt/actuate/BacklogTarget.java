package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.gobridge.mqtt.inbox.queue.BacklogCount;
import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.inbox.queue.BacklogSelection;
import io.gobridge.mqtt.router.inbox.BacklogControl;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.RouteBacklog;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * The backlog that an endpoint request addresses, with helpers that all backlog
 * operations share. A backlog is the messages that wait for one route in the inbox, the
 * session's durable store of received messages.
 *
 * @param parts the session
 * @param route the id of the route, which may no longer exist
 * @param control the session's inbox
 * @param backlog the size of the backlog, or {@code null} if it is empty
 */
record BacklogTarget(MqttSessionParts parts, String route, BacklogControl control, @Nullable RouteBacklog backlog) {

	/** How long a request waits for an inbox that makes no progress. */
	private static final Duration PATIENCE = Duration.ofSeconds(30);

	/**
	 * Runs an operation on a route's backlog, and maps its failures to HTTP responses.
	 * The session must have an inbox, and either the route or its backlog must exist.
	 */
	static WebEndpointResponse<Object> with(MqttSessionParts parts, String route,
			Function<BacklogTarget, WebEndpointResponse<Object>> operation) {
		return Responses.withStore(parts, () -> {
			try {
				return find(parts, route, operation);
			}
			catch (StoreException | UnansweredException ex) {
				return Responses.unavailable(ex.getMessage());
			}
			catch (IllegalArgumentException ex) {
				return Responses.badRequest(ex.getMessage());
			}
			catch (IllegalStateException ex) {
				return Responses.conflict(ex.getMessage());
			}
		});
	}

	private static WebEndpointResponse<Object> find(MqttSessionParts parts, String route,
			Function<BacklogTarget, WebEndpointResponse<Object>> operation) {
		BacklogControl control = parts.router().backlogs();
		InboxSnapshot inbox = parts.router().inbox();
		RouteBacklog backlog = (inbox != null) ? inbox.routes().get(route) : null;
		if (control == null && parts.router().isInboxEnabled()) {
			return Responses.conflict("The session is stopped. Start it first");
		}
		if (backlog == null && !parts.hasRoute(route)) {
			return Responses.notFound();
		}
		if (control == null) {
			return Responses.conflict("The session has no inbox, so its backlog is at the broker. Set "
					+ parts.session().keys().common() + Remedies.INBOX);
		}
		return operation.apply(new BacklogTarget(parts, route, control, backlog));
	}

	/** The part of the backlog that the fields of a request select. */
	BacklogSelection select(@Nullable String topicFilter, @Nullable OffsetDateTime olderThan) {
		try {
			return BacklogSelection.of(this.route, (topicFilter != null) ? TopicFilter.of(topicFilter) : null,
					(olderThan != null) ? olderThan.toInstant() : null);
		}
		catch (IllegalArgumentException ex) {
			throw new IllegalArgumentException("Field 'topicFilter' is invalid: " + ex.getMessage(), ex);
		}
	}

	/** The fields with which every response begins. */
	Map<String, @Nullable Object> describe() {
		Map<String, @Nullable Object> described = new LinkedHashMap<>();
		described.put("session", this.parts.name());
		described.put("route", this.route);
		described.put("backlog", (this.backlog != null) ? this.backlog.messages() : 0L);
		return described;
	}

	/**
	 * The fields of the response that asks to confirm a count.
	 * @param refused whether the request had a token, which is not valid
	 * @param effect says what the confirmation would do
	 */
	Map<String, @Nullable Object> offer(BacklogCount count, boolean refused, String effect) {
		String token = this.control.tokens().issue(count);
		String refusal = refused ? "Field 'confirm' is not the token of this route and selection, or is from another "
				+ "instance or from before a restart. " : "";
		Map<String, @Nullable Object> body = describe();
		body.put("message", "Nothing was done. " + refusal + effect
				+ ". Confirm it with the same request and {\"confirm\": \"" + token + "\"}");
		body.put("count", count.messages());
		body.put("confirm", token);
		return body;
	}

	boolean isStranded() {
		return this.backlog != null && this.backlog.missing();
	}

	/** Waits until an operator's request, such as a discard, is stored durably. */
	static void awaitStored(BacklogOrder order) {
		await(order.stored(), () -> 0);
	}

	/**
	 * Waits for the inbox's answer. Cancels the request if the inbox makes no progress
	 * for {@link #PATIENCE}.
	 * @param progress supplies a value that changes while the inbox makes progress
	 */
	static <T> T await(CompletableFuture<T> answer, LongSupplier progress) {
		try {
			while (true) {
				long before = progress.getAsLong();
				try {
					return answer.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
				}
				catch (TimeoutException ex) {
					if (progress.getAsLong() == before && answer.cancel(false)) {
						throw new UnansweredException("The inbox has not answered within " + PATIENCE.toSeconds()
								+ " s. Check its volume or database, and the session's health", ex);
					}
				}
			}
		}
		catch (InterruptedException ex) {
			answer.cancel(false);
			Thread.currentThread().interrupt();
			throw new UnansweredException("The request was interrupted. Try again", ex);
		}
		catch (ExecutionException ex) {
			if (ex.getCause() instanceof RuntimeException failure) {
				throw failure;
			}
			throw new UnansweredException("The inbox has failed: " + ex.getCause(), ex);
		}
	}

	private static final class UnansweredException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		UnansweredException(String message, Throwable cause) {
			super(message, cause);
		}

	}

}
