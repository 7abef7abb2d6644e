package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.gobridge.mqtt.inbox.queue.QueueBacklog;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.ProblemKind;
import org.jspecify.annotations.Nullable;

/**
 * Reports the stranded backlogs of an inbox, and estimates when each route will have
 * caught up with its backlog.
 */
final class BacklogCheck {

	/**
	 * The time between two samples of a backlog's size. A route's speed is averaged over
	 * up to two such intervals.
	 */
	private static final long SAMPLING = Duration.ofMillis(2500).toNanos();

	private final RouterContext context;

	private final Map<String, Trend> trends = new ConcurrentHashMap<>();

	/**
	 * How many of the covered messages that have no route yet were already counted in the
	 * {@code COVERED_RETAINED} statistic. Guarded by this object's monitor.
	 */
	private long retained;

	BacklogCheck(RouterContext context) {
		this.context = context;
	}

	/**
	 * Updates the reports and estimates from the present backlogs.
	 * @param awaitsRoute whether a queue key's route may still appear, so that its
	 * backlog is not reported as stranded yet
	 */
	synchronized void update(List<QueueBacklog> backlogs, boolean graceOver, Predicate<QueueKey> awaitsRoute) {
		long now = this.context.clock().nanoTime();
		Map<String, RouteBacklog> routes = byRoute(backlogs);
		this.trends.keySet().retainAll(routes.keySet());
		routes.forEach((id, route) -> {
			Sample sample = new Sample(now, route.messages());
			this.trends.merge(id, new Trend(sample, sample),
					(known, first) -> (now - known.newer.at >= SAMPLING) ? new Trend(known.newer, sample) : known);
		});
		Map<String, List<QueueBacklog>> unread = backlogs.stream()
			.filter((backlog) -> backlog.key().kind() == QueueKey.Kind.ROUTE && !backlog.read()
					&& !awaitsRoute.test(backlog.key()))
			.collect(Collectors.groupingBy((backlog) -> backlog.key().route(), TreeMap::new, Collectors.toList()));
		unread.forEach(this::reportMissing);
		Set<String> stranded = new HashSet<>(unread.keySet());
		if (this.context.ports().deadLetters() == null
				&& count(backlogs, QueueKey.Kind.GIVEN_UP, QueueKey.Kind.DEAD_LETTER) > 0) {
			stranded.add("");
			this.context.ports()
				.degradations()
				.begin(ProblemKind.BACKLOG_WITHOUT_ROUTE, "", "the inbox holds messages that no route can get", "Set "
						+ this.context.keys().common() + "dead-letter.store, so that they can become dead letters.");
		}
		this.context.ports().degradations().endAllExcept(ProblemKind.BACKLOG_WITHOUT_ROUTE, stranded);
		long covered = count(backlogs, QueueKey.Kind.COVERED);
		if (graceOver && covered > this.retained) {
			this.context.statistics().add(RouterStatistics.Event.COVERED_RETAINED, covered - this.retained);
		}
		this.retained = graceOver ? covered : Math.min(covered, this.retained);
	}

	private void reportMissing(String id, List<QueueBacklog> unread) {
		long messages = unread.stream().mapToLong(QueueBacklog::messages).sum();
		List<String> filters = unread.stream()
			.flatMap((backlog) -> backlog.key().filters().stream())
			.distinct()
			.toList();
		this.context.ports()
			.degradations()
			.begin(ProblemKind.BACKLOG_WITHOUT_ROUTE, id,
					"the inbox holds " + messages + " messages for route '" + id
							+ "', which does not exist or has changed. They came through " + LogText.some(filters),
					"Restore the route, or move them to another route, discard them or turn them into dead letters, "
							+ "in the console or with the mqtt endpoint. Or set gobridge.mqtt.routes.<id>.formerly="
							+ id + " for a route that subscribes to their topics, "
							+ "and add that route's own earlier ids: it then gets those that it cannot have handled.");
	}

	static long count(List<QueueBacklog> backlogs, QueueKey.Kind... kinds) {
		return backlogs.stream()
			.filter((backlog) -> List.of(kinds).contains(backlog.key().kind()))
			.mapToLong(QueueBacklog::messages)
			.sum();
	}

	/** The routes that have a backlog, by id. */
	Map<String, RouteBacklog> byRoute(List<QueueBacklog> backlogs) {
		Map<String, List<QueueBacklog>> queues = backlogs.stream()
			.filter((backlog) -> backlog.key().kind() == QueueKey.Kind.ROUTE)
			.collect(Collectors.groupingBy((backlog) -> backlog.key().route()));
		Map<String, RouteBacklog> routes = new TreeMap<>();
		queues.forEach((id, own) -> {
			long messages = own.stream().mapToLong(QueueBacklog::messages).sum();
			boolean missing = !own.stream().allMatch(QueueBacklog::read);
			routes.put(id, new RouteBacklog(messages, Collections.min(own.stream().map(QueueBacklog::oldest).toList()),
					missing ? null : catchUp(id, messages), missing));
		});
		return routes;
	}

	private @Nullable Duration catchUp(String route, long messages) {
		Trend trend = this.trends.get(route);
		if (trend == null || trend.older.messages <= messages) {
			return null;
		}
		double elapsed = this.context.clock().nanoTime() - trend.older.at;
		return Duration.ofNanos((long) (elapsed * messages / (trend.older.messages - messages)));
	}

	private record Sample(long at, long messages) {
	}

	private record Trend(Sample older, Sample newer) {
	}

}
