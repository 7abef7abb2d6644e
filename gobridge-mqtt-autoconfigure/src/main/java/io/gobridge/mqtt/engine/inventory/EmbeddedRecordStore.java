package io.gobridge.mqtt.engine.inventory;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedDeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.engine.EmbeddedStores;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.ledger.ClusterLedger;
import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.outbox.EmbeddedOutbox;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreTransaction;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RecordStore} over an embedded store. All dead letters in it count as those of
 * the application that opens it.
 */
final class EmbeddedRecordStore implements RecordStore {

	private static final int PAGE = 10_000;

	/**
	 * The name prefix of the tables that {@link #recordOwner} writes. The application's
	 * name follows it.
	 */
	private static final String OWNERS = "ledger-owner:";

	private final EmbeddedStores.Use use;

	private final String application;

	private final EmbeddedDeadLetterStore deadLetters;

	private final EmbeddedSubscriptionLedger ledger;

	EmbeddedRecordStore(EmbeddedStores.Use use, String application, EngineSettings settings) {
		this.use = use;
		this.application = application;
		this.deadLetters = new EmbeddedDeadLetterStore(use.store(), settings.stores().maxDeadLetters(),
				SessionSettings.prefix(settings.session().name()));
		this.ledger = new EmbeddedSubscriptionLedger(use.store());
	}

	@Override
	public List<RecordGroup> groups() {
		return this.use.store().inspect(this::groups, List.<RecordGroup>of()).join();
	}

	@Override
	public Collection<String> retryOwners() {
		return this.use.store().inspect(EmbeddedRetryStore::countByOwner, Map.<String, Long>of()).join().keySet();
	}

	private List<RecordGroup> groups(StoreTransaction transaction) {
		List<RecordGroup> groups = new ArrayList<>();
		EmbeddedDeadLetterStore.countBySession(transaction)
			.forEach((key, count) -> groups
				.add(new RecordGroup(RecordGroup.Type.DEAD_LETTERS, key, this.application, count)));
		EmbeddedRetryStore.countByOwner(transaction)
			.forEach((key, count) -> groups.add(new RecordGroup(RecordGroup.Type.RETRIES, key, null, count)));
		EmbeddedOutbox.countByName(transaction)
			.forEach((key, count) -> groups.add(new RecordGroup(RecordGroup.Type.OUTBOX, key, null, count)));
		return groups;
	}

	@Override
	public Map<LedgerIdentity, LedgerHistory> histories(Collection<LedgerIdentity> identities) {
		return this.ledger.readAll().join();
	}

	@Override
	public boolean recordOwner(LedgerIdentity identity, String application, String clientId) {
		return this.use.store().<Boolean>call((transaction) -> {
			boolean added = !transaction.contains(OWNERS + application, identity.key());
			transaction.put(OWNERS + application, identity.key(), clientId.getBytes(StandardCharsets.UTF_8));
			return added;
		});
	}

	@Override
	public Map<LedgerIdentity, String> clientIds(String application) {
		return this.use.store().inspect((transaction) -> {
			Map<LedgerIdentity, String> clientIds = new HashMap<>();
			transaction.forEachAfter(OWNERS + application, "", (key, value) -> {
				clientIds.put(new LedgerIdentity(key), new String(value, StandardCharsets.UTF_8));
				return true;
			});
			return clientIds;
		}, Map.<LedgerIdentity, String>of()).join();
	}

	@Override
	public void deleteOwner(LedgerIdentity identity, String application) {
		this.use.store()
			.updateIfPresent((transaction) -> transaction.remove(OWNERS + application, identity.key()))
			.join();
	}

	@Override
	public boolean hasHistory(LedgerIdentity identity) {
		return ClusterLedger.hasHistory(this.ledger, identity);
	}

	@Override
	public void deleteHistory(LedgerIdentity identity) {
		this.ledger.delete(identity).join();
	}

	@Override
	public DeadLetterStore deadLetters(@Nullable String application) {
		return this.deadLetters;
	}

	@Override
	public RetryStore retries(String owner) {
		return new EmbeddedRetryStore(this.use.store(), owner);
	}

	@Override
	public Outbox outbox(String name) {
		return new EmbeddedOutbox(this.use.store(), name, Integer.MAX_VALUE, "", this.use.outbox(name));
	}

	@Override
	public Set<String> outboxIds(String name) {
		Map<String, String> ids = new HashMap<>();
		List<Outbox.Entry> page;
		do {
			page = outbox(name).read(ids.keySet(), PAGE).join();
			page.forEach((entry) -> ids.put(entry.key(), entry.record().id()));
		}
		while (!page.isEmpty());
		return new HashSet<>(ids.values());
	}

	@Override
	public boolean isAwaited() {
		return this.use.store().isRefusing();
	}

	@Override
	public String toString() {
		return "embedded store " + this.use.path();
	}

}
