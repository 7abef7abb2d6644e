package io.gobridge.mqtt.test;

import java.lang.reflect.Proxy;
import java.util.UUID;

import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.autoconfigure.stores.JdbcStores;
import io.gobridge.mqtt.engine.OutboxChoice;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the replicated sessions of each test context their own lease (the database row
 * that elects the leader) and their own inbox. Both are normally keyed by the client
 * identifier, but each context has its own broker and so its own session. Contexts that
 * share a database would otherwise wait for each other as standbys, and handle each
 * other's messages.
 */
final class PrivateLeases implements BeanPostProcessor {

	private final String suffix = "-test-" + UUID.randomUUID().toString().substring(0, 8);

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (!(bean instanceof JdbcStores stores)) {
			return bean;
		}
		return Proxy.newProxyInstance(DatabaseStores.class.getClassLoader(), new Class<?>[] { DatabaseStores.class },
				(proxy, method, arguments) -> switch (method.getName()) {
					case "lease" -> privateLease(stores, (String) arguments[0], (String) arguments[1]);
					// The outbox gets no owner, since each context has another broker.
					case "outbox" -> stores.outbox((OutboxChoice) arguments[0], (String) arguments[1], null);
					default -> ReflectionUtils.invokeMethod(method, stores, arguments);
				});
	}

	/**
	 * Makes a lease's key unique to this context. The key of a session from a topology
	 * provider must end with the session's name, so it cannot just get a suffix. Any
	 * other lease gets an application of its own too. Otherwise its inbox would be
	 * reported as stranded while the context is paused, since no session has that client
	 * identifier.
	 */
	private LeaseCandidate privateLease(JdbcStores stores, String key, String prefix) {
		String session = new ReplicaIdentity(key, "").providedSession();
		return (session != null) ? stores.lease(ReplicaIdentity.ofProvided(this.suffix, session).clientId(), prefix)
				: stores.lease(new ReplicaIdentity(key + this.suffix, this.suffix), prefix);
	}

}
