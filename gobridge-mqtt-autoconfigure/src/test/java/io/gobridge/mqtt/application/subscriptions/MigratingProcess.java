package io.gobridge.mqtt.application.subscriptions;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.ChildJvm;
import io.gobridge.mqtt.harness.ChildProcess;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.ledger.LastSeen;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.topic.TopicFilter;
import org.jspecify.annotations.Nullable;

/**
 * The new version of an application as a process of its own, which wants {@code a/#} and
 * {@code d/#} below a prefix. It stands still at a given call of its store, just before
 * or just after it, so that it can be killed there. What it says is one system call a
 * line, so it survives the process.
 */
final class MigratingProcess implements AutoCloseable {

	private static final String HANDLED = "handled ";

	private final ChildProcess process;

	private final Queue<String> lines = new ConcurrentLinkedQueue<>();

	private final CompletableFuture<String> halted = new CompletableFuture<>();

	private final CompletableFuture<Void> converged = new CompletableFuture<>();

	private final Thread reader;

	private MigratingProcess(ChildProcess process) {
		this.process = process;
		this.reader = new Thread(this::read, "migrating-" + process.pid());
		this.reader.setDaemon(true);
		this.reader.start();
	}

	/**
	 * Starts a process.
	 * @param haltAt the number of the moment at which it stands still, 0 for none
	 */
	static MigratingProcess start(String url, String clientId, String prefix, Path store, int haltAt, Path log) {
		return new MigratingProcess(new ChildJvm().heap("128m")
			.log(log)
			.start(MigratingProcess.class, url, clientId, prefix, store.toString(), Integer.toString(haltAt)));
	}

	private void read() {
		for (String line = this.process.line(); line != null; line = this.process.line()) {
			this.lines.add(line);
			if (line.startsWith("halt ")) {
				this.halted.complete(line);
			}
			else if ("converged".equals(line)) {
				this.converged.complete(null);
			}
		}
	}

	/** Completes when it stands still, with where. */
	CompletableFuture<String> halted() {
		return this.halted;
	}

	CompletableFuture<Void> converged() {
		return this.converged;
	}

	boolean isAlive() {
		return this.process.isAlive();
	}

	/** The payloads that were handled so far. */
	List<String> handled() {
		return this.lines.stream()
			.filter((line) -> line.startsWith(HANDLED))
			.map((line) -> line.substring(HANDLED.length()))
			.toList();
	}

	/** SIGKILL. What it has said is there afterwards. */
	void kill() {
		this.process.kill();
		try {
			this.reader.join(Duration.ofSeconds(10).toMillis());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Override
	public void close() {
		kill();
	}

	/**
	 * Runs until it is killed.
	 * @param args address, client id, prefix of the topics, directory of the store,
	 * number of the moment to stand still at
	 */
	@SuppressWarnings("resource")
	public static void main(String... args) {
		// The log has nothing to do with what is told.
		System.setOut(System.err);
		String prefix = args[2];
		Moments moments = new Moments(Integer.parseInt(args[4]));
		TestEngine installation = TestEngine.version(args[0], args[1], Path.of(args[3]))
			.routes(TestEngine.route(prefix + "a/#", MigratingProcess::handle),
					TestEngine.route(prefix + "d/#", MigratingProcess::handle))
			.decorated((ledger) -> new HaltingLedger(ledger, moments),
					(letters) -> new HaltingDeadLetters(letters, moments))
			.build();
		installation.start();
		installation.awaitLedger(prefix + "a/#", prefix + "d/#");
		ChildApplication.tell("converged");
		while (true) {
			// Until it is killed.
			LockSupport.park();
		}
	}

	private static void handle(MqttDelivery delivery) {
		ChildApplication.tell(HANDLED + new String(delivery.payload(), StandardCharsets.UTF_8));
	}

	/**
	 * Counts the moments just before and just after a call of a store.
	 */
	private static final class Moments {

		private final int haltAt;

		private final AtomicInteger count = new AtomicInteger();

		Moments(int haltAt) {
			this.haltAt = haltAt;
		}

		<T> CompletableFuture<T> around(String what, Supplier<CompletableFuture<T>> call) {
			pass("before " + what);
			return call.get().thenApply((value) -> {
				pass("after " + what);
				return value;
			});
		}

		private void pass(String moment) {
			if (this.count.incrementAndGet() == this.haltAt) {
				ChildApplication.tell("halt " + moment);
				while (true) {
					// Until the process is killed.
					LockSupport.park();
				}
			}
		}

	}

	private record HaltingLedger(SubscriptionLedger ledger, Moments moments) implements SubscriptionLedger {

		@Override
		public CompletableFuture<Optional<LedgerHistory>> read(LedgerIdentity identity) {
			return this.moments.around("read", () -> this.ledger.read(identity));
		}

		@Override
		public CompletableFuture<Void> remember(LedgerIdentity identity, Collection<LedgerEntry> entries) {
			return this.moments.around("remember", () -> this.ledger.remember(identity, entries));
		}

		@Override
		public CompletableFuture<Void> forget(LedgerIdentity identity, Collection<TopicFilter> filters) {
			return this.moments.around("forget", () -> this.ledger.forget(identity, filters));
		}

		@Override
		public CompletableFuture<Void> seen(LedgerIdentity identity, LastSeen seen) {
			return this.ledger.seen(identity, seen);
		}

	}

	private record HaltingDeadLetters(DeadLetterStore store, Moments moments) implements DeadLetterStore {

		@Override
		public CompletableFuture<Void> write(DeadLetter deadLetter) {
			return this.moments.around("dead letter", () -> this.store.write(deadLetter));
		}

		@Override
		public List<DeadLetterMetadata> list(@Nullable String after, int limit) {
			return this.store.list(after, limit);
		}

		@Override
		public Optional<DeadLetter> find(String id) {
			return this.store.find(id);
		}

		@Override
		public boolean delete(String id) {
			return this.store.delete(id);
		}

		@Override
		public long count() {
			return this.store.count();
		}

	}

}
