package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.engine.JvmKeepAlive;
import io.gobridge.mqtt.engine.SessionEngines;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Tells the sessions, and what keeps the virtual machine alive, when the application is
 * ready: on Spring Boot's event, which comes after runners that may register routes; or,
 * without Spring Boot, when the context is refreshed.
 *
 * @param others run when the application is ready
 */
record ApplicationReadiness(SessionEngines engines, JvmKeepAlive keepAlive,
		Runnable others) implements SmartApplicationListener {

	/** Registered by Spring Boot in every context that it starts. */
	private static final String STARTED_BY_BOOT = "springApplicationArguments";

	@Override
	public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
		return ApplicationReadyEvent.class.isAssignableFrom(type) || ContextRefreshedEvent.class.isAssignableFrom(type);
	}

	@Override
	public void onApplicationEvent(ApplicationEvent event) {
		if (event instanceof ContextRefreshedEvent refreshed
				&& refreshed.getApplicationContext().containsBean(STARTED_BY_BOOT)) {
			return;
		}
		this.engines.applicationReady();
		this.keepAlive.applicationReady(this.engines.isConsuming());
		this.others.run();
	}

}
