package io.gobridge.mqtt.autoconfigure.properties;

import io.gobridge.mqtt.engine.MqttConfigurationException;

import org.springframework.context.SmartLifecycle;

/**
 * Where sessions are in the order of what starts and stops with the application.
 */
public final class LifecycleProperties {

	/** Like listener containers; after the web server, whose phases are lower. */
	static final int DEFAULT_CONSUMER_PHASE = SmartLifecycle.DEFAULT_PHASE - 100;

	/**
	 * Far below the web server (2048 below the maximum phase), the adapters of Spring
	 * Integration (half the maximum) and beans without a phase (0).
	 */
	static final int DEFAULT_PUBLISHER_PHASE = Integer.MIN_VALUE / 2;

	/**
	 * Phase in which sessions connect, and in which handlers start and stop. By default
	 * after the web server has started, and before it shuts down.
	 */
	private int consumerPhase = DEFAULT_CONSUMER_PHASE;

	/**
	 * Phase in which publishing starts and stops, and in which sessions disconnect. By
	 * default after the web server has shut down.
	 */
	private int publisherPhase = DEFAULT_PUBLISHER_PHASE;

	public int getConsumerPhase() {
		return this.consumerPhase;
	}

	public void setConsumerPhase(int consumerPhase) {
		this.consumerPhase = consumerPhase;
	}

	public int getPublisherPhase() {
		return this.publisherPhase;
	}

	public void setPublisherPhase(int publisherPhase) {
		this.publisherPhase = publisherPhase;
	}

	public void validate() {
		if (this.publisherPhase > this.consumerPhase) {
			throw new MqttConfigurationException("gobridge.mqtt.lifecycle.publisher-phase",
					"is " + this.publisherPhase + ", above gobridge.mqtt.lifecycle.consumer-phase, which is "
							+ this.consumerPhase + ": handlers could not publish while they end",
					"Set a publisher-phase that is not above the consumer-phase.");
		}
	}

}
