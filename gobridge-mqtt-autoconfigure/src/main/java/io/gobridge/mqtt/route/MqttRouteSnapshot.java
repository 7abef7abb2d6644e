package io.gobridge.mqtt.route;

import java.util.List;

/**
 * The state of a route at one moment. The counts are those of this process, and may be
 * from slightly different moments.
 *
 * @param id the id of the route
 * @param session the name of the session
 * @param topics the topic templates as declared, placeholders resolved
 * @param filters the effective topic filters, {@code $share} prefix included
 * @param state the state
 * @param handled deliveries that were handled
 * @param failed deliveries whose handler failed for good
 * @param deadLettered failed deliveries that were written to the dead-letter store
 * @param dropped failed deliveries that were acknowledged and dropped
 * @param redelivered failed deliveries that were left to the broker, which delivers them
 * again
 * @param storedForLater failed deliveries that were stored to be handled again later
 */
public record MqttRouteSnapshot(String id, String session, List<String> topics, List<String> filters, RouteState state,
		long handled, long failed, long deadLettered, long dropped, long redelivered, long storedForLater) {

}
