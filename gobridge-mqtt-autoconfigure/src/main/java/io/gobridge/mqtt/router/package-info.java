/**
 * The observation of handlers, and the order of acknowledgements. The sub-packages take a
 * delivery from its packet to its settlement.
 */
@NullMarked
package io.gobridge.mqtt.router;

import org.jspecify.annotations.NullMarked;
