/**
 * Internal: the queues on which a route's handlers run in order.
 */
@NullMarked
package io.gobridge.mqtt.router.lane;

import org.jspecify.annotations.NullMarked;
