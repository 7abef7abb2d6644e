package io.gobridge.mqtt.actuate;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.event.MqttReconciledEvent;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import org.springframework.context.ApplicationListener;

/**
 * The meters of all sessions. They read counters that exist anyway; a topic is never a
 * tag. The meters of a route come and go with it, and all are removed when the
 * application closes, even from registries that outlive it.
 */
public final class MqttMeters implements MeterBinder, ApplicationListener<MqttReconciledEvent>, AutoCloseable {

	private final List<MqttSessionParts> sessions;

	private final SessionClock clock;

	private final List<MetersByRoute> registries = new CopyOnWriteArrayList<>();

	/** Registries warn about a meter that is registered twice. */
	private final Set<RouteKey> routes = ConcurrentHashMap.newKeySet();

	private final Map<String, RecentActivity> activities = new ConcurrentHashMap<>();

	/**
	 * Creates the meters.
	 * @param sessions all sessions
	 * @param clock the time
	 */
	public MqttMeters(Collection<MqttSessionParts> sessions, SessionClock clock) {
		this.sessions = List.copyOf(sessions);
		this.clock = clock;
		this.sessions.stream().map(MqttSessionParts::registry).distinct().forEach((any) -> any.watch(this::changed));
	}

	@Override
	public void bindTo(MeterRegistry registry) {
		MetersByRoute meters = new MetersByRoute(registry,
				this.sessions.stream().map(MqttSessionParts::name).collect(Collectors.toUnmodifiableSet()));
		for (MqttSessionParts parts : this.sessions) {
			MeterBinding binding = new MeterBinding(registry, parts);
			new SessionMeters(binding, this.clock).bind();
			new InboxMeters(binding, activity(parts), this.clock).bindSession();
		}
		this.registries.add(meters);
		for (MqttSessionParts parts : this.sessions) {
			parts.routes().forEach((route) -> add(new RouteKey(meters, parts, route.id())));
		}
	}

	/**
	 * Has no effect.
	 * @deprecated a route gets its meters as soon as it is registered
	 */
	@Deprecated
	@Override
	public void onApplicationEvent(MqttReconciledEvent event) {
	}

	private void changed(String session, String route) {
		for (MqttSessionParts parts : this.sessions) {
			if (parts.name().equals(session)) {
				this.registries.forEach((meters) -> change(new RouteKey(meters, parts, route)));
			}
		}
	}

	private void change(RouteKey route) {
		if (!route.isRegistered() && !route.id().equals(RouterStatistics.NO_ROUTE)) {
			// Also its timers, which are not ours: an application that keeps registering
			// routes would pile them up.
			route.meters().remove(route.parts().name(), route.id());
			route.parts().router().statistics().forget(route.id());
			this.routes.remove(route);
		}
		// It may have been registered again while its meters were being removed.
		if (route.isRegistered()) {
			add(route);
		}
	}

	private void add(RouteKey route) {
		if (this.routes.add(route)) {
			RecentActivity activity = activity(route.parts());
			MeterBinding binding = new MeterBinding(route.meters().registry(), route.parts());
			new RouteMeters(binding).bind(route.id(), activity, this.clock);
			if (route.parts().router().isInboxEnabled()) {
				new InboxMeters(binding, activity, this.clock).bindRoute(route.id());
			}
		}
	}

	private RecentActivity activity(MqttSessionParts parts) {
		return this.activities.computeIfAbsent(parts.name(), (name) -> new RecentActivity(parts.router(), this.clock));
	}

	@Override
	public void close() {
		this.registries.forEach(MetersByRoute::close);
		this.registries.clear();
	}

	private record RouteKey(MetersByRoute meters, MqttSessionParts parts, String id) {

		boolean isRegistered() {
			RouteRegistration found = this.parts.registry().find(this.id);
			return found != null && found.session().equals(this.parts.name());
		}

	}

}
