package io.gobridge.mqtt.reconcile;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.plan.AwaitedRoutes;
import io.gobridge.mqtt.plan.Coverage;
import io.gobridge.mqtt.plan.DottedFilters;
import io.gobridge.mqtt.plan.SubscriptionPlan;
import io.gobridge.mqtt.plan.WantedSubscription;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * All filters of a session, by their text: the entire state of reconciling. Tells the
 * router what is covered whenever a changed filter affects that.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class FilterBook {

	private static final int MAX_IDENTIFIERS = 10_000;

	private final ReconcilePorts ports;

	private final FilterNotices notices;

	/** Run when the coverage has to be published. */
	private final Runnable changed;

	/** Sorted, so that packets and reports are sorted too. */
	private final Map<String, ManagedFilter> filters = new TreeMap<>();

	/** The filters that this process has subscribed, by identifier; limited in number. */
	private final Map<Integer, TopicFilter> subscribed = new LinkedHashMap<>();

	private Coverage coverage = Coverage.unknown();

	/** Whether the coverage has to be built again, which is expensive. */
	private boolean stale = true;

	/** Whether that may change what is left without a filter. */
	private boolean uncovering = true;

	/** How many filters are {@link ManagedFilter#isLeaving() leaving}. */
	private int leaving;

	/** Without a plan it is unknown what is wanted, so everything is covered. */
	private boolean planned;

	private AwaitedRoutes awaited = AwaitedRoutes.NONE;

	FilterBook(ReconcilePorts ports, FilterNotices notices, Runnable changed) {
		this.ports = ports;
		this.notices = notices;
		this.changed = changed;
	}

	@Nullable ManagedFilter get(TopicFilter filter) {
		return this.filters.get(filter.value());
	}

	/**
	 * All filters, sorted. A copy, so that they can be changed while iterating.
	 */
	List<ManagedFilter> all() {
		return new ArrayList<>(this.filters.values());
	}

	boolean contains(String filter) {
		return this.filters.containsKey(filter);
	}

	/** The wanted filters as RabbitMQ sees them. */
	Set<String> wantedWithSlashes() {
		return this.filters.values()
			.stream()
			.filter((filter) -> filter.wanted() != null)
			.map((filter) -> DottedFilters.withSlashes(filter.filter().value()))
			.collect(Collectors.toSet());
	}

	int size() {
		return this.filters.size();
	}

	AwaitedRoutes awaited() {
		return this.awaited;
	}

	void plan(SubscriptionPlan plan) {
		this.awaited = plan.awaited();
		this.planned = true;
		for (ManagedFilter filter : all()) {
			if (filter.wanted() != null && plan.get(filter.filter().value()) == null) {
				put(filter.dropped());
			}
		}
		for (WantedSubscription subscription : plan.subscriptions()) {
			ManagedFilter known = get(subscription.filter());
			if (known == null || !subscription.equals(known.wanted())) {
				put(((known != null) ? known : ManagedFilter.of(subscription.filter())).wanted(subscription));
			}
		}
	}

	void found(LedgerHistory read) {
		Map<TopicFilter, LedgerEntry> unknown = new HashMap<>(read.byFilter());
		for (ManagedFilter filter : all()) {
			put(filter.read(unknown.remove(filter.filter())));
		}
		unknown.values().forEach((entry) -> put(ManagedFilter.of(entry.filter()).read(entry)));
	}

	/**
	 * The broker has removed a filter that may not be in the book.
	 */
	void removed(TopicFilter filter) {
		if (get(filter) == null) {
			long now = this.ports.clock().nanoTime();
			put(new ManagedFilter(LedgerEntry.of(filter), null, LedgerState.ABSENT, BrokerState.REMOVED, null, null,
					new ManagedFilter.Proof(now, this.ports.windowAfter(now), 0)));
		}
	}

	void change(ManagedFilter filter, UnaryOperator<ManagedFilter> event) {
		ManagedFilter before = get(filter.filter());
		if (before != null) {
			put(event.apply(before));
		}
	}

	/**
	 * Puts a filter into the book, or removes it if it is no longer needed.
	 */
	void put(ManagedFilter after) {
		boolean letters = this.ports.displaced().areKept();
		Covering covering = Covering.of(after, letters);
		boolean needed = covering != Covering.NONE || after.ledger() != LedgerState.ABSENT;
		String name = after.filter().value();
		ManagedFilter known = needed ? this.filters.put(name, after) : this.filters.remove(name);
		ManagedFilter before = (known != null) ? known : ManagedFilter.of(after.filter());
		this.notices.changed(before, after, this.filters.values());
		if (after.asked() != null) {
			this.subscribed.put(after.asked().identifier(), after.asked().filter());
		}
		if (this.subscribed.size() > MAX_IDENTIFIERS) {
			this.subscribed.remove(this.subscribed.keySet().iterator().next());
		}
		this.leaving += (after.isLeaving() ? 1 : 0) - (before.isLeaving() ? 1 : 0);
		if (Covering.of(before, letters) != covering
				|| covering != Covering.WANTED && !before.entry().equals(after.entry())) {
			this.stale = true;
			this.uncovering |= after.broker() != BrokerState.CLEARED;
			this.changed.run();
		}
	}

	/**
	 * Whether filters of this process that are no longer wanted still cover anything.
	 */
	boolean isAnyLeaving() {
		return this.leaving > 0;
	}

	/**
	 * Finds the filter that an unwanted delivery comes from, by its identifiers.
	 */
	@Nullable TopicFilter unwanted(String topic, int[] identifiers) {
		for (int identifier : identifiers) {
			TopicFilter filter = this.subscribed.get(identifier);
			ManagedFilter known = (filter != null) ? get(filter) : null;
			if (filter != null && filter.matches(topic) && (known == null || known.wanted() == null)) {
				return filter;
			}
		}
		return null;
	}

	/**
	 * Publishes what is covered, if messages that are here may have lost their filter by
	 * that. Filters that are proven to be gone had none, and thousands of them may follow
	 * one another.
	 */
	void publishLosses() {
		if (this.uncovering) {
			publish();
		}
	}

	/**
	 * Publishes what is covered, if that has changed.
	 */
	void publish() {
		if (!this.planned || !this.stale) {
			return;
		}
		this.stale = false;
		this.uncovering = false;
		List<TopicFilter> held = new ArrayList<>();
		List<TopicFilter> late = new ArrayList<>();
		Map<TopicFilter, Integer> displaced = new LinkedHashMap<>();
		for (ManagedFilter filter : this.filters.values()) {
			switch (Covering.of(filter, this.ports.displaced().areKept())) {
				case WANTED, HELD -> held.add(filter.filter());
				case LATE -> late.add(filter.filter());
				case DISPLACED -> displaced.put(filter.filter(), filter.entry().identifier());
				case NONE -> {
				}
			}
		}
		this.coverage = Coverage.of(held, late, displaced);
		this.ports.coverage().accept(this.coverage);
	}

	Coverage coverage() {
		return this.coverage;
	}

}
