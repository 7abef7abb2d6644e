package io.gobridge.mqtt.autoconfigure;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.gobridge.mqtt.autoconfigure.properties.AliasPropertySource;
import io.gobridge.mqtt.autoconfigure.properties.MapEntries;
import io.gobridge.mqtt.autoconfigure.properties.MapEntryCache;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.SessionBeanNames;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.integration.MqttSessionClientManager;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.integration.mqtt.core.ClientManager;
import org.springframework.util.Assert;

/**
 * Registers the session and the template of each configured connection as beans, those of
 * the primary session as the primary ones.
 * <p>
 * Excluded from ahead-of-time processing: the sessions depend on the configuration that
 * the application is started with, so this has to run at startup.
 */
@SuppressWarnings("removal") // Applications still use the Paho adapters.
final class SessionBeans implements BeanDefinitionRegistryPostProcessor, EnvironmentAware {

	static final String NAMES = "mqttSessionNames";

	static final String ENGINES = "mqttSessionEngines";

	/** Only present with Spring Integration. */
	static final String CLIENT_MANAGERS = "mqttClientManagers";

	private Environment environment = new StandardEnvironment();

	@Override
	public void setEnvironment(Environment environment) {
		this.environment = environment;
	}

	@Override
	public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
		Assert.isInstanceOf(ConfigurableListableBeanFactory.class, registry);
		ConfigurableListableBeanFactory beanFactory = (ConfigurableListableBeanFactory) registry;
		List<MapEntries> maps = MapEntryCache.of(beanFactory).get(ConfigurationPropertySources.get(this.environment));
		AliasPropertySource.attach(this.environment, maps);
		MqttSessionNames names = names(beanFactory, MqttSessionNames.named(maps));
		register(registry, NAMES, new RootBeanDefinition(MqttSessionNames.class, () -> names));
		registerConnectionDetails(beanFactory, registry, names);
		for (String name : names.names()) {
			boolean primary = name.equals(names.primary());
			register(registry, MqttSessionNames.beanName(name, "Session"), definition(ManagedSession.class,
					() -> beanFactory.getBean(ENGINES, SessionEngines.class).session(name), primary));
			register(registry, MqttSessionNames.beanName(name, "Template"), definition(MqttTemplate.class,
					() -> beanFactory.getBean(ENGINES, SessionEngines.class).template(name), primary));
		}
		if (registry.containsBeanDefinition(CLIENT_MANAGERS)) {
			registerClientManagers(beanFactory, registry, names);
		}
	}

	/**
	 * An application that still has a client manager of its own keeps using it, and finds
	 * those of the sessions by their names.
	 */
	private static void registerClientManagers(ConfigurableListableBeanFactory beanFactory,
			BeanDefinitionRegistry registry, MqttSessionNames names) {
		boolean others = beanFactory.getBeanNamesForType(ClientManager.class, true, false).length > 0;
		for (String name : names.names()) {
			RootBeanDefinition definition = definition(MqttSessionClientManager.class,
					ClientManagers.supplier(beanFactory, name), !others && name.equals(names.primary()));
			definition.setFallback(others);
			register(registry, MqttSessionNames.beanName(name, "ClientManager"), definition);
		}
	}

	private static void register(BeanDefinitionRegistry registry, String name, RootBeanDefinition definition) {
		definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
		// A bean of the application with this name replaces it.
		if (!registry.containsBeanDefinition(name)) {
			registry.registerBeanDefinition(name, definition);
		}
	}

	private MqttSessionNames names(ConfigurableListableBeanFactory beanFactory, List<String> named) {
		List<String> given = new ArrayList<>(
				List.of(beanFactory.getBeanNamesForType(MqttConnectionDetails.class, true, false)));
		// Details for all sessions do not create one: there would be one more session
		// than in production.
		List<String> forAll = given.stream()
			.filter((name) -> beanFactory.isTypeMatch(name, MqttConnectionDetails.ForAllSessions.class))
			.toList();
		given.removeAll(forAll);
		SessionBeanNames own = new SessionBeanNames(beanFactory, MqttConnectionDetails.class, given, named,
				MqttSessionNames.DEFAULT);
		String common = new SessionBeanNames(beanFactory, MqttConnectionDetails.class, forAll, List.of(),
				MqttSessionNames.DEFAULT)
			.of(MqttSessionNames.DEFAULT);
		List<String> names = new ArrayList<>(named);
		boolean hasProvider = beanFactory.getBeanNamesForType(MqttTopologyProvider.class, true, false).length > 0;
		if ((named.isEmpty() && !hasProvider) || own.of(MqttSessionNames.DEFAULT) != null
				|| MqttSessionNames.hasDefault(this.environment)) {
			names.add(0, MqttSessionNames.DEFAULT);
		}
		Map<String, String> connectionDetails = new LinkedHashMap<>();
		for (String name : names) {
			String bean = (common != null) ? common : own.of(name);
			connectionDetails.put(name, (bean != null) ? bean : MqttSessionNames.beanName(name, "ConnectionDetails"));
		}
		return new MqttSessionNames(List.copyOf(names), Map.copyOf(connectionDetails), hasProvider);
	}

	/**
	 * A session without connection details from the application gets them from its
	 * properties.
	 */
	private static void registerConnectionDetails(ConfigurableListableBeanFactory beanFactory,
			BeanDefinitionRegistry registry, MqttSessionNames names) {
		names.connectionDetails().forEach((session, bean) -> {
			if (beanFactory.containsBean(bean)) {
				return;
			}
			RootBeanDefinition definition = new RootBeanDefinition(PropertiesMqttConnectionDetails.class,
					() -> new PropertiesMqttConnectionDetails(session,
							beanFactory.getBean(MqttProperties.class).connection(session),
							beanFactory.getBeanProvider(SslBundles.class)));
			definition.setFallback(!session.equals(names.primary()));
			register(registry, bean, definition);
		});
	}

	/** Uses a supplier, since a native image has no hints for a factory method's name. */
	private static <T> RootBeanDefinition definition(Class<T> type, Supplier<T> supplier, boolean primary) {
		RootBeanDefinition definition = new RootBeanDefinition(type, supplier);
		definition.setPrimary(primary);
		return definition;
	}

}
