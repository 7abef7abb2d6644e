/**
 * Tests of the subscription plan, which combines the topic filters of all routes.
 */
@NullMarked
package io.gobridge.mqtt.plan;

import org.jspecify.annotations.NullMarked;
