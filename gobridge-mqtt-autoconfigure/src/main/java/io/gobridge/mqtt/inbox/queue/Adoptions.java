package io.gobridge.mqtt.inbox.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Remembers which messages of other routes a replay may have given to its route, since no
 * frame says that this route has handled them. Times are milliseconds of the epoch. Only
 * for the thread of the inbox.
 */
final class Adoptions {

	private final List<Adoption> all = new ArrayList<>();

	/** Adds the arrival times of a replay's adopted messages, including both ends. */
	void add(QueueKey route, long start, long end) {
		route.filters().forEach((filter) -> add(new Adoption(route.route(), TopicFilter.of(filter), start, end)));
	}

	/** Joins it with that of the same route and filter, so that the list stays short. */
	private void add(Adoption added) {
		Adoption known = this.all.stream()
			.filter((any) -> any.route.equals(added.route) && any.filter.equals(added.filter))
			.findAny()
			.orElse(added);
		this.all.remove(known);
		this.all.add(new Adoption(added.route, added.filter, Math.min(known.start, added.start),
				Math.max(known.end, added.end)));
	}

	/**
	 * The routes that may have adopted a message.
	 * @param matching whether a filter may match its topic
	 */
	Stream<String> routesOf(long receivedAt, Predicate<TopicFilter> matching) {
		return this.all.stream()
			.filter((any) -> any.start <= receivedAt && receivedAt <= any.end && matching.test(any.filter))
			.map(Adoption::route);
	}

	/** Writes all but those up to {@code oldest}, which no complete replay reaches. */
	void write(FieldWriter checkpoint, long oldest) {
		this.all.removeIf((any) -> any.end <= oldest);
		this.all.forEach((any) -> checkpoint.writeText(any.route)
			.writeText(any.filter.value())
			.writeLong(any.start)
			.writeLong(any.end));
	}

	/** Reads to the end of a checkpoint. */
	void read(FieldReader checkpoint) {
		while (checkpoint.hasRemaining()) {
			add(new Adoption(checkpoint.readText(), TopicFilter.of(checkpoint.readText()), checkpoint.readLong(),
					checkpoint.readLong()));
		}
	}

	private record Adoption(String route, TopicFilter filter, long start, long end) {
	}

}
