package io.gobridge.mqtt.topology;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.ProvidedRoutes;
import io.gobridge.mqtt.runtime.CallerThreads;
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
 * Asks the providers on one thread, and has each complete answer applied. Internal. Any
 * thread may call it, and no method waits for a provider.
 */
public final class ProviderPoll implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(MqttTopologyManager.class);

	/** A round that takes longer is reported. Its answer still counts. */
	private static final Duration PATIENCE = Duration.ofSeconds(10);

	private static final String STOPPED = "This instance does not ask its providers, since its context has "
			+ "stopped. It asks at its next start, and other instances at their next interval";

	private final DefaultMqttRouteRegistry registry;

	private final Duration interval;

	private final SessionClock clock;

	/** Runs the application's callbacks. Its threads end when idle. */
	private final Executor callers = new CallerThreads("topology");

	private final AtomicBoolean enabled = new AtomicBoolean();

	private final CompletableFuture<Void> firstAnswer = new CompletableFuture<>();

	/** Lets one thread at a time apply an answer, and guards {@link #latest}. */
	private final Mutex applying = new Mutex();

	private @Nullable Answer latest;

	private volatile AnswerApplier applier;

	/** Whether a thread is about to apply the latest answer again, for all that ask. */
	private final AtomicBoolean applicationDue = new AtomicBoolean();

	private final AtomicBoolean readinessDue = new AtomicBoolean();

	/** Guards the fields below. Never held while the registry or a provider is called. */
	private final Mutex lock = new Mutex();

	/** The refreshes that have no result yet. */
	private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

	/** Opens when the next round must not wait for the interval. */
	private CountDownLatch due = new CountDownLatch(1);

	private TopologyStatus status = TopologyStatus.UNANSWERED;

	private Consumer<TopologyStatus> listener = (ignored) -> {
	};

	private Runnable readiness = () -> {
	};

	/** The thread that creates the context, until the first start or stop. */
	private @Nullable Thread starter = Thread.currentThread();

	/** From a start to its stop. */
	private @Nullable Run run;

	/** Creates it, without a thread. */
	public ProviderPoll(DefaultMqttRouteRegistry registry, Duration interval, SessionClock clock) {
		this.registry = registry;
		this.interval = interval;
		this.clock = clock;
		this.applier = AnswerApplier.refusingSessions(registry);
	}

	/** Sets who gets the sessions of each answer. Call it before the start. */
	public void giveSessionsTo(SessionTarget sessions) {
		this.applier = new AnswerApplier(this.registry, sessions);
	}

	/** Returns what has come of asking the providers so far. */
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
	 * Sets who is told of the status.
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

	/** Begins to ask, also after {@link #close()}. Does nothing without a provider. */
	public void start(List<MqttTopologyProvider> providers, @Nullable ClassLoader loader) {
		this.lock.run(() -> {
			if (isEnabled() && this.run == null) {
				Run started = new Run(providers, loader);
				started.thread.start();
				this.run = started;
				this.starter = null;
			}
		});
	}

	/** Whether it has been started, and not closed since. */
	public boolean isRunning() {
		return this.lock.get(() -> this.run != null);
	}

	/** Stops asking, and fails the refreshes that wait. The routes stay. */
	@Override
	public void close() {
		this.lock.run(() -> {
			// Only a call that hangs: an interrupt closes an embedded database's files.
			if (this.run != null && this.run.overdue) {
				this.run.thread.interrupt();
			}
			this.run = null;
			this.starter = null;
			wake();
			List.copyOf(this.waiting).forEach((refresh) -> refuse(refresh, STOPPED));
		});
	}

	/** Gives a future the result of a round that begins after this call. */
	public void request(CompletableFuture<Void> refresh) {
		this.lock.run(() -> {
			String refusal = (this.starter != null) ? null : (this.run == null) ? STOPPED : deadlock();
			if (refusal != null) {
				refuse(refresh, refusal);
				return;
			}
			this.waiting.add(refresh);
			// A caller's timeout frees it while a provider hangs.
			refresh.whenComplete((none, failure) -> this.lock.run(() -> this.waiting.remove(refresh)));
			wake();
		});
	}

	/** Says why no round can begin while the calling thread waits, if that is so. */
	@Nullable String deadlock() {
		this.lock.lock();
		try {
			if (Thread.currentThread() == this.starter) {
				return "The providers are first asked when the context has started, so its start cannot wait "
						+ "for refresh(). Wait in an ApplicationRunner, or not at all";
			}
			return (this.run != null && Thread.currentThread() == this.run.thread)
					? "A provider cannot use refresh(), which would call it again. Call refresh() where the data changes"
					: null;
		}
		finally {
			this.lock.unlock();
		}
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
	 * Continues a change after a session has started or stopped. The providers are not
	 * asked, since one that fails or hangs would leave the session without a successor.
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

	/** The thread of one start. A call that outlasts the stop changes nothing. */
	private final class Run {

		private final List<MqttTopologyProvider> providers;

		private final Thread thread;

		/** The kinds of failure since the last answer. */
		private final Set<String> logged = new HashSet<>();

		/** Whom the round waits for, as the subject of a sentence. */
		private volatile String callee = "";

		/** Covers earlier answers too, whose changes an unchanged one does not repeat. */
		private CompletableFuture<Void> routed = CompletableFuture.completedFuture(null);

		/** Guarded by the lock. */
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
				// A provider that leaves the flag set would end every pause at once.
				Thread.interrupted();
				ProviderPoll.this.clock.await(next, ProviderPoll.this.interval);
			}
			catch (InterruptedException ex) {
				// Only a stop ends the thread.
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

		/** The answer is incomplete after a stop. */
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
				// A problem is logged only as it begins, which may have been as a hang.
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
