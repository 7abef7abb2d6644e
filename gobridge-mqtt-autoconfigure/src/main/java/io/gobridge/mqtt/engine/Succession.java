package io.gobridge.mqtt.engine;

import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;

/** Starts a session when it is the turn of this process. Thread-safe. */
interface Succession {

	/** Starts a session, or lets it stand by. */
	void start(SessionEngine engine);

	/** Returns once the session has either taken over, or never will. */
	void withdraw(SessionEngine engine);

	/** Why the session cannot use its inbox yet, or {@code null}. */
	@Nullable StoreException refusal();

}
