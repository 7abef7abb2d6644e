/**
 * The lease that elects the leader among the replicas of a session, and the table in
 * which the leader records which broker it uses. Internal.
 */
@NullMarked
package io.gobridge.mqtt.replica.lease;

import org.jspecify.annotations.NullMarked;
