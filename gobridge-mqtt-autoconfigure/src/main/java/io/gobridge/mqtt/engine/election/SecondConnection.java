package io.gobridge.mqtt.engine.election;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.replica.lease.BrokerRow.Verdict;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectionFailure;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the second connection, over which the template publishes, and lets it connect
 * when the {@link ElectionDecision} allows. If a probe's {@link Verdict} is that the
 * broker allows no second connection, the template uses the connection of the durable
 * session. Thread-safe.
 */
public final class SecondConnection {

	private static final Logger logger = LoggerFactory.getLogger(SecondConnection.class);

	/**
	 * How often a waiting attempt checks whether it may connect, since that can change
	 * without an event.
	 */
	private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

	private final DialSequencer sequencer;

	private final ElectionCoordinator coordinator;

	private final SessionSettings session;

	private final SessionPort port;

	/**
	 * The pauses between probes while the broker refuses the second connection. This
	 * field and {@link #warned} need no lock, since they are used only while the
	 * coordinator applies an event.
	 */
	private final Backoff whileRefused = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));

	private boolean warned;

	/**
	 * The future on which a connection attempt waits for permission to connect. After
	 * each event, it is completed if the election allows the attempt.
	 */
	private volatile @Nullable CompletableFuture<Void> pending;

	/**
	 * Completes when the broker first answers the second connection after its start, or
	 * no answer is expected any more.
	 */
	private volatile CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);

	/** Completes when the latest connection attempt may connect. */
	private volatile CompletableFuture<Void> permission = CompletableFuture.completedFuture(null);

	SecondConnection(ElectionCoordinator coordinator, SessionSettings session, SessionPort port,
			BrokerConnector connector) {
		this.coordinator = coordinator;
		this.session = session;
		this.port = port;
		this.sequencer = new DialSequencer(connector, coordinator, () -> dialSoonAfter(ElectionFacts::accepted));
	}

	public DialSequencer sequencer() {
		return this.sequencer;
	}

	/**
	 * Starts the second connection, without waiting for the broker.
	 * @param engine starts the session that uses this connection
	 */
	public void start(Runnable engine) {
		this.coordinator.await(ElectionFacts::secondStarted);
		engine.run();
		Duration bound = this.session.connectTimeout();
		String why = "no answer within " + LogText.duration(bound);
		this.port.degradations().customerView().explain(why, ConnectionFailure.NO_ANSWER.sentence());
		this.port.schedule(() -> this.coordinator.report((facts) -> facts.startTimedOut(why)), bound);
	}

	/**
	 * Waits for the broker's first answer to the second connection, since the instance's
	 * readiness depends on that answer.
	 */
	public void awaitAnswer() {
		// This wait needs its own timeout, since a stop cancels the timer that start()
		// has set.
		Duration bound = this.session.connectTimeout().plusSeconds(1);
		this.answered.copy().completeOnTimeout(null, bound.toMillis(), TimeUnit.MILLISECONDS).join();
		// Wait until the coordinator has also reported the problems that follow from the
		// answer.
		this.coordinator.await(UnaryOperator.identity());
	}

	/** Completes when the next connection attempt may begin. */
	public CompletableFuture<Void> permission() {
		CompletableFuture<Void> next = new CompletableFuture<>();
		this.permission = next;
		check(next);
		return next;
	}

	private void check(CompletableFuture<Void> awaited) {
		this.coordinator.submit(UnaryOperator.identity()).thenApply(ElectionDecision::of).thenAccept((decision) -> {
			if (awaited == this.permission) {
				this.pending = (decision.dialMode() != DialMode.CLOSED) ? awaited : null;
			}
			if (decision.dialMode().probes()) {
				awaited.complete(null);
			}
			else if (decision.dialMode() != DialMode.CLOSED && awaited == this.permission && !awaited.isDone()) {
				this.port.schedule(() -> check(awaited), CHECK_INTERVAL);
			}
		});
	}

	/**
	 * Reports an event, and then lets the second connection connect as soon as it may,
	 * skipping the rest of its back-off.
	 */
	private void dialSoonAfter(UnaryOperator<ElectionFacts> event) {
		CompletableFuture<Void> awaited = this.permission;
		// Check the permission before reporting the event, since the event itself may
		// give the permission.
		boolean given = awaited.isDone();
		this.coordinator.report(event);
		if (given) {
			this.port.reconnectSecond();
		}
		check(awaited);
	}

	/**
	 * Reacts to an event: chooses the connection for publishes after a new verdict, lets
	 * a waiting attempt connect, and ends the startup's wait. Called for one event at a
	 * time.
	 */
	void factsChanged(ElectionFacts before, ElectionFacts after) {
		if (after.verdict() != before.verdict()
				|| (before.has(ElectionFlag.RECHECK_DUE) && !after.has(ElectionFlag.RECHECK_DUE))) {
			this.port.divertPublishes(after.verdict().closes());
			boolean adopted = after.adoptedRow() != before.adoptedRow();
			if (after.verdict().closes()) {
				closed(after.verdict(), adopted);
			}
			else if (adopted && before.verdict().closes()) {
				dialSoonAfter(UnaryOperator.identity());
			}
		}
		permitAfter(after);
		if (!after.has(ElectionFlag.STARTING)) {
			this.answered.complete(null);
		}
		else if (!before.has(ElectionFlag.STARTING)) {
			this.answered = new CompletableFuture<>();
		}
	}

	private void permitAfter(ElectionFacts facts) {
		CompletableFuture<Void> awaited = this.pending;
		if (awaited != null && !awaited.isDone()) {
			DialMode dialMode = ElectionDecision.of(facts).dialMode();
			if (dialMode.probes()) {
				awaited.complete(null);
			}
			else if (dialMode == DialMode.CLOSED) {
				this.pending = null;
			}
		}
	}

	private void closed(Verdict verdict, boolean adopted) {
		if (!this.warned) {
			this.warned = true;
			logger.warn("Session '{}': the broker {}, so the second connection stays closed, and only the instance "
					+ "that has the session publishes. Set {}publish.own-connection=false, or let the broker accept "
					+ "the session's client identifier with a random suffix as a further client. {}",
					this.session.name(),
					(verdict == Verdict.SAME_CLIENT)
							? "treats the session and the connection for publishing as one client"
							: "refuses a connection for publishing beside that of the session",
					this.port.degradations().keys().own(), Runbook.PUBLISH_CONNECTION);
		}
		if (!adopted && verdict == Verdict.SAME_CLIENT) {
			// Our own probe has ended the session's connection, so the session reconnects
			// without a back-off.
			this.port.reconnectSession();
		}
		else if (!adopted) {
			this.port.schedule(this::recheckRefusal, this.whileRefused.next());
		}
	}

	private void recheckRefusal() {
		if (this.coordinator.latest().verdict() == Verdict.REFUSED) {
			dialSoonAfter(ElectionFacts::recheckDue);
		}
	}

}
