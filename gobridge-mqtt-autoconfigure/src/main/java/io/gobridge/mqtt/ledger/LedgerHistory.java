package io.gobridge.mqtt.ledger;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The filters that a session has subscribed to and not removed, at the time of reading.
 *
 * @param entries the entries, sorted by filter, each filter once
 * @param lastSeen when the session was last connected, or {@code null} if that was not
 * recorded
 * @param protocolLevel which protocol the session speaks: {@link #MQTT_5} or
 * {@link #MQTT_3_1_1}
 */
public record LedgerHistory(List<LedgerEntry> entries, @Nullable LastSeen lastSeen, int protocolLevel) {

	/** The number that stands for MQTT 5 in a CONNECT. */
	public static final int MQTT_5 = 5;

	/** The number that stands for MQTT 3.1.1 in a CONNECT. */
	public static final int MQTT_3_1_1 = 4;

	/**
	 * Creates a history from entries in any order.
	 */
	public LedgerHistory {
		entries = entries.stream().sorted(Comparator.comparing((entry) -> entry.filter().value())).toList();
	}

	/**
	 * Creates the history of a session of MQTT 5 from entries in any order.
	 * @param entries the entries, each filter once
	 * @param lastSeen when the session was last connected, or {@code null} if that was
	 * not recorded
	 */
	public LedgerHistory(List<LedgerEntry> entries, @Nullable LastSeen lastSeen) {
		this(entries, lastSeen, MQTT_5);
	}

	/**
	 * Creates the history of a session that was never seen connected.
	 * @param entries the entries in any order, each filter once
	 * @return the history
	 */
	public static LedgerHistory of(Collection<LedgerEntry> entries) {
		return new LedgerHistory(List.copyOf(entries), null);
	}

	/**
	 * Returns the filters.
	 * @return the filters, sorted, each once
	 */
	public List<TopicFilter> filters() {
		return this.entries.stream().map(LedgerEntry::filter).toList();
	}

	/**
	 * Returns the entries by their filters.
	 * @return a new map
	 */
	public Map<TopicFilter, LedgerEntry> byFilter() {
		return this.entries.stream().collect(Collectors.toMap(LedgerEntry::filter, Function.identity()));
	}

	@Override
	public String toString() {
		return this.entries.size() + " filters";
	}

}
