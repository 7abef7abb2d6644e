package io.gobridge.mqtt.autoconfigure;

import java.util.List;

import io.gobridge.mqtt.actuate.ApplicationParts;
import io.gobridge.mqtt.actuate.SessionReadiness;
import io.gobridge.mqtt.topology.MqttTopologyProvider;
import io.gobridge.mqtt.topology.ProviderPoll;

import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.SmartLifecycle;

/**
 * Starts polling the topology providers just before the sessions start. Stops polling
 * only after the sessions' handlers have ended, since a handler may wait for a refresh of
 * the topology.
 */
final class TopologyLifecycle implements SmartLifecycle, SmartInitializingSingleton {

	private final ProviderPoll poll;

	private final ApplicationParts application;

	private final ConfigurableBeanFactory beanFactory;

	private final int consumerPhase;

	private volatile List<MqttTopologyProvider> providers = List.of();

	TopologyLifecycle(ProviderPoll poll, ApplicationParts application, ConfigurableBeanFactory beanFactory,
			int consumerPhase) {
		this.poll = poll;
		this.application = application;
		this.beanFactory = beanFactory;
		this.consumerPhase = consumerPhase;
	}

	/**
	 * Looks up the providers only after all singletons exist, since a provider may depend
	 * on the {@code MqttTopologyManager} or an {@code MqttTemplate}.
	 */
	@Override
	public void afterSingletonsInstantiated() {
		this.providers = this.beanFactory.getBeanProvider(MqttTopologyProvider.class).orderedStream().toList();
		if (this.providers.isEmpty()) {
			return;
		}
		this.beanFactory.getBean(Migrations.class);
		// Enable the poll here too: TopologyConfiguration sees only declared bean types,
		// and may have missed a provider.
		this.poll.enable();
		this.poll.reportTo(this.application::show, this.beanFactory.getBean(SessionReadiness.class)::look);
	}

	@Override
	public void start() {
		this.poll.start(this.providers, this.beanFactory.getBeanClassLoader());
	}

	@Override
	public void stop() {
		this.poll.close();
	}

	@Override
	public boolean isRunning() {
		return this.poll.isRunning();
	}

	@Override
	public int getPhase() {
		return Math.max(this.consumerPhase, Integer.MIN_VALUE + 1) - 1;
	}

	/**
	 * An empty bean that depends on database initialization. Looking it up runs the
	 * application's schema migrations before the first poll, even if their beans are
	 * lazy.
	 */
	static final class Migrations {

	}

}
