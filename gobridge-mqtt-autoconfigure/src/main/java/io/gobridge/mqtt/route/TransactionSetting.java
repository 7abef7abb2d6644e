package io.gobridge.mqtt.route;

import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.route.method.InvalidHandlerException;
import io.gobridge.mqtt.route.method.MethodTarget;
import io.gobridge.mqtt.route.result.ReturnValues;

import org.springframework.core.ResolvableType;

/**
 * An attribute of a route that makes the engine begin the handler's transaction. It
 * refuses handlers whose work would finish outside that transaction.
 */
enum TransactionSetting {

	DEDUPLICATE_BY("deduplicateBy", "with the key of its message"), SIZE("transactionSize", "in its transaction");

	private final String attribute;

	private final String commits;

	TransactionSetting(String attribute, String commits) {
		this.attribute = attribute;
		this.commits = commits;
	}

	StagedHandler checkedHandler(MqttRouteDefinition route) {
		if (route.ackMode() == AckMode.MANUAL) {
			throw new InvalidHandlerException(this.attribute
					+ " commits when the handler returns, but with ackMode MANUAL it may finish outside that transaction",
					"Remove ackMode or " + this.attribute + ".");
		}
		if (!(route.handler() instanceof StagedHandler handler)) {
			throw outsideTransaction("an asyncHandler returns a future");
		}
		for (HandlerMethod method : handler.methods()) {
			MethodTarget target = method.target();
			ResolvableType result = ResolvableType.forMethodReturnType(target.declared(), target.type());
			if (target.isSuspending()) {
				throw outsideTransaction("a suspending function continues later");
			}
			if (ReturnValues.mayBeUnfinished(result)) {
				throw outsideTransaction("it returns a " + result + ", which stands for a future result");
			}
		}
		return handler;
	}

	private InvalidHandlerException outsideTransaction(String why) {
		return new InvalidHandlerException(
				this.attribute + " commits when the handler returns, but " + why + ", outside that transaction",
				remedy());
	}

	IllegalStateException unfinishedWork() {
		return new IllegalStateException(
				"The handler returned unfinished work, which cannot commit " + this.commits + ". " + remedy());
	}

	private String remedy() {
		return "Finish the work before the handler returns, or remove " + this.attribute + ".";
	}

}
