package io.gobridge.mqtt.actuate;

import java.util.HashSet;
import java.util.Set;

import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;

/**
 * The meters of one session in one meter registry, until the session is removed.
 * Thread-safe. Route changes after {@link #close()} are ignored, so they cannot affect
 * the meters of a later session with the same name.
 */
final class BoundSession {

	private final MetersByRoute meters;

	private final MqttSessionParts parts;

	private final SessionClock clock;

	private final MeterBinding binding;

	private final RecentActivity activity;

	/** Guards changes to the meters. Never held during a call to the route registry. */
	private final Mutex lock = new Mutex();

	/**
	 * The routes that already have meters. Micrometer warns if a meter is registered
	 * twice.
	 */
	private final Set<String> routes = new HashSet<>();

	private boolean closed;

	BoundSession(MetersByRoute meters, MqttSessionParts parts, SessionClock clock) {
		this.meters = meters;
		this.parts = parts;
		this.clock = clock;
		this.binding = new MeterBinding(meters.registry(), parts);
		this.activity = new RecentActivity(parts.router(), clock);
	}

	void bind() {
		unlessClosed(() -> {
			new SessionMeters(this.binding, this.clock).bind();
			new InboxMeters(this.binding, this.activity, this.clock).bindSession();
		});
		this.parts.routes().forEach((route) -> routeChanged(route.id()));
	}

	void routeChanged(String route) {
		if (!isRegistered(route) && !route.equals(RouterStatistics.NO_ROUTE)) {
			unlessClosed(() -> remove(route));
		}
		// The route may have been registered again while its meters were being removed.
		if (isRegistered(route)) {
			unlessClosed(() -> add(route));
		}
	}

	private boolean isRegistered(String route) {
		RouteRegistration found = this.parts.registry().find(route);
		return found != null && found.session().equals(this.parts.name());
	}

	private void add(String route) {
		if (this.routes.add(route)) {
			new RouteMeters(this.binding).bind(route, this.activity, this.clock);
			if (this.parts.router().isInboxEnabled()) {
				new InboxMeters(this.binding, this.activity, this.clock).bindRoute(route);
			}
		}
	}

	/**
	 * Removes all meters of a route, including its timers. Otherwise the meters of
	 * removed routes would pile up.
	 */
	private void remove(String route) {
		this.meters.remove(this.parts.name(), route);
		this.parts.router().statistics().forget(route);
		this.routes.remove(route);
	}

	void close() {
		unlessClosed(() -> {
			this.closed = true;
			this.meters.remove(this.parts.name());
		});
	}

	private void unlessClosed(Runnable change) {
		this.lock.run(() -> {
			if (!this.closed) {
				change.run();
			}
		});
	}

}
