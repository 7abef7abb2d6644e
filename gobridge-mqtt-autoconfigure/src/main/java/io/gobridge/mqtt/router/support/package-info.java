/**
 * The settings, ports, statistics and snapshots that the router's packages and their
 * callers share. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.support;

import org.jspecify.annotations.NullMarked;
