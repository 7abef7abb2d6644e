package io.gobridge.mqtt.test;

import java.util.function.Supplier;

import io.gobridge.mqtt.session.lifecycle.ManagedSession;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.Assert;

/**
 * The beans that every application under test gets, whatever it is connected to.
 */
final class TestBeans {

	private static final String STORE = "mqttTestStore";

	private final ConfigurableListableBeanFactory beanFactory;

	private final BeanDefinitionRegistry registry;

	TestBeans(ConfigurableApplicationContext context) {
		this.beanFactory = context.getBeanFactory();
		Assert.isInstanceOf(BeanDefinitionRegistry.class, this.beanFactory,
				"MQTT sessions cannot be tested with a bean factory that takes no bean definitions");
		this.registry = (BeanDefinitionRegistry) this.beanFactory;
	}

	/**
	 * Connects all sessions to one broker. The connection details depend on the broker
	 * and the store, so that sessions are destroyed before what they use.
	 * @param store where the sessions store data
	 * @param broker the name of the broker bean
	 * @param url its address
	 */
	void registerSessions(TemporaryStore store, String broker, Supplier<String> url) {
		register(STORE, TemporaryStore.class, () -> store).setDestroyMethodName("close");
		RootBeanDefinition details = register("mqttTestConnectionDetails", TestConnectionDetails.class,
				() -> new TestConnectionDetails(url.get()));
		details.setDependsOn(broker, STORE);
		details.setPrimary(true);
		register("mqttTestSessions", SessionsOfTest.class,
				() -> new SessionsOfTest(this.beanFactory.getBeanProvider(ManagedSession.class)));
	}

	<T> RootBeanDefinition register(String name, Class<T> type, Supplier<T> supplier) {
		RootBeanDefinition definition = new RootBeanDefinition(type, supplier);
		this.registry.registerBeanDefinition(name, definition);
		return definition;
	}

}
