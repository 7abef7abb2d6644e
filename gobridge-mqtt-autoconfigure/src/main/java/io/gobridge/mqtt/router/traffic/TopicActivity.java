package io.gobridge.mqtt.router.traffic;

/**
 * What a route has received on one topic.
 *
 * @param lastReceivedAt in milliseconds since the epoch
 * @param ordinal unique among the topics of a route, which orders those of one time
 * @param retained whether the last message had the RETAIN flag, and so may be much older
 */
public record TopicActivity(String topic, long lastReceivedAt, int ordinal, long count, boolean retained) {
}
