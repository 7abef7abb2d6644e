package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.PublishStatistics;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Disconnection;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;

/**
 * The second connection of a session, over which its template publishes and makes
 * requests, whether this instance leads or stands by. It is an ephemeral session without
 * routes, stores, will or birth. It also shows whether the broker accepts the credentials
 * of this instance, before a takeover depends on them.
 */
final class PublishingConnection {

	private final SessionAssembly assembly;

	/** Those of the session that it belongs to. */
	private final Degradations degradations;

	private final String key;

	/** Completes when the first round of attempts since the start has had its answer. */
	private volatile CompletableFuture<Void> answered = new CompletableFuture<>();

	/** The latest since the broker last accepted it. */
	private volatile Disconnection.@Nullable Kind refusal;

	private volatile boolean everAccepted;

	PublishingConnection(EngineSettings used, EnginePorts ports, BrokerConnector connector, Degradations degradations,
			Losses losses) {
		EngineSettings settings = settings(used);
		String name = settings.session().name();
		this.degradations = degradations;
		this.key = SessionSettings.prefix(name) + "publish.own-connection";
		this.assembly = new SessionAssembly(settings, SessionStore.of(null), null,
				new EnginePorts(new DefaultMqttRouteRegistry(List.of(name), name), ports.converter(),
						ports.replyConverter(), List.of(), ReceiveObservations.NONE, ports.publishObservations(),
						this::happened, connector, ports.clock()),
				losses);
		this.assembly.session.onOutage((reason) -> report(reason.message()));
		this.assembly.session.onFailedRound(this::failed);
	}

	private static EngineSettings settings(EngineSettings used) {
		SessionSettings main = used.session();
		String instance = UUID.randomUUID().toString().substring(0, 8);
		SessionSettings session = used
			.connection(main.name() + "/publishing", main.clientId().isEmpty() ? "" : main.clientId() + "-" + instance)
			.mode(SessionMode.EPHEMERAL)
			.build();
		PublishSettings publish = used.publish();
		return used.derive(session, RouterSettings.Inbox.OFF, null,
				new PublishSettings(publish.timeout(), publish.bufferSize(), publish.onOverflow(), null,
						publish.bufferMemory(), publish.rateLimit(), publish.ackTimeout()),
				used.replyTopic().of(session.clientId(), instance), used.stores());
	}

	SessionAssembly assembly() {
		return this.assembly;
	}

	/** Whether the broker has refused it, and has not accepted it since. */
	boolean isRefused() {
		return this.refusal != null;
	}

	/**
	 * A later refusal is no reason to refuse traffic: it may hit all instances at once.
	 */
	boolean wasOnlyRefused() {
		return isRefused() && !this.everAccepted;
	}

	/** Whether the broker has neither accepted nor refused it so far. */
	boolean isUnanswered() {
		return !isRefused() && !this.everAccepted;
	}

	/** Returns when the broker has answered, since readiness depends on that. */
	void start(Runnable engine) {
		ManagedSession session = this.assembly.session;
		if (session.isRunning()) {
			return;
		}
		CompletableFuture<Void> first = new CompletableFuture<>();
		this.answered = first;
		engine.run();
		Duration bound = session.settings().connectTimeout();
		first.orTimeout(bound.toMillis(), TimeUnit.MILLISECONDS).exceptionally((timeout) -> {
			if (session.snapshot().connAck() == null) {
				report("no answer within " + LogText.duration(bound));
			}
			return null;
		}).join();
	}

	private void failed(Disconnection reason, boolean hopeless) {
		boolean first = hopeless && !isRefused();
		if (hopeless) {
			this.refusal = reason.kind();
		}
		if (first) {
			// As a new problem, whose event has the readiness checked.
			this.degradations.end(Degradation.Reason.PUBLISH_CONNECTION, "");
		}
		report(reason.message());
		this.answered.complete(null);
	}

	private void happened(MqttSessionEvent event) {
		if (event instanceof MqttSessionConnectedEvent) {
			this.refusal = null;
			this.everAccepted = true;
			this.degradations.end(Degradation.Reason.PUBLISH_CONNECTION, "");
			this.answered.complete(null);
		}
	}

	private void report(String why) {
		if (isRefused()) {
			this.degradations.begin(Degradation.Reason.PUBLISH_CONNECTION, "",
					"the broker refuses the connection for publishing, so a new instance is not ready, and a replica "
							+ "does not lead: " + why,
					refusalRemedy());
		}
		else {
			this.degradations.begin(Degradation.Reason.PUBLISH_CONNECTION, "",
					"the connection for publishing is down, so publishes wait: " + why,
					"It connects again by itself. " + Runbook.PUBLISH_CONNECTION);
		}
	}

	private String refusalRemedy() {
		if (this.refusal == Disconnection.Kind.TLS_FAILED) {
			return "Check the port and the certificates. A load balancer whose broker is away ends the handshake too. "
					+ Runbook.TLS;
		}
		return "Correct the credentials. If the broker allows them only one client identifier, set " + this.key
				+ "=false. " + Runbook.PUBLISH_CONNECTION;
	}

	/** Counts the publishes over both connections of a session. */
	record Statistics(PublishStatistics first, PublishStatistics second) implements PublishStatistics {

		@Override
		public long count(PublishOutcome outcome) {
			return this.first.count(outcome) + this.second.count(outcome);
		}

		@Override
		public int inFlight() {
			return this.first.inFlight() + this.second.inFlight();
		}

		@Override
		public int waiting() {
			return this.first.waiting() + this.second.waiting();
		}

	}

}
