package io.gobridge.mqtt.comparison;

/**
 * A row or a publish that a call has left for a message.
 *
 * @param name names the step that made it
 */
record Effect(int call, int message, String name) {

}
