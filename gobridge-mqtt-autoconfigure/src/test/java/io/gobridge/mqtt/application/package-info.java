/**
 * Tests of whole applications, in a package for each feature, and the fixtures that they
 * share.
 */
package io.gobridge.mqtt.application;
