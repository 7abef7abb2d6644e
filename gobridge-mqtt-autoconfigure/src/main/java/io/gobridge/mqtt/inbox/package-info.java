/**
 * Internal: holds acknowledged messages on local disk until their routes have finished
 * with them, and schedules the work on its log and queues.
 */
@NullMarked
package io.gobridge.mqtt.inbox;

import org.jspecify.annotations.NullMarked;
