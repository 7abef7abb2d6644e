/** Applications that are closed, replaced and scaled in. */
@NullMarked
package io.gobridge.mqtt.application.deployments;

import org.jspecify.annotations.NullMarked;
