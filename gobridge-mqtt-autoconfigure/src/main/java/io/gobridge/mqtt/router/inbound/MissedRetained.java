package io.gobridge.mqtt.router.inbound;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.topic.RetainHandling;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the new routes that miss the retained messages of a filter, because the filter was
 * already subscribed for other routes. The dispatcher's lock guards it.
 */
final class MissedRetained {

	private static final Logger logger = LoggerFactory.getLogger(MissedRetained.class);

	private final RouterSettings settings;

	private final Function<String, Set<String>> earlierRoutes;

	private final Map<String, RouteRegistration> routes = new HashMap<>();

	/**
	 * The ids of the routes that each filter had when it was last subscribed, or when its
	 * routes last changed.
	 */
	private final Map<String, Set<String>> served = new HashMap<>();

	/** The subscriptions that the broker has granted on this connection, by filter. */
	private final Map<String, WantedSubscription> granted = new HashMap<>();

	private boolean mqtt5;

	/**
	 * Creates the record of one session.
	 * @param earlierRoutes the routes that a filter had before this start, if known
	 */
	MissedRetained(RouterSettings settings, Function<String, Set<String>> earlierRoutes) {
		this.settings = settings;
		this.earlierRoutes = earlierRoutes;
	}

	void connected(ProtocolVersion protocol) {
		this.mqtt5 = protocol == ProtocolVersion.MQTT_5;
		this.granted.clear();
	}

	/**
	 * Looks for new routes that use an existing subscription without changing it. Such a
	 * route causes no SUBSCRIBE, and so gets no retained messages.
	 */
	void planned(Collection<RouteRegistration> routes, SubscriptionPlan plan, boolean connected) {
		this.routes.clear();
		routes.forEach((route) -> this.routes.put(route.id(), route));
		this.served.keySet().removeIf((filter) -> plan.get(filter) == null);
		this.granted.keySet().removeIf((filter) -> !connected || plan.get(filter) == null);
		for (WantedSubscription wanted : plan.subscriptions()) {
			WantedSubscription before = this.granted.get(wanted.filter().value());
			if (before != null && before.asksTheSame(wanted) && !before.owners().equals(wanted.owners())) {
				serve(wanted, true);
			}
		}
	}

	/**
	 * Notes that the broker has granted a subscription.
	 * @param existed whether the broker may have had the subscription before
	 */
	void subscribed(WantedSubscription wanted, boolean existed) {
		serve(wanted, existed && !comeWithEachSubscribe(wanted));
	}

	private boolean comeWithEachSubscribe(WantedSubscription wanted) {
		return !this.mqtt5 || wanted.retained() == RetainHandling.SEND
				|| (wanted.retained() == RetainHandling.DEFAULT && !this.settings.durable());
	}

	private void serve(WantedSubscription wanted, boolean withoutRetained) {
		String filter = wanted.filter().value();
		List<String> ids = wanted.owners().stream().filter(this.routes::containsKey).toList();
		this.granted.put(filter, wanted);
		Set<String> served = Objects.requireNonNullElse(this.served.put(filter, Set.copyOf(ids)), Set.of());
		Set<String> earlier = this.earlierRoutes.apply(filter);
		// Nothing is logged if the filter had no known earlier route. Retained messages
		// that arrived without a route may have been kept for this one.
		if (!withoutRetained || (served.isEmpty() && earlier.isEmpty()) || wanted.filter().isShared()
				|| wanted.retained() == RetainHandling.DO_NOT_SEND) {
			return;
		}
		for (String id : ids) {
			if (!served.contains(id) && !earlier.contains(id)
					&& Collections.disjoint(earlier, Objects.requireNonNull(this.routes.get(id)).formerly())) {
				logger.info(
						"Session '{}': route '{}' is new, but its filter '{}' is subscribed already, so it gets none of "
								+ "the retained messages. {}",
						this.settings.session(), LogText.escaped(id), LogText.escaped(filter),
						comeWithEachSubscribe(wanted)
								? "They come with the next connection, or at once if it is registered before the start"
								: "If it needs them, start once with its retainHandling = SEND. The other routes of "
										+ "that filter then get them again too");
			}
		}
	}

}
