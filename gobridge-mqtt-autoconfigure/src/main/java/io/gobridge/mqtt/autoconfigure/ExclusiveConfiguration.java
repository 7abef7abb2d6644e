package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.integration.RoleEvents;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.session.SessionSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.integration.leader.Context;

/** The beans that exclusive sessions need beyond those of other replicated sessions. */
@Configuration(proxyBeanMethods = false)
class ExclusiveConfiguration {

	private static final Logger logger = LoggerFactory.getLogger(ExclusiveConfiguration.class);

	/** Warns once for each property, however many sessions inherit it. */
	@Bean
	SmartInitializingSingleton mqttIgnoredInboxWarning(MqttSessionNames mqttSessionNames, MqttProperties properties,
			Environment environment) {
		return () -> mqttSessionNames.withCommonKeys().stream().<String>mapMulti((session, settings) -> {
			ConnectionProperties keys = properties.connection(session);
			if (PresetKeys.ignoresSwitchedOffInbox(keys)) {
				String prefix = SessionSettings.prefix(session);
				settings.accept(PresetKeys.setsInbox(keys)
						? SessionInheritance.written(prefix + "inbox.enabled", environment) + "=false"
						: SessionInheritance.written(prefix + "preset", environment) + "=none");
			}
		})
			.distinct()
			.forEach((setting) -> logger.warn("{} does not switch off the inbox of an exclusive session, which is "
					+ "always in the database. Set it only for other sessions", setting));
	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(Context.class)
	static class Roles {

		@Bean
		LeaderRoles mqttLeaderRoles(ApplicationEventPublisher events, ApplicationThreads mqttApplicationThreads) {
			return (engine, role) -> engine.watchLead(new RoleEvents(engine.session().name(), role,
					engine::leadsForCertain, engine::resign, events, mqttApplicationThreads)::publish);
		}

	}

}
