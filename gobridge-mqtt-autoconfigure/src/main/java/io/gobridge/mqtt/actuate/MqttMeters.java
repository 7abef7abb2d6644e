package io.gobridge.mqtt.actuate;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionSet;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

/**
 * The meters of all sessions. They read counters that exist anyway; a topic is never a
 * tag. The meters of a session or route come and go with it, and all are removed when the
 * application closes, even from registries that outlive it.
 */
public final class MqttMeters implements MeterBinder, AutoCloseable {

	private final SessionSet<MqttSessionParts> sessions;

	private final SessionClock clock;

	private final LateTimerFilter lateTimers;

	private final List<BoundRegistry> registries = new CopyOnWriteArrayList<>();

	private final ManyRoutesWarning manyRoutes = new ManyRoutesWarning();

	/**
	 * Creates the meters.
	 * @param sessions all sessions
	 * @param lateTimers is told which sessions have left
	 * @param clock the time
	 */
	public MqttMeters(SessionSet<MqttSessionParts> sessions, LateTimerFilter lateTimers, SessionClock clock) {
		this.sessions = sessions;
		this.lateTimers = lateTimers;
		sessions.watch((entered) -> lateTimers.entered(entered.name()), (left) -> lateTimers.left(left.name()));
		this.clock = clock;
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		this.manyRoutes.watch(registry);
		BoundRegistry bound = new BoundRegistry(new MetersByRoute(registry));
		this.registries.add(bound);
		this.sessions.watch(bound::entered, bound::left);
	}

	@Override
	public void close() {
		this.manyRoutes.close();
		this.registries.forEach(BoundRegistry::close);
		this.registries.clear();
	}

	/** Passes the changes of sessions and routes on to their meters in one registry. */
	private final class BoundRegistry {

		private final Map<String, BoundSession> sessions = new ConcurrentHashMap<>();

		private final Set<DefaultMqttRouteRegistry> watched = new HashSet<>();

		private final MetersByRoute meters;

		private volatile boolean closed;

		BoundRegistry(MetersByRoute meters) {
			this.meters = meters;
		}

		void entered(MqttSessionParts parts) {
			if (this.watched.add(parts.registry())) {
				parts.registry().watch(this::routeChanged);
			}
			if (!this.closed) {
				BoundSession session = new BoundSession(this.meters, parts, MqttMeters.this.clock);
				this.sessions.put(parts.name(), session);
				session.bind();
			}
		}

		private void routeChanged(String name, String route) {
			BoundSession session = this.sessions.get(name);
			if (session != null) {
				session.routeChanged(route);
			}
		}

		void left(MqttSessionParts parts) {
			BoundSession session = this.sessions.remove(parts.name());
			if (session != null) {
				session.close();
			}
			// Boot's composite registry has no filters, so it takes late timers.
			this.meters.removeSessions(MqttMeters.this.lateTimers::hasLeft);
		}

		void close() {
			this.closed = true;
			this.sessions.values().forEach(BoundSession::close);
			this.meters.close();
		}

	}

}
