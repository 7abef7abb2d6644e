package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;
import org.springframework.util.Assert;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.message.AckMode;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.IgnoredPublish;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.publish.PreparedPublish;
import io.gobridge.mqtt.route.Reply;
import io.gobridge.mqtt.route.result.StreamedReplies;
import io.gobridge.mqtt.router.AttemptContext;
import io.gobridge.mqtt.router.dispatch.HandlerCall;
import io.gobridge.mqtt.router.dispatch.ReplyHandling;
import io.gobridge.mqtt.router.dispatch.RoutedDelivery;
import io.gobridge.mqtt.router.lane.HandlerLife;
import io.gobridge.mqtt.router.lane.Route;
import io.gobridge.mqtt.router.support.ErrorReplies;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.router.support.RouterSettings;
import io.gobridge.mqtt.router.support.RouterStatistics;
import io.gobridge.mqtt.runtime.AbandonableCall;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.OutboundPublish;

/**
 * Sends the replies of one route. A failed reply is retried on its own and then kept as
 * an outbound dead letter; the failure never reaches the handler's failure policy.
 * <p>
 * The request is the message that a reply answers. In an outage, such as a lost
 * connection, a reply may wait without using up its retries.
 */
public final class ReplySender implements ReplyHandling {

	/**
	 * How many replies are published at a time, so that a long result does not overflow
	 * the publish buffer.
	 */
	private static final int CHUNK_SIZE = 128;

	/**
	 * Caps the retries of a refused reply. A route may be set to retry indefinitely, to
	 * outlast failures of its database. A reply must not wait that long for the broker's
	 * ACL to change.
	 */
	private static final int MAX_REFUSAL_RETRIES = 10;

	private final Route route;

	private final RouterSettings.Retry retry;

	private final Outages outages;

	private final RouteScheduler scheduler;

	private final RouterStatistics statistics;

	private final HandlerLife life;

	private final Executor executor;

	private final @Nullable DeadLetterWriter writes;

	private final OnlyCopyTracker onlyCopies;

	private final ErrorReplies errorReplies;

	private final SessionClock clock;

	private final FailureLog log;

	private final InboundMemory memory;

	private final PublishKeeper publishes;

	/**
	 * The bytes of this route's replies that have been converted, but not yet sent or
	 * given up.
	 */
	private final AtomicLong heldBytes = new AtomicLong();

	/** Completes when the last reply that waits for memory has started. */
	private final AtomicReference<CompletableFuture<Void>> backlog = new AtomicReference<>(
			CompletableFuture.completedFuture(null));

	/**
	 * Completes when memory is released, to wake the first reply that waits for memory.
	 */
	private volatile CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

	public ReplySender(RouterContext context, Route route, RouterSettings.Retry retry, Outages outages,
			RouteScheduler scheduler, HandlerLife life, Executor executor, @Nullable DeadLetterWriter writes,
			FailureLog log) {
		this.memory = context.settings().memory();
		this.route = route;
		this.retry = retry;
		this.outages = outages;
		this.scheduler = scheduler;
		this.statistics = context.statistics();
		this.life = life;
		this.executor = executor;
		this.writes = writes;
		// Without a dead-letter store, a stop does not wait for the replies, so nobody
		// reads this tracker.
		this.onlyCopies = (writes != null) ? writes.onlyCopies() : new OnlyCopyTracker();
		this.errorReplies = context.ports().errorReplies();
		this.clock = context.clock();
		this.log = log;
		this.publishes = new PublishKeeper(life, writes, this.onlyCopies, this.clock, log);
	}

	@Override
	public CompletableFuture<Void> keep(IgnoredPublish publish, RoutedDelivery origin) {
		return this.publishes.follow(publish, origin);
	}

	@Override
	public @Nullable CompletableFuture<Void> send(@Nullable Object result, HandlerCall call,
			@Nullable AbandonableCall running, @Nullable Runnable queued) {
		if (!(result instanceof PendingReplies || result instanceof StreamedReplies)) {
			return null;
		}
		if (this.outages.waits()) {
			// If this handler call was a probe, the probe ends now. If sending the
			// replies runs into an outage, they wait for that outage separately.
			call.received().forEach(RoutedDelivery::endProbe);
		}
		boolean stored = call.received()
			.stream()
			.anyMatch((request) -> request.delivery().qos() == 0 && !request.isAtMostOnce());
		boolean manual = this.route.definition().ackMode() == AckMode.MANUAL;
		return sendPart(result,
				new Origin(call.context(), stored, isLastCall(call), manual ? call.received() : List.of(), running),
				queued);
	}

	/**
	 * Whether the handler will not get the request again, because the request's
	 * de-duplication key is committed or the handler has acknowledged the request.
	 */
	private boolean isLastCall(HandlerCall call) {
		// After a stop, isSettled() is also true for a request that was left for
		// redelivery, and then does not prove that the handler has acknowledged.
		return this.outages.deduplicates()
				|| (call.received().stream().anyMatch(RoutedDelivery::isSettled) && !this.life.isStopped());
	}

	private CompletableFuture<Void> sendPart(@Nullable Object result, Origin origin, @Nullable Runnable queued) {
		if (origin.isAbandoned() && !(result instanceof StreamedReplies)) {
			Objects.requireNonNull(origin.running()).endsAs(AbandonableCall.Ending.RETURNED);
			// An operator has abandoned the handler call, so nothing is sent. A stream of
			// replies gets this failure when it offers its next part.
			return CompletableFuture.failedFuture(new AbandonableCall.AbandonedException());
		}
		if (result instanceof StreamedReplies stream) {
			// The handler's code produces the next part, so it needs a handler thread.
			stream.sender()
				.complete((part) -> sendPart(part, origin, null).thenRunAsync(
						() -> Assert.state(!this.life.isStopped(), "The session stopped before the handler completed"),
						this.executor));
			return stream.rest().thenCompose((last) -> sendPart(last, origin, queued));
		}
		if (!(result instanceof PendingReplies pending)) {
			return CompletableFuture.completedFuture(null);
		}
		List<Reply> replies = pending.replies();
		CompletableFuture<Void> sent = CompletableFuture.completedFuture(null);
		for (int from = 0; from < replies.size(); from += CHUNK_SIZE) {
			List<Reply> chunk = replies.subList(from, Math.min(from + CHUNK_SIZE, replies.size()));
			// The first chunk is sent on the calling thread, if that thread is allowed to
			// block. This keeps the replies in the order of their requests.
			Executor thread = (from == 0 && PreparedPublish.mayWait(pending.template())) ? Runnable::run
					: this.executor;
			boolean last = from + CHUNK_SIZE >= replies.size();
			sent = sent.thenComposeAsync((previous) -> {
				CompletableFuture<Void> all = CompletableFuture.allOf(chunk.stream()
					.map((reply) -> new Send(pending.template(), reply, origin).start())
					.toArray(CompletableFuture[]::new));
				if (last && queued != null) {
					backlog().thenRun(queued);
				}
				return all;
			}, thread);
		}
		if (origin.mayBeOnlyCopy() || replies.stream().anyMatch(origin::isAtMostOnce)) {
			this.onlyCopies.track(sent);
		}
		return sent;
	}

	@Override
	public CompletableFuture<Void> backlogEnd(CompletableFuture<?> call) {
		CompletableFuture<Void> backlog = backlog();
		if (backlog.isDone()) {
			return backlog;
		}
		return CompletableFuture.anyOf(backlog, call)
			.handle((result, failure) -> call.isDone())
			.thenCompose((ended) -> ended ? CompletableFuture.completedFuture(null) : backlogEnd(call));
	}

	private CompletableFuture<Void> backlog() {
		return Objects.requireNonNull(this.backlog.get());
	}

	/**
	 * Whether there is memory for another reply. One reply always fits, so a route never
	 * waits for the replies of another route.
	 */
	private boolean hasRoom() {
		return this.heldBytes.get() == 0 || this.memory.hasRoomForReplies();
	}

	private void charge(long bytes) {
		this.memory.chargeReplies(bytes);
		this.heldBytes.addAndGet(bytes);
		if (bytes < 0) {
			this.released.complete(null);
		}
	}

	private void signalWhenRoom(CompletableFuture<Void> room) {
		CompletableFuture<Void> next = new CompletableFuture<>();
		this.released = next;
		if (hasRoom()) {
			room.complete(null);
		}
		else {
			next.thenRun(() -> signalWhenRoom(room));
		}
	}

	/**
	 * The handler call that has produced a reply.
	 *
	 * @param context the context of the handler's attempt
	 * @param stored whether a request at QoS 0 has come through the inbox
	 * @param lastCall whether it is known that the handler is not called again
	 * @param manual the requests that the application may acknowledge at any time
	 * @param running the call, if an operator can abandon it
	 */
	private record Origin(AttemptContext context, boolean stored, boolean lastCall, List<RoutedDelivery> manual,
			@Nullable AbandonableCall running) {

		boolean isAbandoned() {
			return this.running != null && this.running.isAbandoned();
		}

		/**
		 * Whether the handler will not get the request again, so that this reply cannot
		 * be produced a second time.
		 */
		boolean onlyCopy() {
			return this.lastCall || this.manual.stream().anyMatch(RoutedDelivery::isAcknowledged);
		}

		boolean mayBeOnlyCopy() {
			return this.lastCall || !this.manual.isEmpty();
		}

		boolean isAtMostOnce(Reply reply) {
			return reply.request().qos() == 0 && !this.stored;
		}

	}

	private final class Send {

		private final CompletableFuture<Void> done = new CompletableFuture<>();

		private final MqttTemplate template;

		private final Reply reply;

		private final AttemptContext context;

		private final Origin origin;

		/**
		 * Prevents two dead letters for the reply, since a stop and a failed attempt may
		 * both want to write one.
		 */
		private final AtomicBoolean kept = new AtomicBoolean();

		private @Nullable PreparedPublish prepared;

		private int attempts;

		/**
		 * How many of the attempts failed in an outage, and so do not count against the
		 * retries.
		 */
		private int excused;

		/**
		 * The outage timeout and delays, created at the first failure. The field needs no
		 * lock, since the steps of sending a reply never overlap.
		 */
		private Outages.@Nullable Wait wait;

		Send(MqttTemplate template, Reply reply, Origin origin) {
			this.origin = origin;
			this.template = template;
			this.reply = reply;
			this.context = origin.context();
		}

		CompletableFuture<Void> start() {
			if (this.origin.mayBeOnlyCopy()) {
				this.done.whenComplete((result, failure) -> {
					if (failure != null && this.origin.onlyCopy()) {
						countLoss();
						log(Level.ERROR, failure, "is lost: the session stopped before it was sent or kept as a dead "
								+ "letter, and its handler is not called again", "was lost");
					}
				});
			}
			if (backlog().isDone() && hasRoom()) {
				attempt();
				return this.done;
			}
			CompletableFuture<Void> room = new CompletableFuture<>();
			CompletableFuture<Void> started = room.thenRunAsync(this::attempt, ReplySender.this.executor);
			guard(started);
			ReplySender.this.backlog.getAndSet(started.exceptionally((failure) -> null))
				.thenRun(() -> signalWhenRoom(room));
			return this.done;
		}

		private void attempt() {
			this.attempts++;
			guard(this.context.call(this::publish).handle((result, failure) -> {
				if (failure == null) {
					this.done.complete(null);
				}
				else {
					failed(Futures.unwrap(failure));
				}
				return null;
			}));
		}

		private CompletableFuture<?> publish() {
			try {
				if (this.prepared == null) {
					this.prepared = new PreparedPublish(this.template, this.reply.topic(), this.reply.payload(),
							this.reply.options());
					long bytes = this.prepared.message().memorySize();
					charge(bytes);
					this.done.whenComplete((result, failure) -> charge(-bytes));
				}
				return this.prepared.send(waitsOutOutages() ? this::waitsFor : null);
			}
			catch (Throwable ex) {
				return CompletableFuture.failedFuture(ex);
			}
		}

		private void failed(Throwable failure) {
			HandlerLife life = ReplySender.this.life;
			if (this.origin.isAbandoned() || (life.isStopped() && !isAtMostOnce())) {
				leave(failure);
			}
			else if (waitsFor(failure)) {
				this.excused++;
				guard(life.delayUntilStopping(outage().nextDelay())
					.thenRunAsync(() -> retry(failure), ReplySender.this.executor));
			}
			else if (isExcused(failure)) {
				// The outage continues, but the session stops or the route was removed.
				leave(failure);
			}
			else if (life.isStopping() || this.attempts - this.excused > maxRetries(failure)) {
				keep(failure);
			}
			else {
				Duration wait = ReplySender.this.retry.delayAfter(this.attempts - this.excused);
				if (this.attempts - this.excused == 1) {
					log(Level.WARN, failure, "is retried in " + wait.toMillis() + " ms", "was retried");
				}
				guard(life.delayUntilStopping(wait).thenRunAsync(() -> retry(failure), ReplySender.this.executor));
			}
		}

		/**
		 * Leaves the request for redelivery if the handler would then reply again.
		 * Otherwise keeps the reply as a dead letter.
		 */
		private void leave(Throwable failure) {
			if (this.origin.onlyCopy()) {
				keep(failure);
			}
			else {
				this.done.completeExceptionally(failure);
			}
		}

		private boolean waitsOutOutages() {
			return ReplySender.this.outages.waits() && !isAtMostOnce();
		}

		/**
		 * Whether a failure is an outage to wait out. The expiry of a reply is never an
		 * outage, since an expired reply is not meant to arrive later.
		 */
		private boolean isExcused(Throwable failure) {
			return waitsOutOutages() && !(failure instanceof MqttPublishException ex
					&& ex.getKind() == MqttPublishException.Kind.EXPIRED) && outage().excuses(failure);
		}

		/**
		 * Returns whether the reply has to wait for an outage to end. If so, also reports
		 * the outage.
		 */
		private boolean waitsFor(Throwable failure) {
			if (this.origin.isAbandoned() || !isExcused(failure) || outage().mustLeave()) {
				return false;
			}
			Outages.Wait wait = outage();
			if (ReplySender.this.scheduler.reportWait(wait, failure)) {
				// Ends the wait at a stop. A stopping session does not reconnect, so the
				// reply would only delay the stop.
				Runnable withdraw = ReplySender.this.life.whenStopping(() -> leave(failure));
				this.done.whenComplete((result, ended) -> {
					withdraw.run();
					ReplySender.this.scheduler.endWait(wait);
				});
			}
			return true;
		}

		private Outages.Wait outage() {
			if (this.wait == null) {
				this.wait = ReplySender.this.outages.replyFailed(this.reply.request());
			}
			return this.wait;
		}

		private void retry(Throwable failure) {
			if (ReplySender.this.life.isStopping() || this.origin.isAbandoned()) {
				failed(failure);
			}
			else {
				attempt();
			}
		}

		/**
		 * Whether the request has QoS 0 and has bypassed the inbox. The replies to such
		 * requests are not retried. No Receive Maximum limits the number of these
		 * requests, so waiting replies could pile up without bound.
		 */
		private boolean isAtMostOnce() {
			return this.origin.isAtMostOnce(this.reply);
		}

		private int maxRetries(Throwable failure) {
			int configured = isAtMostOnce() ? 0 : ReplySender.this.retry.maxRetries();
			if (this.prepared == null || !(failure instanceof MqttPublishException ex)) {
				return Math.min(configured, MAX_REFUSAL_RETRIES);
			}
			return switch (ex.getKind()) {
				case UNCERTAIN, EXPIRED -> 0;
				// The first copy may still arrive, and QoS 2 allows no second one.
				case TIMEOUT -> (ex.isOutcomeUnknown() && this.prepared.message().qos() == 2) ? 0 : configured;
				case BUFFER_FULL, OUTBOX_FULL, NOT_STORED -> configured;
				default -> Math.min(configured, MAX_REFUSAL_RETRIES);
			};
		}

		private DeadLetter deadLetter(Throwable failure) {
			MqttDelivery request = this.reply.request();
			OutboundPublish message = (this.prepared != null) ? this.prepared.message() : UnsentLetters
				.describe(this.reply.topic(), this.reply.payload(), request.qos(), request.correlationData());
			return UnsentLetters
				.of(StoredDelivery.unsent(request.session(), message, request.receivedAt()), this.prepared != null,
						failure, ReplySender.this.clock.now())
				.route(ReplySender.this.route.id())
				.attempts(this.attempts)
				.build();
		}

		private void keep(Throwable failure) {
			if (this.kept.compareAndSet(false, true)) {
				keep(deadLetter(failure), failure);
			}
		}

		private void keep(DeadLetter letter, Throwable failure) {
			DeadLetterWriter writes = ReplySender.this.writes;
			if (writes == null) {
				countLoss();
				giveUp(letter, failure, "is dropped. Set dead-letter.store to keep it", "was dropped");
				return;
			}
			// The write is retried until the stores close, since giving up would have the
			// request redelivered and handled again. For a QoS 0 request that has
			// bypassed the inbox, there is only one attempt.
			CompletableFuture<DeadLetterMetadata> written = isAtMostOnce()
					? writes.writeOnce(() -> letter, this.context)
					: writes.writeUntilClosed(letter, ReplySender.this.onlyCopies, this.context);
			guard(written.handle((metadata, unwritten) -> {
				if (unwritten == null) {
					giveUp(letter, failure, "is kept as dead letter " + letter.id(), "became a dead letter");
				}
				else if (isAtMostOnce()) {
					countLoss();
					giveUp(letter, failure, "is dropped, because its dead letter could not be written", "was dropped");
				}
				else {
					this.done.completeExceptionally(failure);
				}
				return null;
			}));
		}

		private void countLoss() {
			ReplySender.this.statistics.lost(Loss.REPLY_DROPPED);
		}

		private void giveUp(DeadLetter letter, Throwable failure, String outcome, String summary) {
			log(Level.ERROR, failure, outcome, summary);
			if (this.reply.topic().equals(this.reply.request().responseTopic())) {
				ReplySender.this.errorReplies.givenUp(this.reply.request(), letter.metadata().code(),
						this.context::run);
			}
			this.done.complete(null);
		}

		/**
		 * Fails the reply if an asynchronous step fails, as when the executor has been
		 * shut down.
		 */
		private void guard(CompletableFuture<?> step) {
			step.whenComplete((result, failure) -> {
				if (failure != null) {
					this.done.completeExceptionally(failure);
				}
			});
		}

		private void log(Level level, Throwable failure, String outcome, String summary) {
			this.context.run(() -> ReplySender.this.log.log(level, ReplySender.this.route, this.reply.request(),
					new HandlingFailure(DeadLetterCode.PUBLISH_REFUSED, "failed to send a reply", failure, null),
					"was handled; its reply " + outcome, "had a reply that " + summary));
		}

	}

}
