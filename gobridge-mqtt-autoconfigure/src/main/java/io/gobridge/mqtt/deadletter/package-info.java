/**
 * Dead letters: messages that no handler could handle, or whose subscription was removed.
 * Each is stored with the reason before its message is settled. This package also has the
 * stores of messages to retry later.
 */
@NullMarked
package io.gobridge.mqtt.deadletter;

import org.jspecify.annotations.NullMarked;
