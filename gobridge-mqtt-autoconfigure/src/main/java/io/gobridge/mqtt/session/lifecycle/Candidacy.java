package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Election;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionHistory;
import io.gobridge.mqtt.session.SessionSettings;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a session connect when it may: at once or, if it is exclusive, while this instance
 * is elected. When leadership is given up, the session ends as in a stop: first the
 * handlers, then the connection, and only then may another instance win. When leadership
 * is lost, the connection is cut first. Before all that, a session may have to stand by
 * for the takeover of its store directory.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class Candidacy implements Election.Candidate {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	/** How long a stop waits for others to be able to win. */
	private static final Duration GIVE_UP = Duration.ofSeconds(1);

	/** The lock answers within a second, even when another instance has it. */
	private static final Duration SILENCE = Duration.ofSeconds(10);

	private final SessionHandle handle;

	private final SessionSettings settings;

	private final SessionHistory history;

	private final InboundFlow inbound;

	private final SessionLoop loop;

	private final ConnectionCycle cycle;

	private final SessionStatus status;

	private boolean elected;

	private boolean stopping;

	private boolean awaitsTakeover;

	private volatile boolean answered;

	private SessionLoop.Cancellable listening = () -> {
	};

	/** Answered when the connection has ended. */
	private List<CompletableFuture<Void>> leaving = new ArrayList<>();

	Candidacy(SessionHandle handle, SessionSettings settings, SessionHistory history, InboundFlow inbound,
			SessionLoop loop, ConnectionCycle cycle, SessionStatus status) {
		this.handle = handle;
		this.settings = settings;
		this.history = history;
		this.inbound = inbound;
		this.loop = loop;
		this.cycle = cycle;
		this.status = status;
	}

	void start(boolean standsBy) {
		this.stopping = false;
		this.elected = false;
		this.leaving = new ArrayList<>();
		this.awaitsTakeover = standsBy;
		if (!standsBy) {
			stand();
			return;
		}
		stayDisconnected();
		this.status.awaitingTakeover();
	}

	/** The stores are open, or could not be opened. A stop comes only after this. */
	void takenOver(@Nullable Throwable failure) {
		if (failure == null) {
			this.awaitsTakeover = false;
			stand();
			return;
		}
		String problem = (failure.getMessage() != null) ? failure.getMessage() : failure.toString();
		this.status.failed(problem);
		this.handle.degradations()
			.begin(ProblemKind.TAKEOVER_FAILED, "",
					((this.handle.lease() != null) ? "the inbox" : "the store directory") + " was not taken over",
					problem);
	}

	private void stayDisconnected() {
		this.cycle.stopDialling(() -> {
		}, true);
		// There is one only if the previous stop was abandoned halfway.
		this.cycle.cut();
	}

	private void stand() {
		Election election = this.handle.election();
		if (election == null) {
			this.cycle.start(this.handle.lease() == null);
			return;
		}
		stayDisconnected();
		this.status.standingBy();
		election.begin(this);
		listen();
	}

	/**
	 * A request for the lock may wait forever, and say nothing.
	 */
	private void listen() {
		this.answered = false;
		this.listening.cancel();
		this.listening = this.loop.schedule(() -> {
			if (!this.answered) {
				this.handle.degradations()
					.begin(ProblemKind.LEADER_LOCK, "",
							"the lock that decides which instance leads has not answered for " + SILENCE.toSeconds()
									+ " seconds",
							"Nobody can follow a leader until it does. In a database its row is probably locked by a "
									+ "stalled transaction, such as one of a suspended process. End it, and let the "
									+ "database end such transactions by itself: PostgreSQL does with "
									+ "idle_in_transaction_session_timeout.");
			}
			listen();
		}, SILENCE);
	}

	@Override
	public void elected(Tenure tenure) {
		this.loop.execute(() -> {
			if (!this.stopping) {
				this.elected = true;
				// First, so that no handler begins on what an earlier term has read.
				this.history.renew();
				this.inbound.elected();
				this.handle.tenure(tenure);
				logger.info("Session '{}': this instance is the leader", this.settings.name());
				this.cycle.start(false);
				watch(tenure);
			}
		});
	}

	/**
	 * The thread that extends the tenure may hang, and say nothing.
	 */
	private void watch(Tenure tenure) {
		this.loop.schedule(() -> {
			if (tenure == this.handle.tenure()) {
				if (tenure.isValid()) {
					watch(tenure);
				}
				else {
					cut();
				}
			}
		}, tenure.left());
	}

	@Override
	public void lost() {
		this.loop.execute(this::cut);
	}

	private void cut() {
		if (!this.elected && !this.cycle.isConnecting()) {
			return;
		}
		this.elected = false;
		logger.warn("Session '{}': this instance no longer leads, since its lock was lost or could not be "
				+ "renewed in time. The connection is cut, and what is not acknowledged goes to the next " + "leader",
				this.settings.name());
		if (this.stopping) {
			this.cycle.cut();
		}
		else {
			this.cycle.stopDialling(this::ended, true);
			this.cycle.cut();
			ended();
		}
	}

	@Override
	public CompletableFuture<Void> leave() {
		CompletableFuture<Void> left = new CompletableFuture<>();
		this.loop.execute(() -> leave(left));
		return left;
	}

	private void leave(CompletableFuture<Void> left) {
		this.leaving.add(left);
		if (this.stopping) {
			// Otherwise answered at the end of the stop.
			if (!this.cycle.isConnecting()) {
				left();
			}
			return;
		}
		if (this.elected) {
			this.elected = false;
			this.cycle.stopDialling(this::ended, true);
			this.cycle.leave();
		}
		ended();
	}

	/**
	 * The connection may have ended.
	 */
	private void ended() {
		if (!this.elected && !this.cycle.isConnecting()) {
			this.status.standingBy();
			left();
		}
	}

	private void left() {
		List<CompletableFuture<Void>> left = this.leaving;
		this.leaving = new ArrayList<>();
		left.forEach((future) -> future.complete(null));
	}

	@Override
	public void reachable(@Nullable Throwable failure) {
		this.answered = true;
		Degradations degradations = this.handle.degradations();
		if (failure == null) {
			degradations.end(ProblemKind.LEADER_LOCK, "");
			return;
		}
		// By its type only: the message of a database may quote its connection details.
		degradations.begin(ProblemKind.LEADER_LOCK, "",
				"the lock that decides which instance leads cannot be requested (" + ClassNames.ofInstance(failure)
						+ ")",
				"Check what the LockRegistry of the application needs: its database or server, and its tables. Until "
						+ "then the leader stays as long as its lock lives, and no other instance can take over.");
		logger.debug("Session '{}': the lock failed", this.settings.name(), failure);
	}

	void stop(GracefulStop stop) {
		this.stopping = true;
		stop.begin();
	}

	/**
	 * The session has stopped: gives up leadership, and waits a moment for that.
	 */
	void end(Runnable then) {
		Election election = this.handle.election();
		if (election == null || this.awaitsTakeover) {
			then.run();
			return;
		}
		this.listening.cancel();
		left();
		CompletableFuture<Void> over = new CompletableFuture<>();
		this.loop.schedule(() -> over.complete(null), GIVE_UP);
		election.end().whenComplete((none, failure) -> over.complete(null));
		over.thenRun(then);
	}

}
