package io.gobridge.mqtt.test;

import java.lang.reflect.Proxy;
import java.util.UUID;

import io.gobridge.mqtt.autoconfigure.stores.DatabaseStores;
import io.gobridge.mqtt.replica.ReplicaIdentity;

import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the replicated sessions of one application context leases and inboxes of their
 * own. Both are named by the client identifier, but each context has its own broker, and
 * so its own session. Contexts that share a database would otherwise stand by for each
 * other, and handle each other's messages.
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

	/** The key of a provided session has to end with its name. */
	private String privateKey(String key) {
		String session = new ReplicaIdentity(key, "").providedSession();
		return (session != null) ? ReplicaIdentity.ofProvided(this.suffix, session).clientId() : key + this.suffix;
	}

}
