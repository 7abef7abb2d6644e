/**
 * Stores arriving messages in the inbox, and feeds each route from there. Internal.
 */
@NullMarked
package io.gobridge.mqtt.router.inbox;

import org.jspecify.annotations.NullMarked;
