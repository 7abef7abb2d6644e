package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.stream.Stream;

import io.gobridge.mqtt.session.BrokerAddress;
import org.jspecify.annotations.Nullable;

/**
 * A client identifier together with its broker. Two sessions with the same identifier at
 * the same broker would end each other's connections.
 *
 * @param addresses the broker's addresses, each with only its scheme, host and port
 */
public record BrokerClient(String clientId, @Nullable String clusterId, List<String> addresses) {

	public static BrokerClient of(EngineSettings settings) {
		return new BrokerClient(settings.session().clientId(), settings.stores().clusterId(),
				settings.session().addresses().stream().map((address) -> BrokerAddress.parse(address).uri()).toList());
	}

	/**
	 * Whether a broker would treat this client and the other as the same client, judging
	 * by the settings alone.
	 */
	public boolean isSameAs(BrokerClient other) {
		return !this.clientId.isEmpty() && this.clientId.equals(other.clientId) && sharesBrokerWith(other);
	}

	private boolean sharesBrokerWith(BrokerClient other) {
		return (this.clusterId != null && this.clusterId.equals(other.clusterId))
				|| parsed().anyMatch((own) -> other.parsed().anyMatch((rival) -> isOneBroker(own, rival)));
	}

	private Stream<BrokerAddress> parsed() {
		return this.addresses.stream().map(BrokerAddress::parse);
	}

	/**
	 * Guesses whether two addresses reach the same broker. On one host, different ports
	 * with different schemes are taken for listeners of one broker. With the same scheme,
	 * they are taken for separate brokers, as at a hosting provider.
	 */
	private static boolean isOneBroker(BrokerAddress one, BrokerAddress other) {
		boolean sameHost = one.host().equalsIgnoreCase(other.host()) || (one.isLoopback() && other.isLoopback());
		boolean sameScheme = one.tls() == other.tls() && one.webSocket() == other.webSocket();
		return sameHost && (one.port() == other.port() || !sameScheme);
	}

}
