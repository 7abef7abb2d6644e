package io.gobridge.mqtt.autoconfigure.diagnostics;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

import io.gobridge.mqtt.autoconfigure.diagnostics.SpringBootVersionCondition.OldSpringBootException;
import io.gobridge.mqtt.autoconfigure.properties.MqttSessionNames;
import io.gobridge.mqtt.autoconfigure.properties.SessionBeanException;
import io.gobridge.mqtt.engine.MqttConfigurationException;
import io.gobridge.mqtt.engine.SessionStartException;
import io.gobridge.mqtt.plan.ConflictingDemandsException;
import io.gobridge.mqtt.route.DuplicateRouteException;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.UnknownSessionException;
import io.gobridge.mqtt.session.MigrationRequired;
import io.gobridge.mqtt.session.MigrationRequiredException;
import io.gobridge.mqtt.session.SessionConnectException;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.transport.CustomizerFailedException;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.util.StringUtils;

/**
 * Explains the starter's own exceptions when they fail the start of an application.
 */
final class MqttFailureAnalyzer implements FailureAnalyzer {

	/**
	 * One analyzer per exception type. If several match the causes of a failure, the
	 * first in this list wins.
	 */
	private static final List<FailureAnalyzer> ANALYZERS = List.of(
			forCause(ConflictingDemandsException.class, MqttFailureAnalyzer::conflictingDemands),
			forCause(CustomizerFailedException.class, MqttFailureAnalyzer::customizerFailed),
			forCause(DuplicateRouteException.class, MqttFailureAnalyzer::duplicateRoute),
			forCause(InvalidRouteException.class, MqttFailureAnalyzer::invalidRoute),
			forCause(MqttConfigurationException.class, MqttFailureAnalyzer::invalidProperty),
			forCause(OldSpringBootException.class, MqttFailureAnalyzer::oldSpringBoot),
			forCause(SessionBeanException.class, MqttFailureAnalyzer::ambiguousBean),
			forCause(SessionStartException.class, MqttFailureAnalyzer::startFailed),
			forCause(StoreException.class, MqttFailureAnalyzer::storeFailed),
			forCause(UnknownSessionException.class, MqttFailureAnalyzer::unknownSession));

	@Override
	public @Nullable FailureAnalysis analyze(Throwable failure) {
		return ANALYZERS.stream()
			.map((analyzer) -> analyzer.analyze(failure))
			.filter(Objects::nonNull)
			.findFirst()
			.orElse(null);
	}

	private static <T extends Throwable> FailureAnalyzer forCause(Class<T> type,
			Function<T, FailureAnalysis> analysis) {
		return (failure) -> {
			for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
				if (type.isInstance(cause)) {
					return analysis.apply(type.cast(cause));
				}
			}
			return null;
		};
	}

	private static FailureAnalysis conflictingDemands(ConflictingDemandsException cause) {
		return new FailureAnalysis(
				"'" + cause.getFirst() + "' and '" + cause.getSecond() + "' both subscribe '" + cause.getFilter()
						+ "' but differ in " + cause.getOption() + "; a session has one subscription for a filter.",
				"Make " + cause.getOption() + " the same, or move one of them to another session.", cause);
	}

	private static FailureAnalysis customizerFailed(CustomizerFailedException cause) {
		return new FailureAnalysis(cause.key() + " " + cause.reason()
				+ ". It is called before the first connection, so that no session is started that can never connect.",
				cause.remedy(), cause);
	}

	private static FailureAnalysis duplicateRoute(DuplicateRouteException cause) {
		return new FailureAnalysis("The MQTT route id '" + cause.id() + "' is used twice: by " + cause.existing()
				+ " and by " + cause.rejected() + ".", "Give one of the routes another id.", cause);
	}

	private static FailureAnalysis invalidRoute(InvalidRouteException cause) {
		return new FailureAnalysis("The MQTT route " + cause.route() + " is invalid: " + cause.reason() + ".",
				cause.remedy(), cause);
	}

	private static FailureAnalysis invalidProperty(MqttConfigurationException cause) {
		return new FailureAnalysis("The property '" + cause.key() + "' cannot be used: it " + cause.reason() + ".",
				cause.action(), cause);
	}

	private static FailureAnalysis oldSpringBoot(OldSpringBootException cause) {
		return new FailureAnalysis(cause.getMessage(),
				"Upgrade the application to Spring Boot 4, or remove gobridge-mqtt-starter.", cause);
	}

	private static FailureAnalysis ambiguousBean(SessionBeanException cause) {
		return new FailureAnalysis(cause.problem(), cause.action(), cause);
	}

	private static FailureAnalysis startFailed(SessionStartException cause) {
		SessionSnapshot snapshot = cause.snapshot();
		String prefix = SessionSettings.prefix(snapshot.name());
		StringBuilder description = new StringBuilder(String.valueOf(cause.getMessage()));
		List<String> actions = new ArrayList<>();
		if (cause.getCause() instanceof MigrationRequiredException required) {
			MigrationRequired migration = required.migration();
			if (!migration.filters().isEmpty()) {
				description.append(". Filters: ").append(migration.filters());
			}
			actions.addAll(migration.waysOut());
		}
		else if (cause.getCause() instanceof SessionConnectException refused) {
			String remedy = refused.remedy();
			actions.add((remedy != null) ? remedy : "check the broker's log, and correct what it refuses");
		}
		else {
			actions.add("check the broker, " + prefix + "url and the credentials");
			actions.add("raise " + prefix + "session.connect-timeout");
		}
		actions.add("set " + prefix + "session.fail-fast=false to start anyway and keep trying");
		description.append(". It connects as '")
			.append(snapshot.clientId())
			.append("', and ")
			.append(prefix)
			.append("session.fail-fast is true.");
		return new FailureAnalysis(description.toString(), sentence(actions), cause);
	}

	private static String sentence(List<String> actions) {
		return StringUtils.capitalize(String.join("; or ", actions)) + ".";
	}

	private static FailureAnalysis storeFailed(StoreException cause) {
		return new FailureAnalysis(cause.getProblem() + ".", cause.getRemedy(), cause);
	}

	private static FailureAnalysis unknownSession(UnknownSessionException cause) {
		String known = cause.known().isEmpty() ? "none" : String.join(", ", cause.known());
		return new FailureAnalysis(
				"The MQTT route " + cause.route() + " is for the session '" + cause.session()
						+ "', which is not configured. Configured: " + known + ".",
				unknownSessionAction(cause.session()), cause);
	}

	private static String unknownSessionAction(String session) {
		return MqttSessionNames.DEFAULT.equals(session)
				? "Name a session in the route, or set gobridge.mqtt.url: if gobridge.mqtt.sessions is used, there is "
						+ "a session 'default' only with it."
				: "Correct the name in the route, or configure gobridge.mqtt.sessions." + session + ".url.";
	}

}
