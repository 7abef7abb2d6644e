package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.ApplicationMeters;
import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.actuate.DeadLetterRetentionMeters;
import io.gobridge.mqtt.actuate.LateTimerFilter;
import io.gobridge.mqtt.actuate.MqttMeters;
import io.gobridge.mqtt.actuate.TimerDescriptions;
import io.gobridge.mqtt.deadletter.DeadLetterRetention;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.runtime.SessionClock;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration of the meters.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class,
		afterName = "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration")
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnBean({ SessionEngines.class, MeterRegistry.class })
public final class MqttMetricsAutoConfiguration {

	MqttMetricsAutoConfiguration() {
	}

	@Bean
	@ConditionalOnMissingBean
	MqttMeters mqttMeters(SessionEngines mqttSessionEngines, LateTimerFilter mqttLateTimerFilter, SessionClock clock) {
		return new MqttMeters(mqttSessionEngines.set().map(SessionEngine::parts), mqttLateTimerFilter, clock);
	}

	@Bean
	@ConditionalOnBean(DeadLetterRetention.class)
	DeadLetterRetentionMeters mqttDeadLetterRetentionMeters(SessionEngines mqttSessionEngines,
			DeadLetterRetention mqttDeadLetterRetention) {
		return new DeadLetterRetentionMeters(mqttSessionEngines.set().map(SessionEngine::parts),
				mqttDeadLetterRetention);
	}

	@Bean
	ApplicationMeters mqttApplicationMeters(ApplicationParts mqttApplicationParts) {
		return new ApplicationMeters(mqttApplicationParts);
	}

	@Bean
	LateTimerFilter mqttLateTimerFilter() {
		return new LateTimerFilter();
	}

	@Bean
	TimerDescriptions mqttTimerDescriptions() {
		return new TimerDescriptions();
	}

}
