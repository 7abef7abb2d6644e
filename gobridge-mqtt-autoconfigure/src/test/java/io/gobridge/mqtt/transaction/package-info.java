/**
 * Tests of how the application's transactions and database errors are handled.
 */
@NullMarked
package io.gobridge.mqtt.transaction;

import org.jspecify.annotations.NullMarked;
