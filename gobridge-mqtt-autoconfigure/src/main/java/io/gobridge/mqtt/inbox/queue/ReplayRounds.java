package io.gobridge.mqtt.inbox.queue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable;
import io.gobridge.mqtt.store.FieldReader;
import io.gobridge.mqtt.store.FieldWriter;
import io.gobridge.mqtt.topic.TopicFilter;

/**
 * Gives a replay's de-duplication keys to messages that it does not deliver itself. A
 * message in the backlog, a stored retry or a dead letter may have committed its key
 * before a crash or a failed commit. Under that key it would be dropped as a duplicate,
 * although its row was deleted for the replay.
 * <p>
 * Such a message is still a duplicate if another message has stored its plain key, which
 * takes a query to find out. So messages that the route cannot have begun before the
 * replay just keep their plain keys. Thread-safe.
 */
final class ReplayRounds {

	/** The key in {@link #begun} that applies to all routes. */
	static final String ALL_ROUTES = "";

	/** Replays outlast the retention, since dead letters and their keys do. */
	private static final int MAX_ROUNDS = 64;

	/** For each route, the latest arrival of a message that it may have begun. */
	private final Map<String, Long> begun = new ConcurrentHashMap<>();

	/** Oldest first. */
	private final List<Round> rounds = new CopyOnWriteArrayList<>();

	void begins(String route, long receivedAt) {
		this.begun.merge(route, receivedAt, Math::max);
	}

	/** The latest arrival of a message that a route with these ids may have begun. */
	long begunUntil(Set<String> ids) {
		return Stream.concat(Stream.of(ALL_ROUTES), ids.stream())
			.mapToLong((id) -> this.begun.getOrDefault(id, Long.MIN_VALUE))
			.reduce(Long.MIN_VALUE, Math::max);
	}

	/** Adds a replay of a route that has these ids. */
	void add(long replay, BacklogSelection selection, Set<String> ids) {
		this.rounds.add(new Round(replay, selection.endingAt(Long.MAX_VALUE, Long.MAX_VALUE), begunUntil(ids)));
		if (this.rounds.size() > MAX_ROUNDS) {
			this.rounds.removeFirst();
		}
	}

	void remove(long replay) {
		this.rounds.removeIf((round) -> round.replay == replay);
	}

	/**
	 * Forgets the filters of erased topics, which may name a device. Their replays stay,
	 * since an erasure can spare a message that needs their keys.
	 */
	void erase(TopicFilter erased) {
		this.rounds.replaceAll((round) -> {
			BacklogSelection range = round.selection;
			return (range.topicFilter() == null || !erased.covers(range.topicFilter())) ? round
					: new Round(round.replay, BacklogSelection.of(range.route(), null, range.olderThan())
						.since(Objects.requireNonNull(range.from())), round.begunUntil);
		});
	}

	/** The number of the latest replay that covers a message of a route, if any. */
	long replayOf(Set<String> ids, MqttDelivery message) {
		long latest = Replayable.replayOf(message);
		for (Round round : this.rounds) {
			long receivedAt = message.receivedAt().toEpochMilli();
			if (receivedAt <= round.begunUntil && ids.contains(round.selection.route())
					&& round.selection.includes(0, message.topic(), receivedAt)) {
				latest = Math.max(latest, round.replay);
			}
		}
		return latest;
	}

	/** The request of a replay, unless it is forgotten. */
	Optional<BacklogSelection> selectionOf(long replay) {
		return this.rounds.stream().filter((round) -> round.replay == replay).map(Round::selection).findAny();
	}

	/**
	 * Writes all but the times up to {@code oldest}, which no complete replay reaches.
	 */
	void write(FieldWriter checkpoint, long oldest) {
		this.begun.values().removeIf((time) -> time <= oldest);
		Map<String, Long> times = Map.copyOf(this.begun);
		checkpoint.writeInt(times.size());
		times.forEach((route, time) -> checkpoint.writeText(route).writeLong(time));
		checkpoint.writeInt(this.rounds.size());
		for (Round round : this.rounds) {
			BacklogSelection selection = round.selection;
			checkpoint.writeLong(round.replay)
				.writeText(selection.route())
				.writeText((selection.topicFilter() != null) ? selection.topicFilter().value() : null)
				.writeText(Objects.toString(selection.olderThan(), null))
				.writeText(String.valueOf(selection.from()))
				.writeLong(round.begunUntil);
		}
	}

	void read(FieldReader checkpoint) {
		for (int count = checkpoint.readInt(); count > 0; count--) {
			begins(checkpoint.readText(), checkpoint.readLong());
		}
		for (int count = checkpoint.readInt(); count > 0; count--) {
			long replay = checkpoint.readLong();
			String route = checkpoint.readText();
			String filter = checkpoint.readOptionalText();
			String until = checkpoint.readOptionalText();
			BacklogSelection selection = BacklogSelection
				.of(route, (filter != null) ? TopicFilter.of(filter) : null,
						(until != null) ? Instant.parse(until) : null)
				.since(Instant.parse(checkpoint.readText()));
			this.rounds.add(new Round(replay, selection, checkpoint.readLong()));
		}
	}

	private record Round(long replay, BacklogSelection selection, long begunUntil) {
	}

}
