package io.gobridge.mqtt.actuate;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.gobridge.mqtt.outbox.OutboxStatistics;
import io.gobridge.mqtt.retire.RetirementState;
import io.gobridge.mqtt.retire.RetirementStatus;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.retire.StoredWork;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Ends a session at its broker: the one in use, or one that is configured to be ended and
 * waits for an operator. Whoever asks has to name the client identifier.
 */
record PurgeOperation(MqttSessionParts parts, Retirements retirements) {

	private static final Logger logger = LoggerFactory.getLogger(PurgeOperation.class);

	WebEndpointResponse<Object> run(@Nullable String confirm, @Nullable String broker, boolean discard) {
		return Responses.withStore(this.parts, () -> perform(confirm, broker, discard));
	}

	private WebEndpointResponse<Object> perform(@Nullable String confirm, @Nullable String broker, boolean discard) {
		String session = this.parts.name();
		SessionSettings settings = this.parts.session().settings();
		String here = BrokerAddress.shown(settings.addresses().get(0));
		// The same client identifier may be in use here and no longer needed elsewhere.
		String there = (broker != null) ? broker : here;
		if (confirm != null && confirm.equals(settings.clientId()) && there.equals(here)) {
			String objection = objection(settings.mode(), discard);
			if (objection != null) {
				return Responses.conflict(objection);
			}
			if (!isBeingEnded(confirm, here)) {
				logger.warn("Session '{}' is stopped, and will be ended at {}: an operator has asked for it", session,
						here);
				this.retirements.request(this.parts.session(), discard);
			}
			Map<String, Object> body = requested(session, confirm, there);
			body.put("remaining", SessionDescriber.describe(this.retirements.countStoredWork(session)));
			return new WebEndpointResponse<>(body, Responses.ACCEPTED);
		}
		if (confirm != null && this.retirements.request(session, confirm, there)) {
			logger.warn("Session '{}' will be ended at {}: an operator has asked for it", session + "/" + confirm,
					there);
			return new WebEndpointResponse<>(requested(session, confirm, there), Responses.ACCEPTED);
		}
		return new WebEndpointResponse<>(described(settings.clientId(), here, broker),
				WebEndpointResponse.STATUS_BAD_REQUEST);
	}

	private static Map<String, Object> requested(String session, String clientId, String broker) {
		return new LinkedHashMap<>(
				Map.of("session", session, "clientId", clientId, "broker", broker, "purge", "REQUESTED"));
	}

	private boolean isBeingEnded(String clientId, String broker) {
		return statuses().anyMatch((status) -> status.clientId().equals(clientId) && status.broker().equals(broker)
				&& (status.state() == RetirementState.EMPTYING || status.state() == RetirementState.ENDING));
	}

	private Stream<RetirementStatus> statuses() {
		return this.retirements.statuses().stream().filter((status) -> status.session().equals(this.parts.name()));
	}

	private @Nullable String objection(SessionMode mode, boolean discard) {
		String prefix = this.parts.session().keys().common();
		String refusal = this.parts.leadership().purgeRefusal();
		if (refusal != null) {
			return this.parts.provided() ? "Another instance would take the session over. Remove it from its provider, "
					+ "and see docs/erasing-a-session.md" : refusal;
		}
		if (!mode.isDurable()) {
			return "The broker ends an ephemeral session by itself when it disconnects: stop it";
		}
		return (this.parts.deadLetters() != null || discard) ? null : prefix
				+ "dead-letter.store is none, so there is no place for the messages that wait in the session. Set "
				+ "it, or say with \"discardMessages\": true that they may go";
	}

	/** What would be ended, for somebody who has not confirmed it. */
	private Map<String, @Nullable Object> described(String clientId, String broker, @Nullable String named) {
		StoredWork stored = this.retirements.countStoredWork(this.parts.name());
		Map<String, @Nullable Object> description = new LinkedHashMap<>();
		// Only an objection that no field of the request can overcome.
		String objection = objection(this.parts.session().settings().mode(), true);
		String next = (objection != null) ? "The session in use cannot be purged. " + objection
				: "This ends the session at the broker, and stops it here until it is started again. "
						+ "Confirm it with its client identifier: {\"confirm\": \"" + clientId + "\"}";
		description.put("message",
				"Nothing was done. " + next
						+ ((named != null && !named.equals(broker))
								? ". There is none to be ended at that broker, only those named here" : "")
						+ (stored.isNone() ? "" : ". " + stored.advice()));
		description.put("clientId", clientId);
		description.put("broker", broker);
		description.put("filters", this.parts.reconciler().snapshot().recorded());
		description.put("storedRetries", stored.storedRetries());
		description.put("outboxRecords",
				Objects.requireNonNullElseGet(stored.outboxRecords(), this::lastKnownOutboxRecords));
		description.put("inboxMessages", stored.inboxMessages());
		description.put("retired",
				statuses().map((status) -> Map.of("clientId", status.clientId(), "broker", status.broker())).toList());
		return description;
	}

	/** Clients rely on a number in this field, even if the store does not answer. */
	private long lastKnownOutboxRecords() {
		OutboxStatistics outbox = this.parts.outbox();
		return (outbox != null) ? outbox.records() : 0;
	}

}
