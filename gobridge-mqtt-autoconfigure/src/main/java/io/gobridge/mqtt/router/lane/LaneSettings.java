package io.gobridge.mqtt.router.lane;

import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

import io.gobridge.mqtt.session.InvalidSettingException;

/**
 * What the lanes of a session have in common.
 *
 * @param executor runs a lane while it has something to do; one thread per busy lane, so
 * it must neither queue nor reject
 * @param receiveMaximum the Receive Maximum of the session: how many deliveries at QoS 1
 * and QoS 2 can be unsettled
 * @param qos0Capacity how many tasks may wait in a lane before it refuses those at QoS 0
 * @param concurrency the number of lanes of a route that does not set its own
 * @param turns the session's share of the turns, or {@code null} if lanes are not limited
 */
public record LaneSettings(Executor executor, int receiveMaximum, int qos0Capacity, int concurrency,
		LaneTurns.@Nullable Share turns) {

	/** Creates the settings of lanes that are not limited. */
	public LaneSettings(Executor executor, int receiveMaximum, int qos0Capacity, int concurrency) {
		this(executor, receiveMaximum, qos0Capacity, concurrency, null);
	}

	public LaneSettings {
		if (receiveMaximum < 1) {
			throw new IllegalArgumentException("The Receive Maximum must be at least 1");
		}
		if (concurrency < 1) {
			throw new InvalidSettingException("route.concurrency", "is " + concurrency, "Set it to 1 or more.");
		}
		if (qos0Capacity < 1) {
			throw new InvalidSettingException("route.queue-capacity", "is " + qos0Capacity, "Set it to 1 or more.");
		}
	}

	LaneSettings withoutTurns() {
		return new LaneSettings(this.executor, this.receiveMaximum, this.qos0Capacity, this.concurrency);
	}

}
