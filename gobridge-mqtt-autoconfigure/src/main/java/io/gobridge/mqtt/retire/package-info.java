/**
 * Internal, apart from the bean type {@code Retirements}. Ending sessions that nobody
 * needs any more, at their broker and in the ledger.
 */
@NullMarked
package io.gobridge.mqtt.retire;

import org.jspecify.annotations.NullMarked;
