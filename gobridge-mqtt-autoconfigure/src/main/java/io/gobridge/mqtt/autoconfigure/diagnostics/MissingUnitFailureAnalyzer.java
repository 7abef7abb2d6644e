package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.time.temporal.ChronoUnit;

import io.gobridge.mqtt.autoconfigure.properties.KnownKeys;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.convert.DurationUnit;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Explains a duration below {@code gobridge.mqtt} that needs a unit and has none. Runs
 * before Spring Boot's own analyzer, which does not know what is missing.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class MissingUnitFailureAnalyzer extends AbstractFailureAnalyzer<BindException> {

	@Override
	protected @Nullable FailureAnalysis analyze(Throwable rootFailure, BindException cause) {
		DurationUnit unit = cause.getTarget().getAnnotation(DurationUnit.class);
		ConfigurationProperty property = cause.getProperty();
		if (unit == null || unit.value() != ChronoUnit.FOREVER || property == null
				|| !KnownKeys.ROOT.isAncestorOf(property.getName())) {
			return null;
		}
		String value = String.valueOf(property.getValue()).strip();
		if (!value.chars().allMatch(Character::isDigit)) {
			return null;
		}
		return new FailureAnalysis("The property '" + property.getName() + "'"
				+ ((property.getOrigin() != null) ? " (" + property.getOrigin() + ")" : "") + " cannot be used: it is '"
				+ value + "', and without a unit that could be milliseconds or seconds.",
				"Write " + value + "ms or " + value + "s.", cause);
	}

}
