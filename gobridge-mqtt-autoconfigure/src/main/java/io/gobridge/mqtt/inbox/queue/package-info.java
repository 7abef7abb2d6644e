/**
 * Internal: the queues of an inbox (their progress, appending, reading and sorting).
 */
@NullMarked
package io.gobridge.mqtt.inbox.queue;

import org.jspecify.annotations.NullMarked;
