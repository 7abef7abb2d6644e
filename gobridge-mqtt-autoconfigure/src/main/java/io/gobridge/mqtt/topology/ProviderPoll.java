package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.ProvidedRoutes;
import io.gobridge.mqtt.runtime.ApplicationThreads;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.ClassNames;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.topology.AnswerApplier.Applied;
import io.gobridge.mqtt.topology.TopologyStatus.Cause;
import io.gobridge.mqtt.topology.TopologyStatus.Refusal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the topology providers on one thread. Each round asks all providers, and applies
 * their combined answer: the sessions and routes that they declare. Internal.
 * Thread-safe, and no method waits for a provider.
 */
public final class ProviderPoll implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	/**
	 * The time after which an unfinished round is reported as a problem. A late answer is
	 * still applied.
	 */
	private static final Duration PATIENCE = Duration.ofSeconds(10);

	private static final String STOPPED = "This instance does not ask its providers, since its context has "
			+ "stopped. It asks at its next start, and other instances at their next interval";

	private final DefaultMqttRouteRegistry registry;

	private final Duration interval;

	private final SessionClock clock;

	/**
	 * Runs the application's callbacks. Each gets a new thread, since a callback may work
	 * for any session, and must not see another session's thread-local values.
	 */
	private final Executor callers = new ApplicationThreads().singleUseCallers("gobridge-mqtt-topology-callers");

	private final AtomicBoolean enabled = new AtomicBoolean();

	private final CompletableFuture<Void> firstAnswer = new CompletableFuture<>();

	/** Lets one thread at a time apply an answer, and guards {@link #latest}. */
	private final Mutex applying = new Mutex();

	private @Nullable Answer latest;

	private volatile AnswerApplier applier;

	/**
	 * Whether a thread is about to apply the latest answer again. Further requests to do
	 * so are merged into that one.
	 */
	private final AtomicBoolean applicationDue = new AtomicBoolean();

	private final AtomicBoolean readinessDue = new AtomicBoolean();

	/** Guards the fields below. Never held while the registry or a provider is called. */
	private final Mutex lock = new Mutex();

	/** The refreshes that have no result yet. */
	private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

	/**
	 * The future that {@link #freshAnswer} has returned for the next round, or
	 * {@code null} if nobody has asked for that round.
	 */
	private @Nullable CompletableFuture<Void> fresh;

	/**
	 * The futures of {@link #freshAnswer} for which a round has begun, but no answer has
	 * been applied yet.
	 */
	private final List<CompletableFuture<Void>> unanswered = new CopyOnWriteArrayList<>();

	/** Counted down to start the next round without waiting for the interval. */
	private CountDownLatch due = new CountDownLatch(1);

	private TopologyStatus status = TopologyStatus.UNANSWERED;

	private Consumer<TopologyStatus> listener = (ignored) -> {
	};

	private Runnable readiness = () -> {
	};

	/**
	 * The thread that creates the application context, which must not wait for a refresh;
	 * {@code null} after the first start or stop.
	 */
	private @Nullable Thread starter = Thread.currentThread();

	/** The current polling thread and its state; {@code null} while stopped. */
	private @Nullable Run run;

	/** Creates the poll without starting its thread. */
	public ProviderPoll(DefaultMqttRouteRegistry registry, Duration interval, SessionClock clock) {
		this.registry = registry;
		this.interval = interval;
		this.clock = clock;
		this.applier = AnswerApplier.refusingSessions(registry);
	}

	/**
	 * Sets the component that runs the sessions of each answer. Call this before the
	 * start.
	 */
	public void giveSessionsTo(SessionTarget sessions) {
		this.applier = new AnswerApplier(this.registry, sessions);
	}

	/**
	 * Returns the time of the last answer, its refused entries, and any failure since.
	 */
	public TopologyStatus status() {
		return this.lock.get(() -> this.status);
	}

	/** Declares that there are providers. Call it before any session starts. */
	public void enable() {
		if (this.enabled.compareAndSet(false, true)) {
			this.registry.provided().expect(this::wake);
		}
	}

	/** Whether there are providers. */
	public boolean isEnabled() {
		return this.enabled.get();
	}

	/**
	 * Sets the callbacks for changes of the status.
	 * @param listener called now and after each round; must not block
	 * @param readiness called after each round and each start of a session; may block
	 */
	public void reportTo(Consumer<TopologyStatus> listener, Runnable readiness) {
		this.lock.run(() -> {
			this.listener = listener;
			this.readiness = readiness;
			listener.accept(this.status);
		});
	}

	/** Runs a task once an answer has been applied, or now if there is no provider. */
	public void afterFirstAnswer(Runnable task) {
		if (isEnabled()) {
			this.firstAnswer.thenRun(() -> this.callers.execute(task));
		}
		else {
			task.run();
		}
	}

	/**
	 * Starts polling, or restarts it after {@link #close()}. Does nothing without a
	 * provider.
	 */
	public void start(List<MqttTopologyProvider> providers, @Nullable ClassLoader loader) {
		this.lock.run(() -> {
			if (isEnabled() && this.run == null) {
				Run started = new Run(providers, loader);
				Threads.start(started.thread);
				this.run = started;
				this.starter = null;
			}
		});
	}

	/** Whether polling has been started, and not closed since. */
	public boolean isRunning() {
		return this.lock.get(() -> this.run != null);
	}

	/**
	 * Stops polling, and fails the pending refreshes. The provided routes stay
	 * registered.
	 */
	@Override
	public void close() {
		this.lock.run(() -> {
			// Interrupt only a provider that hangs, since an interrupt can close the
			// files of an embedded database that the provider reads.
			if (this.run != null && this.run.overdue) {
				this.run.thread.interrupt();
			}
			this.run = null;
			this.starter = null;
			wake();
			List.copyOf(this.waiting).forEach((refresh) -> refuse(refresh, STOPPED));
		});
	}

	/**
	 * Triggers a round, and completes the future with the result of a round that begins
	 * after this call.
	 */
	public void request(CompletableFuture<Void> refresh) {
		this.lock.run(() -> {
			String refusal = (this.starter != null) ? null : (this.run == null) ? STOPPED : deadlock();
			if (refusal != null) {
				refuse(refresh, refusal);
				return;
			}
			this.waiting.add(refresh);
			// Remove the future as soon as it completes, even by its caller's timeout.
			// Otherwise futures would pile up while a provider hangs.
			refresh.whenComplete((none, failure) -> this.lock.run(() -> this.waiting.remove(refresh)));
			wake();
		});
	}

	/**
	 * Triggers a round, and completes when the answer of a round that begins after this
	 * call has been applied. Unlike a refresh, the future does not wait until sessions
	 * have started or route changes are in effect. If a provider fails, the future stays
	 * pending, and the providers are asked again within seconds. Callbacks must not
	 * block.
	 */
	public CompletableFuture<Void> freshAnswer() {
		return this.lock.get(() -> {
			CompletableFuture<Void> next = Objects.requireNonNullElseGet(this.fresh, CompletableFuture::new);
			this.fresh = next;
			wake();
			return next;
		});
	}

	/**
	 * Returns why the calling thread would deadlock if it waited for a round, or
	 * {@code null} if it may wait.
	 */
	@Nullable String deadlock() {
		return this.lock.<@Nullable String>get(() -> {
			if (Thread.currentThread() == this.starter) {
				return "The providers are first asked when the context has started, so its start cannot wait "
						+ "for refresh() or erase(). Wait in an ApplicationRunner, or not at all";
			}
			return (this.run != null && Thread.currentThread() == this.run.thread)
					? "A provider cannot use refresh() or erase(), which would call it again. Call them where the data changes"
					: null;
		});
	}

	void refuse(CompletableFuture<Void> refresh, String reason) {
		complete(List.of(refresh), ValueFreeText.mark(new IllegalStateException(reason)));
	}

	private void complete(List<CompletableFuture<Void>> refreshes, @Nullable Throwable failure) {
		this.lock.run(() -> refreshes.forEach(this.waiting::remove));
		refreshes.forEach((refresh) -> this.callers.execute(() -> Futures.complete(refresh, null, failure)));
	}

	private void wake() {
		this.lock.run(() -> this.due.countDown());
	}

	private void publish(TopologyStatus next) {
		this.status = next;
		this.listener.accept(next);
		if (this.readinessDue.compareAndSet(false, true)) {
			Runnable look = this.readiness;
			this.callers.execute(() -> {
				this.readinessDue.set(false);
				look.run();
			});
		}
	}

	/**
	 * Applies the latest answer again after a session has started or stopped, for example
	 * to create the new version of a changed session. The providers are not asked, since
	 * a failing or hanging provider would leave the stopped session without a successor.
	 */
	private void applyAgain() {
		if (!this.applicationDue.compareAndSet(false, true)) {
			return;
		}
		try {
			this.applying.run(() -> {
				this.applicationDue.set(false);
				List<Refusal> refused = this.applier.apply(Objects.requireNonNull(this.latest), this::applyAgain)
					.refusals();
				this.lock
					.run(() -> publish(new TopologyStatus(this.status.answeredAt(), this.status.failure(), refused)));
			});
		}
		catch (RuntimeException | Error ex) {
			logger.error("A change of the provided sessions has failed. It continues with the next answer", ex);
		}
	}

	/**
	 * The polling thread from one start to the next stop. The result of a provider call
	 * that outlasts the stop is ignored.
	 */
	private final class Run {

		private final List<MqttTopologyProvider> providers;

		private final Thread thread;

		/**
		 * The summaries of the failures that were logged since the last answer, so that
		 * each is logged once.
		 */
		private final Set<String> logged = new HashSet<>();

		/**
		 * Names the provider or step that the round is in, for use as the subject of a
		 * failure message.
		 */
		private volatile String callee = "";

		/**
		 * Completes when the route changes of all answers so far are in effect. An
		 * unchanged answer makes no changes itself, but a refresh must still wait for
		 * those of earlier answers.
		 */
		private CompletableFuture<Void> routed = CompletableFuture.completedFuture(null);

		/**
		 * Whether the current round has taken longer than {@code PATIENCE}. Guarded by
		 * the lock.
		 */
		private boolean overdue;

		Run(List<MqttTopologyProvider> providers, @Nullable ClassLoader loader) {
			this.providers = providers;
			this.thread = Threads.daemon("gobridge-mqtt-topology", loader, this::work);
		}

		private boolean ifCurrent(Runnable action) {
			return ProviderPoll.this.lock.get(() -> {
				boolean current = ProviderPoll.this.run == this;
				if (current) {
					action.run();
				}
				return current;
			});
		}

		private boolean isCurrent() {
			return ProviderPoll.this.lock.get(() -> ProviderPoll.this.run == this);
		}

		private void work() {
			while (isCurrent()) {
				CountDownLatch next = new CountDownLatch(1);
				List<CompletableFuture<Void>> refreshes = new ArrayList<>();
				if (ifCurrent(() -> {
					ProviderPoll.this.due = next;
					refreshes.addAll(ProviderPoll.this.waiting);
					Optional.ofNullable(ProviderPoll.this.fresh).ifPresent(ProviderPoll.this.unanswered::add);
					ProviderPoll.this.fresh = null;
				})) {
					try {
						round(refreshes);
					}
					catch (RuntimeException | Error ex) {
						// Reporting a failure can fail too, as when memory is short.
						logger.error("Asking the providers has failed unexpectedly. They are asked again", ex);
					}
					pause(next);
				}
			}
		}

		private void pause(CountDownLatch next) {
			try {
				// Clear the interrupt flag: if a provider left it set, every pause would
				// end at once.
				Thread.interrupted();
				Duration interval = ProviderPoll.this.interval;
				ProviderPoll.this.clock.await(next, ProviderPoll.this.unanswered.isEmpty() ? interval
						: Collections.min(List.of(interval, Backoff.LONGEST_IN_OUTAGE)));
			}
			catch (InterruptedException ex) {
				// Ignore the interrupt: only close() ends the polling loop.
			}
		}

		private void round(List<CompletableFuture<Void>> refreshes) {
			AtomicBoolean ended = new AtomicBoolean();
			CompletableFuture<Void> timer = new CompletableFuture<>();
			timer.thenRunAsync(() -> ProviderPoll.this.lock.run(() -> {
				if (!ended.get()) {
					reportOverdue();
				}
			}), ProviderPoll.this.callers);
			try {
				timer.completeOnTimeout(null, ProviderPoll.this.clock.realTime(PATIENCE).toNanos(),
						TimeUnit.NANOSECONDS);
				Answer answer = ask();
				this.callee = "the registration of the providers' answer";
				ProviderPoll.this.applying.run(() -> {
					if (isCurrent()) {
						ProviderPoll.this.latest = answer;
						Applied outcome = ProviderPoll.this.applier.apply(answer, ProviderPoll.this::applyAgain);
						ended.set(true);
						applied(answer, outcome, refreshes);
					}
				});
			}
			catch (Throwable ex) {
				ended.set(true);
				failed(ex, refreshes);
			}
			finally {
				timer.cancel(false);
				ProviderPoll.this.lock.run(() -> this.overdue = false);
			}
		}

		/**
		 * Asks each provider in turn. After a stop, the remaining providers are skipped,
		 * so the answer is incomplete.
		 */
		private Answer ask() throws Exception {
			Answer answer = new Answer(ProviderPoll.this.registry.provided().mark());
			for (MqttTopologyProvider provider : this.providers) {
				if (isCurrent()) {
					this.callee = "the provider " + ClassNames.ofInstance(provider);
					answer.ask(provider);
					Thread.interrupted();
				}
			}
			return answer;
		}

		private void applied(Answer answer, Applied applied, List<CompletableFuture<Void>> refreshes) {
			this.logged.clear();
			ProviderPoll.this.unanswered.forEach((awaited) -> awaited.complete(null));
			ProviderPoll.this.unanswered.removeIf(CompletableFuture::isDone);
			TopologyStatus next = new TopologyStatus(ProviderPoll.this.clock.now(), null, applied.refusals());
			if (ifCurrent(() -> publish(next)) && ProviderPoll.this.firstAnswer.complete(null)) {
				logger.info("The providers have answered. Sessions: {}, routes: {}, refused entries: {}",
						answer.sessions.size(), answer.routes.size(), next.refused().size());
			}
			ProvidedRoutes.Outcome outcome = applied.routes();
			if (!outcome.routed().isDone()) {
				this.routed = CompletableFuture.allOf(this.routed, outcome.routed());
			}
			if (outcome.outdated()) {
				wake();
			}
			else if (!refreshes.isEmpty()) {
				CompletableFuture.allOf(this.routed, ProviderPoll.this.applier.sessions().started())
					.whenComplete((none, failure) -> complete(refreshes, failure));
			}
		}

		private void failed(Throwable failure, List<CompletableFuture<Void>> refreshes) {
			try {
				Cause cause = Cause.thrown(this.callee + " threw", failure);
				// Log each new kind of failure here, and do not rely on the listener of
				// the status. The listener logs only the first failure, which may have
				// been a hanging provider rather than this exception.
				if (isCurrent() && this.logged.add(cause.summary())) {
					logger.warn("The providers have given no complete answer: {}", cause.summary(), failure);
				}
				ifCurrent(() -> publish(ProviderPoll.this.status.failed(cause)));
			}
			finally {
				ifCurrent(() -> complete(refreshes, failure));
			}
		}

		private void reportOverdue() {
			this.overdue = true;
			Cause cause = new Cause(this.callee + " has not returned after " + LogText.duration(PATIENCE), null);
			if (!ifCurrent(() -> publish(ProviderPoll.this.status.failed(cause)))) {
				this.thread.interrupt();
			}
		}

	}

}
