package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.gobridge.mqtt.pause.OperatorPauses;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Pauses or resumes a route. A persistent pause outlasts restarts, and its request waits
 * until the change is stored. A temporary pause is kept in memory only.
 */
record PauseOperation(MqttSessionParts parts, String id) {

	private static final Duration PATIENCE = Duration.ofSeconds(5);

	WebEndpointResponse<Object> pause(boolean persist) {
		RouteRegistration route = route();
		if (route == null) {
			return Responses.notFound();
		}
		if (!persist) {
			this.parts.pauses().pauseTemporarily(route, this.parts.storeRefusal().get() == null);
			return describe();
		}
		return Responses.withStore(this.parts, () -> {
			String problem = await(this.parts.pauses().pausePersistently(route));
			OperatorPauses.Status status = this.parts.pauses().status(this.id);
			boolean stored = status != null && status.stored();
			if (problem != null && !stored) {
				return notStored("paused", problem);
			}
			return this.parts.leadership().mayBeDeposed(stored) ? notConfirmed() : describe();
		});
	}

	WebEndpointResponse<Object> resume() {
		OperatorPauses.Status status = this.parts.pauses().status(this.id);
		boolean persistent = status != null && status.persistent();
		if (route() == null && !persistent) {
			return Responses.notFound();
		}
		StoreException refusal = this.parts.storeRefusal().get();
		if (refusal != null) {
			// An inactive instance cannot see the stored pauses, so it cannot end them.
			return Responses.unavailable(refusal.getMessage());
		}
		String problem = await(this.parts.pauses().resume(this.id));
		if (problem != null) {
			return notStored("resumed", problem);
		}
		// Ending a temporary pause needs no check of the lease, since that pause exists
		// only in this process.
		if ((status == null || persistent)
				&& this.parts.leadership().mayBeDeposed(this.parts.pauses().status(this.id) == null)) {
			return notConfirmed();
		}
		return (route() != null) ? describe() : new WebEndpointResponse<>(Map.of("id", this.id, "state", "STOPPED"));
	}

	private WebEndpointResponse<Object> notConfirmed() {
		return LeaderAnswer
			.unavailable("This replica has not renewed its lease in time, so another one may lead and not know of "
					+ "this request. Send it again", true)
			.toResponse();
	}

	private @Nullable RouteRegistration route() {
		RouteRegistration route = this.parts.registry().find(this.id);
		return (route != null && route.session().equals(this.parts.name())) ? route : null;
	}

	private WebEndpointResponse<Object> describe() {
		RouteRegistration route = route();
		return (route != null) ? new WebEndpointResponse<>(SessionDescriber.describe(route.snapshot(), this.parts))
				: Responses.notFound();
	}

	private WebEndpointResponse<Object> notStored(String state, String problem) {
		return Responses.unavailable("Route '" + this.id + "' is " + state + ", but that is not stored yet, so a "
				+ "restart would undo it. The write is repeated. " + problem);
	}

	/**
	 * Waits for a write to the store. Returns {@code null} if the write is durable, and
	 * otherwise the reason why it is not.
	 */
	private static @Nullable String await(CompletableFuture<Void> write) {
		try {
			write.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
			return null;
		}
		catch (ExecutionException ex) {
			return String.valueOf(Objects.requireNonNullElse(ex.getCause(), ex).getMessage());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return "The request was interrupted.";
		}
		catch (TimeoutException ex) {
			return "The store has not answered for " + PATIENCE.toSeconds() + " s.";
		}
	}

}
