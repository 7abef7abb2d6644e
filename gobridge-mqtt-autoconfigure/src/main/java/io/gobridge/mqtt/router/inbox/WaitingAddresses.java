package io.gobridge.mqtt.router.inbox;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.inbox.Address;

/** The addresses of messages without a route, each once. Safe for any thread. */
final class WaitingAddresses {

	private final Map<Key, List<Address>> known = new ConcurrentHashMap<>();

	List<Address> of(Address.Kind kind, List<String> filters) {
		return this.known.computeIfAbsent(new Key(kind, filters), (key) -> List.of(Address.of(kind, filters)));
	}

	private record Key(Address.Kind kind, List<String> filters) {
	}

}
