package io.gobridge.mqtt.router.inbound;

import java.util.Map;
import java.util.TreeMap;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.router.inbox.InboxSnapshot;
import io.gobridge.mqtt.router.inbox.RouteBacklog;
import io.gobridge.mqtt.router.support.RouterContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs how many unhandled messages a stopping session leaves in its durable inbox and at
 * the broker. Every deployment under load leaves some, so the line is a warning only if
 * the next process may be unable to handle them.
 */
final class StopBacklogLog {

	private static final Logger logger = LoggerFactory.getLogger(Router.class);

	private static final int ROUTES = 20;

	private StopBacklogLog() {
	}

	static void write(RouterContext context, InboxSnapshot inbox, long messages) {
		Map<String, Long> largest = new TreeMap<>();
		inbox.routes()
			.entrySet()
			.stream()
			.sorted((one, other) -> Long.compare(other.getValue().messages(), one.getValue().messages()))
			.limit(ROUTES)
			.forEach((route) -> largest.put(route.getKey(), route.getValue().messages()));
		int others = inbox.routes().size() - largest.size();
		String trouble = trouble(context, inbox);
		logger.atLevel(trouble.isEmpty() ? Level.INFO : Level.WARN)
			.log("Session '{}' stops with a backlog of {} messages in its inbox (by route: {}{}). {}{}",
					context.settings().session(), messages, largest, (others > 0) ? " and " + others + " more" : "",
					trouble,
					context.settings().inbox().shared() ? "The replica that leads next handles that backlog"
							: "The next process on this store directory handles them. If none follows, start this "
									+ "instance again and drain it before you delete the directory");
	}

	/**
	 * Logs how many messages the last connection has not acknowledged.
	 * @param late whether all these messages arrived during a handover to another
	 * process, after this process had stopped accepting messages
	 */
	static void unacknowledged(RouterContext context, int messages, boolean late) {
		boolean ordinary = late && context.settings().durable() && !context.ports().degradations().wasDegradedAtStop();
		logger.atLevel(ordinary ? Level.INFO : Level.WARN)
			.log("Session '{}' stops with {} unacknowledged messages. {}", context.settings().session(), messages,
					context.settings().durable()
							? "Without a connection, the broker keeps only as many as its queue holds (1,000 by default "
									+ "on Mosquitto and HiveMQ CE), later ones included. Unless another instance has "
									+ "taken over, start one soon. " + Runbook.BROKER_QUEUEING
							: "They are lost, since the broker does not keep an ephemeral session. To keep them, set "
									+ context.keys().own() + "session.mode=persistent");
	}

	private static String trouble(RouterContext context, InboxSnapshot inbox) {
		if (inbox.routes().values().stream().anyMatch(RouteBacklog::missing)) {
			return "Some are for a route that does not exist. ";
		}
		if (inbox.unrouted() > 0) {
			return "Some wait for a route or for the dead-letter store. ";
		}
		return context.ports().degradations().wasDegradedAtStop() ? "The session was degraded. " : "";
	}

}
