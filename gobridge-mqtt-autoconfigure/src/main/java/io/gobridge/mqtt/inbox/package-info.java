/**
 * The inbox, which keeps acknowledged messages on a disk or in a database until their
 * routes have settled them. This package schedules the work of its sub-packages
 * {@code log} and {@code queue}. Internal.
 */
@NullMarked
package io.gobridge.mqtt.inbox;

import org.jspecify.annotations.NullMarked;
