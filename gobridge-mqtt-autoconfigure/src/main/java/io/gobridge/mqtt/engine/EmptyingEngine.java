package io.gobridge.mqtt.engine;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.publish.MqttOperations;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.retire.Emptying;
import io.gobridge.mqtt.retire.EmptyingLedger;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.event.MqttDeadLetteredEvent;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import org.jspecify.annotations.Nullable;

/**
 * Empties a session with the engine of any other: without routes, all that was recorded
 * is removed, and what waits becomes dead letters.
 */
public final class EmptyingEngine implements Emptying {

	private static final Duration LATENESS = Duration.ofSeconds(5);

	private final SessionClock clock;

	private final Consumer<MqttSessionEvent> events;

	private final Duration window;

	private final SessionEngine engine;

	private long deadLetters;

	/** Since when nothing has come. */
	private long quietSince;

	/**
	 * Creates it. Opens nothing.
	 * @param events takes the events of dead letters
	 * @param publisher publishes dead letters that go to a topic, where somebody expects
	 * them; {@code null} if nobody else can
	 */
	public EmptyingEngine(EngineSettings settings, ProtocolVersion protocol, SessionStore store,
			BrokerConnector connector, SessionClock clock, Consumer<MqttSessionEvent> events,
			@Nullable MqttOperations publisher) {
		this.clock = clock;
		this.quietSince = clock.nanoTime();
		this.events = events;
		this.window = settings.reconcile().unmatchedGrace();
		SubscriptionLedger ledger = store.ledger();
		SessionStore emptying = new SessionStore((ledger != null) ? new EmptyingLedger(ledger, protocol) : null,
				store.identity(), store.earlier(),
				(own) -> store.deadLetters().create((publisher != null) ? publisher : own), store.reserve(),
				store.embedded(), null, null);
		this.engine = new SessionEngine(settings, emptying,
				EnginePorts.of(settings.session().name(), this::happened, connector, clock));
	}

	private void happened(MqttSessionEvent event) {
		if (event instanceof MqttDeadLetteredEvent) {
			this.events.accept(event);
		}
	}

	@Override
	public void begin() {
		this.engine.start();
		this.engine.applicationReady();
	}

	@Override
	public Progress progress() {
		SessionSnapshot session = this.engine.session().snapshot();
		ReconcileSnapshot reconcile = this.engine.reconciler().snapshot();
		if (isStuck(session)) {
			throw new IllegalStateException(Objects.requireNonNullElse(session.lastError(), "there is no connection"));
		}
		long deadLetters = this.engine.router().displacedSettled();
		if (deadLetters != this.deadLetters || this.engine.router().snapshot().unsettled() > 0) {
			this.deadLetters = deadLetters;
			this.quietSince = this.clock.nanoTime();
		}
		List<String> problems = new ArrayList<>(session.degradations().stream().map(Degradation::text).toList());
		if (reconcile.removing().stream().anyMatch(ReconcileSnapshot.Removal::refused)) {
			problems.addAll(reconcile.problems());
		}
		return new Progress(isEmpty(session, reconcile), reconcile.recorded(), deadLetters,
				problems.isEmpty() ? null : String.join(". ", problems));
	}

	/**
	 * A broker that refuses to remove a filter removes it with the session, if nothing
	 * comes for it.
	 */
	private boolean isEmpty(SessionSnapshot session, ReconcileSnapshot reconcile) {
		if (session.connAck() == null || this.engine.router().snapshot().unsettled() > 0) {
			return false;
		}
		if (reconcile.recorded().isEmpty()) {
			return session.state() == SessionState.ACTIVE && reconcile.state() == ReconcileState.CONVERGED;
		}
		return reconcile.removing().size() == reconcile.recorded().size()
				&& reconcile.removing().stream().allMatch(ReconcileSnapshot.Removal::refused)
				&& this.clock.nanoTime() - this.quietSince > this.window.toNanos();
	}

	/** Nothing may have been dialled, for want of the ledger or credentials. */
	private boolean isStuck(SessionSnapshot session) {
		return switch (session.state()) {
			case CONNECTING, RECONNECTING -> this.clock.now()
				.isAfter(session.since().plus(this.engine.session().settings().connectTimeout()).plus(LATENESS));
			case MIGRATION_REQUIRED, FAILED -> true;
			default -> false;
		};
	}

	@Override
	public void close() {
		this.engine.stop().join();
		this.engine.close();
	}

}
