package io.gobridge.mqtt.autoconfigure.properties;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.convert.DurationUnit;
import org.springframework.util.unit.DataSize;

/**
 * The inbox, where messages wait on local disk or in a database instead of at the broker.
 */
public final class InboxProperties {

	/**
	 * Whether to write QoS 1 and QoS 2 messages to disk, under store.path, and
	 * acknowledge them before they are handled. Needs a disk that outlives the process.
	 */
	private boolean enabled = true;

	private boolean enabledIsSet;

	/**
	 * Where the inbox is. With 'jdbc', identical replicas share it and elect a leader
	 * through a lease in that database.
	 */
	private @Nullable InboxStorage store;

	/**
	 * Lowest QoS of the messages that go through the inbox, 0 or 1. With 0, messages that
	 * were published at QoS 0 survive outages, bursts and crashes too.
	 */
	private @Nullable Integer minQos;

	/**
	 * Maximum size of the inbox, on disk or in a database, 1MB at least. At 80 % the
	 * session is DEGRADED; a full inbox acknowledges nothing until routes have made room.
	 */
	private DataSize maxSize = DataSize.ofGigabytes(1);

	/**
	 * How long after its arrival a handled message is kept for a replay, such as 24h, if
	 * the inbox has room. Needs a unit. If not set or 0, none is kept.
	 */
	@DurationUnit(ChronoUnit.FOREVER)
	private @Nullable Duration retention;

	private boolean retentionIsOwn;

	/**
	 * Maximum number of messages from the inbox that a route has in memory. If not set,
	 * two batches or transactions for each lane, and at least 192. Unless the preset is
	 * 'replicated', a session.receive-maximum that is set replaces the 192.
	 */
	private @Nullable Integer routeWindow;

	/**
	 * Heap in which the leader keeps the last acknowledged messages, to store them again
	 * if a failover of the database loses them. If not set, all sessions share 16MB, or a
	 * sixteenth of a smaller heap. Provided sessions also share a size that is set.
	 */
	private @Nullable DataSize failoverBuffer;

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
		this.enabledIsSet = true;
	}

	boolean enabledIsSet() {
		return this.enabledIsSet;
	}

	/**
	 * Returns the value of {@code enabled} if the user has set it, and otherwise the
	 * preset's value.
	 */
	boolean enabledOr(boolean preset) {
		return this.enabledIsSet ? this.enabled : preset;
	}

	public @Nullable Integer getMinQos() {
		return this.minQos;
	}

	public void setMinQos(@Nullable Integer minQos) {
		this.minQos = minQos;
	}

	public DataSize getMaxSize() {
		return this.maxSize;
	}

	public void setMaxSize(DataSize maxSize) {
		this.maxSize = maxSize;
	}

	public @Nullable Duration getRetention() {
		return this.retention;
	}

	public void setRetention(@Nullable Duration retention) {
		this.retention = retention;
		this.retentionIsOwn = retention != null && !retention.isZero();
	}

	/** Marks the values that are set so far as inherited. */
	void inherited() {
		this.retentionIsOwn = false;
	}

	/** Whether the session asks for a retention itself, rather than inheriting it. */
	public boolean asksForRetention() {
		return this.retentionIsOwn;
	}

	public @Nullable Integer getRouteWindow() {
		return this.routeWindow;
	}

	public void setRouteWindow(@Nullable Integer routeWindow) {
		this.routeWindow = routeWindow;
	}

	public @Nullable DataSize getFailoverBuffer() {
		return this.failoverBuffer;
	}

	public void setFailoverBuffer(@Nullable DataSize failoverBuffer) {
		this.failoverBuffer = failoverBuffer;
	}

	public @Nullable InboxStorage getStore() {
		return this.store;
	}

	public void setStore(@Nullable InboxStorage store) {
		this.store = store;
	}

}
