/**
 * Tests of the session, and the manually advanced loop and clock that tests of other
 * packages use too.
 */
@NullMarked
package io.gobridge.mqtt.session;

import org.jspecify.annotations.NullMarked;
