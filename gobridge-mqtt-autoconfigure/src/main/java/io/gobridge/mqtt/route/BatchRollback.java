package io.gobridge.mqtt.route;

/**
 * Decides whether the messages before the index of an {@link MqttBatchException} count as
 * handled, if a transaction has rolled back inside the batch handler. Internal.
 */
public enum BatchRollback {

	/**
	 * The earlier messages count as handled if the call site that began the rolled-back
	 * transaction has already committed one transaction for each of them. Call sites are
	 * compared by their whole call stack. This rule suits a handler that uses one
	 * transaction per message. A handler that runs transactions in a loop for another
	 * purpose is mistaken for such a handler.
	 */
	CALL_SITE,

	/**
	 * The earlier messages are passed to the handler again after any rollback. The same
	 * applies if the exception comes from asynchronous work, whose transactions cannot be
	 * observed.
	 */
	REPEAT

}
