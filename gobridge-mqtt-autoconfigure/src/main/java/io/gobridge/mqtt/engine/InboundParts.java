package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.reconcile.BrokerType;
import io.gobridge.mqtt.reconcile.FilterReconciler;
import io.gobridge.mqtt.reconcile.ReconcilePorts;
import io.gobridge.mqtt.reconcile.RecordedHistory;
import io.gobridge.mqtt.router.inbound.Router;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.router.support.RouterPorts;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.gobridge.mqtt.session.lifecycle.RecoveryReconnect;
import org.jspecify.annotations.Nullable;

/** The third stage of a {@link SessionAssembly}: the components that receive. */
final class InboundParts {

	private final SessionBase base;

	final RecoveryReconnect recovery;

	final @Nullable DeadLetterStore deadLetters;

	final Router router;

	/**
	 * The stored record of the session's subscriptions; {@code null} for an ephemeral
	 * session.
	 */
	final @Nullable RecordedHistory history;

	final FilterReconciler reconciler;

	InboundParts(SessionBase base, OutboundParts outbound) {
		this.base = base;
		this.recovery = new RecoveryReconnect(base.loop, base.clock, base.handle::reconnect);
		this.deadLetters = base.store.deadLetters().create(outbound.sessionTemplate);
		this.router = createRouter(base, outbound);
		this.history = createHistory(base);
		ReconcilerAdapter adapter = new ReconcilerAdapter(base.handle, this.router, outbound.replies,
				this.deadLetters != null);
		this.reconciler = new FilterReconciler(new ReconcilePorts(base.settings.reconcile(), base.loop, base.clock,
				this.router::coverage, this.history, adapter, adapter));
		outbound.replies.requests().detectBlockedRequests(this::hasBacklog);
	}

	private Router createRouter(SessionBase base, OutboundParts outbound) {
		EngineSettings settings = base.settings;
		ErrorReplies errorReplies = settings.errorReplies()
				? new TemplateErrorReplies(outbound.sessionTemplate, settings.lanes().executor()) : ErrorReplies.NONE;
		RouterPorts ports = new RouterPorts(this.recovery,
				(topic, identifiers) -> this.reconciler.orphans().orphaned(topic, identifiers),
				base.ports.receiveObservations(), this.deadLetters, base.store.reserve(), this::deadLettered,
				base.workProblems, base.callers, outbound.replies, errorReplies, base.store.retries(),
				() -> base.handle.isOurs() && base.pauses.areRestored(), base.ports.pools());
		return new Router(settings.router(), settings.lanes(), base.loop, base.clock, ports, base.losses,
				settings.reconcile().brokerType() == BrokerType.MOSQUITTO);
	}

	private static @Nullable RecordedHistory createHistory(SessionBase base) {
		SubscriptionLedger ledger = base.store.ledger();
		LedgerIdentity identity = base.store.identity();
		if (ledger == null || identity == null) {
			return null;
		}
		StoreSettings stores = base.settings.stores();
		RecordedHistory history = new RecordedHistory(base.settings.reconcile(),
				base.leadership.fence(ledger, base.handle::isOurs), identity, base.store.earlier(), stores.baseline(),
				stores.unknownHistory(), base.loop);
		history.include(base.pauses::renew, base.pauses::load);
		return history;
	}

	void deadLettered(DeadLetterMetadata deadLetter) {
		this.base.handle.publish((source, name) -> new MqttDeadLetteredEvent(source, name, deadLetter.id(),
				deadLetter.route(), deadLetter.topic(), deadLetter.code().name()));
		String filter = deadLetter.removedFilter();
		if (filter != null) {
			this.reconciler.deadLettered(filter);
		}
	}

	/**
	 * Whether unacknowledged messages may fill the broker's in-flight window. Two
	 * messages suffice, since that window may be far smaller than our Receive Maximum.
	 */
	private boolean hasBacklog() {
		return !this.router.isInboxEnabled()
				&& this.router.snapshot().unsettled() >= Math.min(2, this.base.settings.router().receiveMaximum());
	}

}
