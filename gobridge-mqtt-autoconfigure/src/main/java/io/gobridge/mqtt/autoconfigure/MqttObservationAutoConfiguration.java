package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.ReceiveTimers;
import io.gobridge.mqtt.engine.DeliveryContextAccessor;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.publish.MqttPublishObservationConvention;
import io.gobridge.mqtt.publish.PublishObservations;
import io.gobridge.mqtt.router.MqttReceiveObservationConvention;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.micrometer.context.ContextRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.observation.MeterObservationHandler;
import io.micrometer.observation.ObservationRegistry;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Auto-configuration of observations, if there is a registry for them, and of the context
 * that follows a delivery from thread to thread.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class,
		afterName = { "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
				"org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration" })
@ConditionalOnBean(SessionEngines.class)
public final class MqttObservationAutoConfiguration {

	MqttObservationAutoConfiguration() {
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnBean(ObservationRegistry.class)
	static class Observations {

		@Bean
		@ConditionalOnMissingBean
		ReceiveObservations mqttReceiveObservations(ObservationRegistry registry,
				ObjectProvider<MqttReceiveObservationConvention> convention) {
			return ReceiveObservations.observing(registry, convention.getIfAvailable());
		}

		@Bean
		@ConditionalOnMissingBean
		PublishObservations mqttPublishObservations(ObservationRegistry registry,
				ObjectProvider<MqttPublishObservationConvention> convention) {
			return PublishObservations.observing(registry, convention.getIfAvailable());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(DefaultMeterObservationHandler.class)
	@ConditionalOnBean(value = DefaultMeterObservationHandler.class, name = Timers.STANDARD)
	@ConditionalOnSingleCandidate(MeterRegistry.class)
	static class Timers {

		static final String STANDARD = "defaultMeterObservationHandler";

		/**
		 * Comes first, since Spring Boot asks only the first handler for meters that
		 * supports a context.
		 */
		@Bean
		@Fallback
		@Order(Ordered.HIGHEST_PRECEDENCE)
		ReceiveTimers mqttReceiveTimers(MeterRegistry registry,
				@Qualifier(STANDARD) DefaultMeterObservationHandler standard, ListableBeanFactory beans) {
			return new ReceiveTimers(registry, standard,
					beans.getBeanNamesForType(MeterObservationHandler.class).length == 2);
		}

	}

	/**
	 * There is one registry for the whole process, just like the thread-local state.
	 */
	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(ContextRegistry.class)
	static class ContextPropagation {

		ContextPropagation() {
			ContextRegistry.getInstance().registerThreadLocalAccessor(new DeliveryContextAccessor());
		}

	}

}
