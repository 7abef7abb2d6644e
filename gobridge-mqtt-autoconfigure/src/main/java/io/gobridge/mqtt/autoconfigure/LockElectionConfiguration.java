package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.integration.LockElection;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.SessionSettings;

import org.springframework.beans.BeanWrapper;
import org.springframework.beans.PropertyAccessorFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.Phased;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.PassThruLockRegistry;
import org.springframework.util.ClassUtils;

/**
 * Elects the leaders of exclusive sessions, if there are any, with the application's
 * {@link LockRegistry}.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(LockRegistryLeaderInitiator.class)
class LockElectionConfiguration {

	private static final String REMEDY = "Define a bean whose locks all instances share, for example a JdbcLockRegistry "
			+ "on the application's database (spring-integration-jdbc), or one of Redis or ZooKeeper.";

	private static final String REDIS = "org.springframework.data.redis.connection.RedisConnectionFactory";

	@Bean
	SessionElections mqttSessionElections(ListableBeanFactory beanFactory, ObjectProvider<LockRegistry<?>> registries,
			ApplicationEventPublisher events, MqttProperties properties, SessionClock clock) {
		Map<String, String> sessions = new ConcurrentHashMap<>();
		return (session, settings, provided) -> {
			String lockKey = settings.lockKey();
			String other = provided ? sessions.get(lockKey) : sessions.putIfAbsent(lockKey, session);
			if (other != null) {
				throw new MqttConfigurationException(
						SessionSettings.prefix(session) + "exclusive.lock-key", "is '" + lockKey
								+ "', and so is that of the session '" + other + "': only one of them could lead",
						"Set it to a name of its own.");
			}
			LockRegistry<?> registry = registry(session, beanFactory, registries);
			stopRedisLast(registry, beanFactory, properties.getLifecycle().getPublisherPhase());
			return new LockElection(session, registry, lockKey, settings.role(), settings.timeToLive(), clock, events);
		};
	}

	/**
	 * The lock is released when the session has disconnected, in the publisher phase.
	 * Lettuce and Jedis would stop before that, and the next leader would wait for the
	 * lock to expire.
	 */
	private static void stopRedisLast(LockRegistry<?> registry, ListableBeanFactory beanFactory, int publisherPhase) {
		Class<?> type = registry.getClass();
		if (!type.getName().startsWith("org.springframework.integration.redis.")
				|| publisherPhase == Integer.MIN_VALUE) {
			return;
		}
		for (Object factory : beanFactory.getBeansOfType(ClassUtils.resolveClassName(REDIS, type.getClassLoader()))
			.values()) {
			BeanWrapper bean = PropertyAccessorFactory.forBeanPropertyAccess(factory);
			if (factory instanceof Phased phased && phased.getPhase() >= publisherPhase
					&& bean.isWritableProperty("phase")) {
				bean.setPropertyValue("phase", publisherPhase - 1);
			}
		}
	}

	private static LockRegistry<?> registry(String session, ListableBeanFactory beanFactory,
			ObjectProvider<LockRegistry<?>> provider) {
		LockRegistry<?> registry = provider.getIfUnique();
		if (registry == null) {
			List<String> names = List.of(beanFactory.getBeanNamesForType(LockRegistry.class));
			throw refused(session,
					names.isEmpty() ? "there is no bean of type LockRegistry"
							: "there are several beans of type LockRegistry, " + names + ", and none is primary",
					names.isEmpty() ? REMEDY : "Mark the one whose locks all instances share as @Primary.");
		}
		if (registry instanceof DefaultLockRegistry || registry instanceof PassThruLockRegistry) {
			throw refused(session,
					"the locks of the " + ClassNames.ofInstance(registry) + " are known to this process only", REMEDY);
		}
		return registry;
	}

	private static MqttConfigurationException refused(String session, String why, String remedy) {
		return new MqttConfigurationException(SessionSettings.prefix(session) + "session.mode",
				"is 'exclusive', but " + why, remedy);
	}

}
