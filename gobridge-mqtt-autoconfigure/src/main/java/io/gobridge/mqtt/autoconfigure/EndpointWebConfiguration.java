package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.EndpointBodyReader;
import io.gobridge.mqtt.actuate.EndpointExceptionAdvice;
import io.gobridge.mqtt.actuate.ExposedEndpoints;
import io.gobridge.mqtt.engine.SessionEngines;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.web.WebEndpointProperties;
import org.springframework.boot.actuate.endpoint.web.WebEndpointsSupplier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * The endpoint support beans that Spring MVC and WebFlux share. An application on Jersey
 * gets none of these beans, and therefore no console. The console's response headers
 * cannot be sent on Jersey.
 */
@Configuration(proxyBeanMethods = false)
class EndpointWebConfiguration {

	@Bean
	ExposedEndpoints mqttExposedEndpoints(ObjectProvider<WebEndpointsSupplier> endpoints,
			ObjectProvider<WebEndpointProperties> properties, Environment environment) {
		return new ExposedEndpoints(SingletonSupplier.of(endpoints::getObject),
				SingletonSupplier.of(properties::getObject), environment);
	}

	@Bean
	EndpointBodyReader mqttEndpointBodyReader(ExposedEndpoints mqttExposedEndpoints,
			ObjectProvider<SessionEngines> engines) {
		return new EndpointBodyReader(mqttExposedEndpoints, () -> engines.getObject().parts());
	}

	@Bean
	EndpointExceptionAdvice mqttEndpointExceptionAdvice() {
		return new EndpointExceptionAdvice();
	}

}
