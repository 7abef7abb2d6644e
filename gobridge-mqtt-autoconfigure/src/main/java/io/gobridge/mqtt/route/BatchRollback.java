package io.gobridge.mqtt.route;

/**
 * What a rollback inside a batch handler means for the messages before the index of its
 * {@link MqttBatchException}. Internal.
 */
public enum BatchRollback {

	/**
	 * The earlier messages count as handled if the code location that began the
	 * rolled-back transaction had committed once for each of them. This suits a handler
	 * with a transaction per message, but mistakes any other loop of transactions for
	 * that pattern.
	 */
	CALL_SITE,

	/**
	 * The earlier messages are passed to the handler again after any rollback. The same
	 * applies if the exception comes from asynchronous work, whose transactions cannot be
	 * observed.
	 */
	REPEAT

}
