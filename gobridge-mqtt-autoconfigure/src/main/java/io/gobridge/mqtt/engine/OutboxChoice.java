package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.InvalidSettingException;

/**
 * Where the durable messages of a session are kept.
 *
 * @param store the kind of store
 * @param name the name of the outbox there
 * @param maxRecords how many at most
 * @param byDefault whether messages at QoS 1 and 2 are durable if their options do not
 * say
 */
public record OutboxChoice(OutboxStorage store, String name, int maxRecords, boolean byDefault) {

	/** None. */
	public static final OutboxChoice NONE = new OutboxChoice(OutboxStorage.NONE, "none", 1, false);

	/** Short enough for a database index. */
	private static final int MAX_NAME = 200;

	public OutboxChoice {
		if (maxRecords < 1) {
			throw new InvalidSettingException("publish.outbox.max-records", "is " + maxRecords,
					"Set it to 1 or more, or publish.outbox.store=none to have no outbox.");
		}
		if (name.isBlank() || name.length() > MAX_NAME) {
			throw new InvalidSettingException("publish.outbox.name",
					name.isBlank() ? "is empty" : "has " + name.length() + " characters",
					"Set it to a name of 1 to " + MAX_NAME + " characters.");
		}
		if (byDefault && store == OutboxStorage.NONE) {
			throw new InvalidSettingException("publish.outbox.default-durable",
					"is true, but there is no outbox to keep durable messages",
					"Set publish.outbox.store to embedded or jdbc" + Remedies.UNLESS_SHARED + ".");
		}
	}

	public boolean isEmbedded() {
		return this.store == OutboxStorage.EMBEDDED;
	}

}
