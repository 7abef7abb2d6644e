package io.gobridge.mqtt.autoconfigure.diagnostics;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Fails the start on Spring Boot 3 and older. This class must use no API that those
 * versions lack.
 * <p>
 * The check is a condition so that it runs before bean definitions are registered. On
 * those versions, the registration would fail with a misleading error. The check also
 * runs before the other conditions, since the starter's dependencies clash with those
 * versions even with {@code gobridge.mqtt.enabled=false}.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
public final class SpringBootVersionCondition implements Condition {

	@Override
	public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
		String version = SpringBootVersion.getVersion();
		if (version != null && version.matches("[1-3]\\..*")) {
			throw new OldSpringBootException(version);
		}
		return true;
	}

	static final class OldSpringBootException extends RuntimeException {

		private static final long serialVersionUID = 1L;

		OldSpringBootException(String version) {
			super("GoBridge MQTT: Needs Spring Boot 4; found " + version + ".");
		}

	}

}
