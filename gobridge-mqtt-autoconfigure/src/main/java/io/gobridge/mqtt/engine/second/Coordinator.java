package io.gobridge.mqtt.engine.second;

import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.UnaryOperator;

import io.gobridge.mqtt.engine.second.Observation.Link;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import org.jspecify.annotations.Nullable;

/**
 * Holds the {@link Facts} of one session, and shows the problems that follow from them.
 * Events replace them one at a time, in the order in which they were reported. So whoever
 * reports or asks later sees the effect of all earlier events. A caller that waits
 * applies the events itself, and the coordinator's thread does so for the others. No
 * event waits for the broker, the database or the session.
 */
public final class Coordinator implements AutoCloseable {

	/** {@code null} unless {@code publish.own-connection} is set. */
	public final @Nullable SecondConnection second;

	/** The settings of the durable session. */
	final SessionSettings session;

	final SessionPort port;

	final SessionClock clock;

	private final ThreadPoolExecutor thread;

	private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();

	private final Mutex applying = new Mutex();

	private volatile Facts facts;

	/**
	 * Creates it, and does not use the port yet.
	 * @param connector dials both connections, or is {@code null} if there is no second
	 */
	public Coordinator(SessionSettings session, @Nullable BrokerConnector connector, SessionPort port,
			SessionClock clock) {
		this.session = session;
		this.port = port;
		this.clock = clock;
		this.facts = Facts.initial(connector != null, clock.nanoTime());
		this.thread = Threads.pool(1, Duration.ofSeconds(10),
				(task) -> Threads.daemon("gobridge-mqtt-" + session.name() + "-coordinator", null, task));
		// Whoever reports after the close must not wait forever.
		this.thread.setRejectedExecutionHandler((task, closed) -> task.run());
		this.second = (connector != null) ? new SecondConnection(this, connector) : null;
	}

	/** Whether the instance could take over from the one that it is to replace. */
	public boolean isReady() {
		return this.second == null || decide().ready();
	}

	/** Does not wait, so the threads of a session and of the wire may call it. */
	public void report(UnaryOperator<Facts> event) {
		enqueue(() -> apply(event));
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

	/** Completes with the facts after the event. */
	CompletableFuture<Facts> submit(UnaryOperator<Facts> event) {
		return CompletableFuture.supplyAsync(() -> apply(event), this::enqueue);
	}

	/** Waits for the facts after the event. */
	Facts await(UnaryOperator<Facts> event) {
		CompletableFuture<Facts> after = CompletableFuture.supplyAsync(() -> apply(event), this.events::add);
		applyAll();
		return after.join();
	}

	/** Waits for the decision on the facts as they are now. */
	Decision decide() {
		return Decision.of(await(UnaryOperator.identity()));
	}

	/** The facts after the last event that was applied. */
	Facts latest() {
		return this.facts;
	}

	/** Whether nothing but the time has changed since these facts. Does not wait. */
	boolean isCurrent(Facts known) {
		return known == this.facts && observe(known.observed().now()).equals(known.observed());
	}

	private Facts apply(UnaryOperator<Facts> event) {
		Facts before = this.facts;
		Facts after = event.apply(before.observing(observe(this.clock.nanoTime())));
		this.facts = after;
		if (this.second != null) {
			this.second.follow(before, after);
		}
		// Beginning or ending a problem publishes an event, which rechecks readiness.
		Set<Problem> shown = Decision.of(after).problems();
		String prefix = SessionSettings.prefix(this.session.name());
		Set<Problem> over = Decision.of(before).problems();
		over.removeAll(shown);
		over.forEach((old) -> this.port.degradations().end(old.reason, old.subject));
		shown.forEach((now) -> this.port.degradations()
			.begin(now.reason, now.subject, now.text(after, this.port.isProvided()), now.remedy(after, prefix)));
		return after;
	}

	private Observation observe(long now) {
		SessionSnapshot durable = this.port.session();
		return new Observation(now, this.port.role(), durable.state(), durable.connAck() != null, durable.epoch(),
				(this.second != null) ? this.second.order.link() : Link.DOWN, this.port.isSecondConnected());
	}

	@Override
	public void close() {
		this.thread.shutdown();
	}

}
