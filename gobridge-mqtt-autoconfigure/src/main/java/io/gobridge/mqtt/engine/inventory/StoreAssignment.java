package io.gobridge.mqtt.engine.inventory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.SessionStore;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

/**
 * Describes which stores one session uses.
 *
 * @param settings the session's settings
 * @param store the stores that it uses
 * @param deadLetterBean the application's own dead-letter store, or {@code null}
 * @param hasLedgerBean whether its ledger is a bean of the application
 * @param directory the embedded store in its store directory, even if the session does
 * not use that store
 */
public record StoreAssignment(EngineSettings settings, SessionStore store, @Nullable DeadLetterStore deadLetterBean,
		boolean hasLedgerBean, EmbeddedStores.Use directory) {

	/**
	 * Returns the session's name. For an internal session that empties a retired broker
	 * session, such as {@code default/old-id}, that is the name of its main session,
	 * {@code default}.
	 */
	public String session() {
		return SessionSettings.configured(this.settings.session().name());
	}

	/**
	 * Returns the session's identity in the subscription ledger, followed by the other
	 * identities under which its subscriptions may have been recorded earlier.
	 */
	List<LedgerIdentity> identities() {
		LedgerIdentity identity = this.store.identity();
		if (identity == null) {
			return List.of();
		}
		List<LedgerIdentity> identities = new ArrayList<>(List.of(identity));
		SessionSettings session = this.settings.session();
		for (String address : session.addresses()) {
			identities.add(LedgerIdentity.of(address, session.clientId()));
			LedgerIdentity earlier = LedgerIdentity.earlier(address, session.clientId());
			if (earlier != null) {
				identities.add(earlier);
			}
		}
		return identities;
	}

	/**
	 * Closes the session's outbox and retry store, which removes them from the database
	 * polling that sessions share.
	 */
	public void release() {
		Optional.ofNullable(this.store.outbox()).ifPresent(Outbox::close);
		Optional.ofNullable(this.store.retries()).ifPresent((retries) -> retries.store().close());
	}

}
