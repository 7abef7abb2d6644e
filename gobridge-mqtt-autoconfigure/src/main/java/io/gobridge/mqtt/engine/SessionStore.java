package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.outbox.OutboxDecorator;
import io.gobridge.mqtt.pause.PauseStores;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.store.ContainerLayer;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;

/**
 * The stores in which one session keeps what has to survive a restart.
 *
 * @param ledger the history of its subscriptions, or {@code null} for an ephemeral
 * session
 * @param identity whose history it is, or {@code null} for an ephemeral session
 * @param earlier the identity that earlier versions gave the session, or {@code null} if
 * it is the same
 * @param deadLetters creates the store of its dead letters
 * @param reserve takes the dead letters that their store refuses permanently, or
 * {@code null} if that is the embedded store itself
 * @param embedded what must be open for the session to start, or {@code null} for nothing
 * @param outbox keeps its durable messages, or {@code null} if there is none
 * @param retries keeps messages to be handled again later, or {@code null} if that is not
 * possible
 * @param pauses keep the pauses of its routes
 * @param lease asks for the lease of a replica, and with it the inbox, or {@code null}
 * @param rule decides whether it may use these stores; {@code null} for an internal
 * session
 */
public record SessionStore(@Nullable SubscriptionLedger ledger, @Nullable LedgerIdentity identity,
		@Nullable LedgerIdentity earlier, DeadLetterSource deadLetters, @Nullable DeadLetterStore reserve,
		@Nullable EmbeddedStore embedded, @Nullable Outbox outbox, @Nullable RetryLater retries, PauseStores pauses,
		@Nullable LeaseCandidate lease, @Nullable StoreRule rule) {

	/** For a session that no operator can reach. */
	public SessionStore(@Nullable SubscriptionLedger ledger, @Nullable LedgerIdentity identity,
			@Nullable LedgerIdentity earlier, DeadLetterSource deadLetters, @Nullable DeadLetterStore reserve,
			@Nullable EmbeddedStore embedded, @Nullable Outbox outbox, @Nullable RetryLater retries) {
		this(ledger, identity, earlier, deadLetters, reserve, embedded, outbox, retries, PauseStores.NONE, null, null);
	}

	/** For a session that keeps nothing but an inbox, if that. */
	static SessionStore of(@Nullable EmbeddedStore embedded) {
		return new SessionStore(null, null, null, (template) -> null, null, embedded, null, null);
	}

	public SessionStore decorate(String session, @Nullable OutboxDecorator decorator) {
		return (decorator == null || this.outbox == null) ? this
				: new SessionStore(this.ledger, this.identity, this.earlier, this.deadLetters, this.reserve,
						this.embedded, decorator.decorate(session, this.outbox), this.retries, this.pauses, this.lease,
						this.rule);
	}

	/**
	 * Starts opening what {@link #open()} waits for, so that the store's thread works in
	 * parallel with the one that creates the context. If it fails, open() tries again and
	 * reports why.
	 */
	public void beginToOpen() {
		if (this.embedded != null) {
			this.embedded.<@Nullable Object>submit((transaction) -> null);
		}
	}

	/**
	 * Opens the embedded store if a durable session needs it. Does not contact a
	 * database, which may be unavailable for a while.
	 * @throws io.gobridge.mqtt.store.StoreException if the embedded store cannot be
	 * opened
	 */
	void open() {
		if (this.embedded != null) {
			this.embedded.<@Nullable Object>call((transaction) -> null);
			ContainerLayer.warnIfItHolds(this.embedded.directory());
		}
		if (this.outbox != null) {
			this.outbox.open();
		}
	}

	/**
	 * Creates the dead-letter store of a session.
	 */
	@FunctionalInterface
	public interface DeadLetterSource {

		/**
		 * Creates the store.
		 * @param operations publishes on the session, for a store that is a topic
		 * @return the store, or {@code null} if dead letters are not kept
		 */
		@Nullable DeadLetterStore create(MqttOperations operations);

	}

}
