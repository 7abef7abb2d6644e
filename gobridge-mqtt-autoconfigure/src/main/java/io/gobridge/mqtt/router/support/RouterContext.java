package io.gobridge.mqtt.router.support;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.KeyPrefix;

/**
 * The settings and collaborators that all parts of one session's router share.
 *
 * @param settings how to route and settle
 * @param ports the other parts of the session that the router calls
 * @param statistics its counters
 * @param loop the thread of the session
 * @param clock the time
 */
public record RouterContext(RouterSettings settings, RouterPorts ports, RouterStatistics statistics, SessionLoop loop,
		SessionClock clock) {

	public KeyPrefix keys() {
		return this.ports.degradations().keys();
	}

}
