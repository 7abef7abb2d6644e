package io.gobridge.mqtt.topology;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.ProvidedRoutes;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import io.gobridge.mqtt.topology.TopologyStatus.Kind;
import io.gobridge.mqtt.topology.TopologyStatus.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.util.StringUtils;

/**
 * Applies an answer of the topology providers, the full set of sessions and routes that
 * they declare, to the running sessions and the route registry. Sessions are created
 * before their routes, and started after them. Only one thread at a time may use it.
 */
record AnswerApplier(DefaultMqttRouteRegistry registry, SessionTarget sessions) {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	private static final Cause UNEXPECTED = new Cause("its provider was found too late to prepare the stores. "
			+ "Give the provider's @Bean method the return type MqttTopologyProvider", null);

	/**
	 * Returns an applier that refuses all sessions. It is used if the bean definitions
	 * revealed no provider, since the stores for provided sessions have then not been
	 * prepared.
	 */
	static AnswerApplier refusingSessions(DefaultMqttRouteRegistry registry) {
		return new AnswerApplier(registry,
				(entries, invalid, progress) -> new SessionTarget.Outcome(
						entries.keySet().stream().collect(Collectors.toMap((name) -> name, (name) -> UNEXPECTED)),
						Set.of(), Set.of()));
	}

	/** Applies an answer without modifying it, so that it can be applied again. */
	Applied apply(Answer answer, Runnable progress) {
		SessionTarget.Outcome prepared = this.sessions.prepare(answer.sessions.valid, answer.sessions.invalid.keySet(),
				progress);
		Map<String, Cause> refusedSessions = new TreeMap<>(answer.sessions.invalid);
		refusedSessions.putAll(prepared.refused());
		Map<String, Cause> refusedRoutes = new TreeMap<>(answer.routes.invalid);
		answer.routes.valid.forEach((id, entry) -> {
			String session = ProvidedRoutes.sessionOf(entry);
			if (session != null && refusedSessions.containsKey(session)) {
				refusedRoutes.put(id, Cause.open("its session '" + session + "' is refused"));
			}
		});
		Map<String, MqttRouteDefinitionBuilder> entries = routesOf(answer);
		ProvidedRoutes.Outcome routes = this.registry.provided()
			.apply(answer.mark, entries, refusedRoutes.keySet(), prepared.changing());
		this.sessions.start();
		routes.refused()
			.forEach((id, failure) -> refusedRoutes.putIfAbsent(id, Cause.of("its registration threw", failure)));
		List<Refusal> refusals = new ArrayList<>();
		refusedSessions.forEach((name, cause) -> refusals
			.add(new Refusal(Kind.SESSION, name, cause, prepared.present().contains(name) ? name : null, name)));
		refusedRoutes.forEach((id, cause) -> refusals.add(refusalOfRoute(id, entries.get(id), cause)));
		refusals.forEach(AnswerApplier::log);
		return new Applied(refusals, routes);
	}

	/**
	 * Returns the valid routes, plus the routes whose callback threw after it had named a
	 * session. The latter are refused, but including them tells the registry their
	 * session. Otherwise every provided session would have to assume that the route is
	 * its own, and keep its old filters for it.
	 */
	private static Map<String, MqttRouteDefinitionBuilder> routesOf(Answer answer) {
		Map<String, MqttRouteDefinitionBuilder> routes = new LinkedHashMap<>(answer.routes.valid);
		answer.routes.unfinished.forEach((id, entry) -> {
			if (ProvidedRoutes.sessionOf(entry) != null) {
				routes.put(id, entry);
			}
		});
		return routes;
	}

	private Refusal refusalOfRoute(String id, @Nullable MqttRouteDefinitionBuilder entry, Cause cause) {
		RouteRegistration previous = this.registry.find(id);
		return new Refusal(Kind.ROUTE, id, cause,
				(previous != null && previous.isProvided()) ? previous.session() : null,
				(entry != null) ? ProvidedRoutes.sessionOf(entry) : null);
	}

	private static void log(Refusal refusal) {
		Cause cause = refusal.cause();
		logger.debug("The provided {} '{}' is refused: {}", refusal.kind().name().toLowerCase(Locale.ROOT),
				LogText.escaped(refusal.id()),
				LogText.sentences(cause.summary(), StringUtils.hasLength(cause.text()) ? cause.text() : null));
	}

	record Applied(List<Refusal> refusals, ProvidedRoutes.Outcome routes) {
	}

}
