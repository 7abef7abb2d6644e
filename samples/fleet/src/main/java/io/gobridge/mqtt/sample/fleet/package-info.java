/**
 * Three replicas of one application: one of them leads a replicated session, and all
 * share a subscription.
 */
@NullMarked
package io.gobridge.mqtt.sample.fleet;

import org.jspecify.annotations.NullMarked;
