package io.gobridge.mqtt.test;

import java.lang.reflect.Proxy;
import java.util.UUID;

import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.replica.ReplicaIdentity;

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
		if (!(bean instanceof DatabaseStores stores)) {
			return bean;
		}
		return Proxy.newProxyInstance(DatabaseStores.class.getClassLoader(), new Class<?>[] { DatabaseStores.class },
				(proxy, method, arguments) -> method.getName().equals("lease")
						? stores.lease(privateKey((String) arguments[0]), (String) arguments[1])
						: ReflectionUtils.invokeMethod(method, stores, arguments));
	}

	/**
	 * Makes a lease's key unique to this context. The key of a session from a topology
	 * provider must end with the session's name, so it cannot just get a suffix.
	 */
	private String privateKey(String key) {
		String session = new ReplicaIdentity(key, "").providedSession();
		return (session != null) ? ReplicaIdentity.ofProvided(this.suffix, session).clientId() : key + this.suffix;
	}

}
