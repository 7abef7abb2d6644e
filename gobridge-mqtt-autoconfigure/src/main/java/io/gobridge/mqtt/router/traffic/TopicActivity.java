package io.gobridge.mqtt.router.traffic;

/**
 * The count and the latest time of the messages that a route has received on one topic.
 *
 * @param lastReceivedAt in milliseconds since the epoch
 * @param ordinal unique among the topics of a route, to order topics with the same time
 * @param retained whether the last message had the RETAIN flag, and so may be much older
 */
public record TopicActivity(String topic, long lastReceivedAt, int ordinal, long count, boolean retained) {
}
