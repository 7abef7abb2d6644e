package io.gobridge.mqtt.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

import io.gobridge.mqtt.topic.TopicFilter;

/**
 * The routes of a simulated application, changed at random from version to version.
 * Unlike the inbox, this model knows which handler is behind each route id. No id is
 * reused for another handler, since the inbox could not detect that.
 */
final class Deployment {

	static final List<String> TOPICS = List.of("s/1/t", "s/1/h", "s/2/t", "v2/t");

	/**
	 * Enough topics for a route to assume an outage when they fail. The additional topics
	 * match the same filters as {@code s/2/t}.
	 */
	static final List<String> MANY_TOPICS = List.of("s/1/t", "s/1/h", "s/2/t", "v2/t", "s/3/t", "s/4/t", "s/5/t",
			"s/6/t", "s/7/t", "s/8/t", "s/9/t", "s/10/t");

	private static final List<String> FILTERS = List.of("#", "s/+/+", "s/+/t", "s/+/h", "s/1/+", "$share/g/s/+/t",
			"v2/#");

	final List<DeployedHandler> handlers = new ArrayList<>();

	/**
	 * The {@link DeployedHandler#lineage} of the handler behind each route id, including
	 * former ids.
	 */
	private final Map<String, Set<DeployedHandler>> lineages = new HashMap<>();

	private final BiConsumer<InboxEvent, DeployedHandler> changes;

	/** Gets each handler that is split, and the new handler that is split off. */
	private final BiConsumer<DeployedHandler, DeployedHandler> splits;

	private final boolean preset;

	int number;

	Deployment(Random random, boolean preset, BiConsumer<InboxEvent, DeployedHandler> changes,
			BiConsumer<DeployedHandler, DeployedHandler> splits) {
		this.preset = preset;
		this.changes = changes;
		this.splits = splits;
		for (int i = 2 + random.nextInt(2); i > 0; i--) {
			add(pick(FILTERS, random), random);
		}
	}

	static <T> T pick(List<T> choices, Random random) {
		return choices.get(random.nextInt(choices.size()));
	}

	Set<DeployedHandler> lineageOf(String id) {
		return this.lineages.get(id);
	}

	List<DeployedHandler> subscribers(String topic) {
		return this.handlers.stream().filter((handler) -> handler.subscribes(topic)).toList();
	}

	/** Makes the next version, with up to two changes. */
	void advance(Random random) {
		this.number++;
		for (int i = random.nextInt(3); i > 0; i--) {
			change(random);
		}
		for (DeployedHandler handler : this.handlers) {
			handler.paused = random.nextInt(3) == 0;
			if (this.handlers.stream().anyMatch((other) -> haveExchangedFilters(handler, other))) {
				handler.stableSince = this.number;
			}
			// The engine refuses to start if "formerly" names an existing route with
			// overlapping topics.
			handler.formerly = handler.formerly.stream().filter((id) -> !overlapsRoute(handler, id)).toList();
			// Once a split-off handler overlaps its original again, both may get the same
			// message, so they count as unrelated.
			handler.splitFrom.removeIf((original) -> this.handlers.stream()
				.anyMatch((other) -> other.parts.contains(original) && overlap(handler, other)));
		}
	}

	private boolean overlapsRoute(DeployedHandler handler, String id) {
		return this.handlers.stream().anyMatch((other) -> other.id.equals(id) && overlap(handler, other));
	}

	private static boolean overlap(DeployedHandler one, DeployedHandler other) {
		return TopicFilter.of(one.filter).intersects(TopicFilter.of(other.filter));
	}

	private void change(Random random) {
		if (this.handlers.isEmpty()) {
			add(pick(FILTERS, random), random);
			return;
		}
		DeployedHandler handler = pick(this.handlers, random);
		switch (random.nextInt(9)) {
			case 0 -> add(pick(FILTERS, random), random);
			case 1 -> remove(handler, InboxEvent.REMOVE);
			case 2, 3 -> changeFilter(handler, pick(FILTERS, random));
			case 4, 5 -> rename(handler, random.nextBoolean());
			case 6, 7 -> split(handler, random);
			default -> merge(handler, pick(this.handlers, random), random.nextBoolean());
		}
	}

	private DeployedHandler add(String filter, Random random) {
		DeployedHandler handler = new DeployedHandler(nextId(), filter, random.nextInt(3) == 0, random.nextInt(3) == 0);
		handler.paused = random.nextInt(3) == 0;
		if (this.preset) {
			handler.concurrency = pick(List.of(1, 1, 3), random);
			handler.batches = !handler.asynchronous && random.nextBoolean();
			handler.awaitsCompletion = handler.asynchronous && random.nextBoolean();
			handler.ordersBySite = random.nextBoolean();
		}
		this.handlers.add(handler);
		this.lineages.put(handler.id, handler.lineage);
		return handler;
	}

	private String nextId() {
		return "r" + this.lineages.size();
	}

	private void remove(DeployedHandler handler, InboxEvent event) {
		this.changes.accept(event, handler);
		this.handlers.remove(handler);
		handler.stableSince = this.number;
	}

	private void changeFilter(DeployedHandler handler, String filter) {
		Predicate<String> matchesNext = TopicFilter.of(filter)::matches;
		boolean loses = TOPICS.stream().filter(handler::subscribes).anyMatch(matchesNext.negate());
		boolean gains = !TOPICS.stream().filter(matchesNext).allMatch(handler::subscribes);
		if (loses) {
			this.changes.accept(gains ? InboxEvent.MOVE : InboxEvent.NARROW, handler);
			handler.stableSince = this.number;
		}
		else if (gains) {
			this.changes.accept(InboxEvent.WIDEN, handler);
		}
		setFilter(handler, filter);
	}

	private void setFilter(DeployedHandler handler, String filter) {
		handler.earlierFilters.add(handler.filter);
		handler.filter = filter;
	}

	/**
	 * Whether two handlers seem to have swapped topic filters: each now has an earlier
	 * filter of the other, or a filter of a handler that the other was split from.
	 */
	private static boolean haveExchangedFilters(DeployedHandler one, DeployedHandler other) {
		return one != other && one.earlierFilters.contains(other.filter) && other.lineage.stream()
			.anyMatch((ancestor) -> ancestor.earlierFilters.contains(one.filter) || ancestor.filter.equals(one.filter));
	}

	private void rename(DeployedHandler handler, boolean declared) {
		this.changes.accept(declared ? InboxEvent.RENAME_WITH_FORMERLY : InboxEvent.RENAME, handler);
		assignNewId(handler, declared);
		if (!declared) {
			handler.stableSince = this.number;
		}
	}

	private void assignNewId(DeployedHandler handler, boolean declared) {
		handler.earlierIds.add(handler.id);
		handler.id = nextId();
		handler.formerly = declared ? List.copyOf(handler.earlierIds) : List.of();
		this.lineages.put(handler.id, handler.lineage);
	}

	private void split(DeployedHandler handler, Random random) {
		if (!handler.subscribes("s/1/t") || !handler.subscribes("s/1/h")) {
			return;
		}
		boolean declared = random.nextBoolean();
		this.changes.accept(declared ? InboxEvent.SPLIT_WITH_FORMERLY : InboxEvent.SPLIT, handler);
		setFilter(handler, "s/+/t");
		handler.stableSince = this.number;
		DeployedHandler humidity = add("s/+/h", random);
		humidity.splitFrom.addAll(handler.parts);
		humidity.lineage.addAll(handler.lineage);
		humidity.stableSince = this.number;
		this.splits.accept(handler, humidity);
		if (declared) {
			List<String> ids = new ArrayList<>(handler.earlierIds);
			ids.add(handler.id);
			humidity.formerly = ids;
		}
	}

	private void merge(DeployedHandler into, DeployedHandler other, boolean keepsId) {
		if (into == other) {
			return;
		}
		remove(other, InboxEvent.MERGE);
		// The model forgets earlier splits, since no setting can tell the inbox that a
		// merged route was split off another.
		into.splitFrom.clear();
		other.mergedInto = into;
		into.parts.addAll(other.parts);
		into.lineage.addAll(other.lineage);
		into.earlierIds.addAll(other.earlierIds);
		into.earlierIds.add(other.id);
		into.stableSince = this.number;
		if (keepsId) {
			into.formerly = List.copyOf(into.earlierIds);
		}
		else {
			assignNewId(into, true);
		}
	}

	@Override
	public String toString() {
		return this.handlers.stream().map(DeployedHandler::describe).toList().toString();
	}

}
