/**
 * Internal. The log on local disk that holds acknowledged messages until their routes
 * have finished with them.
 */
@NullMarked
package io.gobridge.mqtt.inbox;

import org.jspecify.annotations.NullMarked;
