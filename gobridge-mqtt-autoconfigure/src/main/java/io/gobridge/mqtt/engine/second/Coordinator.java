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
 * Holds the {@link ElectionFacts} of one session, which decide whether this instance is
 * ready, may lead, and may open its second connection (the connection for publishing).
 * Also reports the resulting problems as degradations of the session.
 * <p>
 * An event is a function from the old facts to the new facts. Events are applied one at a
 * time, in the order in which they were reported, so a later caller sees the effect of
 * all earlier events. A caller that waits for the result applies the queued events
 * itself; otherwise the coordinator's thread does. No event waits for the broker, the
 * database or the session.
 */
public final class Coordinator implements AutoCloseable {

	/**
	 * The connection for publishing, or {@code null} unless
	 * {@code publish.own-connection} is set.
	 */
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
	 * Does not call the port yet, so the session may still be under construction.
	 * @param connector opens both the session's connection and the second connection, or
	 * is {@code null} if there is no second connection
	 */
	public Coordinator(SessionSettings session, @Nullable BrokerConnector connector, SessionPort port,
			SessionClock clock) {
		this.session = session;
		this.port = port;
		this.clock = clock;
		this.facts = Facts.initial(connector != null, clock.nanoTime());
		this.thread = Threads.pool(1, Duration.ofSeconds(10),
				(task) -> Threads.daemon("gobridge-mqtt-" + session.name() + "-coordinator", null, task));
		// After close(), the caller applies its own event, or it would wait forever for
		// the result.
		this.thread.setRejectedExecutionHandler((task, closed) -> task.run());
		this.second = (connector != null) ? new SecondConnection(this, connector) : null;
	}

	/**
	 * Whether this instance counts as ready, so that a deployment may stop the instance
	 * that it replaces.
	 */
	public boolean isReady() {
		return this.second == null || decide().ready();
	}

	/**
	 * Queues an event. Does not wait, so the threads of a session and of the transport
	 * may call this method.
	 */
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

	/** Queues an event, and returns a future of the facts after that event. */
	CompletableFuture<Facts> submit(UnaryOperator<Facts> event) {
		return CompletableFuture.supplyAsync(() -> apply(event), this::enqueue);
	}

	/** Applies an event after all queued events, and returns the resulting facts. */
	Facts await(UnaryOperator<Facts> event) {
		CompletableFuture<Facts> after = CompletableFuture.supplyAsync(() -> apply(event), this.events::add);
		applyAll();
		return after.join();
	}

	/** Applies all queued events, and returns the decision for the resulting facts. */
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
