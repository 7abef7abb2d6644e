package io.gobridge.mqtt.router;

import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.route.MqttFailureDecision;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.ConnectionEpoch;
import org.jspecify.annotations.Nullable;

/**
 * How the handlers of a session are called, and what follows when one fails.
 */
final class HandlerCalls {

	private final RouterSettings settings;

	private final RouterStatistics statistics;

	private final ReceiveObservations observations;

	private final Executor executor;

	private final @Nullable DeadLetterWrites writes;

	private final @Nullable StoredRetries retries;

	private final FailureEndings endings;

	private final FailureLog log;

	private final Redeliveries redeliveries;

	private final BatchTiming batches;

	private final BooleanSupplier ours;

	private final ErrorReplies errorReplies;

	private final SessionClock clock;

	private volatile HandlerLife life;

	private volatile long sessionStart;

	HandlerCalls(RouterSettings settings, RouterStatistics statistics, Executor executor,
			@Nullable DeadLetterWrites writes, @Nullable StoredRetries retries, SessionClock clock, RouterPorts ports,
			FailureLog log, BatchTiming batches) {
		this.settings = settings;
		this.statistics = statistics;
		this.observations = ports.observations();
		this.executor = executor;
		this.writes = writes;
		this.retries = retries;
		this.log = log;
		this.errorReplies = ports.errorReplies();
		this.clock = clock;
		this.batches = batches;
		this.ours = ports.ours();
		this.life = new HandlerLife(this.ours);
		this.redeliveries = new Redeliveries(settings, clock, ports.degradations());
		this.endings = new FailureEndings(settings, statistics, ports.recovery(), this.redeliveries, writes, retries,
				clock, log, ports.errorReplies());
	}

	/** A new life begins. */
	void start() {
		this.life = new HandlerLife(this.ours);
		if (this.writes != null) {
			this.writes.start();
		}
	}

	/** Ends the wait of handlers that are to be retried. */
	void beginStop() {
		if (this.retries != null) {
			this.retries.stop();
		}
		this.life.beginStop();
	}

	void stop() {
		if (this.retries != null) {
			this.retries.stop();
		}
		this.life.stop();
	}

	/** The broker has begun a new session, and redelivers nothing from before it. */
	void newSession(ConnectionEpoch epoch) {
		this.sessionStart = epoch.number();
	}

	void forgetRedeliveries() {
		this.redeliveries.forget();
	}

	RouteDispatch dispatch(Route route) {
		HandlerLife life = this.life;
		FailureDecisions decisions = new FailureDecisions(route, this.settings, this.log);
		if (this.retries != null && decisions.end() == MqttFailureDecision.RETRY_LATER) {
			this.retries.expect();
		}
		FailurePolicy failures = new FailurePolicy(route, decisions, this.endings, route.context().on(this.executor),
				life, this.log);
		ReplySender replies = new ReplySender(route, decisions.retry(), life, route.context().on(this.executor),
				this.writes, this.errorReplies, this.clock, this.log, this.settings.memory());
		return new RouteDispatch(route, failures, this.statistics, this.observations, this.redeliveries, life,
				this.batches, replies, new AnsweredRequests(() -> this.sessionStart),
				Objects.requireNonNullElse(route.definition().awaitCompletion(), this.settings.awaitCompletion()));
	}

}
