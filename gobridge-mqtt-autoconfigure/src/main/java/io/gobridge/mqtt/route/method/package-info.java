/**
 * Internal: reflection on handler methods (targets, parameters and validation).
 */
@NullMarked
package io.gobridge.mqtt.route.method;

import org.jspecify.annotations.NullMarked;
