package io.gobridge.mqtt.actuate;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.router.support.InboxSnapshot;
import io.gobridge.mqtt.router.support.RouteBacklog;
import io.gobridge.mqtt.runtime.Futures;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Turns the backlog of a route that no longer exists into dead letters. It answers at
 * once and logs the result. It needs no confirmation, since no message is lost.
 */
record DeadLetterBacklogOperation(MqttSessionParts parts, String route) {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterBacklogOperation.class);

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
		CompletableFuture<Long> done;
		try {
			done = this.parts.router().deadLetterBacklog(this.route);
		}
		catch (IllegalStateException ex) {
			return Responses.conflict(ex.getMessage());
		}
		logger.warn("Session '{}': the {} messages for route '{}' become dead letters: an operator has asked for it",
				this.parts.name(), backlog.messages(), this.route);
		done.whenComplete(this::report);
		return new WebEndpointResponse<>(Map.of("session", this.parts.name(), "route", this.route, "backlog",
				backlog.messages(), "deadLetter", "REQUESTED"), Responses.ACCEPTED);
	}

	private void report(@Nullable Long written, @Nullable Throwable failure) {
		if (failure == null) {
			logger.info("Session '{}': {} messages for route '{}' have become dead letters", this.parts.name(), written,
					this.route);
			return;
		}
		logger.warn(
				"Session '{}': not all messages for route '{}' have become dead letters: {}. "
						+ "The rest stays in the inbox; ask again. {}",
				this.parts.name(), this.route, Futures.unwrap(failure).getMessage(), Runbook.INBOX_STRANDED);
	}

}
