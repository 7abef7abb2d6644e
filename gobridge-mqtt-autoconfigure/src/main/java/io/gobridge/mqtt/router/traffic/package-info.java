/**
 * The recent messages and topics of each route, kept in memory for operators. Nothing in
 * the engine depends on it. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.traffic;

import org.jspecify.annotations.NullMarked;
