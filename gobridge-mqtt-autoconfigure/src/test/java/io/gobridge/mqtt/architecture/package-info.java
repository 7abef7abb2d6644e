/**
 * Tests that enforce the project's rules for architecture and code.
 */
@NullMarked
package io.gobridge.mqtt.architecture;

import org.jspecify.annotations.NullMarked;
