package io.gobridge.mqtt.engine.inventory;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.gobridge.mqtt.engine.BrokerClient;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.replica.ReplicaIdentity;

/**
 * The records of one application's provided sessions in one store: which session owns a
 * subscription history, and which client identifier a broker has accepted for each
 * session. Methods block.
 * <p>
 * Both kinds of record are stored with {@link RecordStore#recordOwner}, under reserved
 * names in place of the application's name. {@link AbandonedSessionDetector} reads only
 * the real name, and so does not mistake these records for former identities of a
 * configured session. Each reserved name ends with the version of its format.
 */
record OwnerRecords(RecordStore store, String application) {

	private static final String HISTORIES = "$gobridge/session/1";

	/**
	 * The reserved application name for the records of the client identifiers that
	 * brokers have accepted. A record's value consists of the session's name, the client
	 * identifier, the cluster id and the addresses, each percent-encoded, with spaces
	 * between them.
	 */
	private static final String ACCEPTED = "$gobridge/accepted/1";

	private static final int FIRST_ADDRESS = 3;

	/** Returns the name under which a session is recorded as an owner. */
	String owner(String session) {
		return ReplicaIdentity.ofProvided(this.application, session).name();
	}

	/**
	 * Reads the {@link #owner} of each history, including those of other applications.
	 */
	Map<LedgerIdentity, String> histories() {
		return this.store.clientIds(HISTORIES);
	}

	void own(LedgerIdentity history, String session) {
		this.store.recordOwner(history, HISTORIES, owner(session));
	}

	void disown(LedgerIdentity history) {
		this.store.deleteOwner(history, HISTORIES);
	}

	/**
	 * Reads the client identifier and broker with which each session last connected, by
	 * session name.
	 */
	Map<String, BrokerClient> accepted() {
		Map<String, BrokerClient> clients = new HashMap<>();
		this.store.clientIds(ACCEPTED).forEach((key, value) -> {
			List<String> fields = Stream.of(value.split(" "))
				.map((field) -> URLDecoder.decode(field, StandardCharsets.UTF_8))
				.toList();
			if (fields.size() > FIRST_ADDRESS && key.equals(key(fields.get(0)))) {
				clients.put(fields.get(0), new BrokerClient(fields.get(1),
						fields.get(2).isEmpty() ? null : fields.get(2), fields.subList(FIRST_ADDRESS, fields.size())));
			}
		});
		return clients;
	}

	void accept(String session, BrokerClient client) {
		Stream<String> names = Stream.of(session, client.clientId(),
				Objects.requireNonNullElse(client.clusterId(), ""));
		this.store.recordOwner(key(session), ACCEPTED,
				Stream.concat(names, client.addresses().stream())
					.map((field) -> URLEncoder.encode(field, StandardCharsets.UTF_8))
					.collect(Collectors.joining(" ")));
	}

	void release(String session) {
		this.store.deleteOwner(key(session), ACCEPTED);
	}

	private LedgerIdentity key(String session) {
		return LedgerIdentity.ofCluster(ACCEPTED, owner(session));
	}

}
