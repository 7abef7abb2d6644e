package io.gobridge.mqtt.plan;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

import io.gobridge.mqtt.topic.RetainHandling;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions that a session wants: one per filter, merged from the demands of all
 * its routes. Immutable.
 */
public final class SubscriptionPlan {

	/** The largest variable byte integer. */
	private static final int MAX_IDENTIFIER = 268_435_455;

	private static final SubscriptionPlan EMPTY = new SubscriptionPlan(Map.of(), AwaitedRoutes.NONE);

	private final Map<String, WantedSubscription> byFilter;

	private final AwaitedRoutes awaited;

	private SubscriptionPlan(Map<String, WantedSubscription> byFilter, AwaitedRoutes awaited) {
		this.byFilter = byFilter;
		this.awaited = awaited;
	}

	/**
	 * Returns the same plan, which may lack the filters of some provided routes.
	 * @param routes those routes
	 * @return the plan
	 */
	public SubscriptionPlan awaiting(AwaitedRoutes routes) {
		return new SubscriptionPlan(this.byFilter, routes);
	}

	/**
	 * The provided routes whose filters the plan may lack.
	 * @return the routes
	 */
	public AwaitedRoutes awaited() {
		return this.awaited;
	}

	/**
	 * Returns the plan of an application that only publishes.
	 * @return a plan without subscriptions
	 */
	public static SubscriptionPlan empty() {
		return EMPTY;
	}

	/**
	 * Merges demands: the highest QoS wins, and an option that one owner leaves open
	 * follows the owner that specifies it.
	 * @param demands the demands, in the order of registration
	 * @return the plan
	 * @throws ConflictingDemandsException if the options of two owners conflict
	 */
	public static SubscriptionPlan of(Collection<Demand> demands) {
		Map<String, List<Demand>> grouped = new TreeMap<>();
		for (Demand demand : demands) {
			grouped.computeIfAbsent(demand.filter().value(), (filter) -> new ArrayList<>(1)).add(demand);
		}
		// Sorted, so that the rare collision of two identifiers is resolved the same way
		// in whatever order the routes were found.
		Set<Integer> identifiers = new HashSet<>();
		Map<String, WantedSubscription> byFilter = new LinkedHashMap<>();
		grouped.forEach((filter, group) -> byFilter.put(filter, merge(group, identifier(filter, identifiers))));
		return new SubscriptionPlan(byFilter, AwaitedRoutes.NONE);
	}

	/**
	 * Derives the subscription identifier of a filter from its text, so that it means the
	 * same filter after a restart: messages that the broker queued while we were away
	 * carry the identifiers of the previous process (MQTT 5, section 3.8.2.1.2).
	 */
	private static int identifier(String filter, Set<Integer> assigned) {
		CRC32C crc = new CRC32C();
		crc.update(filter.getBytes(StandardCharsets.UTF_8));
		int identifier = (int) (crc.getValue() % MAX_IDENTIFIER) + 1;
		while (!assigned.add(identifier)) {
			identifier = (identifier < MAX_IDENTIFIER) ? identifier + 1 : 1;
		}
		return identifier;
	}

	private static WantedSubscription merge(List<Demand> demands, int identifier) {
		Demand first = demands.get(0);
		int qos = first.qos();
		RetainHandling retained = first.retained();
		Demand retainedBy = first;
		DemandOrigin origin = first.origin();
		Set<String> owners = new LinkedHashSet<>();
		for (Demand demand : demands) {
			qos = Math.max(qos, demand.qos());
			origin = (demand.origin().compareTo(origin) < 0) ? demand.origin() : origin;
			check(first.noLocal() == demand.noLocal(), first, demand, "noLocal");
			check(first.retainAsPublished() == demand.retainAsPublished(), first, demand, "retainAsPublished");
			if (demand.retained() != RetainHandling.DEFAULT && demand.retained() != retained) {
				check(retained == RetainHandling.DEFAULT, retainedBy, demand, "retainHandling");
				retained = demand.retained();
				retainedBy = demand;
			}
			owners.add(demand.owner());
		}
		TopicFilter filter = first.filter();
		return new WantedSubscription(filter, qos, first.noLocal() && !filter.isShared(), first.retainAsPublished(),
				retained, identifier, origin, List.copyOf(owners));
	}

	private static void check(boolean agree, Demand one, Demand other, String option) {
		if (!agree) {
			throw new ConflictingDemandsException(one.owner(), other.owner(), one.filter().value(), option);
		}
	}

	/**
	 * The wanted subscriptions, sorted by filter.
	 * @return the subscriptions
	 */
	public Collection<WantedSubscription> subscriptions() {
		return this.byFilter.values();
	}

	/**
	 * Looks a subscription up by its exact filter.
	 * @param filter the filter, with {@code $share} prefix if shared
	 * @return the subscription, or {@code null} if the filter is not wanted
	 */
	public @Nullable WantedSubscription get(String filter) {
		return this.byFilter.get(filter);
	}

	/**
	 * Whether the session wants no subscriptions.
	 * @return whether there is no subscription in the plan
	 */
	public boolean isEmpty() {
		return this.byFilter.isEmpty();
	}

}
