package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.util.Objects;

import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.LedgerStorage;
import org.jspecify.annotations.Nullable;

/**
 * The effective values of the properties for which {@link Preset#REPLICATED} has defaults
 * beyond the {@link PresetKeys}: the user's value if set, otherwise the preset's. The
 * route window is the most messages from the inbox that a route holds in memory.
 *
 * @param inboxStore {@code inbox.store}
 * @param ledgerStore {@code ledger.store}
 * @param deadLetterStore {@code dead-letter.store}
 * @param receiveMaximum {@code session.receive-maximum}, if the user or the preset sets
 * it
 * @param routeWindow {@code inbox.route-window}, or {@code null} to follow the Receive
 * Maximum that a key or a customizer sets
 * @param ownConnection {@code publish.own-connection}
 * @param transactionIdleTimeout {@code route.transaction-idle-timeout}; zero for none
 */
public record ReplicaKeys(InboxStorage inboxStore, LedgerStorage ledgerStore, DeadLetterStorage deadLetterStore,
		@Nullable Integer receiveMaximum, @Nullable Integer routeWindow, boolean ownConnection,
		Duration transactionIdleTimeout) {

	public static ReplicaKeys of(ConnectionProperties session) {
		boolean replicated = session.getPreset() == Preset.REPLICATED;
		InboxProperties inbox = session.getInbox();
		Integer receiveMaximum = session.getSession().receiveMaximumOr(replicated ? 60_000 : null);
		Integer routeWindow = inbox.getRouteWindow();
		// For compatibility with released versions: if session.receive-maximum is 192,
		// the route window stays unset, so it follows a customizer's Receive Maximum.
		if (routeWindow == null && replicated && !Objects.equals(receiveMaximum, 192)) {
			routeWindow = 192;
		}
		return new ReplicaKeys(
				Objects.requireNonNullElse(inbox.getStore(), replicated ? InboxStorage.JDBC : InboxStorage.EMBEDDED),
				session.getLedger().storeOr(replicated ? LedgerStorage.JDBC : null),
				session.getDeadLetter().storeOr(replicated ? DeadLetterStorage.JDBC : null), receiveMaximum,
				routeWindow, Objects.requireNonNullElse(session.getPublish().getOwnConnection(), replicated),
				Objects.requireNonNullElse(session.getRoute().getTransactionIdleTimeout(),
						Duration.ofSeconds(replicated ? 30 : 0)));
	}

	/** Whether replicas share the session. */
	public boolean isReplicated() {
		return this.inboxStore == InboxStorage.JDBC;
	}

	/**
	 * Whether the inbox, the subscription ledger or the dead letters are in a database.
	 */
	public boolean usesDatabase() {
		return isReplicated() || this.ledgerStore == LedgerStorage.JDBC
				|| this.deadLetterStore == DeadLetterStorage.JDBC;
	}

}
