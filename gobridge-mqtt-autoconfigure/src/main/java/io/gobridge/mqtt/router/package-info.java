/**
 * The types for observing handler calls and for choosing the order of acknowledgements.
 * The sub-packages take a delivery from its PUBLISH packet to its acknowledgement.
 */
@NullMarked
package io.gobridge.mqtt.router;

import org.jspecify.annotations.NullMarked;
