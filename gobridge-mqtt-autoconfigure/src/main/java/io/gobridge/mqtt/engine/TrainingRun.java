package io.gobridge.mqtt.engine;

import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * Detects a training run ({@code spring.context.exit=onRefresh}), which records the
 * loaded classes and exits before any session starts. Such a run must leave the stores
 * alone: their files would become part of the container image, and belong to the user who
 * built it.
 */
public final class TrainingRun {

	private TrainingRun() {
	}

	/** Whether this process is a training run. */
	public static boolean isActive() {
		return DefaultLifecycleProcessor.ON_REFRESH_VALUE
			.equalsIgnoreCase(SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
	}

}
