package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/** The code behind a route, which stays the same when its id or filter changes. */
final class DeployedHandler {

	static final String ALL_SENSORS = "s/+/+";

	final boolean redelivers;

	final boolean asynchronous;

	/** Itself and the handlers that were merged into it. */
	final Set<DeployedHandler> parts = new HashSet<>();

	/** Its parts, and the handlers whose backlogs it may get after a split. */
	final Set<DeployedHandler> lineage = new HashSet<>();

	/** The handlers that did its work before a split, and have not taken it up again. */
	final Set<DeployedHandler> splitFrom = new HashSet<>();

	final List<String> earlierIds = new ArrayList<>();

	final Set<String> earlierFilters = new HashSet<>();

	String id;

	String filter;

	List<String> formerly = List.of();

	boolean paused;

	int concurrency = 1;

	boolean batches;

	boolean awaitsCompletion;

	/** Applies while its filter is {@link #ALL_SENSORS}. */
	boolean ordersBySite;

	@Nullable DeployedHandler mergedInto;

	/** No change since this deployment could strand its backlog. */
	int stableSince;

	DeployedHandler(String id, String filter, boolean redelivers, boolean asynchronous) {
		this.id = id;
		this.filter = filter;
		this.redelivers = redelivers;
		this.asynchronous = asynchronous;
		this.parts.add(this);
		this.lineage.add(this);
	}

	boolean subscribes(String topic) {
		return TopicFilter.of(this.filter).matches(topic);
	}

	/** Whether a message ends before the next one of its key begins. */
	boolean keepsOrder() {
		return !this.asynchronous || this.awaitsCompletion;
	}

	boolean hasOrderKey() {
		return this.ordersBySite && this.filter.equals(ALL_SENSORS);
	}

	String keyOf(String topic) {
		return hasOrderKey() ? topic.split("/")[1] : topic;
	}

	/** The handler that does its work now. */
	DeployedHandler successor() {
		return (this.mergedInto != null) ? this.mergedInto.successor() : this;
	}

	String describe() {
		return this.id + " on " + this.filter + (this.formerly.isEmpty() ? "" : " formerly " + this.formerly)
				+ (this.paused ? " paused" : "") + (this.redelivers ? " redelivers" : "")
				+ (this.asynchronous ? " asynchronous" : "") + (this.awaitsCompletion ? " awaited" : "")
				+ (this.batches ? " batches" : "") + (hasOrderKey() ? " by site" : "") + " x" + this.concurrency;
	}

	@Override
	public String toString() {
		return this.id + (this.earlierIds.isEmpty() ? "" : this.earlierIds);
	}

}
