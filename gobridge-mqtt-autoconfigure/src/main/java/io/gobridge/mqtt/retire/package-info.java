/**
 * Internal: ending sessions that nobody needs any more, at their broker and in the
 * ledger. The bean type {@code Retirements} is not internal.
 */
@NullMarked
package io.gobridge.mqtt.retire;

import org.jspecify.annotations.NullMarked;
