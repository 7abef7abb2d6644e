package io.gobridge.mqtt.engine.election;

import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.engine.election.SessionFacts.TransportState;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.StorePool;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link ElectionFacts} of one session, which decide whether this instance is
 * ready, may lead, and may open its second connection (the connection for publishing).
 * Also reports the resulting problems as degradations of the session.
 * <p>
 * An event is a function from the old facts to the new facts. Events are applied one at a
 * time, in the order in which they were reported, so a later caller sees the effect of
 * all earlier events. A caller that waits for the result applies the queued events on its
 * own thread. If no caller waits, a shared thread applies them. No event waits for the
 * broker, the database or the session.
 */
public final class ElectionCoordinator {

	/**
	 * The threads that apply the events of all sessions. A few suffice, since no event
	 * blocks.
	 */
	private static final Executor THREADS = new StorePool(4);

	private final @Nullable SecondConnection second;

	/** The settings of the main session, not those of the second connection. */
	private final SessionSettings session;

	private final SessionPort port;

	private final StandbyError standbyError;

	private final SessionClock clock;

	private final Executor thread;

	private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

	private final Mutex applying = new Mutex();

	private volatile ElectionFacts facts;

	/**
	 * Creates the coordinator without calling the port, so the session may still be under
	 * construction.
	 * @param connector opens both the session's connection and the second connection, or
	 * is {@code null} if there is no second connection
	 */
	public ElectionCoordinator(SessionSettings session, @Nullable BrokerConnector connector, SessionPort port,
			SessionClock clock) {
		this.session = session;
		this.port = port;
		this.standbyError = new StandbyError(port);
		this.clock = clock;
		this.facts = ElectionFacts.initial(connector != null, clock.nanoTime());
		this.thread = new SerialQueue("gobridge-mqtt-" + session.name() + "-coordinator", THREADS);
		this.second = (connector != null) ? new SecondConnection(this, session, port, connector) : null;
	}

	/**
	 * The connection for publishing, or {@code null} if {@code publish.own-connection} is
	 * off.
	 */
	public @Nullable SecondConnection secondConnection() {
		return this.second;
	}

	SessionSettings sessionSettings() {
		return this.session;
	}

	String sessionName() {
		return this.session.name();
	}

	long nanoTime() {
		return this.clock.nanoTime();
	}

	KeyPrefix keys() {
		return this.port.degradations().keys();
	}

	boolean isProvided() {
		return this.port.isProvided();
	}

	boolean isLeader() {
		return this.port.role() == ReplicaRole.LEADER;
	}

	boolean isSecondConnected() {
		return this.port.isSecondConnected();
	}

	/**
	 * Whether this instance counts as ready, so that a deployment may stop the instance
	 * that it replaces.
	 */
	public boolean isReady() {
		return this.second == null || decide().ready();
	}

	/**
	 * Queues an event. Does not wait, so the threads of a session and of the transport
	 * may call this method.
	 */
	public void report(UnaryOperator<ElectionFacts> event) {
		enqueue(() -> apply(event));
	}

	/** Makes each failed round of the session's connection attempts an event. */
	public void followFailures(ManagedSession session) {
		session.onFailedRound((reason, hopeless) -> report(ElectionFacts::sessionFailed));
	}

	private void enqueue(Runnable event) {
		this.events.add(event);
		this.thread.execute(this::applyAll);
	}

	private void applyAll() {
		this.applying.run(() -> {
			for (Runnable event = this.events.poll(); event != null; event = this.events.poll()) {
				event.run();
			}
		});
	}

	/** Queues an event, and returns a future of the facts after that event. */
	CompletableFuture<ElectionFacts> submit(UnaryOperator<ElectionFacts> event) {
		return CompletableFuture.supplyAsync(() -> apply(event), this::enqueue);
	}

	/** Applies an event after all queued events, and returns the resulting facts. */
	ElectionFacts await(UnaryOperator<ElectionFacts> event) {
		CompletableFuture<ElectionFacts> after = CompletableFuture.supplyAsync(() -> apply(event), this.events::add);
		applyAll();
		return after.join();
	}

	/** Applies all queued events, and returns the decision for the resulting facts. */
	ElectionDecision decide() {
		return ElectionDecision.of(await(UnaryOperator.identity()));
	}

	/** The facts after the last event that was applied. */
	ElectionFacts latest() {
		return this.facts;
	}

	/**
	 * Whether the given facts are still the latest, and the session's state has not
	 * changed since they were computed. Does not wait.
	 */
	boolean isCurrent(ElectionFacts known) {
		return known == this.facts && observe(known.observed().now()).equals(known.observed());
	}

	private ElectionFacts apply(UnaryOperator<ElectionFacts> event) {
		ElectionFacts before = this.facts;
		ElectionFacts after = event.apply(before.withObserved(observe(this.clock.nanoTime())));
		this.facts = after;
		this.standbyError.update(after);
		if (this.second != null) {
			this.second.factsChanged(before, after);
		}
		// Beginning or ending a problem also publishes an application event, which
		// triggers a new readiness check.
		Set<ConnectionProblem> shown = ElectionDecision.of(after).problems();
		Set<ConnectionProblem> over = ElectionDecision.of(before).problems();
		over.removeAll(shown);
		over.forEach((old) -> old.end(this.port.degradations()));
		shown.forEach((now) -> now.begin(this.port.degradations(), after, this.port.isProvided()));
		return after;
	}

	private SessionFacts observe(long now) {
		SessionSnapshot durable = this.port.session();
		return new SessionFacts(now, this.port.role(), durable.state(), durable.connAck() != null, durable.epoch(),
				(this.second != null) ? this.second.sequencer().transport() : TransportState.DOWN,
				this.port.isSecondConnected());
	}

}
