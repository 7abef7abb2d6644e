package io.gobridge.mqtt.autoconfigure.stores;

import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Whether any session names a database of its own for its stores. */
public final class OnSeparateDatabaseCondition extends SpringBootCondition {

	@Override
	public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
		ConditionMessage.Builder message = ConditionMessage.forCondition("GoBridge MQTT separate database");
		String key = OnDatabaseStoreCondition.find(context, "jdbc.url", (value) -> !value.isEmpty());
		return (key != null) ? ConditionOutcome.match(message.because(key + " is set"))
				: ConditionOutcome.noMatch(message.because("no jdbc.url is set"));
	}

}
