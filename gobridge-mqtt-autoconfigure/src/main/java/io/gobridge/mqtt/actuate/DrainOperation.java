package io.gobridge.mqtt.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.outbox.OutboxStatistics;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.inbound.ScaleInDrain;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Drains a session before its instance is removed: unsubscribes the session, and reports
 * the remaining work. The request is idempotent, so a script can repeat it.
 */
record DrainOperation(MqttSessionParts parts, @Nullable Retirements retirements) {

	private static final Logger logger = LoggerFactory.getLogger(DrainOperation.class);

	private static final String DRAINED = "DRAINED";

	WebEndpointResponse<Object> begin(@Nullable String confirm, boolean lastReplica) {
		String refusal = this.parts.leadership().drainRefusal(lastReplica);
		if (refusal != null) {
			return Responses.conflict(refusal);
		}
		return Responses.withStore(this.parts, () -> unsubscribe(confirm));
	}

	private WebEndpointResponse<Object> unsubscribe(@Nullable String confirm) {
		if (!this.parts.session().isRunning()) {
			return Responses.conflict("The session is stopped. Start it first");
		}
		String clientId = this.parts.session().settings().clientId();
		List<String> unshared = unsharedFilters();
		if (!drain().isRequested() && !unshared.isEmpty() && !clientId.equals(confirm)) {
			return Responses.badRequest("The filters " + unshared + " are not shared, so no other instance gets their "
					+ "messages in place of this one. To unsubscribe anyway, send {\"confirm\": \"" + clientId + "\"}");
		}
		if (drain().begin()) {
			logger.warn("Session '{}' unsubscribes and drains: an operator has asked for it. It gets no new messages "
					+ "until it is resumed or restarted", this.parts.name());
		}
		Map<String, Object> progress = progress();
		return new WebEndpointResponse<>(progress,
				DRAINED.equals(progress.get("drain")) ? WebEndpointResponse.STATUS_OK : Responses.ACCEPTED);
	}

	private List<String> unsharedFilters() {
		return this.parts.registry()
			.routes(this.parts.name())
			.stream()
			.flatMap((route) -> route.routedFilters().stream())
			.filter((filter) -> !filter.isShared())
			.map(TopicFilter::value)
			.distinct()
			.toList();
	}

	WebEndpointResponse<Object> cancel() {
		return Responses.withStore(this.parts, () -> {
			if (drain().cancel()) {
				logger.info("Session '{}' subscribes again: an operator has asked for it", this.parts.name());
			}
			return new WebEndpointResponse<>(progress());
		});
	}

	/**
	 * Reports the progress of the drain. A standby refuses the request or refers it to
	 * the leader, because a standby has not opened the stores and would wrongly report an
	 * empty backlog.
	 */
	WebEndpointResponse<Object> show() {
		return Responses.withStore(this.parts, () -> new WebEndpointResponse<>(progress()));
	}

	/**
	 * Looks for remaining messages at the broker, in the inbox, among the stored retries
	 * and in the outbox. Messages move in that same order, so a message that moves during
	 * the count is not missed.
	 */
	private Map<String, Object> progress() {
		Router router = this.parts.router();
		ReconcileSnapshot filters = this.parts.reconciler().snapshot();
		boolean quiet = drain().isBrokerQuiet() && filters.removing().isEmpty()
				&& this.parts.session().snapshot().connAck() != null && router.snapshot().unsettled() == 0;
		long backlog = router.backlog();
		long retries = router.embeddedRetries();
		OutboxStatistics outbox = this.parts.outbox();
		long unsent = (outbox != null) ? outbox.records() : 0;
		boolean empty = quiet && backlog == 0 && retries == 0 && unsent == 0;
		if (empty && outbox != null && this.retirements != null) {
			// The outbox's statistics may not yet include what handlers have just
			// published. Count the records in the store before reporting the session as
			// drained.
			Long stored = this.retirements.countStoredWork(this.parts.name()).outboxRecords();
			unsent = (stored != null) ? stored : 0;
			empty = stored != null && stored == 0;
		}
		String state = "RECEIVING";
		if (drain().isRequested()) {
			state = empty ? DRAINED : "DRAINING";
		}
		Map<String, Object> body = new LinkedHashMap<>();
		body.put("session", this.parts.name());
		body.put("drain", state);
		body.put("brokerEmpty", quiet);
		body.put("backlog", backlog);
		body.put("retries", retries);
		body.put("outbox", unsent);
		return body;
	}

	private ScaleInDrain drain() {
		return this.parts.router().scaleIn();
	}

}
