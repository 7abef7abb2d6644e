package io.gobridge.mqtt.comparison;

import java.util.StringJoiner;

/**
 * How a case declares its route and its handler method.
 *
 * @param size the {@code batchSize} or the {@code transactionSize}
 */
record RouteSettings(Annotation annotation, Grouping grouping, int size, boolean deduplicates, int lanes, int retries) {

	boolean isBatch() {
		return this.grouping != Grouping.NONE && !isShared();
	}

	boolean isShared() {
		return this.grouping == Grouping.SHARED_TRANSACTION;
	}

	boolean beginsTransaction() {
		return this.deduplicates || isShared();
	}

	/** Whether the whole handler runs in a transaction. */
	boolean hasTransaction() {
		return beginsTransaction() || this.annotation != Annotation.NONE;
	}

	@Override
	public String toString() {
		StringJoiner text = new StringJoiner(", ");
		text.add(this.annotation.text).add("concurrency=" + this.lanes).add("max-retries=" + this.retries);
		if (this.grouping != Grouping.NONE) {
			text.add(isShared() ? "transactionSize=" + this.size : "batchSize=" + this.size + " " + this.grouping);
		}
		return text + (this.deduplicates ? ", deduplicateBy" : "");
	}

	enum Annotation {

		NONE("no @Transactional", "plain"), TRANSACTIONAL("@Transactional", "transactional"),
		ROLLBACK_FOR_EXCEPTION("@Transactional(rollbackFor = Exception.class)", "rollingBack");

		private final String text;

		/** The method of {@link Handlers} for single messages. */
		final String method;

		Annotation(String text, String method) {
			this.text = text;
			this.method = method;
		}

	}

	enum Grouping {

		NONE, SHARED_TRANSACTION,

		/** A batch handler that does all steps for one message after the other. */
		BY_MESSAGE,

		/** Like {@link #BY_MESSAGE}, and it throws {@code MqttBatchException}. */
		NAMING_THE_INDEX,

		/** A batch handler that does each step for all messages. */
		BY_STEP

	}

}
