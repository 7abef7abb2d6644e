package io.gobridge.mqtt.autoconfigure;

import java.util.Locale;
import java.util.Objects;

import io.gobridge.mqtt.autoconfigure.properties.ConnectionProperties;
import io.gobridge.mqtt.autoconfigure.properties.PresetKeys;
import io.gobridge.mqtt.autoconfigure.properties.ReplicaKeys;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.LeaderMode;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionMode;

import org.springframework.util.unit.DataSize;

/**
 * Maps and validates the properties of a session's inbox, and the other properties that
 * require an inbox.
 */
final class InboxMapper {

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
		PresetKeys keys = PresetKeys.of(properties);
		long maxSize = properties.getInbox().getMaxSize().toBytes();
		if (keys.minQos() != 0 && keys.minQos() != 1) {
			throw new InvalidSettingException("inbox.min-qos", "is " + keys.minQos(),
					"Set it to 0 to write QoS 0 messages to the inbox too, or to 1.");
		}
		ReplicaKeys replicas = ReplicaKeys.of(properties);
		if (replicas.isReplicated()) {
			checkReplicated(properties, keys, mode);
		}
		DataSize failoverBuffer = properties.getInbox().getFailoverBuffer();
		if (failoverBuffer != null && !replicas.isReplicated()) {
			throw new InvalidSettingException("inbox.failover-buffer", "is set, but the inbox is not in a database",
					"Set preset=replicated, or remove it.");
		}
		LeaderMode leaderMode = leaderMode(properties, mode);
		if (!keys.inbox()) {
			refuseIf(properties.getInbox().getRouteWindow() != null, "inbox.route-window", "set", leaderMode);
			refuseIf(keys.minQos() == 0, "inbox.min-qos", "0", leaderMode);
			refuseIf(keys.isolateFailures(), "route.isolate-failures", "true", leaderMode);
			refuseIf(keys.keepReceiving(), "shutdown.keep-receiving", "true", leaderMode);
			return RouterSettings.Inbox.off(maxSize, leaderMode);
		}
		if (leaderMode == LeaderMode.LOCK) {
			throw exclusive(!properties.getInbox().isEnabled());
		}
		return bypassed ? new RouterSettings.Inbox(false, maxSize, true)
				: new RouterSettings.Inbox(true, maxSize, false, keys.minQos(), keys.isolateFailures(),
						keys.keepReceiving(), leaderMode,
						Objects.requireNonNullElse(replicas.routeWindow(), narrowWindow),
						(failoverBuffer != null) ? failoverBuffer.toBytes() : null);
	}

	static LeaderMode leaderMode(ConnectionProperties properties, SessionMode mode) {
		if (mode == SessionMode.EXCLUSIVE) {
			return LeaderMode.LOCK;
		}
		return ReplicaKeys.of(properties).isReplicated() ? LeaderMode.LEASE : LeaderMode.NONE;
	}

	private static void checkReplicated(ConnectionProperties properties, PresetKeys keys, SessionMode mode) {
		boolean byPreset = properties.getInbox().getStore() == null;
		String key = byPreset ? "preset" : "inbox.store";
		String value = byPreset ? "is 'replicated'" : "is 'jdbc'";
		String without = byPreset ? "set preset=none" : "remove inbox.store";
		if (mode != SessionMode.PERSISTENT) {
			throw new InvalidSettingException(key,
					value + ", but session.mode is '" + mode.name().toLowerCase(Locale.ROOT)
							+ "': replicas share one persistent session, and elect their leader without a LockRegistry",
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

	private static void refuseIf(boolean set, String key, String value, LeaderMode leaderMode) {
		if (set) {
			throw new InvalidSettingException(key, "is " + value + ", but the session has no inbox",
					"Set " + leaderMode.inboxAdvice() + ", or remove it.");
		}
	}

	private static InvalidSettingException exclusive(boolean byPreset) {
		return new InvalidSettingException(byPreset ? "preset" : "inbox.enabled",
				(byPreset ? "is 'resilient', which switches the inbox on" : "is true")
						+ ", but the session is exclusive: the inbox is on this instance's disk, so the next leader "
						+ "could not reach its backlog",
				(byPreset ? "Set inbox.enabled=false" : "Set it to false")
						+ " for this session. Or use preset=replicated without session.mode, which "
						+ "keeps the inbox in the database. Or use session.mode=persistent with shared subscriptions, and "
						+ "give each instance its own volume.");
	}

}
