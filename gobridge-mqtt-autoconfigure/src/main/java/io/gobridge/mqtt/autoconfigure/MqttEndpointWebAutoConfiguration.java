package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.EndpointExceptionAdvice;
import io.gobridge.mqtt.actuate.ReactiveEndpointAdapter;
import io.gobridge.mqtt.actuate.ServletEndpointAdapter;
import io.gobridge.mqtt.engine.SessionEngines;

import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.reactive.DispatcherHandler;
import org.springframework.web.servlet.DispatcherServlet;

/**
 * Auto-configuration of what the endpoints need from Spring MVC or WebFlux.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class)
@ConditionalOnClass({ ConditionalOnAvailableEndpoint.class, ControllerAdvice.class })
@ConditionalOnWebApplication
@ConditionalOnBean(SessionEngines.class)
public final class MqttEndpointWebAutoConfiguration {

	MqttEndpointWebAutoConfiguration() {
	}

	@Bean
	EndpointExceptionAdvice mqttEndpointExceptionAdvice() {
		return new EndpointExceptionAdvice();
	}

	/**
	 * For Spring MVC.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DispatcherServlet.class)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
	static class ServletConfiguration {

		@Bean
		ServletEndpointAdapter mqttServletEndpointAdapter() {
			return new ServletEndpointAdapter();
		}

	}

	/**
	 * For WebFlux.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DispatcherHandler.class)
	@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
	static class ReactiveConfiguration {

		@Bean
		ReactiveEndpointAdapter mqttReactiveEndpointAdapter() {
			return new ReactiveEndpointAdapter();
		}

	}

}
