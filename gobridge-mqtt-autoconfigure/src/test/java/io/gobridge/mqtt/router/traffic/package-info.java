/**
 * Tests of the record of each route's recent messages and topics.
 */
@NullMarked
package io.gobridge.mqtt.router.traffic;

import org.jspecify.annotations.NullMarked;
