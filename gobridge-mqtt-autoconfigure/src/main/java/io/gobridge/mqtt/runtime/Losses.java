package io.gobridge.mqtt.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the losses of one session since the process started. Every loss is reported
 * here. The endpoint, the console and the meter that the alerts use all read these
 * counts. Thread-safe.
 */
public final class Losses {

	private static final Logger logger = LoggerFactory.getLogger(Losses.class);

	/**
	 * A warning waits at least this long, so that it gives the count of a whole burst of
	 * losses.
	 */
	private static final Duration BURST = Duration.ofSeconds(1);

	/**
	 * The maximum number of topics whose losses are counted separately. Losses on further
	 * topics are counted only in the total.
	 */
	private static final int COUNTED_TOPICS = 1000;

	private static final int NAMED_TOPICS = 10;

	private final String session;

	private final SessionClock clock;

	private final LogLimit.Timer timer;

	private final Mutex lock = new Mutex();

	private final Map<Loss, Tally> tallies = new EnumMap<>(Loss.class);

	private final Map<Loss, Map<String, Long>> byTopic = new EnumMap<>(Loss.class);

	private final Map<Loss, Unlogged> unlogged = new EnumMap<>(Loss.class);

	/** When the last warning of each kind was written. */
	private final Map<Loss, Long> warned = new EnumMap<>(Loss.class);

	public Losses(String session, SessionClock clock, LogLimit.Timer timer) {
		this.session = session;
		this.clock = clock;
		this.timer = timer;
	}

	/**
	 * Creates counts that are shown nowhere, for a component that does not belong to a
	 * session yet.
	 */
	public static Losses unobserved() {
		return new Losses("", SessionClock.SYSTEM, (task, delay) -> {
		});
	}

	/** Counts a loss that the caller logs. */
	public void add(Loss kind) {
		add(kind, 1);
	}

	/** Counts losses that the caller logs. */
	public void add(Loss kind, long count) {
		Instant now = this.clock.now();
		add(kind, count, now, now);
	}

	/**
	 * Counts losses that the caller logs, with the times of the first and the last lost
	 * message.
	 */
	public void add(Loss kind, long count, Instant first, Instant last) {
		this.lock.run(() -> this.tallies.merge(kind, new Tally(kind, count, first, last), Tally::plus));
	}

	/**
	 * Counts a loss, and logs the count of its kind at most once a minute.
	 * @param example describes the lost message without its payload, or {@code null}
	 */
	public void addAndLog(Loss kind, @Nullable String example) {
		addAndLog(kind, example, true);
	}

	/**
	 * Like {@link #addAndLog(Loss, String)}.
	 * @param withRemedy whether the usual remedy for this kind of loss applies
	 */
	public void addAndLog(Loss kind, @Nullable String example, boolean withRemedy) {
		add(kind);
		Duration delay = this.lock.<@Nullable Duration>get(() -> {
			Unlogged earlier = this.unlogged.get(kind);
			this.unlogged.put(kind, new Unlogged((earlier != null) ? earlier.count + 1 : 1, example,
					withRemedy || (earlier != null && earlier.withRemedy)));
			return (earlier != null) ? null : untilNextWarning(kind);
		});
		if (delay != null) {
			this.timer.schedule(() -> warn(kind), delay);
		}
	}

	/**
	 * Counts and logs a loss whose report names its topic.
	 * @param topic the topic name, already shortened for logging
	 */
	public void addForTopic(Loss kind, String topic) {
		this.lock.run(() -> {
			Map<String, Long> counts = this.byTopic.computeIfAbsent(kind, (any) -> new HashMap<>());
			if (counts.size() < COUNTED_TOPICS || counts.containsKey(topic)) {
				counts.merge(topic, 1L, Long::sum);
			}
		});
		addAndLog(kind, "a message on " + topic);
	}

	private Duration untilNextWarning(Loss kind) {
		Long last = this.warned.get(kind);
		Duration left = (last != null) ? LogLimit.WINDOW.minusNanos(this.clock.nanoTime() - last) : BURST;
		return (left.compareTo(BURST) > 0) ? left : BURST;
	}

	private void warn(Loss kind) {
		Unlogged losses = this.lock.<@Nullable Unlogged>get(() -> {
			this.warned.put(kind, this.clock.nanoTime());
			return this.unlogged.remove(kind);
		});
		if (losses != null) {
			logger.warn("Session '{}': {}{}.{}", this.session, kind.problem(losses.count),
					(losses.last != null) ? "; the last: " + losses.last : "",
					losses.withRemedy ? " " + kind.remedy() : "");
		}
	}

	/**
	 * Describes a tally: the kind of loss, its count and, if they are known, the topics
	 * with the most losses.
	 */
	public String problem(Tally tally) {
		Map<String, Long> counts = this.lock.get(() -> Map.copyOf(this.byTopic.getOrDefault(tally.kind, Map.of())));
		List<String> largest = counts.keySet()
			.stream()
			.sorted(Comparator.<String, Long>comparing(counts::get).reversed().thenComparing(Comparator.naturalOrder()))
			.limit(NAMED_TOPICS)
			.toList();
		StringJoiner topics = new StringJoiner(", ", " (", ")").setEmptyValue("");
		largest.forEach((topic) -> topics.add(counts.get(topic) + " on " + topic));
		long others = tally.count - largest.stream().mapToLong(counts::get).sum();
		if (counts.size() > NAMED_TOPICS && others > 0) {
			topics.add(others + " on other topics");
		}
		return tally.kind.problem(tally.count) + topics;
	}

	public long count(Loss kind) {
		return this.lock.get(() -> {
			Tally tally = this.tallies.get(kind);
			return (tally != null) ? tally.count : 0;
		});
	}

	/** The tally of each kind of loss that has occurred. */
	public List<Tally> all() {
		return this.lock.get(() -> List.copyOf(this.tallies.values()));
	}

	/**
	 * The losses of one kind.
	 *
	 * @param kind what was lost
	 * @param count how many
	 * @param first when the first was noticed
	 * @param last when the last was noticed
	 */
	public record Tally(Loss kind, long count, Instant first, Instant last) {

		private Tally plus(Tally later) {
			return new Tally(this.kind, this.count + later.count, this.first, later.last);
		}

	}

	private record Unlogged(long count, @Nullable String last, boolean withRemedy) {
	}

}
