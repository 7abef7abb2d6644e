package io.gobridge.mqtt.sample.telemetry;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;

import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Skips a test class unless HAProxy, Mosquitto and PostgreSQL are installed.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(EnabledIfHaproxy.Installed.class)
@interface EnabledIfHaproxy {

	/**
	 * The condition behind the annotation.
	 */
	final class Installed implements ExecutionCondition {

		@Override
		public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
			for (String program : List.of("haproxy", "mosquitto")) {
				if (Program.find(program) == null) {
					return ConditionEvaluationResult
						.disabled("%1$s is not installed (Debian: apt install %1$s)".formatted(program));
				}
			}
			return (PostgreSql.programs() != null)
					? ConditionEvaluationResult.enabled("haproxy, mosquitto and postgresql are installed")
					: ConditionEvaluationResult
						.disabled("postgresql is not installed (Debian: apt install postgresql)");
		}

	}

}
