/**
 * What is recorded of the traffic of routes.
 */
@NullMarked
package io.gobridge.mqtt.router.traffic;

import org.jspecify.annotations.NullMarked;
