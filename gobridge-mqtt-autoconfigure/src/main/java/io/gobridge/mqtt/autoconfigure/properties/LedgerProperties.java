package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.reconcile.UnknownHistory;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of the subscriptions of a durable session.
 */
public final class LedgerProperties {

	/**
	 * Where a durable session records what it has subscribed to.
	 */
	private LedgerStorage store = LedgerStorage.EMBEDDED;

	private boolean storeIsSet;

	/**
	 * Exact topic filters that an earlier installation left at the broker, if nothing is
	 * recorded about it yet.
	 */
	private final List<String> baseline = new ArrayList<>();

	/**
	 * What to do if the broker has a session of which nothing is recorded. Named and
	 * provided sessions do not inherit it.
	 */
	private UnknownHistory unknownHistory = UnknownHistory.FAIL;

	public LedgerStorage getStore() {
		return this.store;
	}

	public void setStore(LedgerStorage store) {
		this.store = store;
		this.storeIsSet = true;
	}

	/** The value if it was set, otherwise that of the preset, if that has one. */
	LedgerStorage storeOr(@Nullable LedgerStorage preset) {
		return (this.storeIsSet || preset == null) ? this.store : preset;
	}

	public List<String> getBaseline() {
		return this.baseline;
	}

	public UnknownHistory getUnknownHistory() {
		return this.unknownHistory;
	}

	public void setUnknownHistory(UnknownHistory unknownHistory) {
		this.unknownHistory = unknownHistory;
	}

}
