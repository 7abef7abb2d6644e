package io.gobridge.mqtt.replica;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import org.jspecify.annotations.Nullable;

/**
 * Whose lease and inbox a replica asks for.
 *
 * @param clientId identifies the lease and the inbox. Application and session would not,
 * since the members of a shared subscription have the same. A provided session has a
 * {@linkplain #ofProvided key} in its place
 * @param application the name of the application, or empty
 */
public record ReplicaIdentity(String clientId, String application) {

	/** Has the number of the format. */
	private static final String PROVIDED = "gobridge:session-1:";

	/** MQTT forbids U+0000, so no client identifier ends like this. */
	private static final String END = ":\0";

	/**
	 * Identifies a provided session by its name, since users choose and change its client
	 * identifier. Earlier releases take the key for a client identifier, and so find the
	 * inbox.
	 */
	public static ReplicaIdentity ofProvided(String application, String session) {
		return new ReplicaIdentity(PROVIDED + application + "/" + session + END, application);
	}

	public boolean isProvided() {
		return this.clientId.startsWith(PROVIDED) && this.clientId.endsWith(END);
	}

	/** The name of the provided session, or {@code null} for a configured one. */
	public @Nullable String providedSession() {
		return isProvided() ? name().substring(name().lastIndexOf('/') + 1) : null;
	}

	/** Names it in messages and in {@code store.import-from}. */
	public String name() {
		return isProvided() ? this.clientId.substring(0, this.clientId.length() - END.length()) : this.clientId;
	}

	/** The key of the rows of lease and inbox: short, since each frame repeats it. */
	public long inbox() {
		return UUID.nameUUIDFromBytes(this.clientId.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
	}

}
