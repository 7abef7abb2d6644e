package io.gobridge.mqtt.inbox.queue;

/**
 * The result of counting a part of a route's backlog.
 *
 * @param messages how many messages were selected
 * @param selection the selection, limited to the messages that the route had when the
 * count began
 * @param handled how many of the messages are not in the backlog, but kept for replays
 * @param complete for a replay, whether it has every message that the route has handled
 * in its range
 */
public record BacklogCount(long messages, BacklogSelection selection, long handled, boolean complete) {

}
