package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.ServletOriginGuard;

import org.springframework.boot.actuate.autoconfigure.web.ManagementContextConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.Order;
import org.springframework.web.filter.RequestContextFilter;

/**
 * Registers a {@link RequestContextFilter}, so that {@link ServletOriginGuard} can see
 * the request on Jersey. Spring Boot registers that filter only if the application has
 * Jersey resources of its own, and never registers it on the management port.
 */
@ManagementContextConfiguration(proxyBeanMethods = false)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnClass(name = "org.glassfish.jersey.server.ResourceConfig")
@ConditionalOnBean(ServletOriginGuard.class)
class JerseyRequestConfiguration {

	/**
	 * The order of Spring Boot's own {@code RequestContextFilter}, which runs before
	 * Jersey's filter.
	 */
	private static final int ORDER = -105;

	@Bean
	@Order(ORDER)
	RequestContextFilter mqttRequestContextFilter() {
		return new RequestContextFilter();
	}

}
