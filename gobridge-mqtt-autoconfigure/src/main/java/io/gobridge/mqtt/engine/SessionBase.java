package io.gobridge.mqtt.engine;

import java.util.Objects;

import io.gobridge.mqtt.engine.election.ElectionCoordinator;
import io.gobridge.mqtt.engine.election.SessionPort;
import io.gobridge.mqtt.pause.OperatorPauses;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.StorePool;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.transport.PahoBrokerConnector;
import org.jspecify.annotations.Nullable;

/**
 * The first stage of a {@link SessionAssembly}: the session's threads, problems and
 * leadership, which all later stages use.
 */
final class SessionBase {

	final EngineSettings settings;

	final SessionStore store;

	final EnginePorts ports;

	final SessionClock clock;

	final DefaultMqttRouteRegistry registry;

	final SessionLoop loop;

	final CallerThreads callers;

	final SerialQueue inboxWork;

	final PacketIdentifiers identifiers = new PacketIdentifiers();

	final PahoBrokerConnector connector;

	/** The {@link #connector}, unless the ports replace it. */
	final BrokerConnector dialler;

	/**
	 * Decides about a replica's fitness to lead, and about the second, publish-only
	 * connection. Uses no thread unless the session has a lease or such a connection.
	 */
	final ElectionCoordinator coordinator;

	final Losses losses;

	final Leadership leadership;

	final SessionHandle handle;

	/**
	 * Holds the problems of the components that run only while this process is the
	 * session's active instance, such as the router. They are kept apart so that they can
	 * be cleared when those components stop.
	 */
	final Degradations workProblems;

	final OperatorPauses pauses;

	/**
	 * Creates the components.
	 * @param shared for a publish-only session, the loss counters of its main session;
	 * otherwise {@code null}
	 */
	SessionBase(EngineSettings settings, SessionStore store, EnginePorts ports, @Nullable Losses shared,
			SessionPort control) {
		String name = settings.session().name();
		this.settings = settings;
		this.store = store;
		this.ports = ports;
		this.clock = ports.clock();
		this.connector = new PahoBrokerConnector(name, this.clock, settings.network(),
				settings.origin().trusted(ports.customizers()), ports.threads()::start);
		this.dialler = Objects.requireNonNullElse(ports.connector(), this.connector);
		this.coordinator = new ElectionCoordinator(settings.session(), settings.ownConnection() ? this.dialler : null,
				control, this.clock);
		this.registry = ports.registry();
		this.registry.configure(name, settings.declared(), settings.noLocal());
		this.loop = SessionLoop.pooled(name);
		this.callers = ports.threads().callers(name);
		this.losses = (shared != null) ? shared : new Losses(name, this.clock, this.loop::scheduleAtLatestOnClose);
		Degradations degradations = new Degradations(name, this.clock).newOwner();
		degradations.useKeys(settings.origin().keys());
		this.workProblems = degradations.newOwner();
		this.leadership = Leadership.of(settings, store, this.coordinator, degradations, this.losses);
		this.handle = new SessionHandle(degradations, this.leadership);
		this.inboxWork = new SerialQueue("gobridge-mqtt-" + name + "-inbox",
				StorePool.of(this.leadership.inboxStore(settings.stores())));
		RouterSettings.Inbox inbox = settings.router().inbox();
		this.pauses = new OperatorPauses(name, this.leadership.fence(store.pauses()),
				inbox.enabled() && !inbox.shared(), this.registry, this.losses, this.loop, this.clock);
		this.registry.holdWith(name, this.pauses);
	}

	String name() {
		return this.settings.session().name();
	}

}
