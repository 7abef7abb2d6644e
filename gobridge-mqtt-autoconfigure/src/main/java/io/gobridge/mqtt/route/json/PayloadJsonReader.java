package io.gobridge.mqtt.route.json;

import java.util.concurrent.atomic.AtomicBoolean;

import io.gobridge.mqtt.route.payload.RefusedValueException;
import io.gobridge.mqtt.route.payload.Reinterpreted;
import io.gobridge.mqtt.runtime.LogText;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.DateTimeFeature;

/** Reads payloads of one type, by the {@link ValueRules}. Thread-safe. */
final class PayloadJsonReader {

	private static final Logger logger = LoggerFactory.getLogger(PayloadJsonReader.class);

	final ObjectReader jackson;

	private final boolean adjustsOffsets;

	private final String owner;

	private final AtomicBoolean loggedUnmatched = new AtomicBoolean();

	private final AtomicBoolean loggedUnreadable = new AtomicBoolean();

	/**
	 * Creates the reader.
	 * @param jackson a reader of the mapper that has the rules
	 * @param adjustsOffsets whether the application's mapper moves times to its zone
	 */
	PayloadJsonReader(ObjectReader jackson, boolean adjustsOffsets, String owner) {
		this.jackson = jackson;
		this.adjustsOffsets = adjustsOffsets;
		this.owner = owner;
	}

	/** Returns the value, which may be {@link Reinterpreted}. */
	@Nullable Object read(byte[] payload) {
		Object value = this.jackson.readValue(payload);
		if (!(value instanceof RuleContext.Findings found)) {
			return value;
		}
		MemberNames unmatched = found.unmatched();
		if (unmatched != null && !this.loggedUnmatched.get() && this.loggedUnmatched.compareAndSet(false, true)) {
			logger.warn(
					"{} got an object of which no member matches a property: there are {}. It is handled as a "
							+ "partial update, and this is logged once",
					LogText.escaped(this.owner), unmatched.describe());
		}
		if (found.unreadable != null && this.loggedUnreadable.compareAndSet(false, true)) {
			logger.warn(
					"{} has left out a member that resembles {}, but seems to mean something else. If it is that "
							+ "property, name the member with @JsonAlias. This is logged once",
					LogText.escaped(this.owner), found.unreadable);
		}
		Object read = found.value;
		boolean otherKey = found.retimed || found.sameLetters;
		boolean renamed = found.renamed || found.sameLetters;
		return (read == null || !(otherKey || renamed)) ? read
				: new Reinterpreted(read, () -> otherKey ? read(payload, Purpose.KEY, read) : read,
						() -> renamed ? read(payload, Purpose.ALIAS, null) : null);
	}

	/** No key was stored from a reading that fails, so any other value will do. */
	private @Nullable Object read(byte[] payload, Purpose purpose, @Nullable Object otherwise) {
		ObjectReader reader = this.jackson.withAttribute(Purpose.class, purpose);
		try {
			Object value = (this.adjustsOffsets ? reader.with(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
					: reader)
				.readValue(payload);
			return (value instanceof RuleContext.Findings found) ? found.value : value;
		}
		catch (JacksonException | RefusedValueException ex) {
			return otherwise;
		}
	}

	/**
	 * The readings of a {@link Reinterpreted} payload, as an attribute of their reader.
	 */
	enum Purpose {

		KEY, ALIAS

	}

}
