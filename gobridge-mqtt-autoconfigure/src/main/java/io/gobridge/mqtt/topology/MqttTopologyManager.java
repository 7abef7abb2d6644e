package io.gobridge.mqtt.topology;

import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.MqttSession;

/**
 * The bean that asks the {@link MqttTopologyProvider providers} on demand, and finds
 * sessions by name. Safe for any thread. Applications do not implement it.
 * <p>
 * A reactive transaction does not delay {@link #refresh()}, so call it after the commit.
 * When a session's keys change, its leader waits 10 to 20 seconds for a successor that
 * cannot connect, which delays the future too.
 */
public interface MqttTopologyManager {

	/**
	 * Asks this instance's providers now, without blocking. Other instances ask at their
	 * next interval.
	 * <p>
	 * The future does not wait for a broker or a leader, so <b>a new route may not be
	 * subscribed yet</b> when it completes. It has no timeout, and a refused entry does
	 * not fail it. It waits for the restart of a session whose keys have changed, which
	 * can take {@code shutdown.drain-timeout}. Its callbacks may block.
	 * <p>
	 * Inside a transaction that is bound to the thread, the providers are asked after the
	 * commit. Before the context has started, they are asked at its start. A
	 * {@code join()} or {@code get()} that would block that commit or start throws an
	 * {@link IllegalStateException}.
	 * @return completes when this instance has applied an answer that began after this
	 * call, or at once if there is no provider. Fails with what a provider throws. Fails
	 * with an {@link IllegalStateException} after a rollback, if the context stops or has
	 * stopped, or if the caller is a provider
	 */
	CompletableFuture<Void> refresh();

	/**
	 * Returns a session. A provided session is replaced when its keys change, so do not
	 * keep the result.
	 * @param name its exact name, which is {@code default} for the keys directly under
	 * {@code gobridge.mqtt}. A session that only environment variables configure has a
	 * name in lower case, without dashes
	 * @return the session, in any state
	 * @throws IllegalArgumentException if there is no such session
	 */
	MqttSession session(String name);

	/**
	 * Returns the template that publishes through a session. Ask again for each use: the
	 * template of a provided session stops sending when the session is changed or
	 * removed.
	 * @param name the exact name of the session
	 * @return the template
	 * @throws IllegalArgumentException if there is no such session
	 */
	MqttTemplate template(String name);

}
