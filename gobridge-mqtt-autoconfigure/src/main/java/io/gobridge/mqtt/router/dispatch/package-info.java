/**
 * Takes a delivery through one route: its queue, its batch and its handler. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.dispatch;

import org.jspecify.annotations.NullMarked;
