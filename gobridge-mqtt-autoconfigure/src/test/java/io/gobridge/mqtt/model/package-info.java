/**
 * Model-based tests, which run random interleavings of a session, its broker and its
 * handlers, and check each message's outcome against a model.
 */
@NullMarked
package io.gobridge.mqtt.model;

import org.jspecify.annotations.NullMarked;
