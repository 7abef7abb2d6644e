package io.gobridge.mqtt.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.autoconfigure.diagnostics.MissingDefaultSession;
import io.gobridge.mqtt.autoconfigure.properties.MqttProperties;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.autoconfigure.properties.SessionBeanNames;
import io.gobridge.mqtt.autoconfigure.properties.SessionInheritance;
import io.gobridge.mqtt.engine.EngineSettings;
import io.gobridge.mqtt.engine.InboxBypass;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.router.lane.LaneThreads;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.session.MqttAuthenticator;
import io.gobridge.mqtt.session.MqttCredentialsProvider;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.thread.Threading;
import org.springframework.core.env.Environment;

/**
 * Creates the settings of all sessions, each from its properties and the beans that
 * belong to it.
 */
record ConfiguredSessions(MqttSessionNames names, MqttProperties properties, Environment environment,
		ConfigurableListableBeanFactory beanFactory) {

	/**
	 * Creates the settings.
	 * @param customizers have the last word, in this order
	 * @return the settings of each session
	 * @throws MqttConfigurationException if a session cannot be created from its
	 * properties
	 */
	List<EngineSettings> settings(List<MqttSessionCustomizer> customizers) {
		if (!this.names.names().contains(MqttSessionNames.DEFAULT)) {
			MissingDefaultSession.warnOfItsKeys(this.environment, this.names.names());
		}
		List<EngineSettings> settings = new ArrayList<>();
		SessionIdentities identities = new SessionIdentities();
		InboundMemory memory = new InboundMemory(this.names.names().size());
		for (String name : this.names.names()) {
			EngineSettings mapped = settings(name, customizers, memory);
			identities.add(mapped);
			new IdentityWarnings(this.environment).check(mapped, this.properties.connection(name));
			settings.add(mapped);
		}
		return settings;
	}

	private EngineSettings settings(String name, List<MqttSessionCustomizer> customizers, InboundMemory memory) {
		MqttConnectionDetails details = this.beanFactory
			.getBean(Objects.requireNonNull(this.names.connectionDetails().get(name)), MqttConnectionDetails.class);
		try {
			checkIdleTimeout(name);
			return new PropertiesMapper(name, this.properties.connection(name),
					this.environment.getProperty("spring.application.name"))
				.identifiedBy(bean(MqttCredentialsProvider.class, name), bean(MqttAuthenticator.class, name))
				.sharing(memory)
				.bypassingInbox(this.beanFactory.getBeanNamesForType(InboxBypass.class, false, false).length > 0)
				.map(details, customizers, handlers(name));
		}
		catch (MqttConfigurationException ex) {
			throw ex.at(SessionInheritance.written(ex.key(), this.environment));
		}
	}

	private void checkIdleTimeout(String session) {
		Duration timeout = ReplicaKeys.of(this.properties.connection(session)).transactionIdleTimeout();
		if (timeout.isNegative()) {
			throw new MqttConfigurationException(SessionSettings.prefix(session) + "route.transaction-idle-timeout",
					"is " + timeout, "Set it to a positive duration such as 30s, or to 0 for none.");
		}
	}

	private <T> @Nullable T bean(Class<T> type, String session) {
		List<String> candidates = List.of(this.beanFactory.getBeanNamesForType(type));
		String bean = new SessionBeanNames(this.beanFactory, type, candidates, this.names.names(), this.names.primary())
			.of(session);
		return (bean != null) ? this.beanFactory.getBean(bean, type) : null;
	}

	private Executor handlers(String session) {
		return Threading.VIRTUAL.isActive(this.environment) ? LaneThreads.virtual(session)
				: LaneThreads.platform(session);
	}

}
