package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.inbox.queue.BacklogOrder;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.RouteBacklog;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Turns the backlog of a route that no longer exists into dead letters. The operation
 * waits up to five seconds for the request to be stored as a {@link BacklogOrder}. The
 * operator need not confirm the request, since no message is lost.
 */
record DeadLetterBacklogOperation(MqttSessionParts parts, String route) {

	private static final Duration PATIENCE = Duration.ofSeconds(5);

	WebEndpointResponse<Object> run(boolean routeExists) {
		return Responses.withStore(this.parts, () -> perform(routeExists));
	}

	private WebEndpointResponse<Object> perform(boolean routeExists) {
		InboxSnapshot inbox = this.parts.router().inbox();
		RouteBacklog backlog = (inbox != null) ? inbox.routes().get(this.route) : null;
		if (routeExists && (backlog == null || !backlog.missing())) {
			return Responses.conflict("Route '" + this.route + "' exists and handles its own backlog. Resume it if it "
					+ "is paused, or remove it first");
		}
		if (backlog == null) {
			return Responses.notFound();
		}
		try {
			this.parts.router().deadLetterBacklog(this.route);
		}
		catch (IllegalStateException ex) {
			return Responses.conflict(ex.getMessage());
		}
		awaitStored();
		return new WebEndpointResponse<>(Map.of("session", this.parts.name(), "route", this.route, "backlog",
				backlog.messages(), "deadLetter", "REQUESTED"), Responses.ACCEPTED);
	}

	/**
	 * Waits briefly for the {@link BacklogOrder} to be stored. A failure or timeout is
	 * ignored, because the messages already become dead letters. A full inbox may even be
	 * unable to store the order until those messages have left it.
	 */
	private void awaitStored() {
		for (BacklogOrder order : Objects.requireNonNull(this.parts.router().backlogs()).orders()) {
			if (order.route().equals(this.route)) {
				order.stored()
					.exceptionally((failure) -> null)
					.completeOnTimeout(null, PATIENCE.toSeconds(), TimeUnit.SECONDS)
					.join();
			}
		}
	}

}
