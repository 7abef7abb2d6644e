package io.gobridge.mqtt.engine.inventory;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.session.BrokerAddress;
import org.jspecify.annotations.Nullable;

/**
 * The broker addresses of the histories in a shared ledger, whose identities are hashes.
 * <p>
 * In format 1 they are the client id of an owner with a reserved application name. So
 * they need no migration, and earlier releases ignore them.
 */
final class RecordedAddresses {

	private static final String FORMAT = "$gobridge/address/1";

	private final RecordStore store;

	private final Map<LedgerIdentity, String> recorded;

	/** Reads them, which may block. */
	RecordedAddresses(RecordStore store) {
		this.store = store;
		this.recorded = store.clientIds(FORMAT);
	}

	/** Returns {@code null} for a history that only earlier releases have used. */
	@Nullable String of(LedgerIdentity identity) {
		return this.recorded.get(key(identity));
	}

	/** Records addresses without their credentials and query. */
	void record(LedgerIdentity identity, List<String> addresses) {
		// Not every database encoding has the ellipsis.
		String shown = addresses.stream()
			.map(BrokerAddress::shown)
			.collect(Collectors.joining(","))
			.replace("…", "...");
		if (!shown.equals(of(identity))) {
			this.store.recordOwner(key(identity), FORMAT, shown);
		}
	}

	private static LedgerIdentity key(LedgerIdentity identity) {
		return LedgerIdentity.ofCluster(FORMAT, identity.key());
	}

}
