/**
 * Internal: the files of an inbox (segments, checkpoints, recovery and rewriting).
 */
@NullMarked
package io.gobridge.mqtt.inbox.log;

import org.jspecify.annotations.NullMarked;
