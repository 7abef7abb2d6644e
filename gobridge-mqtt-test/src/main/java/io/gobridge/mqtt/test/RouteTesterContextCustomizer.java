package io.gobridge.mqtt.test;

import java.util.List;

import io.gobridge.mqtt.engine.InboxBypass;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.topology.ProviderPoll;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Replaces the broker with a {@link MqttRouteTester}. A record, because equal customizers
 * are what lets test classes share a context.
 */
record RouteTesterContextCustomizer() implements ContextCustomizer {

	private static final String BROKER = "mqttTestBroker";

	/** The lifecycle beans of the auto-configuration, in starting order. */
	private static final List<String> LIFECYCLES = List.of("mqttPublishingLifecycle", "mqttSessionLifecycle");

	@Override
	public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
		TemporaryStore store = TemporaryStore.create();
		TestOutboxes outboxes = new TestOutboxes(context);
		new RouteTesterProperties(context.getEnvironment()).contribute(store.folder());
		TestBeans beans = new TestBeans(context);
		beans.register(BROKER, WirelessBroker.class, WirelessBroker::new);
		beans.registerSessions(store, BROKER, () -> "mqtt://127.0.0.1");
		beans.register("mqttTestDeadLetters", CapturedDeadLetters.class, CapturedDeadLetters::new).setPrimary(true);
		beans.register("mqttTestOutboxes", TestOutboxes.class, () -> outboxes);
		beans
			.register("mqttTestMessageKeys", TestMessageKeys.class, () -> new TestMessageKeys(context.getBeanFactory()))
			.setPrimary(true);
		beans.register("mqttTestInboxBypass", InboxBypass.class, InboxBypass::new);
		beans.register("mqttTestProviders", TestProviders.class,
				() -> new TestProviders(context.getBeanProvider(ProviderPoll.class)));
		// Lazy, since a test may have disabled what it needs.
		beans.register("mqttRouteTester", MqttRouteTester.class, () -> tester(context.getBeanFactory()))
			.setLazyInit(true);
	}

	private static MqttRouteTester tester(ListableBeanFactory beans) {
		return new MqttRouteTester(beans.getBean(WirelessBroker.class), beans.getBean(CapturedDeadLetters.class),
				beans.getBean(TestOutboxes.class), beans.getBean(DefaultMqttRouteRegistry.class),
				beans.getBean(SessionEngines.class),
				LIFECYCLES.stream().map((name) -> beans.getBean(name, Lifecycle.class)).toList(),
				beans.getBean(TestProviders.class));
	}

}
