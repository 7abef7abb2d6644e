package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The model of a route's handler in an {@link InboxRun}. It keeps its identity while
 * deployments rename, split or merge the route, or change its topic filter.
 */
final class DeployedHandler {

	static final String ALL_SENSORS = "s/+/+";

	final boolean redelivers;

	final boolean asynchronous;

	/** This handler and the handlers that were merged into it. */
	final Set<DeployedHandler> parts = new HashSet<>();

	/**
	 * The handlers whose backlogs this handler may get: its {@link #parts}, and the
	 * handlers that it was split from.
	 */
	final Set<DeployedHandler> lineage = new HashSet<>();

	/**
	 * The handlers that this handler was split from, unless their topic filters overlap
	 * its own again.
	 */
	final Set<DeployedHandler> splitFrom = new HashSet<>();

	final List<String> earlierIds = new ArrayList<>();

	final Set<String> earlierFilters = new HashSet<>();

	String id;

	String filter;

	List<String> formerly = List.of();

	boolean paused;

	/** Whether a failed message becomes a stored retry. */
	boolean retriesLater;

	int concurrency = 1;

	boolean batches;

	boolean awaitsCompletion;

	/**
	 * Whether messages are ordered by site instead of by topic. Applies only while the
	 * filter is {@link #ALL_SENSORS}.
	 */
	boolean ordersBySite;

	@Nullable DeployedHandler mergedInto;

	/**
	 * The number of the last deployment with a change that could have left this handler's
	 * backlog without a route.
	 */
	int stableSince;

	DeployedHandler(String id, String filter, boolean redelivers, boolean asynchronous) {
		this.id = id;
		this.filter = filter;
		this.redelivers = redelivers;
		this.asynchronous = asynchronous;
		this.parts.add(this);
		this.lineage.add(this);
	}

	/** The id of the route, and the former ids that it declares. */
	Set<String> ids() {
		Set<String> ids = new HashSet<>(this.formerly);
		ids.add(this.id);
		return ids;
	}

	boolean subscribes(String topic) {
		return TopicFilter.of(this.filter).matches(topic);
	}

	/**
	 * Whether the handler finishes a message before it begins the next message with the
	 * same order key.
	 */
	boolean keepsOrder() {
		return !this.asynchronous || this.awaitsCompletion;
	}

	boolean hasOrderKey() {
		return this.ordersBySite && this.filter.equals(ALL_SENSORS);
	}

	String keyOf(String topic) {
		return hasOrderKey() ? topic.split("/")[1] : topic;
	}

	/**
	 * Returns the handler that this one was finally merged into, or this handler if it
	 * was not merged.
	 */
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
