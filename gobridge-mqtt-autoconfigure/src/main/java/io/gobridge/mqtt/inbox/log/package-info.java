/**
 * The files of an inbox: segments, checkpoints, recovery and rewriting. A queue of the
 * inbox is the sequence of stored messages for one recipient, usually a route. This
 * package sees a queue only as a {@code RecordOwner}, and a message only as bytes.
 * Internal.
 */
@NullMarked
package io.gobridge.mqtt.inbox.log;

import org.jspecify.annotations.NullMarked;
