package io.gobridge.mqtt.engine.inventory;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.FailedRedrive;
import io.gobridge.mqtt.deadletter.RetryStore;
import io.gobridge.mqtt.deadletter.StoredRetry;
import io.gobridge.mqtt.deadletter.WriteFailure;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.pause.PauseTransfer;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.store.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves unclaimed records to the session whose {@code store.import-from} names them,
 * before that session starts. A record is deleted only after its copy is durable, and
 * copying it again has no effect. The next start can therefore complete an import that
 * was interrupted.
 * <p>
 * Dead letters keep their identifiers. Stored retries become due at once, and their count
 * of attempts may start over. Outbox messages keep their order, and go to the broker of
 * the importing session. A subscription history that the target already has is never
 * changed.
 */
public final class StoreImporter {

	private static final Logger logger = LoggerFactory.getLogger(StoreImporter.class);

	private static final int PAGE = 100;

	private final StoreInventory inventory;

	private final String session;

	public StoreImporter(StoreInventory inventory, String session) {
		this.inventory = inventory;
		this.session = session;
	}

	/** Imports all named records for a session that is not replicated. */
	public void importFrom(List<String> values) {
		ImportNames names = new ImportNames(values);
		try {
			for (RecordStore source : this.inventory.stores()) {
				if (source.isAwaited()) {
					// Skip the directory of other sessions while another process has its
					// lock. Its records are reported once this process has taken it over.
					continue;
				}
				moveLedger(source, source);
				groups(source, names).forEach((group) -> move(source, group));
			}
			try (FormerInboxes inboxes = new FormerInboxes(this.inventory, this.session, names)) {
				inboxes.moveToDisk();
			}
			logger.info("Session '{}': import from {} finished", this.session, names);
		}
		catch (StoreException | CompletionException ex) {
			throw failure(names, ex);
		}
	}

	MqttConfigurationException failure(ImportNames names, RuntimeException cause) {
		WriteFailure failure = WriteFailure.of(cause);
		MqttConfigurationException failed = new MqttConfigurationException(
				SessionSettings.prefix(this.session) + "store.import-from",
				"is " + names + ", but the import failed: " + failure.problem(),
				failure.remedy() + " No record is lost: start again to complete the import.");
		// Attach the failure as a suppressed exception. If a StoreException were the
		// cause, Spring Boot's failure analysis would wrongly report a store that cannot
		// be opened.
		failed.addSuppressed(failure.cause());
		return failed;
	}

	/**
	 * Returns a store's groups of unclaimed messages, limited to the groups that
	 * {@code store.import-from} names. Leaves out the types of message for which the
	 * session has no store.
	 */
	List<RecordGroup> groups(RecordStore source, ImportNames names) {
		return this.inventory.unclaimed(source)
			.stream()
			.filter((group) -> this.inventory.isShared(source) ? names.namesInDatabase(group.name())
					: names.values().contains(group.name()))
			.filter((group) -> this.inventory.accepts(this.session, group.type()))
			.toList();
	}

	/**
	 * Moves the session's subscription histories, and the route pauses that the source's
	 * ledger holds.
	 * @param access the source, opened for changes
	 */
	void moveLedger(RecordStore source, RecordStore access) {
		this.inventory.unclaimedHistories(source).forEach((history) -> moveHistory(access, history));
		StoreAssignment own = this.inventory.assignment(this.session);
		// Do not move the pauses if the application has its own ledger bean. That bean
		// may use the same tables as the source, and the move would then delete the
		// pauses.
		if (own.store().ledger() != null && !own.hasLedgerBean() && !this.inventory.hasLedgerIn(own, source)
				&& !this.inventory.isAlias(source)) {
			source.withSharedLedger((ledger) -> PauseTransfer.fromLedger(ledger, own.settings().session().clientId(),
					own.store().pauses()));
		}
	}

	void move(RecordStore source, RecordGroup group) {
		logger.info("Session '{}': importing {} {} of '{}' from the {}", this.session, group.count(),
				group.type().label(), group.name(), source);
		RecordStore target = this.inventory.storeOf(this.session, group.type());
		String key = this.inventory.keyOf(this.session, group);
		String application = this.inventory.application();
		if (source == target && source.rename(group, key, application)) {
			return;
		}
		if (target == null || group.type() == RecordGroup.Type.DEAD_LETTERS) {
			DeadLetterStore letters = (target != null) ? target.deadLetters(application)
					: Objects.requireNonNull(this.inventory.deadLetterBean(this.session));
			moveDeadLetters(source.deadLetters(group.application()), group.key(), letters, key, source == target);
		}
		else if (group.type() == RecordGroup.Type.RETRIES) {
			moveRetries(source.retries(group.key()), target.retries(key));
		}
		else {
			moveOutbox(source.outbox(group.key()), target.outbox(key), target.outboxIds(key));
		}
	}

	private void moveDeadLetters(DeadLetterStore source, String from, DeadLetterStore target, String to,
			boolean inPlace) {
		DeadLetterFilter filter = DeadLetterFilter.ALL.withSession(from);
		List<DeadLetterMetadata> page = source.list(filter, null, PAGE);
		while (!page.isEmpty()) {
			List<String> copied = new ArrayList<>();
			Map<String, FailedRedrive> redrives = source
				.lastRedrives(page.stream().map(DeadLetterMetadata::id).toList());
			for (DeadLetterMetadata metadata : page) {
				DeadLetter letter = metadata.session().equals(from) ? source.find(metadata.id()).orElse(null) : null;
				if (letter != null && copy(letter.reassign(to, metadata.route()), target)) {
					copied.add(letter.id());
				}
			}
			copied.stream()
				.filter(redrives::containsKey)
				.forEach((id) -> target.recordRedrive(id, Objects.requireNonNull(redrives.get(id))));
			if (!inPlace) {
				source.delete(copied);
			}
			page = source.list(filter, page.get(page.size() - 1).id(), PAGE);
		}
	}

	private boolean copy(DeadLetter letter, DeadLetterStore target) {
		try {
			target.write(letter).join();
			return true;
		}
		catch (CompletionException ex) {
			WriteFailure failure = WriteFailure.of(ex);
			if (!failure.permanent()) {
				throw ex;
			}
			// Do not fail the import. The letter can stay in the embedded store, which is
			// the fallback anyway for dead letters that the target store refuses.
			logger.warn("Session '{}': {} is not imported. {}. {}", this.session, letter, failure.problem(),
					failure.remedy());
			return false;
		}
	}

	private static void moveRetries(RetryStore source, RetryStore target) {
		Instant anyDueTime = Instant.ofEpochMilli(Long.MAX_VALUE);
		List<StoredRetry> page;
		do {
			page = source.take(anyDueTime, Instant.EPOCH, anyDueTime, PAGE).join().messages();
			writeAll(page, (retry) -> target.add(retry.message(), Instant.EPOCH));
			writeAll(page, (retry) -> source.remove(retry.id()));
		}
		while (!page.isEmpty());
	}

	private static void moveOutbox(Outbox source, Outbox target, Set<String> copied) {
		List<Outbox.Entry> page = source.read(Set.of(), PAGE).join();
		while (!page.isEmpty()) {
			writeAll(page.stream()
				.map(Outbox.Entry::record)
				.filter((message) -> !copied.contains(message.id()))
				.toList(), target::store);
			source.remove(page.stream().map(Outbox.Entry::key).toList()).join();
			page = source.read(Set.of(), PAGE).join();
		}
	}

	/**
	 * Submits all writes before waiting, so that they can share a commit. Stops
	 * submitting at the first known failure.
	 */
	private static <T> void writeAll(List<T> page, Function<T, CompletableFuture<Void>> write) {
		List<CompletableFuture<Void>> writes = new ArrayList<>();
		for (T item : page) {
			CompletableFuture<Void> written = write.apply(item);
			writes.add(written);
			if (written.isCompletedExceptionally()) {
				break;
			}
		}
		writes.forEach(CompletableFuture::join);
	}

	private void moveHistory(RecordStore source, StoreInventory.History history) {
		if (history.owner() == null || !history.owner().session().equals(this.session)) {
			return;
		}
		SubscriptionLedger target = history.currentLedger();
		LedgerIdentity identity = history.identity();
		LedgerHistory content = history.content();
		LedgerHistory existing = target.read(identity).join().orElse(null);
		// If the target's history has the same entries but lacks the time of the last
		// connection, an earlier import was interrupted. Complete that import.
		if (existing == null || existing.lastSeen() == null && existing.entries().equals(content.entries())) {
			logger.info("Session '{}': importing {} subscription(s) from the {}", this.session,
					content.entries().size(), source);
			target.remember(identity, content.entries()).join();
			if (content.protocolLevel() != LedgerHistory.MQTT_5) {
				target.speaks(identity, content.protocolLevel()).join();
			}
			if (content.lastSeen() != null) {
				target.seen(identity, content.lastSeen()).join();
			}
		}
		if (existing == null || history.missingFrom(existing).isEmpty()) {
			source.deleteHistory(identity);
		}
	}

}
