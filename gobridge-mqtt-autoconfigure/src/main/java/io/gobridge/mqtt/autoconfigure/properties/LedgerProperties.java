package io.gobridge.mqtt.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;

import io.gobridge.mqtt.engine.LedgerStorage;
import io.gobridge.mqtt.reconcile.UnknownHistory;

/**
 * What is remembered of the subscriptions of a durable session.
 */
public final class LedgerProperties {

	/**
	 * Where a durable session records what it has subscribed to.
	 */
	private LedgerStorage store = LedgerStorage.EMBEDDED;

	/**
	 * Exact topic filters that an earlier installation left at the broker, if nothing is
	 * recorded about it yet.
	 */
	private final List<String> baseline = new ArrayList<>();

	/**
	 * What to do if the broker has a session of which nothing is recorded.
	 */
	private UnknownHistory unknownHistory = UnknownHistory.FAIL;

	public LedgerStorage getStore() {
		return this.store;
	}

	public void setStore(LedgerStorage store) {
		this.store = store;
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
