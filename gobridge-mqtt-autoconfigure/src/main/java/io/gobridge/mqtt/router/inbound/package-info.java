/**
 * Receives the packets of a connection, finds their routes, and keeps the messages that
 * have no route yet. This package also assembles the router. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.inbound;

import org.jspecify.annotations.NullMarked;
