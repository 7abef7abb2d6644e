package io.gobridge.mqtt.topology;

/**
 * A bean that declares routes from the application's data, such as the rows of a table.
 * <p>
 * Every instance, even a standby, asks all its providers: at the start, after the
 * database's migrations; after each {@code gobridge.mqtt.topology.refresh-interval}; at a
 * takeover; and for {@link MqttTopologyManager#refresh()}. One thread calls the providers
 * in their order, outside any transaction. The entries of all providers together are
 * called an answer.
 */
@FunctionalInterface
public interface MqttTopologyProvider {

	/**
	 * Declares all routes that this provider wants now. A route that it no longer
	 * declares is removed, so throw if the data cannot be read.
	 * <p>
	 * This method may block. If it takes more than 10 seconds, the sessions are
	 * {@code DEGRADED} until it returns. When the application stops, it does not wait for
	 * a running call, and ignores the call's entries. It interrupts the call once the
	 * call has run for 10 seconds.
	 * @param topology takes the entries until this method returns
	 * @throws Exception if there is no complete answer. The last complete answer then
	 * stays in force, and the sessions are {@code DEGRADED}
	 */
	void provide(MqttTopology topology) throws Exception;

}
