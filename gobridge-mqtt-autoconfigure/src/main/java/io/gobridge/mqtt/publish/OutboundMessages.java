package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.TimeoutSweep;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.runtime.WireThreads;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.KeyPrefix;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.PacketIdentifiers;
import io.gobridge.mqtt.session.Reconciler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Schedulers;

import org.springframework.util.ClassUtils;

/**
 * Everything that one session publishes: a bounded queue in front of the in-flight window
 * (MQTT 5, sections 4.3, 4.4 and 4.9). Thread-safe.
 * <p>
 * Every message goes through the queue, even if it can be sent at once. On a new
 * connection the unfinished ones go first. With Session Present = 1 they keep their
 * packet identifiers and carry DUP, and those with a PUBREC continue with PUBREL. With
 * Session Present = 0 all of them are new messages. A message for which the broker ends
 * each connection is given up ({@link Suspects}).
 * <p>
 * A timeout only completes the future: the packet identifier and the place in the window
 * stay taken until the broker answers or the session is new, since the broker still holds
 * them. {@link #stop()} fails everything that is left.
 */
public final class OutboundMessages implements OutboundFlow {

	private static final Logger logger = LoggerFactory.getLogger(OutboundMessages.class);

	private static final String NO_ROOM = "there was no room in the publish buffer before the timeout";

	private static final String NOT_STARTED = ", because the session has not started. It starts after the beans are "
			+ "created, unless auto-startup is false. Publish in an ApplicationRunner, or on ApplicationReadyEvent";

	private static final boolean REACTOR_PRESENT = ClassUtils.isPresent("reactor.core.scheduler.NonBlocking",
			OutboundMessages.class.getClassLoader());

	private final Mutex lock = new Mutex();

	private final PublishSettings settings;

	private final InFlight inFlight;

	private final TimeoutSweep timeouts;

	private final PublishResults results;

	private final SessionClock clock;

	private final PublishStatistics statistics = new Statistics();

	private final PublishAnswers answers;

	private final PublishQueue queue;

	private final SendingLine line;

	private final SubscriptionBarrier subscriptions;

	private final String session;

	private volatile KeyPrefix keys;

	/** Whether a refusal since the last stop has been logged. */
	private final AtomicBoolean refused = new AtomicBoolean();

	private volatile BooleanSupplier mayBeErased = () -> false;

	private final PublishRateLimiter limiter;

	private final SessionLoop loop;

	private @Nullable PublishWatchdog watchdog;

	private volatile Losses losses = Losses.unobserved();

	/** Sends for it, while its own connection stays closed. */
	private volatile @Nullable OutboundMessages instead;

	private Life life = Life.OPEN;

	/** Whether the session exists, but has never been started. */
	private volatile boolean unstarted;

	/** When the current connection began. */
	private long connectedAt;

	/**
	 * Creates the outbound messages of one session.
	 * @param session the name of the session
	 * @param settings how it publishes
	 * @param identifiers the packet identifiers of the session, which SUBSCRIBE and
	 * UNSUBSCRIBE share
	 * @param loop the loop of the session, which checks for timeouts
	 * @param clock the time
	 * @param completions completes the futures of callers
	 */
	public OutboundMessages(String session, PublishSettings settings, PacketIdentifiers identifiers, SessionLoop loop,
			SessionClock clock, Executor completions) {
		this.session = session;
		this.keys = KeyPrefix.ofConfigured(session);
		this.settings = settings;
		this.inFlight = new InFlight(identifiers, () -> Math.max(settings.bufferMemory().evenPart() / 2, 1),
				() -> loop.execute(this::resume));
		this.loop = loop;
		this.limiter = new PublishRateLimiter(settings.rateLimit(), loop, clock, this::resume);
		this.timeouts = new TimeoutSweep(loop, clock, this::sweep);
		this.results = new PublishResults(completions);
		this.clock = clock;
		this.queue = new PublishQueue(settings.bufferSize(), settings.bufferMemory());
		this.subscriptions = new SubscriptionBarrier(loop, this::changeAndSend);
		this.line = new SendingLine(this.subscriptions, this.queue, this.inFlight, this.results, clock,
				settings.birth(), this.limiter);
		this.answers = new PublishAnswers(this.inFlight, this.results);
	}

	/**
	 * Enables recovery from publishes that the broker leaves unanswered. Called before
	 * the session starts.
	 * @param degradations where a stall is reported, and how advice names keys
	 * @param reconnect asks for a new connection, without blocking
	 * @param readerPaused whether reading has paused since it was last asked
	 */
	public void recoverWith(Degradations degradations, Runnable reconnect, BooleanSupplier readerPaused) {
		this.watchdog = new PublishWatchdog(this.session, this.settings.ackTimeout(), this.inFlight, this.limiter,
				degradations, reconnect, readerPaused);
		this.keys = degradations.keys();
	}

	/** Returns how advice names the keys of the session. */
	public KeyPrefix keys() {
		return this.keys;
	}

	/**
	 * Sets where failed publishes are reported. Called before the session starts.
	 * @param losses those of the session
	 */
	public void reportTo(Losses losses) {
		this.losses = losses;
	}

	/**
	 * Sets a remedy for publishes that the broker's access rules may have refused.
	 * @param advice sentences without the last full stop
	 */
	public void adviseOnAccess(String advice) {
		this.results.adviseOnAccess(advice);
	}

	/** Sets whether failures are to say that the session has never been started. */
	public void unstarted(boolean unstarted) {
		this.unstarted = unstarted;
	}

	/**
	 * Completes the text of a timeout or a full buffer.
	 * @param advice the remedy for a session that has started: empty, or text that begins
	 * with its punctuation
	 */
	public String explain(String problem, String advice) {
		return problem + (this.unstarted ? NOT_STARTED : advice);
	}

	/** Reports the failure of a publish whose caller may never look at its future. */
	void report(@Nullable Throwable failure) {
		if (!(failure instanceof MqttPublishException failed)) {
			return;
		}
		if (failed.getKind() == Kind.STOPPED) {
			// The stop has its own warnings.
			this.losses.add(Loss.PUBLISH_FAILED);
		}
		else {
			// Neither an outbox nor an access rule cures a mistake in the code.
			boolean mistake = failed.getKind() == Kind.INVALID || failed.unstarted;
			this.losses.addAndLog(Loss.PUBLISH_FAILED, ValueFreeText.isMarked(failed) ? failed.getMessage()
					: failed.getKind() + " on '" + PublishSyntax.quoted(failed.getTopic()) + "'", !mistake);
		}
	}

	/**
	 * Replaces the current connection, if any, without counting that against the messages
	 * in flight.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	public void reconnect() {
		locked(() -> {
			if (this.watchdog != null && this.line.connected() != null) {
				this.watchdog.reconnect();
			}
		});
	}

	/**
	 * Returns the rate limit in force.
	 * @return messages per second, or {@link Integer#MAX_VALUE}
	 */
	public int rateLimit() {
		return this.limiter.rate();
	}

	private void resume() {
		changeAndSend(this.limiter::cancel);
	}

	private void watch(ConnectionEpoch epoch, PublishWatchdog watching) {
		this.loop.scheduleCheck(() -> {
			if (!epoch.isRetired()) {
				watch(epoch, watching);
				locked(() -> watching.check(epoch));
			}
		}, PublishWatchdog.INTERVAL);
	}

	String session() {
		return this.session;
	}

	/**
	 * Returns what was published.
	 * @return the statistics, always up to date
	 */
	public PublishStatistics statistics() {
		return this.statistics;
	}

	/**
	 * Sends a message that has passed {@link PublishSyntax}; a request waits until its
	 * reply can arrive.
	 */
	PublishFuture send(OutboundPublish publish, @Nullable Duration timeout, @Nullable PublishWatch watch,
			@Nullable PendingRequest<?> request) {
		return send(publish, timeout, watch, request, null);
	}

	PublishFuture send(OutboundPublish publish, @Nullable Duration timeout, @Nullable PublishWatch watch,
			@Nullable PendingRequest<?> request, @Nullable Predicate<MqttPublishException> waitsOffline) {
		OutboundMessages instead = this.instead;
		if (instead != null && request == null) {
			return instead.send(publish, timeout, watch, null, waitsOffline);
		}
		PendingPublish pending = new PendingPublish(publish, this.clock.nanoTime(), this.settings.nanos(timeout), watch,
				request);
		pending.waitsOffline = waitsOffline;
		MqttPublishException refusal;
		Condition room;
		this.lock.lock();
		try {
			refusal = accept(pending);
			moveWaiting();
			room = pending.room;
			this.line.drain();
		}
		finally {
			unlock();
		}
		if (refusal != null) {
			warnOnce(refusal);
			return refuse(refusal, watch);
		}
		if (room != null) {
			awaitRoom(pending, room);
		}
		return pending.future;
	}

	/** Has another connection send the publishes that wait, and later ones. */
	void divertTo(@Nullable OutboundMessages instead) {
		locked(() -> {
			this.instead = instead;
			moveWaiting();
		});
	}

	private void moveWaiting() {
		OutboundMessages instead = this.instead;
		if (instead == null) {
			return;
		}
		for (PendingPublish pending = this.queue.peek(); pending != null; pending = this.queue.peek()) {
			this.queue.remove();
			// Its packet identifier or reply topic means nothing there.
			if (pending.packetId != 0 || pending.request != null || !instead.adopt(pending)) {
				this.inFlight.giveBack(pending);
				this.results.fail(pending, Kind.STOPPED, "the connection for publishing stays closed");
			}
		}
	}

	private boolean adopt(PendingPublish pending) {
		this.lock.lock();
		try {
			if (this.life == Life.OPEN) {
				this.queue.add(pending);
				this.timeouts.cover(pending.unsentUntil());
				this.line.drain();
			}
			return this.life == Life.OPEN;
		}
		finally {
			unlock();
		}
	}

	/**
	 * Sends messages that are stored elsewhere, in order, as soon as possible: they have
	 * no timeout and take no room in the buffer.
	 * @param messages the messages; they are withdrawn at once if the session takes no
	 * more
	 */
	public void send(Collection<? extends KeptMessage> messages) {
		locked(() -> {
			long now = this.clock.nanoTime();
			for (KeptMessage message : messages) {
				PendingPublish pending = PendingPublish.of(message, now);
				if (this.life != Life.OPEN) {
					this.results.withdraw(pending);
					continue;
				}
				this.queue.add(pending);
				if (pending.expires()) {
					this.timeouts.cover(pending.unsentUntil());
				}
			}
			this.line.drain();
		});
	}

	/**
	 * Makes the publishes of each connection wait briefly for its subscriptions. Call
	 * this before the start.
	 * @param reconciler makes the subscriptions
	 * @return the reconciler for the session to use
	 */
	public Reconciler sendingAfter(Reconciler reconciler) {
		return this.subscriptions.decorate(reconciler);
	}

	/**
	 * Makes publishes that are accepted from now on wait briefly for a subscription.
	 * @param subscription completes when the broker has answered it
	 */
	public void sendAfter(CompletableFuture<?> subscription) {
		locked(() -> this.subscriptions.add(subscription, this.clock.nanoTime()));
		subscription.whenComplete((done, failure) -> changeAndSend(() -> this.subscriptions.remove(subscription)));
	}

	/** Replies can arrive, so requests are sent. */
	void releaseRequests(String replyTopic) {
		changeAndSend(() -> this.queue.release(replyTopic));
	}

	/**
	 * Replies cannot arrive: no request is sent until they can.
	 * @param requests the open requests
	 * @param lost selects those that must not be sent, or not again
	 * @return the selected requests
	 */
	List<PendingRequest<?>> withholdRequests(Collection<PendingRequest<?>> requests,
			Predicate<PendingRequest<?>> lost) {
		List<PendingRequest<?>> taken = new ArrayList<>();
		locked(() -> {
			for (PendingRequest<?> request : requests) {
				if (lost.test(request)) {
					taken.add(request);
					PendingPublish message = request.message;
					if (message != null) {
						this.results.cancel(message);
					}
				}
			}
			this.queue.withhold((over) -> {
				this.inFlight.giveBack(over);
				this.results.discard(over);
			});
		});
		return taken;
	}

	private void changeAndSend(Runnable change) {
		locked(() -> {
			change.run();
			this.line.drain();
		});
	}

	/**
	 * Whether the calling thread may wait for something other than the connection. The
	 * threads of connections and session loops make room in the buffer, and would wait
	 * for themselves. A thread on which Reactor forbids blocking serves many others.
	 */
	public boolean mayWait() {
		OutboundMessages instead = this.instead;
		return (instead == null || instead.mayWait()) && !this.loop.inLoop() && !WireThreads.isCurrent()
				&& !(REACTOR_PRESENT && Schedulers.isInNonBlockingThread());
	}

	void count(PublishOutcome outcome) {
		this.results.count(outcome);
	}

	PublishFuture refuse(MqttPublishException failure, @Nullable PublishWatch watch) {
		this.results.count(PublishOutcome.of(failure.getKind()));
		if (watch != null) {
			watch.ended(null, failure);
		}
		PublishFuture refused = new PublishFuture();
		refused.completeExceptionally(failure);
		return refused;
	}

	/** Fails an unanswered message, because the session of its handler stops. */
	void giveUp(PublishFuture future) {
		locked(() -> all().filter((pending) -> pending.future == future)
			.findFirst()
			.ifPresent((pending) -> this.results.fail(pending, Kind.STOPPED, "its handler's session was stopped")));
		OutboundMessages instead = this.instead;
		if (instead != null) {
			instead.giveUp(future);
		}
	}

	boolean isOffline() {
		OutboundMessages instead = this.instead;
		return (instead != null) ? instead.isOffline() : this.lock.get(() -> this.line.connected() == null);
	}

	/**
	 * Later refusals of the same stop are only counted.
	 */
	private void warnOnce(MqttPublishException refusal) {
		if (refusal.getKind() == Kind.STOPPED && this.refused.compareAndSet(false, true)) {
			logger.warn("Session '{}' is stopped, so a message to '{}' was refused. Further refusals "
					+ "are not logged. Publish before the phase gobridge.mqtt.lifecycle.publisher-phase ends, or lower "
					+ "it; with auto-startup=false, start the session first", this.session,
					PublishSyntax.quoted(refusal.getTopic()));
		}
	}

	/** Has new publishes refused while the session may have been erased. */
	public void refuseWhile(BooleanSupplier mayBeErased) {
		this.mayBeErased = mayBeErased;
	}

	/** Returns the refusal that {@link #refuseWhile} demands now, or {@code null}. */
	public @Nullable MqttPublishException refusalOfErased(String topic) {
		return !this.mayBeErased.getAsBoolean() ? null : MqttPublishException.of(Kind.STOPPED, topic,
				"was not sent: the session may have been erased, and no topology provider has declared it since", false,
				null);
	}

	private @Nullable MqttPublishException accept(PendingPublish pending) {
		MqttPublishException erased = refusalOfErased(pending.topic());
		if (erased != null) {
			return erased;
		}
		if (this.life != Life.OPEN) {
			return PublishResults.failure(pending, Kind.STOPPED, "the session is stopped");
		}
		BrokerLimits limits = this.line.connected();
		if (limits != null) {
			MqttPublishException tooMuch = limits.check(pending);
			if (tooMuch != null) {
				return tooMuch;
			}
		}
		if (!this.queue.offer(pending)) {
			if (this.settings.onOverflow() != OverflowPolicy.WAIT || !mayWait()) {
				return failure(pending, Kind.BUFFER_FULL,
						"the publish buffer is full" + ((this.settings.onOverflow() == OverflowPolicy.WAIT)
								? ", and this thread must not wait" : ""),
						". Publish more slowly, or raise " + this.keys.common()
								+ "publish.buffer-size or buffer-memory");
			}
			this.queue.line(pending, this.lock);
		}
		this.timeouts.cover(pending.unsentUntil());
		return null;
	}

	/**
	 * Waits until the message has moved into the queue or has failed. The sweep ends the
	 * wait as well; the time limit here is for a loop that is not running.
	 */
	private void awaitRoom(PendingPublish pending, Condition room) {
		this.lock.lock();
		try {
			while (pending.room != null) {
				long remaining = pending.unsentUntil() - this.clock.nanoTime();
				if (remaining <= 0) {
					noRoom(pending, NO_ROOM);
				}
				else {
					room.awaitNanos(remaining);
				}
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			if (pending.room != null) {
				noRoom(pending, "its caller was interrupted while it waited for room in the publish buffer");
			}
		}
		finally {
			unlock();
		}
	}

	private void noRoom(PendingPublish pending, String why) {
		this.queue.leave(pending);
		late(pending, this.clock.nanoTime(), Kind.BUFFER_FULL, why);
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void opened(ConnectionEpoch epoch) {
		locked(() -> {
			if (this.life == Life.OPEN) {
				this.subscriptions.opened(epoch);
			}
			if (this.life != Life.STOPPED) {
				this.connectedAt = this.clock.nanoTime();
				this.line.open(epoch);
				if (this.watchdog != null) {
					watch(epoch, this.watchdog);
				}
			}
		});
	}

	@Override
	@RunsOn(RunsOn.Kind.WIRE)
	public void answered(ConnectionListener.PublishAnswer kind, int packetId, int reasonCode,
			@Nullable String reasonString) {
		locked(() -> {
			this.answers.take(kind, packetId, reasonCode, reasonString, this.line.connected());
			this.line.drain();
		});
	}

	@Override
	public void writable() {
		locked(this.line::unblock);
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void retired(ConnectionEpoch epoch) {
		locked(() -> {
			boolean lost = !epoch.wasClosedByThisSide();
			if (this.watchdog != null) {
				lost &= !this.watchdog.isReconnecting();
				this.watchdog.disconnected();
			}
			this.line.retire(epoch, lost);
		});
	}

	/**
	 * Accepts messages, before the first start and again after a stop. Without a
	 * connection they wait for one.
	 */
	public void start() {
		locked(() -> {
			this.life = Life.OPEN;
			this.refused.set(false);
		});
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void quiesce() {
		changeAndSend(() -> {
			this.life = Life.ENDING;
			this.subscriptions.clear();
		});
	}

	@Override
	public boolean isIdle() {
		return this.lock.get(() -> all().noneMatch(PendingPublish::isWaitedFor));
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void stop() {
		List<PendingPublish> dropped = new ArrayList<>();
		locked(() -> {
			this.life = Life.STOPPED;
			this.timeouts.cancel();
			all().forEach(this.results::withdraw);
			all().filter((pending) -> !pending.isOver()).forEach(dropped::add);
			all().forEach((pending) -> this.results.fail(pending, Kind.STOPPED, "the session was stopped"));
			this.line.close();
			if (this.watchdog != null) {
				this.watchdog.clearStall();
			}
		});
		if (!dropped.isEmpty()) {
			long sent = dropped.stream().filter((pending) -> pending.connections > 0).count();
			logger.warn(
					"Session '{}' stops with published messages that the broker has not answered: {} sent, "
							+ "which may have arrived, and {} not sent. They are dropped, and their futures fail. "
							+ "While connected, they get the time that the handlers leave of {}shutdown.drain-timeout",
					this.session, sent, dropped.size() - sent, this.keys.common());
		}
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void sweep() {
		locked(() -> {
			long now = this.clock.nanoTime();
			all().forEach((pending) -> keepWaiting(pending, now));
			this.queue.expire(now, (pending) -> late(pending, now, Kind.TIMEOUT, "it was not sent before the timeout"),
					(pending) -> late(pending, now, Kind.BUFFER_FULL, NO_ROOM));
			this.inFlight.stream()
				.filter((pending) -> pending.isTimedOut(now))
				.forEach((pending) -> this.results.fail(pending,
						failure(pending, Kind.TIMEOUT, "the broker did not answer before the timeout")));
			this.line.drain();
			this.timeouts.next(LongStream.concat(
					this.inFlight.stream().filter((pending) -> !pending.ended).mapToLong((pending) -> pending.deadline),
					this.queue.stream().mapToLong(PendingPublish::unsentUntil)));
		});
	}

	/** Sending it again instead would lose its place in the order, and may double it. */
	private void keepWaiting(PendingPublish pending, long now) {
		Predicate<MqttPublishException> waits = pending.waitsOffline;
		if (waits != null && !pending.isOver() && pending.isTimedOut(now) && isOfflineSince(pending.timedFrom)
				&& waits.test(failure(pending, Kind.TIMEOUT, "there is no connection"))) {
			pending.restartTimeout(now);
		}
	}

	private void late(PendingPublish pending, long now, Kind kind, String why) {
		this.results.fail(pending, pending.isExpired(now) ? failure(pending, Kind.EXPIRED, PublishResults.EXPIRED)
				: failure(pending, kind, why));
	}

	private MqttPublishException failure(PendingPublish pending, Kind kind, String why) {
		String advice = (this.watchdog != null && this.watchdog.isIncomingAhead())
				? ". Incoming data is ahead of the broker's answer. With " + this.keys.own()
						+ "publish.own-connection=true, ordinary publishes do not wait behind it"
				: "";
		return failure(pending, kind, why, advice);
	}

	private MqttPublishException failure(PendingPublish pending, Kind kind, String why, String advice) {
		MqttPublishException failure = PublishResults.failure(pending, kind, explain(why, advice));
		failure.unstarted = this.unstarted;
		return OfflineFailures.mark(failure, isOfflineSince(pending.timedFrom));
	}

	/**
	 * Returns whether the session lacks a connection, or has lacked one since some time.
	 * @param since a reading of the session's clock
	 * @return whether a wait that began then may be due to that
	 */
	public boolean wasOfflineSince(long since) {
		return this.lock.get(() -> isOfflineSince(since));
	}

	private boolean isOfflineSince(long since) {
		return this.line.connected() == null || this.connectedAt - since > 0;
	}

	private Stream<PendingPublish> all() {
		return Stream.concat(this.inFlight.stream(), this.queue.stream());
	}

	private void locked(Runnable action) {
		this.lock.lock();
		try {
			action.run();
		}
		finally {
			unlock();
		}
	}

	/**
	 * Releases the lock first: a future must not complete under it, because it may have
	 * dependent stages that run any code.
	 */
	private void unlock() {
		List<PublishResults.Ending> ended = this.results.take();
		this.lock.unlock();
		this.results.deliver(ended);
	}

	private enum Life {

		OPEN, ENDING, STOPPED

	}

	private final class Statistics implements PublishStatistics {

		@Override
		public long count(PublishOutcome outcome) {
			return OutboundMessages.this.results.value(outcome);
		}

		@Override
		public int inFlight() {
			return OutboundMessages.this.lock.get(OutboundMessages.this.inFlight::size);
		}

		@Override
		public int waiting() {
			return OutboundMessages.this.lock.get(OutboundMessages.this.queue::size);
		}

	}

}
