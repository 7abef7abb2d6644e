package io.gobridge.mqtt.chaos.replicated;

import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.application.replicas.Operator;
import io.gobridge.mqtt.chaos.replicated.History.Publish;
import io.gobridge.mqtt.chaos.replicated.History.Span;
import io.gobridge.mqtt.chaos.replicated.Step.Server;
import io.gobridge.mqtt.harness.ChildProcess;
import org.awaitility.Awaitility;

/**
 * A running {@link MeterApplication}, its network links to the servers, and the events
 * that it has reported on standard output. Thread-safe.
 */
final class ReplicaProcess implements AutoCloseable {

	final String name;

	final Map<Server, Link> links;

	private final ChildProcess process;

	private final Set<String> published = ConcurrentHashMap.newKeySet();

	private final Map<String, Publish> publishes = new ConcurrentHashMap<>();

	/** How many threads of the {@link Callers} still publish. */
	private final AtomicInteger callers = new AtomicInteger(2);

	private final AtomicInteger unstored = new AtomicInteger();

	private final List<History.Report> losses = new CopyOnWriteArrayList<>();

	private final List<Span> hindered = new CopyOnWriteArrayList<>();

	private final List<Long> guestStarts = new CopyOnWriteArrayList<>();

	private final AtomicBoolean replaced = new AtomicBoolean();

	private volatile String holder = "";

	private volatile Operator operator;

	private volatile long readyAt = Long.MAX_VALUE;

	private volatile long endedAt = Long.MAX_VALUE;

	private volatile int guestKeepAlive;

	private int freezes;

	ReplicaProcess(String name, Map<Server, Link> links, ChildProcess process) {
		this.name = name;
		this.links = links;
		this.process = process;
		new Thread(this::listen, name).start();
	}

	private void listen() {
		Map<String, Long> counts = new HashMap<>();
		for (String line = nextLine(); line != null; line = nextLine()) {
			String[] words = line.split(" ");
			switch (words[0]) {
				case "name" -> this.holder = line.substring("name ".length());
				case "port" -> this.operator = new Operator(Integer.parseInt(words[1]), "operator");
				case "ready" -> this.readyAt = System.currentTimeMillis();
				case "published" -> this.published.add(words[1]);
				case "unstored" -> this.unstored.incrementAndGet();
				case "began" -> this.publishes.put(words[1],
						new Publish(words[2].equals("durable"), Long.parseLong(words[3]), Publish.PENDING));
				case "ended" -> {
					Publish begun = this.publishes.get(words[1]);
					this.publishes.put(words[1], new Publish(begun.durable(), begun.beganAt(), line.split(" ", 3)[2]));
				}
				case "finished" -> this.callers.decrementAndGet();
				case "guest" -> {
					this.guestStarts.add(System.currentTimeMillis());
					this.guestKeepAlive = Integer.parseInt(words[1]);
				}
				case "loss" -> {
					long count = Long.parseLong(words[3]);
					long earlier = Objects.requireNonNullElse(counts.put(words[1] + words[2], count), 0L);
					this.losses
						.add(new History.Report(System.currentTimeMillis(), words[1], words[2], count - earlier));
				}
				default -> System.out.println("chaos: " + this.name + " says " + line);
			}
		}
	}

	private String nextLine() {
		try {
			return this.process.line();
		}
		catch (UncheckedIOException ex) {
			// The process has ended, and its output was closed.
			return null;
		}
	}

	String holder() {
		return this.holder;
	}

	Operator operator() {
		return this.operator;
	}

	boolean isAlive() {
		return this.process.isAlive();
	}

	/**
	 * Whether the replica is running and ready, so that a load balancer would send it
	 * requests.
	 */
	boolean isServing() {
		return isAlive() && !wasEnded() && this.operator != null && this.readyAt != Long.MAX_VALUE;
	}

	/** Whether the test has killed or stopped the replica. */
	boolean wasEnded() {
		return this.endedAt != Long.MAX_VALUE;
	}

	boolean runs(Guest guest) {
		return this.guestKeepAlive == guest.keepAlive();
	}

	long durablePublishesSince(long time) {
		return this.publishes.values()
			.stream()
			.filter((publish) -> publish.durable() && publish.beganAt() >= time)
			.count();
	}

	/** Whether the {@link Callers} have stopped, and all their publishes have ended. */
	boolean hasFinished() {
		return this.callers.get() == 0
				&& this.publishes.values().stream().map(Publish::outcome).noneMatch(Publish.PENDING::equals);
	}

	/**
	 * Returns {@code true} only to the first caller, which must then start this replica's
	 * replacement.
	 */
	boolean claimReplacement() {
		return this.replaced.compareAndSet(false, true);
	}

	/**
	 * Sends the application a command. {@code burst}, {@code steady} and {@code quiet}
	 * set the pace of its simulated requests, and {@code finish} ends both them and its
	 * ordinary publishes. {@code edit} edits its routes, and {@code guest} edits the
	 * {@link Guest} session.
	 */
	synchronized void order(String order) {
		if (!wasEnded()) {
			this.process.say(order);
		}
	}

	synchronized void freeze(boolean begins) {
		this.freezes += begins ? 1 : -1;
		signal((this.freezes > 0) ? this.process::freeze : this.process::wake);
	}

	synchronized void terminate() {
		this.endedAt = Math.min(this.endedAt, System.currentTimeMillis());
		signal(this.process::terminate);
	}

	private void signal(Runnable signal) {
		try {
			if (isAlive()) {
				signal.run();
			}
		}
		catch (AssertionError ex) {
			// Sending a signal may fail only because the process has just exited, so the
			// exit is verified.
			Awaitility.await("the exit of " + this.name).until(() -> !isAlive());
		}
	}

	synchronized void kill() {
		this.endedAt = Math.min(this.endedAt, System.currentTimeMillis());
		this.process.close();
	}

	void wasHindered(Span time) {
		this.hindered.add(time);
	}

	History.Replica history() {
		return new History.Replica(this.name, this.holder, new Span(this.readyAt, this.endedAt),
				List.copyOf(this.hindered), List.copyOf(this.guestStarts), Set.copyOf(this.published),
				this.unstored.get(), List.copyOf(this.losses),
				this.process.log()
					.stream()
					.filter((line) -> line.contains(" WARN ") || line.contains(" ERROR "))
					.toList(),
				List.copyOf(this.publishes.values()));
	}

	@Override
	public void close() {
		kill();
		this.links.get(Server.BROKER).close();
	}

}
