package io.gobridge.mqtt.autoconfigure.properties;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.UUID;

import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;

/**
 * Works out the client identifier of one connection: the configured one; or the name of
 * the application, to which a named session adds its own; or none.
 */
public record ClientIdentifier(String session, @Nullable String applicationName) {

	private static final String SUFFIX = "client-id-suffix";

	public String of(ConnectionProperties properties) {
		boolean durable = properties.getSession().getMode().isDurable();
		String base = base(properties);
		if (durable && base.isBlank()) {
			// A suffix alone would hide that the identifier is missing.
			return base;
		}
		if (properties.getSession().getMode() == SessionMode.EXCLUSIVE
				&& properties.getClientIdSuffix() != ClientIdSuffix.NONE) {
			throw new InvalidSettingException(SUFFIX,
					"is set, but the instances that take turns with an exclusive session have one client identifier",
					"Remove it, or set " + SessionSettings.prefix(this.session)
							+ "session.mode=persistent, for a session of each instance.");
		}
		if (durable && ReplicaKeys.of(properties).isReplicated()
				&& properties.getClientIdSuffix() != ClientIdSuffix.NONE) {
			throw new InvalidSettingException(SUFFIX,
					"is set, but replicas share one client identifier, which also names their lease and inbox",
					"Remove it. Give each member of a shared subscription its own client-id.");
		}
		return switch (properties.getClientIdSuffix()) {
			case NONE -> base;
			case HOSTNAME -> withHostName(base, durable && !properties.isAssertStableIdentity());
			case RANDOM -> withRandom(base, durable);
		};
	}

	/** Whether the next process of the same instance may have another identifier. */
	public static boolean varies(ConnectionProperties properties) {
		return !properties.getSession().getMode().isDurable() && properties.getClientIdSuffix() != ClientIdSuffix.NONE;
	}

	/** Whether each process has another identifier. */
	public static boolean isRandom(ConnectionProperties properties) {
		return properties.getClientIdSuffix() == ClientIdSuffix.RANDOM;
	}

	private String base(ConnectionProperties properties) {
		if (properties.getClientId() != null) {
			return properties.getClientId();
		}
		if (this.applicationName == null || this.applicationName.isBlank()) {
			return "";
		}
		// Two clients with the same name would take over each other's connection.
		return MqttSessionNames.DEFAULT.equals(this.session) ? this.applicationName
				: join(this.applicationName, this.session);
	}

	private String withHostName(String base, boolean unstable) {
		String prefix = SessionSettings.prefix(this.session);
		if (unstable) {
			throw new InvalidSettingException(SUFFIX,
					"is 'hostname': where host names change, each start would leave a session behind that the broker "
							+ "fills for nobody",
					"Set " + prefix + "assert-stable-identity=true if the host name stays the same over restarts, "
							+ "as in a StatefulSet; else set a fixed " + prefix + "client-id.");
		}
		try {
			return join(base, InetAddress.getLocalHost().getHostName());
		}
		catch (UnknownHostException ex) {
			throw new InvalidSettingException(SUFFIX, "is 'hostname', but the host name cannot be determined",
					"Set a fixed " + prefix + "client-id.");
		}
	}

	private String withRandom(String base, boolean durable) {
		if (durable) {
			throw new InvalidSettingException(SUFFIX,
					"is 'random': a durable session could not be found again after a restart",
					"Remove it, or set " + SessionSettings.prefix(this.session) + "session.mode=ephemeral.");
		}
		return join(base, UUID.randomUUID().toString().substring(0, 8));
	}

	private static String join(String base, String suffix) {
		return base.isEmpty() ? suffix : base + "-" + suffix;
	}

}
