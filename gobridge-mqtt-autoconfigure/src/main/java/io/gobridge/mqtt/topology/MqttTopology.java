package io.gobridge.mqtt.topology;

import java.util.Map;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Collects the routes and sessions that an {@link MqttTopologyProvider} declares in one
 * call. Any thread may use it until that call returns. Applications do not implement it.
 * <p>
 * When a provider changes a route, the change waits for running handler calls, and up to
 * {@code router.unmatched-grace} for manual acknowledgements. The retries of a waiting
 * message begin again, and a changed {@code autoStartup} pauses or resumes the route.
 * Properties under {@code routes.<id>} apply to provided routes too. The route registry
 * cannot replace or unregister a provided route.
 * <p>
 * If the change removes a filter, the route still gets that filter's queued messages,
 * unless the route moves to another session or another route wants that filter. Without
 * subscription identifiers, it gets them only for {@code router.unmatched-grace} after
 * the UNSUBACK. Later messages become dead letters, or are dropped at QoS 0.
 * <p>
 * If a refused route has not run since its session restarted, it has no previous version,
 * so its filters are unknown. Until its entry is corrected or deleted, the session
 * therefore keeps all filters that were subscribed at run time before the restart.
 * <p>
 * If an entry's callback throws, the log shows the exception's message unmasked.
 * <p>
 * A session that does not know its earlier subscriptions needs a baseline (a list of
 * those filters that you supply). That happens, for example, if its very first connection
 * ends before the ledger has recorded the session, or if a database failover loses that
 * record.
 */
public interface MqttTopology {

	/**
	 * Declares a route. Property placeholders and expressions in its id and topics are
	 * not resolved.
	 * <p>
	 * If the callback throws, the route is invalid, or the id is missing or used twice,
	 * only this entry is refused. The route's previous version keeps running, and the
	 * session reports a problem that names the route.
	 * @param id identifies the route and its backlog, in every answer and on every
	 * instance
	 * @param route sets the topics, the handler and other settings; called at once
	 * @throws IllegalStateException if the provider has already returned
	 */
	void route(String id, Consumer<MqttRouteDefinitionBuilder> route);

	/**
	 * Declares a session, which provided routes can name. It inherits the keys directly
	 * under {@code gobridge.mqtt} as a named session does. If its keys differ from those
	 * of the last answer, the session restarts. <b>The application must check which
	 * addresses its users may enter.</b>
	 * <p>
	 * If the callback throws, or the name or a key is invalid, only this entry and its
	 * routes are refused. Their previous versions keep running.
	 * @param name identifies the session's stored data, so never reuse it for another
	 * user. Up to 64 ASCII letters, digits, dots, underscores and dashes
	 * @param keys fills the given map with the keys that describe the connection, such as
	 * {@code url} and {@code session.keep-alive}; called at once. A {@code null} value is
	 * unset, a collection is a list, and any other value counts as its text. Placeholders
	 * and expressions are not resolved
	 * @throws IllegalStateException if the provider has already returned
	 */
	void session(String name, Consumer<Map<String, @Nullable Object>> keys);

}
