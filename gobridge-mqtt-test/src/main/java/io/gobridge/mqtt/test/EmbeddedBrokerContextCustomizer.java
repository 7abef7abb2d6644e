package io.gobridge.mqtt.test;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Adds the broker, its connection details, a temporary store and private leases to an
 * application context. A record, because equal customizers are what lets test classes
 * share a context.
 *
 * @param port the port to listen on, 0 for a free one
 */
record EmbeddedBrokerContextCustomizer(int port) implements ContextCustomizer {

	private static final String BROKER = "mqttTestBroker";

	@Override
	public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
		Assert.state(ClassUtils.isPresent("com.hivemq.embedded.EmbeddedHiveMQ", context.getClassLoader()),
				"@EmbeddedMqttBroker needs com.hivemq:hivemq-community-edition-embedded. "
						+ "Remove its exclusion from gobridge-mqtt-test, or use @MqttTest, which needs no broker");
		context.getBeanFactory().addBeanPostProcessor(new PrivateLeases());
		TestBeans beans = new TestBeans(context);
		beans.register(BROKER, MqttTestBroker.class, () -> MqttTestBroker.run(this.port)).setDestroyMethodName("close");
		beans.register("mqttTestDatabaseWarning", ExternalDatabaseWarning.class,
				() -> new ExternalDatabaseWarning(context));
		TemporaryStore store = TemporaryStore.contributeTo(context.getEnvironment());
		context.addBeanFactoryPostProcessor(new StoreOverrides(context.getEnvironment(),
				new TestOwnedProperties(context, configuration), store.folder()));
		beans.registerSessions(store, BROKER, () -> context.getBean(BROKER, MqttTestBroker.class).url());
	}

}
