/**
 * Tests of the documentation: generated pages are up to date, and the manual's examples
 * work.
 */
@NullMarked
package io.gobridge.mqtt.documentation;

import org.jspecify.annotations.NullMarked;
