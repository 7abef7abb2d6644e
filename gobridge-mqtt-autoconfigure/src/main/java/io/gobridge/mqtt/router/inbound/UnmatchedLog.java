package io.gobridge.mqtt.router.inbound;

import java.util.Collection;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.topic.TopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lines about deliveries that no running route takes, one for each topic.
 */
final class UnmatchedLog {

	private static final Logger logger = LoggerFactory.getLogger(UnmatchedLog.class);

	private final RouterContext context;

	private final LogLimit.OncePerSubject retained = new LogLimit.OncePerSubject();

	private final LogLimit.OncePerSubject dropped = new LogLimit.OncePerSubject();

	private final LogLimit.OncePerSubject orphaned = new LogLimit.OncePerSubject();

	private final LogLimit.OncePerSubject overflowed = new LogLimit.OncePerSubject();

	UnmatchedLog(RouterContext context) {
		this.context = context;
	}

	/** A wanted QoS 0 message found no room. */
	void noRoom(String topic) {
		if (this.dropped.isFirst(TopicNames.printable(topic))) {
			logger.warn("Session '{}': a QoS 0 message on {} is dropped, as there is no more room to wait for a route",
					this.context.settings().session(), TopicNames.printable(topic));
		}
	}

	/** The broker has exceeded our Receive Maximum with something that nothing wants. */
	void overflow(String topic) {
		if (this.overflowed.isFirst(TopicNames.printable(topic))) {
			logger.warn(
					"Session '{}': the broker exceeds the Receive Maximum of {}. A message on {} that no route wants yet "
							+ "is acknowledged and dropped. {}",
					this.context.settings().session(), this.context.settings().receiveMaximum(),
					TopicNames.printable(topic), Runbook.RECEIVE_MAXIMUM_EXCEEDED);
		}
	}

	/**
	 * Wanted messages wait. One line for a route, not for each of the thousands of topics
	 * that it may have.
	 */
	void waits(Collection<String> filters, String topic) {
		if (this.retained.isFirst(TopicNames.printable(filters.toString()))) {
			logger
				.warn("Session '{}': messages of {} wait for a route, the first of them on {}. At QoS 1 and QoS 2 they stay "
						+ "unacknowledged, and take room in the Receive Maximum of {}. Register or resume the route. {}",
						this.context.settings().session(), filters, TopicNames.printable(topic),
						this.context.settings().receiveMaximum(), Runbook.STUCK_HANDLER);
		}
	}

	/** Nothing wants the messages. */
	void waitsInInbox(Collection<String> filters, String topic) {
		if (this.retained.isFirst(TopicNames.printable(filters.toString()))) {
			logger.warn(
					"Session '{}': messages of {} wait in the inbox for a route, the first of them on {}. "
							+ "Register the route. {}",
					this.context.settings().session(), filters, TopicNames.printable(topic), Runbook.INBOX_STRANDED);
		}
	}

	void unwanted(String topic) {
		if (this.orphaned.isFirst(TopicNames.printable(topic))) {
			logger.warn(
					"Session '{}': messages on {} are acknowledged and dropped, as no route and no declared subscription "
							+ "wants them. Add one, or remove the subscription behind them. {}",
					this.context.settings().session(), TopicNames.printable(topic), Runbook.ORPHAN_NOT_EFFECTIVE);
		}
	}

	/** The filters that brought the messages are no longer wanted. */
	void unregistered(Collection<String> filters, String topic) {
		if (this.dropped.isFirst(TopicNames.printable(topic))) {
			logger.warn(
					"Session '{}': messages on {} that waited for a route of {} are dropped, as nothing wants them now. "
							+ "At QoS 1 and QoS 2 they become dead letters instead, unless {}dead-letter.store is none",
					this.context.settings().session(), TopicNames.printable(topic), filters,
					this.context.keys().common());
		}
	}

	/** The connection was faster than the dead letters of removed filters. */
	void notKeptInTime(int messages) {
		logger.warn(
				"Session '{}': the connection ended before {} messages of removed filters had become dead letters. The "
						+ "broker delivers them again, unless it has dropped them with the subscription",
				this.context.settings().session(), messages);
	}

}
