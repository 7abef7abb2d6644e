package io.gobridge.mqtt.replica;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import org.jspecify.annotations.Nullable;

/**
 * Identifies the lease and the inbox that the replicas of one session share in the
 * database.
 *
 * @param clientId the MQTT client identifier. The names of the application and the
 * session could not serve as the key, since all members of a shared subscription have the
 * same names. For a provided session (one that a topology provider declares at run time),
 * this is a {@linkplain #ofProvided key made from the session's name}
 * @param application the name of the application, or empty
 */
public record ReplicaIdentity(String clientId, String application) {

	/**
	 * The prefix of a provided session's key. The 1 is the version of the stored format.
	 */
	private static final String PROVIDED = "gobridge:session-1:";

	/**
	 * The suffix of a provided session's key. MQTT forbids U+0000, so no key equals a
	 * real client identifier.
	 */
	private static final String END = ":\0";

	/**
	 * Identifies a provided session by its name, since its client identifier can change
	 * at run time. The resulting key is stored in place of the client identifier.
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

	/** The name of the inbox in log messages and in {@code store.import-from}. */
	public String name() {
		return isProvided() ? this.clientId.substring(0, this.clientId.length() - END.length()) : this.clientId;
	}

	/**
	 * The {@code INBOX_ID} of the lease and the inbox in the database. It is a short
	 * hash, since every row of the inbox repeats it.
	 */
	public long inbox() {
		return UUID.nameUUIDFromBytes(this.clientId.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
	}

}
