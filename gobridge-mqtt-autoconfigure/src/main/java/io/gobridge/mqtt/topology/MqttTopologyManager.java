package io.gobridge.mqtt.topology;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionConnectException;
import org.jspecify.annotations.Nullable;

/**
 * The bean that asks the {@link MqttTopologyProvider providers} on demand, and finds
 * sessions by name. Safe for any thread. Applications do not implement it.
 * <p>
 * A reactive transaction does not delay {@link #refresh()}, so call it after the commit.
 * When a session's keys change, but its broker and client identifier stay the same, its
 * leader waits for a successor to take the session over. If the successor cannot connect,
 * that wait takes 10 to 20 seconds, and also delays the future of a refresh.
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
	 * @return completes when this instance has applied an answer that it asked for after
	 * this call, or at once if there is no provider. Fails with what a provider throws.
	 * Fails with an {@link IllegalStateException} after a rollback, if the context stops
	 * or has stopped, or if the caller is a provider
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

	/**
	 * Tests whether a provided session with these keys could connect, without blocking.
	 * The test adds a random suffix to the client identifier. It subscribes, stores and
	 * acknowledges nothing, and sends no will or birth message. <b>The application must
	 * check which addresses its users may enter.</b>
	 * <p>
	 * The keys are checked as for a provided session, but not against other sessions.
	 * Credentials providers, authenticators and customizers apply if they opt in to the
	 * session name {@code connection-test}; a customizer of Paho's options can override
	 * the test's Clean Start, session expiry and will. The connect timeouts are shortened
	 * so that all addresses together take at most a minute. Up to 16 tests run at once,
	 * and calls with equal keys share a test that has not ended.
	 * <p>
	 * If the broker derives the client identifier from the login, the test takes over
	 * that login's session. The client that was using the session is disconnected, and
	 * has to reconnect. The session keeps its subscriptions and its messages of QoS 1 and
	 * 2, and has the broker's longest expiry until that client reconnects. If the test
	 * has created a new session at the broker, it ends that session, unless the
	 * connection breaks first.
	 * @param keys fills the given map with the keys, as for {@link MqttTopology#session};
	 * called at once
	 * @return completes when one address has accepted the connection; its callbacks may
	 * block. Fails with what {@code keys} throws, or with a message that the user may
	 * see: an {@link IllegalArgumentException} for invalid keys, a
	 * {@link SessionConnectException} if the connection fails, a
	 * {@link RejectedExecutionException} if 256 tests are pending, or an
	 * {@link IllegalStateException} if the context is closed
	 */
	default CompletableFuture<Void> testConnection(Consumer<Map<String, @Nullable Object>> keys) {
		return CompletableFuture.failedFuture(new UnsupportedOperationException("This manager tests no connections"));
	}

	/**
	 * Deletes what a removed provided session has stored, without blocking: its inbox,
	 * dead letters, stored retries, outbox, pauses, ledger and lease. <b>That cannot be
	 * undone.</b> The embedded store is then compacted, which needs room for a copy of
	 * its other records. The broker's session and the de-duplication keys stay until they
	 * expire.
	 * <p>
	 * It begins with a {@link #refresh()}, and so follows that method's rules for
	 * transactions. It then waits until no instance runs the session. The limit of that
	 * wait is the sum of {@code topology.refresh-interval} (at most a minute),
	 * {@code shutdown.drain-timeout} and 24 seconds. Calling it again completes an
	 * erasure that has failed or was killed.
	 * @param name the exact name of the session
	 * @return completes when nothing is left, also if there was nothing; its callbacks
	 * may block. Fails like {@link #refresh()}, with what a store throws, with an
	 * {@link IllegalArgumentException} for a configured session, and with an
	 * {@link IllegalStateException} if a provider declares the session or the wait times
	 * out. The exception messages are meant for operators, and are also logged
	 */
	default CompletableFuture<Void> erase(String name) {
		return CompletableFuture.failedFuture(new UnsupportedOperationException("This manager erases no sessions"));
	}

}
