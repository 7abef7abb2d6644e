package io.gobridge.mqtt.autoconfigure;

import java.util.List;

import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.actuate.MqttHealthContributor;
import io.gobridge.mqtt.actuate.MqttSessionHealthIndicator;
import io.gobridge.mqtt.actuate.OrderedStatusAggregator;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.actuate.endpoint.StatusAggregator;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of the health contributor {@code mqtt}, one indicator per session.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class,
		beforeName = "org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration")
@ConditionalOnClass({ HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class })
@ConditionalOnBean(SessionEngines.class)
@ConditionalOnEnabledHealthIndicator("mqtt")
public final class MqttHealthAutoConfiguration {

	private static final List<String> DEFAULT_ORDER = List.of(Status.DOWN.getCode(), Status.OUT_OF_SERVICE.getCode(),
			MqttSessionHealthIndicator.DEGRADED.getCode(), Status.UP.getCode(), Status.UNKNOWN.getCode());

	/** Both have the name mqtt in the health of the application. */
	private static final String CONTRIBUTOR = "mqttHealthContributor";

	private static final String INDICATOR = "mqttHealthIndicator";

	MqttHealthAutoConfiguration() {
	}

	@Bean
	@ConditionalOnMissingBean(name = { CONTRIBUTOR, INDICATOR })
	CompositeHealthContributor mqttHealthContributor(SessionEngines mqttSessionEngines,
			ApplicationParts mqttApplicationParts, SessionClock clock) {
		return contributor(mqttSessionEngines, mqttApplicationParts, clock);
	}

	/**
	 * If the application has a health contributor of its own named {@code mqtt}, it keeps
	 * that. Our sessions are shown beside it, since a degraded one must not go unnoticed.
	 */
	@Bean
	@ConditionalOnBean(name = INDICATOR)
	@ConditionalOnMissingBean(name = CONTRIBUTOR)
	CompositeHealthContributor gobridgeMqttHealthContributor(SessionEngines mqttSessionEngines,
			ApplicationParts mqttApplicationParts, SessionClock clock) {
		return contributor(mqttSessionEngines, mqttApplicationParts, clock);
	}

	private static CompositeHealthContributor contributor(SessionEngines mqttSessionEngines,
			ApplicationParts mqttApplicationParts, SessionClock clock) {
		return new MqttHealthContributor(mqttSessionEngines.set().map(SessionEngine::parts), mqttApplicationParts,
				clock);
	}

	/**
	 * Boot's aggregator ignores a status that it does not know, which would hide a
	 * degraded session. An order set by the application is left as it is.
	 */
	@Bean
	@ConditionalOnMissingBean(StatusAggregator.class)
	OrderedStatusAggregator healthStatusAggregator(Environment environment) {
		return new OrderedStatusAggregator(Binder.get(environment)
			.bind("management.endpoint.health.status.order", Bindable.listOf(String.class))
			.orElse(DEFAULT_ORDER));
	}

}
