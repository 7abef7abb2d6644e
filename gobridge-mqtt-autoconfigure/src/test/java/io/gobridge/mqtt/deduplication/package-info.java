/**
 * Tests of de-duplication.
 */
@NullMarked
package io.gobridge.mqtt.deduplication;

import org.jspecify.annotations.NullMarked;
