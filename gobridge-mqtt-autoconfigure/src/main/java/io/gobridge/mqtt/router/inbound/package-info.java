/**
 * Takes the packets of a connection, finds their routes, and holds the messages that have
 * no route. Assembles the router. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.inbound;

import org.jspecify.annotations.NullMarked;
