package io.gobridge.mqtt.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.function.ToDoubleFunction;

import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.RouteBacklog;
import io.gobridge.mqtt.runtime.SessionClock;
import io.micrometer.core.instrument.Tags;

/**
 * The meters of a session's inbox, its durable store of received messages, and of each
 * route's backlog in it.
 */
record InboxMeters(MeterBinding meters, RecentActivity activity, SessionClock clock) {

	/**
	 * Registers the session-wide inbox meters. Every session gets them, since a disabled
	 * inbox may still hold a backlog.
	 */
	void bindSession() {
		this.meters.gauge("inbox.size", "bytes",
				"Size of the inbox on disk, with the messages that are kept for replays",
				(any) -> inbox(InboxSnapshot::bytes, 0));
		this.meters.gauge("inbox.capacity", "bytes",
				"Size at which the inbox takes no more messages; not a number without an inbox",
				(any) -> inbox(InboxSnapshot::maxBytes, Double.NaN));
		this.meters.gauge("inbox.unrouted", "messages",
				"Messages in the inbox that wait for a route, or to become dead letters",
				(any) -> inbox(InboxSnapshot::unrouted, 0));
		this.meters.gauge("inbox.stranded", "messages", "Messages in the inbox for routes that no longer exist",
				(any) -> inbox(InboxMeters::stranded, 0));
		this.meters.gauge("inbox.replay.reach", "seconds",
				"How long ago the oldest message that is kept for replays was received; not a number without a retention",
				(any) -> inbox(this::reach, Double.NaN));
		this.meters.counter("inbox.discarded", "messages", "Messages that an operator has discarded from backlogs",
				(parts) -> parts.router().discarded());
	}

	void bindRoute(String route) {
		Tags tags = Tags.of("route", route);
		this.meters.gauge("inbox.backlog", "messages", "Messages in the inbox that a route has not settled", tags,
				(any) -> backlog(route, RouteBacklog::messages));
		this.meters.gauge("inbox.oldest.age", "seconds",
				"How long ago the oldest message of a route's backlog was received", tags,
				(any) -> backlog(route, (backlog) -> SessionDescriber.seconds(backlog.oldest(), this.clock)));
		this.meters.gauge("inbox.catch.up", "seconds",
				"Estimated time until a route has no backlog; not a number while its backlog does not shrink", tags,
				(any) -> backlog(route, InboxMeters::catchUp));
		this.meters.counter("inbox.expired", "messages",
				"Messages that a route skipped because their Message Expiry Interval ran out in the inbox", tags,
				(any) -> {
					RouteRegistration registration = any.registry().find(route);
					return (registration != null) ? registration.expired() : 0;
				});
	}

	private double inbox(ToDoubleFunction<InboxSnapshot> value, double withoutInbox) {
		InboxSnapshot inbox = this.activity.inbox();
		return (inbox != null) ? value.applyAsDouble(inbox) : withoutInbox;
	}

	private double backlog(String route, ToDoubleFunction<RouteBacklog> value) {
		InboxSnapshot inbox = this.activity.inbox();
		RouteBacklog backlog = (inbox != null) ? inbox.routes().get(route) : null;
		return (backlog != null) ? value.applyAsDouble(backlog) : 0;
	}

	private double reach(InboxSnapshot inbox) {
		if (inbox.retention() == null) {
			return Double.NaN;
		}
		Instant oldest = inbox.oldestKept();
		return (oldest != null) ? SessionDescriber.seconds(oldest, this.clock) : 0;
	}

	private static double stranded(InboxSnapshot inbox) {
		return inbox.routes().values().stream().filter(RouteBacklog::missing).mapToLong(RouteBacklog::messages).sum();
	}

	private static double catchUp(RouteBacklog backlog) {
		Duration catchUp = backlog.catchUp();
		return (catchUp != null) ? catchUp.toMillis() / 1000.0 : Double.NaN;
	}

}
