package io.gobridge.mqtt.router.dispatch;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Reorders messages by their group, a label such as the tenant that the application's
 * interceptors give each message. All messages of a batch must have the same group.
 * Without the reordering, interleaved groups would make the batches small.
 */
final class BatchGrouper {

	private BatchGrouper() {
	}

	/**
	 * Reorders messages into runs, which are consecutive messages of one group. Each
	 * message joins the first run of its group in which it does not overtake an earlier
	 * message with the same order key.
	 */
	static List<RoutedDelivery> arrange(List<RoutedDelivery> deliveries) {
		List<List<RoutedDelivery>> runs = new ArrayList<>();
		Map<Object, NavigableSet<Integer>> runsByGroup = new HashMap<>();
		Map<String, Integer> lastRunByKey = new HashMap<>();
		for (RoutedDelivery delivery : deliveries) {
			String key = delivery.route().orderKey(delivery.delivery().topic());
			NavigableSet<Integer> candidates = runsByGroup.computeIfAbsent(delivery.interception().group(),
					(group) -> new TreeSet<>());
			Integer run = candidates.ceiling(lastRunByKey.getOrDefault(key, 0));
			if (run == null) {
				run = runs.size();
				runs.add(new ArrayList<>());
				candidates.add(run);
			}
			runs.get(run).add(delivery);
			lastRunByKey.put(key, run);
		}
		return runs.stream().flatMap(List::stream).toList();
	}

}
