package io.gobridge.mqtt.router.dispatch;

import java.util.List;

import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.payload.ContentEncoding;
import io.gobridge.mqtt.route.payload.RouteContent;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.lane.Worker;
import io.gobridge.mqtt.runtime.MemoryBudget;

/**
 * Limits the payload bytes of one route's batches or shared transactions, whose converted
 * values are in the heap together. Each lane gets an equal part of the route's share. No
 * lane waits for memory: it handles fewer messages at a time, and at least one.
 */
final class BatchMemory {

	/** The heap that a byte of payload may become, as when JSON is read as maps. */
	private static final int GROWTH = 24;

	/** The same for text and bytes, which are only copied. */
	private static final int RAW_GROWTH = 4;

	private final int growth;

	private final MemoryBudget budget;

	private final MemoryBudget.Share share;

	private final Route route;

	BatchMemory(MemoryBudget budget, Route route) {
		this.budget = budget;
		this.share = budget.newShare();
		this.route = route;
		Class<?> type = (route.definition().handler() instanceof BatchRouteHandler batch) ? batch.payloadType() : null;
		this.growth = (type == String.class || type == byte[].class) ? RAW_GROWTH : GROWTH;
	}

	/** The sum of {@link RoutedDelivery#contentSize()} at which a batch ends now. */
	long limit() {
		long limit = Math.max(1, this.share.limit() / this.growth / this.route.lanes());
		RouteContent content = this.route.registration().content();
		return (content.encoding() == ContentEncoding.IDENTITY) ? limit : Math.min(limit, content.maxInflatedTotal());
	}

	/**
	 * Takes room for as many of these messages as fit together, until the calling worker
	 * has run the steps that it schedules from now on.
	 * @return the limit that applies to the messages
	 */
	long reserve(List<RoutedDelivery> deliveries) {
		long limit = limit();
		long wanted = 0;
		for (int i = 0; i < deliveries.size() && wanted < limit; i++) {
			wanted += deliveries.get(i).contentSize();
		}
		synchronized (this.budget) {
			// Other routes may have taken room while the payloads were inflated.
			limit = Math.min(limit, limit());
			long held = this.growth * Math.min(wanted, limit);
			this.share.add(held);
			Worker.then(() -> this.share.add(-held));
		}
		return limit;
	}

}
