package io.gobridge.mqtt.inbox.queue;

/**
 * How many messages a selection had.
 *
 * @param messages their number
 * @param selection ends with what the route had when the count began
 */
public record BacklogCount(long messages, BacklogSelection selection) {

}
