package io.gobridge.mqtt.router.traffic;

import java.util.List;

import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.topic.TopicNames;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one line at {@code TRACE} for each message that arrives, without its payload.
 */
public final class ArrivalLog {

	private static final Logger logger = LoggerFactory.getLogger(ArrivalLog.class);

	private ArrivalLog() {
	}

	public static boolean isEnabled() {
		return logger.isTraceEnabled();
	}

	/**
	 * Logs a message.
	 * @param routes the ids of the routes that want it
	 */
	public static void arrived(MqttDelivery message, List<String> routes) {
		log(message, message.payload().length, routes.isEmpty() ? "matches no route" : "is for the routes " + routes);
	}

	/** Logs a message that is too large or malformed. */
	public static void refused(MqttDelivery readable, int payloadSize, String problem) {
		log(readable, payloadSize, "reaches no route: " + problem);
	}

	private static void log(MqttDelivery message, int payloadSize, String fate) {
		logger.trace("Session '{}': a message on {} (QoS {}, {} bytes{}) {}", message.session(),
				TopicNames.printable(message.topic()), message.qos(), payloadSize,
				message.retained() ? ", retained" : "", fate);
	}

}
