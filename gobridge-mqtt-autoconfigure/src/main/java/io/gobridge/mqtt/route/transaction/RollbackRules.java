package io.gobridge.mqtt.route.transaction;

import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.transaction.TransactionAdvice;

import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;

/** Reads the rollback rules of a handler method. Needs {@code spring-tx}. Internal. */
public final class RollbackRules {

	private RollbackRules() {
	}

	/** Whether the method lets an exception commit, as with {@code noRollbackFor}. */
	public static boolean exemptAnException(MethodTarget target) {
		return TransactionAdvice.of(target.bean(), target.declared(), target.type())
			.stream()
			.anyMatch((advice) -> advice.attribute() instanceof RuleBasedTransactionAttribute rules
					&& rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance));
	}

}
