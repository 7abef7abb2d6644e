/**
 * A chaos test that injects overlapping faults into replicas. A {@code Round} runs a
 * {@code Schedule} on real servers and processes, and the {@code Checker} judges its
 * {@code History}.
 */
package io.gobridge.mqtt.chaos.replicated;
