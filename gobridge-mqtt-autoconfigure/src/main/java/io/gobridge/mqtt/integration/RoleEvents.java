package io.gobridge.mqtt.integration;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.ApplicationThreads;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/**
 * Publishes the leadership of an exclusive session as Spring Integration's events, which
 * start and stop the endpoints that have its role. Thread-safe. Internal.
 */
public final class RoleEvents implements Context {

	private static final Logger logger = LoggerFactory.getLogger(RoleEvents.class);

	private final String session;

	private final String role;

	private final BooleanSupplier leads;

	private final Runnable resignation;

	private final ApplicationEventPublisher events;

	private final Executor listeners;

	/**
	 * Creates the publisher for one session.
	 * @param resignation lets another instance lead
	 */
	public RoleEvents(String session, String role, BooleanSupplier leads, Runnable resignation,
			ApplicationEventPublisher events, ApplicationThreads threads) {
		this.session = session;
		this.role = role;
		this.leads = leads;
		this.resignation = resignation;
		this.events = events;
		this.listeners = threads.serial("gobridge-mqtt-" + session + "-leader-events");
	}

	/** Publishes an event after the earlier ones, and returns at once. */
	public void publish(boolean granted) {
		AbstractLeaderEvent event = granted ? new OnGrantedEvent(this, this, this.role)
				: new OnRevokedEvent(this, this, this.role);
		this.listeners.execute(() -> {
			try {
				this.events.publishEvent(event);
			}
			catch (RuntimeException ex) {
				// The last event may come after the context has closed.
				logger.warn("Session '{}': a listener of {} has failed", this.session, event.getClass().getSimpleName(),
						ex);
			}
		});
	}

	@Override
	public boolean isLeader() {
		return this.leads.getAsBoolean();
	}

	@Override
	public void yield() {
		this.resignation.run();
	}

	@Override
	public String getRole() {
		return this.role;
	}

}
