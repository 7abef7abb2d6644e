package io.gobridge.mqtt.harness;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/** Turns the starter's log off for tests whose runs consist of what it warns about. */
public final class SilentLog implements BeforeEachCallback, AfterEachCallback {

	private static final Logger logger = (Logger) LoggerFactory.getLogger("io.gobridge.mqtt");

	private @Nullable Level level;

	@Override
	public void beforeEach(ExtensionContext context) {
		this.level = logger.getLevel();
		logger.setLevel(Level.OFF);
	}

	@Override
	public void afterEach(ExtensionContext context) {
		logger.setLevel(this.level);
	}

}
