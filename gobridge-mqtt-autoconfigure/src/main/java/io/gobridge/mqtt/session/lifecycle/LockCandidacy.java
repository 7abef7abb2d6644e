package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.SessionClock;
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
 * Lets an exclusive session connect while this instance is elected. When leadership is
 * given up, the session ends as in a stop: first the handlers, then the connection, and
 * only then may another instance win. When leadership is lost, the connection is cut
 * first.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class LockCandidacy extends Candidacy implements Election.Candidate {

	private static final Logger logger = LoggerFactory.getLogger(MqttSession.class);

	/** How long a stop waits for others to be able to win. */
	private static final Duration GIVE_UP = Duration.ofSeconds(1);

	/** The lock answers within a second, even when another instance has it. */
	private static final Duration SILENCE = Duration.ofSeconds(10);

	private final Election election;

	private final SessionSettings settings;

	private final SessionHistory history;

	private final InboundFlow inbound;

	private final SessionLoop loop;

	private boolean elected;

	private boolean stopping;

	private volatile boolean answered;

	private SessionLoop.Cancellable listening = () -> {
	};

	/** Answered when the connection has ended. */
	private List<CompletableFuture<Void>> leaving = new ArrayList<>();

	LockCandidacy(Election election, SessionHandle handle, SessionSettings settings, SessionHistory history,
			InboundFlow inbound, SessionClock clock, SessionLoop loop, ConnectionCycle cycle, SessionStatus status) {
		super(handle, cycle, status);
		this.election = election;
		this.settings = settings;
		this.history = history;
		this.inbound = inbound;
		this.loop = loop;
		// The session is not ours before the first election.
		handle.tenure(new Tenure(clock::nanoTime, Duration.ZERO, clock.nanoTime()));
	}

	@Override
	void start(boolean standsBy) {
		this.stopping = false;
		this.elected = false;
		this.leaving = new ArrayList<>();
		super.start(standsBy);
	}

	@Override
	void stand() {
		stayDisconnected();
		this.status.standingBy();
		this.election.begin(this);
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

	@Override
	void stop(GracefulStop stop) {
		this.stopping = true;
		super.stop(stop);
	}

	/**
	 * The session has stopped: gives up leadership, and waits a moment for that.
	 */
	@Override
	void end(Runnable then) {
		if (this.awaitsTakeover) {
			then.run();
			return;
		}
		this.listening.cancel();
		left();
		CompletableFuture<Void> over = new CompletableFuture<>();
		this.loop.schedule(() -> over.complete(null), GIVE_UP);
		this.election.end().whenComplete((none, failure) -> over.complete(null));
		over.thenRun(then);
	}

}
