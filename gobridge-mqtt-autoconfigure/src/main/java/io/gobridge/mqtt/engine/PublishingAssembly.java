package io.gobridge.mqtt.engine;

import java.util.List;
import java.util.function.Consumer;

import io.gobridge.mqtt.engine.election.ClientIdProbe;
import io.gobridge.mqtt.engine.election.ElectionFacts;
import io.gobridge.mqtt.engine.election.SecondConnection;
import io.gobridge.mqtt.publish.PublishOutcome;
import io.gobridge.mqtt.publish.PublishSettings;
import io.gobridge.mqtt.publish.PublishStatistics;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.router.ReceiveObservations;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.CustomerView;
import io.gobridge.mqtt.session.SessionMode;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.event.MqttSessionConnectedEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.transaction.ApplicationPools;

/**
 * Assembles the internal session of the second connection, which is only for publishing
 * and lets a standby publish too. The internal session is ephemeral, and has no routes,
 * stores, will or birth message.
 */
final class PublishingAssembly {

	private PublishingAssembly() {
	}

	/**
	 * Assembles the publishing session, without opening or starting anything.
	 * @param owner the first stage of the main session
	 */
	static SessionAssembly create(SessionBase owner, SecondConnection second) {
		EnginePorts ports = owner.ports;
		EngineSettings settings = settings(owner.settings);
		String name = settings.session().name();
		Consumer<MqttSessionEvent> events = (event) -> {
			if (event instanceof MqttSessionConnectedEvent) {
				owner.coordinator.report(ElectionFacts::secondConnected);
			}
		};
		EnginePorts own = new EnginePorts(new DefaultMqttRouteRegistry(List.of(name), name), ports.converter(),
				ports.replyConverter(), List.of(), ReceiveObservations.NONE, ports.publishObservations(), events,
				second.sequencer()::dialSecond, ports.clock(), ApplicationPools.NONE, ports.threads());
		SessionAssembly assembly = SessionAssembly.create(settings, SessionStore.of(null), own, owner.losses);
		assembly.outbound.messages.refuseWhile(owner.leadership::mayBeErased);
		String identifier = settings.session().clientId();
		assembly.outbound.messages.adviseOnAccess("It was sent over the second connection, as "
				+ (identifier.isEmpty() ? "a client of its own" : "client '" + LogText.escaped(identifier) + "'")
				+ ": if the broker grants topics by client identifier, allow any suffix, or set "
				+ settings.origin().keys().own() + "publish.own-connection=false");
		CustomerView customer = owner.handle.degradations().customerView();
		assembly.session.onOutage((reason) -> {
			customer.explain(reason);
			owner.coordinator.report((facts) -> facts.secondLost(reason.message()));
		});
		assembly.session.onFailedRound((reason, hopeless) -> {
			customer.explain(reason);
			owner.coordinator.report((facts) -> facts.secondRoundFailed(reason, hopeless));
		});
		assembly.base.handle.shareSilentAddresses(owner.handle);
		assembly.base.handle.dialAfter(second::permission);
		owner.handle.dialAfter(second.sequencer()::makeWayForSession);
		return assembly;
	}

	private static EngineSettings settings(EngineSettings used) {
		SessionSettings main = used.session();
		String instance = ClientIdProbe.suffix();
		SessionSettings session = used.connection(main.name() + "/publishing", ClientIdProbe.identifier(main, instance))
			.mode(SessionMode.EPHEMERAL)
			.build();
		PublishSettings publish = used.publish();
		return new InternalSettings(used, session)
			.publish(new PublishSettings(publish.timeout(), publish.bufferSize(), publish.onOverflow(), null,
					publish.bufferMemory(), publish.rateLimit(), publish.ackTimeout()))
			.replyTopic(used.replyTopic().of(session.clientId(), instance))
			.build();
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
