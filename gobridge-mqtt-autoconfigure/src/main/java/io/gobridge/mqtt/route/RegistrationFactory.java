package io.gobridge.mqtt.route;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

import io.gobridge.mqtt.topic.TopicFilter;
import io.gobridge.mqtt.topic.TopicTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns route definitions into {@link RouteRegistration}s. That may create beans and
 * reach the database, so it happens outside the lock of the route registry.
 */
record RegistrationFactory(List<String> sessions, Set<String> providedSessions, String defaultSession,
		Supplier<HandlerMethodSettings> settings, RouteConfiguration configuration) {

	/**
	 * Limits the dropped topics that an edited route remembers, so that it can handle
	 * messages still queued for them. The route remembers all topics of the version that
	 * it replaces, and up to this many topics of even older versions. Without a limit,
	 * old topics would pile up over months of edits. The limit does not apply to a route
	 * with a backlog.
	 */
	private static final int MAX_OLDER_TOPICS = 8;

	private static final Logger logger = LoggerFactory.getLogger(DefaultMqttRouteRegistry.class);

	RouteRegistration create(MqttRouteDefinition unbound, RouteOrigin origin) {
		if (origin == RouteOrigin.PROVIDED) {
			EnteredFilterCheck.check(unbound);
		}
		MqttRouteDefinition definition = unbound.bind(this.settings);
		String session = sessionOf(definition, origin);
		TransactionalHandler transactional = TransactionalHandler.of(definition, session, this.configuration,
				this.settings);
		if (definition.handler() instanceof StagedHandler handler) {
			handler.methods()
				.forEach((transactional != null) ? HandlerMethod::warnIfRetryCommits
						: HandlerMethod::warnIfFailureCommits);
		}
		return new RouteRegistration(definition, session, origin, this.configuration, transactional);
	}

	private String sessionOf(MqttRouteDefinition definition, RouteOrigin origin) {
		if (this.providedSessions.contains(definition.session())) {
			if (origin != RouteOrigin.PROVIDED) {
				// Refuse the route, because it would vanish when the provider changes the
				// session's properties and the session is rebuilt.
				throw new InvalidRouteException(definition.description(),
						"its session '" + definition.session() + "' comes from an MqttTopologyProvider",
						"Declare the route in a provider too.", null);
			}
			return definition.session();
		}
		String session = definition.session().isEmpty() ? this.defaultSession
				: this.configuration.session(definition.session());
		if (!this.sessions.contains(session)) {
			throw new UnknownSessionException(definition.description(), session, this.sessions);
		}
		return session;
	}

	/**
	 * Creates the next version of an edited route. The new version also handles messages
	 * for the topics that the edit removes. Messages that are still queued for those
	 * topics would otherwise have no route.
	 */
	RouteRegistration nextVersion(RouteRegistration previous, MqttRouteDefinition edited) {
		previous.markEdited();
		List<TopicTemplate> dropped = droppedTopics(previous, edited);
		if (!dropped.isEmpty() && previous.session().equals(sessionOf(edited, previous.origin()))) {
			try {
				RouteRegistration next = create(edited.alsoReading(dropped), previous.origin());
				next.narrow(edited);
				Set<TopicFilter> routed = new HashSet<>(previous.routedFilters());
				next.unroute(next.leavingFilters().stream().filter((filter) -> !routed.contains(filter)).toList());
				return next;
			}
			catch (InvalidRouteException ex) {
				// For example, the dropped topics lack the topic variable that the new
				// orderBy uses.
				logger.debug("The new version of {} cannot read the topics that it drops", previous, ex);
			}
		}
		return create(edited, previous.origin());
	}

	/**
	 * Returns the topics whose messages the previous version can handle, but which the
	 * edited route lacks. The most recently dropped topics come first.
	 */
	private static List<TopicTemplate> droppedTopics(RouteRegistration previous, MqttRouteDefinition edited) {
		List<TopicTemplate> readable = previous.definition().templates();
		int most = previous.definition().topics().size() + MAX_OLDER_TOPICS;
		List<TopicTemplate> dropped = new ArrayList<>(
				(readable.size() <= most || previous.hasBacklog()) ? readable : readable.subList(0, most));
		Set<TopicFilter> kept = new HashSet<>(edited.filters());
		dropped.removeIf((template) -> kept.contains(template.filter()));
		return dropped;
	}

}
