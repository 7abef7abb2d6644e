# Adapts copies of the earlier writers to the internal types of c43941ba.
s/session\.SessionClock/runtime.SessionClock/
/^import .*\.BacklogFixtureWriter;/d
s/^package io.gobridge.mqtt.router.inbound;/package io.gobridge.mqtt.router.inbox; import io.gobridge.mqtt.router.failure.HeldDeadLetters;/
/public boolean mayGive/,/}/ {
	s/boolean mayGive(.*)/java.util.Set<QueueKey> takers(java.util.Collection<QueueKey> keys)/
	s/return false/return java.util.Set.of()/
}
