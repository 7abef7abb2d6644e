package io.gobridge.mqtt.engine;

import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.SpringProperties;

/**
 * A start that Spring halts before any session starts, to record the loaded classes. It
 * must leave the stores alone: its files would become part of an image, and belong to the
 * user who built that.
 */
public final class TrainingRun {

	private TrainingRun() {
	}

	/** Whether this process is one. */
	public static boolean isActive() {
		return DefaultLifecycleProcessor.ON_REFRESH_VALUE
			.equalsIgnoreCase(SpringProperties.getProperty(DefaultLifecycleProcessor.EXIT_PROPERTY_NAME));
	}

}
