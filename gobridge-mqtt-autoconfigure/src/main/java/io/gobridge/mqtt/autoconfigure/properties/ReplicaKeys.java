package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.util.Objects;

import io.gobridge.mqtt.engine.DeadLetterStorage;
import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.session.SessionMode;
import org.jspecify.annotations.Nullable;

/**
 * The effective values of the properties for which only {@link Preset#REPLICATED} has
 * defaults: the user's value if set, otherwise the preset's. {@link PresetKeys} has the
 * properties for which both presets have defaults. An exclusive session has the same
 * defaults for its stores, whatever its preset.
 *
 * @param inboxStore {@code inbox.store}
 * @param ledgerStore {@code ledger.store}
 * @param deadLetterStore {@code dead-letter.store}
 * @param receiveMaximum {@code session.receive-maximum}, or {@code null} if neither the
 * user nor the preset sets it
 * @param ownConnection {@code publish.own-connection}
 * @param transactionIdleTimeout {@code route.transaction-idle-timeout}; zero for none
 */
public record ReplicaKeys(InboxStorage inboxStore, LedgerStorage ledgerStore, DeadLetterStorage deadLetterStore,
		@Nullable Integer receiveMaximum, boolean ownConnection, Duration transactionIdleTimeout) {

	public static ReplicaKeys of(ConnectionProperties session) {
		boolean replicated = session.getPreset() == Preset.REPLICATED;
		boolean shared = replicated || session.getSession().getMode() == SessionMode.EXCLUSIVE;
		InboxProperties inbox = session.getInbox();
		Integer receiveMaximum = session.getSession().receiveMaximumOr(replicated ? 60_000 : null);
		return new ReplicaKeys(
				Objects.requireNonNullElse(inbox.getStore(), shared ? InboxStorage.JDBC : InboxStorage.EMBEDDED),
				session.getLedger().storeOr(shared ? LedgerStorage.JDBC : null),
				session.getDeadLetter().storeOr(shared ? DeadLetterStorage.JDBC : null), receiveMaximum,
				Objects.requireNonNullElse(session.getPublish().getOwnConnection(), replicated),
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
