/**
 * The queues of an inbox. A queue is the sequence of stored messages for one recipient,
 * usually a route. This package appends to queues, reads them, tracks their progress, and
 * reassigns their records when the routes change. Internal.
 */
@NullMarked
package io.gobridge.mqtt.inbox.queue;

import org.jspecify.annotations.NullMarked;
