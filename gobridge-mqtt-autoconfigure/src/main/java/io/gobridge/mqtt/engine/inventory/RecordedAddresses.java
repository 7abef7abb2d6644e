package io.gobridge.mqtt.engine.inventory;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.session.BrokerAddress;
import org.jspecify.annotations.Nullable;

/**
 * Records the broker addresses of the subscription histories in a database, so that
 * warnings can name them. A history's identity does not reveal the address, since it is a
 * hash.
 * <p>
 * The addresses are stored in the table of the histories' owners, in place of a client
 * identifier, under the reserved application name {@link #FORMAT}. This way they need no
 * schema migration.
 */
final class RecordedAddresses {

	private static final String FORMAT = "$gobridge/address/1";

	private final RecordStore store;

	private final Map<LedgerIdentity, String> recorded;

	/** Reads the recorded addresses from the store. May block. */
	RecordedAddresses(RecordStore store) {
		this.store = store;
		this.recorded = store.clientIds(FORMAT);
	}

	/**
	 * Returns the addresses of a history, or {@code null} if the history was used only by
	 * releases that did not record addresses.
	 */
	@Nullable String of(LedgerIdentity identity) {
		return this.recorded.get(key(identity));
	}

	/** Records addresses without their credentials and query. */
	void record(LedgerIdentity identity, List<String> addresses) {
		// Replace the ellipsis character, which not every database encoding can store.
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
