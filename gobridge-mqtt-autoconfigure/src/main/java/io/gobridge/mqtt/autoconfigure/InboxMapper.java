package io.gobridge.mqtt.autoconfigure;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.Preset;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.router.support.RouteWindow;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionMode;

import org.springframework.util.unit.DataSize;

/**
 * Maps and validates the properties of a session's inbox, and the other properties that
 * require an inbox.
 */
final class InboxMapper {

	/** The replicated preset's own Receive Maximum is too wide for a route. */
	private static final int LEAST_WINDOW_OF_REPLICAS = 192;

	private InboxMapper() {
	}

	/**
	 * Creates the settings.
	 * @param bypassed whether a test keeps messages out of the inbox, with an
	 * {@link io.gobridge.mqtt.engine.InboxBypass}
	 * @param narrowWindow the Receive Maximum that the session would have without an
	 * inbox
	 */
	static RouterSettings.Inbox map(ConnectionProperties properties, SessionMode mode, boolean bypassed,
			int narrowWindow) {
		PresetKeys keys = PresetKeys.of(properties, mode);
		long maxSize = properties.getInbox().getMaxSize().toBytes();
		if (keys.minQos() != 0 && keys.minQos() != 1) {
			throw new InvalidSettingException("inbox.min-qos", "is " + keys.minQos(),
					"Set it to 0 to write QoS 0 messages to the inbox too, or to 1.");
		}
		ReplicaKeys replicas = ReplicaKeys.of(properties);
		if (replicas.isReplicated()) {
			checkReplicated(properties, keys, mode);
		}
		else if (mode == SessionMode.EXCLUSIVE) {
			throw exclusiveWithoutDatabase(properties);
		}
		DataSize failoverBuffer = properties.getInbox().getFailoverBuffer();
		if (failoverBuffer != null && !replicas.isReplicated()) {
			throw new InvalidSettingException("inbox.failover-buffer", "is set, but the inbox is not in a database",
					"Set preset=replicated, or remove it.");
		}
		if (!keys.inbox()) {
			// An inherited retention is meant for the sessions that have an inbox.
			refuseIf(properties.getInbox().asksForRetention(), "inbox.retention", "set");
			refuseIf(properties.getInbox().getRouteWindow() != null, "inbox.route-window", "set");
			refuseIf(keys.minQos() == 0, "inbox.min-qos", "0");
			refuseIf(keys.isolateFailures(), "route.isolate-failures", "true");
			return RouterSettings.Inbox.off(maxSize);
		}
		return bypassed ? new RouterSettings.Inbox(false, maxSize, true)
				: new RouterSettings.Inbox(true, maxSize, false, keys.minQos(), keys.isolateFailures(),
						replicas.isReplicated(), routeWindow(properties, narrowWindow),
						(failoverBuffer != null) ? failoverBuffer.toBytes() : null,
						properties.getInbox().getRetention());
	}

	private static RouteWindow routeWindow(ConnectionProperties properties, int narrowWindow) {
		Integer set = properties.getInbox().getRouteWindow();
		int least = (properties.getPreset() == Preset.REPLICATED) ? LEAST_WINDOW_OF_REPLICAS : narrowWindow;
		return (set != null) ? RouteWindow.fixed(set) : RouteWindow.atLeast(least);
	}

	private static void checkReplicated(ConnectionProperties properties, PresetKeys keys, SessionMode mode) {
		boolean byPreset = properties.getInbox().getStore() == null;
		String key = byPreset ? "preset" : "inbox.store";
		String value = byPreset ? "is 'replicated'" : "is 'jdbc'";
		String without = byPreset ? "set preset=none" : "remove inbox.store";
		if (!mode.isDurable()) {
			throw new InvalidSettingException(key,
					value + ", but session.mode is 'ephemeral': replicas share one durable session",
					"Remove session.mode, or " + without + " for this session.");
		}
		if (!keys.inbox()) {
			throw new InvalidSettingException(key, value + ", but the session has no inbox, which holds the lease",
					(byPreset ? "Remove inbox.enabled=false" : "Set preset=replicated (without inbox.enabled=false)")
							+ ", or " + without + " for this session.");
		}
		if (properties.getSession().isCleanStart()) {
			throw new InvalidSettingException("session.clean-start",
					"is set, so each new leader would discard what the broker has kept", "Remove it.");
		}
	}

	private static void refuseIf(boolean set, String key, String value) {
		if (set) {
			throw new InvalidSettingException(key, "is " + value + ", but the session has no inbox",
					"Set " + Remedies.INBOX + ", or remove it.");
		}
	}

	private static InvalidSettingException exclusiveWithoutDatabase(ConnectionProperties properties) {
		if (properties.getSession().getMode() != SessionMode.EXCLUSIVE) {
			return new InvalidSettingException("session.mode",
					"is set to 'exclusive' by an MqttSessionCustomizer, which runs after the stores are chosen",
					"Set this property instead.");
		}
		return new InvalidSettingException("inbox.store",
				"is 'embedded', but the session is exclusive: the next leader could not reach this instance's disk",
				"Remove it, or set it to jdbc.");
	}

}
