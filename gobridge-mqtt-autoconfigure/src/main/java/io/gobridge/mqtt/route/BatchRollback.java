package io.gobridge.mqtt.route;

/**
 * What a rollback inside a batch handler means for the messages before the index of its
 * {@link MqttBatchException}.
 */
public enum BatchRollback {

	/**
	 * They count as handled if the call site of the transaction had committed once for
	 * each of them. This suits a transaction per message, and mistakes any other loop of
	 * transactions for one.
	 */
	CALL_SITE,

	/**
	 * They are handed over again after any rollback, and if the exception comes from
	 * asynchronous work, whose transactions cannot be seen.
	 */
	REPEAT

}
