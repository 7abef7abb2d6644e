package io.gobridge.mqtt.autoconfigure;

import java.util.List;
import java.util.Map;

import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.stores.SessionStores;
import io.gobridge.mqtt.engine.EnginePorts;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.HandlerMethodSettings;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.MqttRouteAnnotationBeanPostProcessor;
import io.gobridge.mqtt.route.TopicVariable;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.transport.PahoBrokerConnector;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.preinitialize.BackgroundPreinitializer;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.util.ClassUtils;

/**
 * Assembles an unused engine while the application reads its configuration, on a thread
 * of Boot's, and only if there is more than one processor. This way, the classes of an
 * engine are loaded when the context creates the real ones. The engine has no thread,
 * file or connection, and nothing depends on it.
 */
final class EnginePreinitializer implements BackgroundPreinitializer {

	private static final String SESSION = MqttSessionNames.DEFAULT;

	private static final String METERS = "io.micrometer.core.instrument.simple.SimpleMeterRegistry";

	@Override
	public void preinitialize() {
		EngineSettings settings = settings();
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of(SESSION), SESSION);
		register(registry, new Handlers());
		EnginePorts ports = new EnginePorts(registry, (reply, type) -> null, (event) -> {
		}, null);
		try (SessionStores stores = new SessionStores(() -> null, null);
				SessionEngine engine = new SessionEngine(settings, stores.of(settings), null, ports)) {
			engine.rehearse();
			if (ClassUtils.isPresent(METERS, getClass().getClassLoader())) {
				Meters.bind(engine);
			}
		}
		PahoBrokerConnector.preload();
	}

	private static EngineSettings settings() {
		MqttProperties properties = new Binder(
				new MapConfigurationPropertySource(Map.of("gobridge.mqtt.client-id", "preinitialize")))
			.bindOrCreate("gobridge.mqtt", MqttProperties.class);
		MqttConnectionDetails details = () -> List.of("mqtt://localhost:1883");
		return new PropertiesMapper(SESSION, properties, null).map(details, List.of(), Runnable::run);
	}

	private static void register(DefaultMqttRouteRegistry registry, Object handlers) {
		DefaultListableBeanFactory beanFactory = new DefaultListableBeanFactory();
		beanFactory.registerSingleton("registry", registry);
		beanFactory.registerSingleton("handlers", handlers);
		beanFactory.registerSingleton("settings", new HandlerMethodSettings(
				ApplicationConversionService.getSharedInstance(), List.of(), null, List.of(), null, null));
		MqttRouteAnnotationBeanPostProcessor routes = new MqttRouteAnnotationBeanPostProcessor();
		routes.setBeanFactory(beanFactory);
		routes.afterSingletonsInstantiated();
	}

	/**
	 * Separate, since Micrometer is optional.
	 */
	private static final class Meters {

		static void bind(SessionEngine engine) {
			new MqttMeters(List.of(engine.parts()), SessionClock.SYSTEM).bindTo(new SimpleMeterRegistry());
		}

	}

	/**
	 * Handlers of messages that never come.
	 */
	static final class Handlers {

		@MqttRoute("preinitialize/{name}")
		void handle(@TopicVariable String name, byte[] payload) {
		}

	}

}
