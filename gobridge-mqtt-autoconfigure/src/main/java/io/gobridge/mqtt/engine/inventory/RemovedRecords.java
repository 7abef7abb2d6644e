package io.gobridge.mqtt.engine.inventory;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of the dead letters, retries and outbox messages that removed sessions of the
 * topology providers have left in one store. It checks after the providers' first answer,
 * and after each removal.
 */
final class RemovedRecords {

	private static final Logger logger = LoggerFactory.getLogger(RemovedRecords.class);

	private final StoreInventory inventory;

	private final RecordStore store;

	private final SessionEngines engines;

	/** Whether a removed session still runs elsewhere, or is being erased. */
	private final Predicate<String> busy;

	/**
	 * The sessions that have stopped or whose settings were refused. Their leftover
	 * records are reported once the providers no longer declare them.
	 */
	private final Set<String> absent = ConcurrentHashMap.newKeySet();

	private boolean counted;

	RemovedRecords(StoreInventory inventory, RecordStore store, SessionEngines engines, Predicate<String> busy) {
		this.inventory = inventory;
		this.store = store;
		this.engines = engines;
		this.busy = busy;
		engines.set().map((engine) -> engine.session().name()).watch(this.absent::remove, this.absent::add);
	}

	/**
	 * Whether this class is responsible for reporting these unclaimed records. If not,
	 * {@link UnclaimedRecordsReporter} reports them, and suggests importing them into a
	 * configured session.
	 */
	static boolean covers(StoreInventory inventory, RecordGroup group) {
		return inventory.providedOwner(group.name()) != null || inventory.sessions().isEmpty();
	}

	/**
	 * Reports all leftover records on the first call, and later those of newly removed
	 * sessions. For one thread at a time.
	 */
	void check() {
		Set<String> removed = this.absent.stream()
			.filter((session) -> !this.engines.isDeclared(session) && !this.busy.test(session))
			.collect(Collectors.toSet());
		if (!this.store.isAwaited() && (!this.counted || (!removed.isEmpty() && isUsed()))) {
			this.inventory.unclaimed(this.store)
				.stream()
				.filter((group) -> this.counted ? removed.contains(this.inventory.providedOwner(group.name()))
						: covers(this.inventory, group))
				.collect(Collectors.groupingBy(RecordGroup::name, TreeMap::new, Collectors.toList()))
				.forEach(this::report);
			this.counted = true;
		}
		this.absent.removeAll(removed);
	}

	private boolean isUsed() {
		return Stream.of(RecordGroup.Type.values()).anyMatch(this::isUsedFor);
	}

	private boolean isUsedFor(RecordGroup.Type type) {
		return this.store == this.inventory.storeOf(this.inventory.provided(), type);
	}

	private void report(String name, List<RecordGroup> groups) {
		String session = this.inventory.providedOwner(name);
		if (session == null) {
			warn(name, groups,
					"Unless they belong to another application, restore the names under which they were stored");
		}
		else if (!this.engines.isDeclared(session)) {
			warn(name, groups, ProvidedData.remedyForRemoved(session) + (this.inventory.sessions().isEmpty() ? ""
					: ". If it was a configured session, add '" + name + "' to store.import-from of its successor"));
		}
		else {
			this.absent.add(session);
			warn(name, groups.stream().filter((group) -> !isUsedFor(group.type())).toList(), ProvidedData.OTHER_STORE);
		}
	}

	private void warn(String name, List<RecordGroup> groups, String remedy) {
		if (!groups.isEmpty()) {
			logger.warn("The {} holds records of '{}' that no session reads ({}). {}", this.store,
					LogText.escaped(name), RecordGroup.counts(groups), remedy);
		}
	}

}
