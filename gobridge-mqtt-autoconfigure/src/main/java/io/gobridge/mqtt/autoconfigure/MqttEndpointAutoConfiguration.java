package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.actuate.EndpointArgumentValidator;
import io.gobridge.mqtt.actuate.MqttEndpoint;
import io.gobridge.mqtt.actuate.ReconcileJournal;
import io.gobridge.mqtt.autoconfigure.properties.MqttEndpointProperties;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.retire.Retirements;
import io.gobridge.mqtt.router.traffic.Recording;
import io.gobridge.mqtt.runtime.SessionClock;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.util.unit.DataSize;

/**
 * Auto-configuration of the endpoint {@code mqtt}.
 */
@AutoConfiguration(after = GoBridgeMqttAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
@ConditionalOnBean(SessionEngines.class)
@ConditionalOnAvailableEndpoint(MqttEndpoint.class)
@EnableConfigurationProperties(MqttEndpointProperties.class)
public final class MqttEndpointAutoConfiguration {

	private static final DataSize LEAST_RECORDING = DataSize.ofKilobytes(64);

	MqttEndpointAutoConfiguration() {
	}

	@Bean
	EndpointArgumentValidator mqttEndpointArgumentValidator() {
		return new EndpointArgumentValidator("mqtt");
	}

	/**
	 * Without the endpoint nobody could read a recording, so there is none. Such a bean
	 * is never lazy, and runs before the sessions start.
	 */
	@Bean
	SmartInitializingSingleton mqttTrafficRecording(SessionEngines mqttSessionEngines,
			MqttEndpointProperties properties) {
		MqttEndpointProperties.Recording wanted = properties.getRecording();
		if (wanted.isEnabled() && wanted.getMaxSize().compareTo(LEAST_RECORDING) < 0) {
			throw new InvalidConfigurationPropertyValueException("management.endpoint.mqtt.recording.max-size",
					wanted.getMaxSize(), "Set it to 64KB or more, with a unit, for example 16MB. To record nothing, "
							+ "set management.endpoint.mqtt.recording.enabled=false");
		}
		Recording recording = new Recording(wanted.isEnabled() ? wanted.getMaxSize().toBytes() : 0,
				properties.getShowValues() != Show.NEVER);
		return () -> mqttSessionEngines.set()
			.watch((entered) -> entered.router().traffic().record(recording), (left) -> {
			});
	}

	@Bean
	ReconcileJournal mqttReconcileJournal() {
		return new ReconcileJournal();
	}

	/** The journal is a listener, so an early event must be able to create it alone. */
	@Bean
	SmartInitializingSingleton mqttReconcileJournalUpkeep(ReconcileJournal mqttReconcileJournal,
			SessionEngines mqttSessionEngines) {
		return () -> mqttReconcileJournal.follow(mqttSessionEngines.set().map(SessionEngine::parts));
	}

	@Bean
	@ConditionalOnMissingBean
	MqttEndpoint mqttEndpoint(SessionEngines mqttSessionEngines, ApplicationParts mqttApplicationParts,
			ReconcileJournal mqttReconcileJournal, ObjectProvider<Retirements> retirements,
			MqttEndpointProperties properties, ObjectProvider<SanitizingFunction> sanitizers, SessionClock clock) {
		return new MqttEndpoint(mqttSessionEngines.set().map(SessionEngine::parts), mqttApplicationParts,
				mqttReconcileJournal, clock, retirements.getIfAvailable(), sanitizers.orderedStream().toList(),
				properties.getShowValues(), properties.getRoles());
	}

}
