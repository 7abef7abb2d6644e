/**
 * Defines the transactions in which the engine calls a handler, and tracks whether
 * several messages may share one. Internal.
 */
@NullMarked
package io.gobridge.mqtt.route.transaction;

import org.jspecify.annotations.NullMarked;
