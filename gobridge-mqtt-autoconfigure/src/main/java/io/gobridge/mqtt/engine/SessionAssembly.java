package io.gobridge.mqtt.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.gobridge.mqtt.actuate.DeadLetterLevel;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.engine.election.SecondConnection;
import io.gobridge.mqtt.route.InvalidRouteException;
import io.gobridge.mqtt.route.RouteLimit;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.session.InvalidSettingException;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.ProblemList;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.topology.TopologyReport;
import org.jspecify.annotations.Nullable;

/**
 * The components of one session. They are created in stages, each of which is complete
 * before the next gets it. Opens and starts nothing.
 */
final class SessionAssembly {

	final SessionBase base;

	final OutboundParts outbound;

	final InboundParts inbound;

	final ManagedSession session;

	/** A callback that runs once, when the broker next accepts the session. */
	final AtomicReference<@Nullable Runnable> onNextConnection = new AtomicReference<>();

	/**
	 * Creates the components.
	 * @param shared for a publish-only session, the loss counters of its main session;
	 * otherwise {@code null}
	 */
	static SessionAssembly create(EngineSettings settings, SessionStore store, EnginePorts ports,
			@Nullable Losses shared) {
		// The coordinator and the outbox call later stages, but only once the session
		// runs.
		AtomicReference<@Nullable SessionAssembly> created = new AtomicReference<>();
		Supplier<SessionAssembly> whole = () -> Objects.requireNonNull(created.get(), "The session is not assembled");

		SessionBase base = new SessionBase(settings, store, ports, shared, new SessionControl(whole));
		OutboundParts outbound = new OutboundParts(base, () -> whole.get().inbound);
		InboundParts inbound = new InboundParts(base, outbound);
		if (shared == null) {
			// A publish-only session has no routes, so no queue at the broker.
			inbound.router.watch().brokerQueue().enable();
		}
		created.set(new SessionAssembly(base, outbound, inbound));
		return whole.get();
	}

	private SessionAssembly(SessionBase base, OutboundParts outbound, InboundParts inbound) {
		this.base = base;
		this.outbound = outbound;
		this.inbound = inbound;
		SecondConnection second = base.coordinator.secondConnection();
		this.session = new ManagedSession(base.handle, base.settings.session(),
				(second != null) ? second.sequencer()::dialSession : base.dialler, base.identifiers, inbound.router,
				outbound.replies.requests(), Objects.requireNonNullElse(inbound.history, SessionHistory.NONE),
				outbound.messages.sendingAfter(inbound.reconciler), base.clock, base.loop, this::announce,
				base.ports.threads().serial("gobridge-mqtt-" + base.name() + "-events"), base.callers, Math::random);
		this.session.statistics().reportTo(base.losses);
		base.leadership.serve(this.session);
		if (second != null) {
			base.coordinator.followFailures(this.session);
		}
		limitRoutes(base.name());
		pollProblems();
	}

	/**
	 * Creates the view for health, meters and the endpoints.
	 * @param grants supplies what the session waits for, which is decided after its
	 * assembly
	 */
	MqttSessionParts createParts(Supplier<GrantSource> grants) {
		SessionBase base = this.base;
		DeadLetterStore store = this.inbound.deadLetters;
		DeadLetterLevel deadLetters = (store != null) ? new DeadLetterLevel(store,
				() -> this.session.isRunning() && !grants.get().blocksStores(), base.callers, base.clock) : null;
		return new MqttSessionParts(this.session, this.inbound.router, this.inbound.reconciler,
				this.outbound.statistics(), this.outbound.template.requestStatistics(), base.registry,
				this.inbound.history, this.outbound.outbox, deadLetters, () -> grants.get().refusal(), base.losses,
				base.pauses, base.leadership, new TopologyReport(base.handle.degradations().ofProcess(), base.clock),
				base.settings.provided());
	}

	private void announce(MqttSessionEvent event) {
		if (event instanceof MqttSessionConnectedEvent) {
			Optional.ofNullable(this.onNextConnection.getAndSet(null)).ifPresent(Runnable::run);
		}
		this.base.ports.events().accept(event);
	}

	private void pollProblems() {
		ProblemList problems = this.session.problems();
		problems.pollWhileDegraded((snapshot) -> {
			List<Problem> all = new ArrayList<>();
			for (String text : this.inbound.reconciler.snapshot().problems()) {
				all.add(new Problem(ProblemKind.SUBSCRIPTIONS, "", text, "").since(snapshot.since()));
			}
			all.addAll(this.inbound.router.problems());
			return all;
		});
		if (this.outbound.publishing != null) {
			problems.poll(this.outbound.publishing.session.problems()::ofState);
		}
	}

	/**
	 * Makes the registry refuse routes that the session's stores or protocol version
	 * cannot serve. Also tells the session which setting or route requires MQTT 5, so
	 * that it does not fall back to MQTT 3.1.1.
	 */
	private void limitRoutes(String name) {
		KeyPrefix keys = this.base.settings.origin().keys();
		if (this.base.store.retries() == null) {
			this.base.registry.limit(name, RouteLimit.withoutRetryLater(name, "Set " + keys.common()
					+ "dead-letter.store to " + Remedies.stores(this.base.settings.isReplicated()) + "."));
		}
		if (this.outbound.publishing != null) {
			this.base.registry.limit(name, RouteLimit.withoutNoLocal(keys.own() + "publish.own-connection"));
		}
		String key = keys.own() + "session.protocol";
		this.base.registry.limit(name,
				RouteLimit.ofMqtt311(() -> this.base.handle.protocol() == ProtocolVersion.MQTT_3_1_1, key));
		RouteLimit mqtt311 = RouteLimit.ofMqtt311(() -> true, key);
		InvalidSettingException configured = this.base.settings.needOfMqtt5();
		this.base.handle.needOfMqtt5(() -> (configured != null)
				? keys.qualify(configured.key()) + " " + configured.reason() : firstRefusal(name, mqtt311));
	}

	private @Nullable String firstRefusal(String name, RouteLimit limit) {
		for (RouteRegistration route : this.base.registry.routes(name)) {
			InvalidRouteException refusal = limit.refusal(route.definition());
			if (refusal != null) {
				return "MQTT route " + refusal.route() + ": " + refusal.reason();
			}
		}
		return null;
	}

}
