package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.publish.KeptMessage;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.ClockSteps;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.Tenure;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages in the outbox, in order, while there is a connection and the outbox
 * is held. Runs entirely on the session thread and never blocks.
 * <p>
 * Messages are read from the outbox one window at a time and given to
 * {@link OutboundMessages}, which keep their order. A message leaves the outbox when the
 * broker has acknowledged it. When the hold or the store is in doubt, the tenure ends:
 * unsent messages come back, those in flight are waited for, and then everything is read
 * again. So no message is skipped and none overtakes another one on its topic; at worst,
 * one is sent twice.
 * <p>
 * While {@link RefusedTopics} blocks a topic, {@link TopicBypass} chooses what is read.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class OutboxSender {

	static final Duration POLL = Duration.ofMillis(500);

	private static final Duration LONGEST_PAUSE = Duration.ofSeconds(8);

	/** How many messages are taken from the outbox at a time. */
	private static final int WINDOW = 1024;

	private static final int BATCH = 512;

	/**
	 * How long messages are sent one at a time after the pause that follows a refusal.
	 */
	private static final Duration PROBATION = Duration.ofSeconds(10);

	private static final String REFUSED = "refused";

	private static final Logger logger = LoggerFactory.getLogger(OutboxSender.class);

	private final String session;

	/** Runs from a connection until a stop, or until another instance has the session. */
	private final Degradations degradations;

	private final BooleanSupplier ours;

	private final Outbox outbox;

	private final OutboundMessages messages;

	private final WaitingCallers callers;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final ClockSteps ages;

	private final OutboxCounts counts;

	private final OutboxHold hold;

	private final RefusedMessages refused;

	private final RefusedTopics topics;

	private final TopicBypass bypass;

	/** Endings reported by any thread, until the session thread handles them. */
	private final Queue<Runnable> endings = new ConcurrentLinkedQueue<>();

	private final AtomicBoolean settling = new AtomicBoolean();

	/** Stays set until the next read begins, which finds every message stored by then. */
	private final AtomicBoolean woken = new AtomicBoolean();

	/** Messages handed over to the session and not yet back. */
	private final Map<String, Sending> taken = new LinkedHashMap<>();

	/**
	 * Messages that are done, until they are removed from the outbox: whether another
	 * instance may wait for their confirmation.
	 */
	private final Map<String, Boolean> over = new HashMap<>();

	/** For messages that came back: on how many connections they were sent. */
	private final Map<String, Integer> connections = new HashMap<>();

	private final Backoff backoff = new Backoff(OutboxHold.PAUSE, LONGEST_PAUSE);

	private Life life = Life.STOPPED;

	/** The stored size of {@link #taken}. */
	private long takenBytes;

	/** Follows the size of the messages: measuring rows is work for a database. */
	private int pageSize;

	private final LongSupplier pageBytes;

	/**
	 * The limit of {@link #taken}: 1 after a refusal, so that nothing overtakes the next.
	 */
	private int window = WINDOW;

	private long probationUntil;

	/** The tenure that the last refusal ended. */
	private @Nullable Tenure refusedIn;

	private boolean connected;

	private boolean reading;

	private boolean removing;

	/** Whether there may be more to read. */
	private boolean more;

	private SessionLoop.@Nullable Cancellable timer;

	OutboxSender(String session, OutboxSettings settings, Outbox outbox, OutboundMessages messages,
			UnsentMessages unsent, WaitingCallers callers, OutboxCounts counts, SessionLoop loop, SessionClock clock,
			SessionHandle handle) {
		Degradations degradations = handle.degradations().newOwner();
		this.ours = handle::isOurs;
		this.session = session;
		this.degradations = degradations;
		this.outbox = outbox;
		this.messages = messages;
		this.callers = callers;
		this.counts = counts;
		this.loop = loop;
		this.clock = clock;
		this.ages = new ClockSteps(clock);
		this.topics = new RefusedTopics(clock, degradations);
		this.bypass = new TopicBypass(outbox, this.topics, clock);
		this.hold = new OutboxHold(outbox, counts, loop, clock, degradations, this::isReady, this::begun,
				this::forgetTopics);
		this.refused = new RefusedMessages(outbox, unsent, callers, counts, loop, degradations, this.hold, this,
				new CredentialRenewal(settings.renewableCredentials(), clock), this.topics);
		this.pageBytes = () -> Math.min(Outbox.PAGE_BYTES, settings.bufferMemory().evenPart());
		// A store fills a whole page if it may, so a smaller budget has to start low.
		this.pageSize = (this.pageBytes.getAsLong() < Outbox.PAGE_BYTES) ? 1 : BATCH;
	}

	boolean isConnected() {
		return this.connected;
	}

	boolean isSending() {
		return this.hold.current() != null;
	}

	@Nullable StoreException unreadable() {
		return this.hold.unreadable();
	}

	void start() {
		this.life = Life.OPEN;
		this.hold.reset();
		if (this.timer == null) {
			tick();
		}
	}

	/**
	 * There is something new to send. Any thread.
	 */
	void wake() {
		if (this.woken.compareAndSet(false, true)) {
			this.loop.execute(() -> {
				this.more = true;
				feed();
			});
		}
	}

	void opened() {
		this.connected = true;
		this.degradations.start();
		this.hold.begin();
	}

	void retired() {
		this.connected = false;
	}

	/**
	 * Stops sending new messages. Those in flight may still be acknowledged.
	 */
	void quiesce() {
		this.life = Life.ENDING;
		this.hold.end();
	}

	/**
	 * Called once everything that was sent has come back.
	 */
	void stop() {
		this.life = Life.STOPPED;
		this.connected = false;
		this.hold.end();
		if (this.timer != null) {
			this.timer.cancel();
			this.timer = null;
		}
		settle();
		// The loop takes no more tasks, so this is the last chance to remove messages,
		// and nobody waits for the result. A message that stays anyway is sent again.
		if (!this.over.isEmpty()) {
			removeFromOutbox(this.over);
		}
		this.outbox.release();
		this.taken.clear();
		this.takenBytes = 0;
		this.over.clear();
		this.refused.clear();
		forgetTopics();
		this.degradations.stop();
		this.reading = false;
		this.removing = false;
		this.woken.set(false);
	}

	private void tick() {
		if (this.life == Life.STOPPED) {
			return;
		}
		this.timer = this.loop.schedule(this::tick, POLL);
		if (this.window < WINDOW && this.probationUntil - this.clock.nanoTime() <= 0) {
			this.window *= 2;
			this.degradations.end(ProblemKind.PUBLISH_OVER_QUOTA, REFUSED);
		}
		this.more |= this.outbox.isWorthReading();
		this.bypass.checkTopics();
		if (this.connected) {
			this.hold.renew();
		}
		else if (!this.ours.getAsBoolean()) {
			this.degradations.stop();
		}
		goOn();
	}

	private void goOn() {
		remove();
		this.hold.begin();
		feed();
	}

	private boolean isReady() {
		return this.connected && this.life == Life.OPEN && this.taken.isEmpty();
	}

	private void begun() {
		this.refused.renew();
		this.topics.rescheduleAll();
		this.bypass.reset();
		this.more = true;
		feed();
	}

	private void forgetTopics() {
		this.topics.clear();
		this.bypass.reset();
	}

	private void feed() {
		Tenure current = this.hold.current();
		// At most a second's worth: other publishes queue behind these.
		int allowed = Math.min(this.window, this.messages.rateLimit());
		int room = Math.min(allowed, WINDOW - this.over.size()) - this.taken.size();
		if (this.reading || room <= 0 || this.takenBytes >= this.pageBytes.getAsLong() || !this.connected
				|| current == null) {
			return;
		}
		int limit = Math.min(room, this.pageSize);
		if (this.topics.isEmpty()) {
			if (this.more) {
				readOldest(current, limit);
			}
		}
		else if (!this.bypass.isScanDue(this.more)) {
			readChosen(current, this.bypass.nextPage(limit));
		}
		else {
			this.bypass.restart(
					this.taken.values().stream().map((sending) -> sending.entry.topic()).collect(Collectors.toSet()));
			if (this.topics.isEmpty()) {
				readOldest(current, limit);
			}
			else {
				whenRead(current, this.bypass.scan(beginSearch()),
						(found) -> this.loop.schedule(this::feed, this.bypass.scanned(found)));
			}
		}
	}

	/**
	 * Notes that every message stored so far will be found.
	 * @return the keys to leave out
	 */
	private Set<String> beginSearch() {
		Set<String> except = new HashSet<>(this.taken.keySet());
		except.addAll(this.over.keySet());
		this.refused.addTo(except);
		this.more = false;
		this.woken.set(false);
		return except;
	}

	private void readOldest(Tenure current, int limit) {
		whenRead(current, this.outbox.read(beginSearch(), limit), (entries) -> {
			Page page = fit(entries);
			this.more |= page.full() || entries.size() == limit;
			take(current, page.entries());
		});
	}

	private void readChosen(Tenure current, List<Outbox.Listed> chosen) {
		if (!chosen.isEmpty()) {
			whenRead(current, this.outbox.read(chosen.stream().map(Outbox.Listed::key).toList()), (entries) -> {
				Page page = fit(entries);
				this.bypass.pageRead(chosen, page.entries(), page.full());
				take(current, page.entries());
			});
		}
	}

	private <T> void whenRead(Tenure current, CompletableFuture<T> read, Consumer<T> action) {
		this.reading = true;
		read.whenComplete((result, thrown) -> this.loop.execute(() -> {
			this.reading = false;
			if (thrown != null) {
				this.hold.failed(thrown);
				return;
			}
			this.hold.recovered();
			if (current == this.hold.current()) {
				action.accept(result);
			}
			feed();
		}));
	}

	/** Cuts a read off at the limit of bytes, and adapts the size of the next one. */
	private Page fit(List<Outbox.Entry> entries) {
		long maxBytes = this.pageBytes.getAsLong();
		int count = 0;
		long bytes = 0;
		while (count < entries.size() && bytes < maxBytes) {
			bytes += entries.get(count++).bytes();
		}
		boolean full = bytes >= maxBytes;
		this.pageSize = full ? count : Math.min(2 * this.pageSize, BATCH);
		return new Page(entries.subList(0, count), full);
	}

	private void take(Tenure current, List<Outbox.Entry> entries) {
		List<Sending> sendings = new ArrayList<>(entries.size());
		for (Outbox.Entry entry : entries) {
			OutboundPublish publish = entry.record().publishAfter(this.ages.since(entry.record().storedAt()));
			boolean retry = this.topics.isRetrying(entry);
			if (publish != null && !retry && this.topics.isBlocked(entry.topic())) {
				this.topics.offerHead(entry);
				continue;
			}
			Sending sending = new Sending(entry, (publish != null) ? publish : entry.record().publish(), current,
					this.connections.getOrDefault(entry.key(), 0), retry);
			this.taken.put(entry.key(), sending);
			this.takenBytes += entry.bytes();
			if (publish != null) {
				sendings.add(sending);
			}
			else {
				sending.failed(MqttPublishException.of(Kind.EXPIRED, entry.record().publish().topic(),
						"failed: its message expiry passed while it waited in the outbox", sending.connections > 0,
						null));
			}
		}
		this.messages.send(sendings);
	}

	/**
	 * Leaves an ending to the session thread. Any thread.
	 */
	void ended(Runnable ending) {
		this.endings.add(ending);
		if (this.settling.compareAndSet(false, true)) {
			this.loop.execute(this::settle);
		}
	}

	private void settle() {
		this.settling.set(false);
		for (Runnable ending = this.endings.poll(); ending != null; ending = this.endings.poll()) {
			ending.run();
		}
		if (this.life != Life.STOPPED) {
			goOn();
		}
	}

	/**
	 * The broker will take a message later: everything behind it waits, or it would
	 * overtake the message. Only those already in flight can.
	 */
	void again(String key, MqttPublishException failure) {
		Sending sending = release(key);
		if (sending == null || sending.tenure == this.refusedIn) {
			return;
		}
		this.refusedIn = sending.tenure;
		Duration pause = this.backoff.next();
		this.hold.pause(pause);
		this.window = 1;
		this.probationUntil = this.clock.nanoTime() + pause.plus(PROBATION).toNanos();
		this.degradations.begin(new Problem(ProblemKind.PUBLISH_OVER_QUOTA, REFUSED, "durable messages are delayed",
				"They are retried, one at a time. If the broker limits the rate, set " + this.degradations.keys().own()
						+ "publish.rate-limit.")
			.withDetail(RefusedMessages.withoutReasonString(failure))
			.withExceptionText(failure.getReasonString()));
	}

	/**
	 * Sends nothing more until there is a connection with fresh credentials.
	 */
	void againOnNewConnection(String key) {
		release(key);
		this.hold.end();
		if (this.connected) {
			this.connected = false;
			logger.warn(
					"Session '{}': a durable message was refused as not authorized; reconnecting with fresh credentials",
					this.session);
			this.messages.reconnect();
		}
	}

	/**
	 * A message is no longer in flight.
	 */
	void forget(String key) {
		release(key);
		this.connections.remove(key);
	}

	/**
	 * Leaves a message in the outbox until its blocked topic may send it.
	 */
	void postpone(String key) {
		release(key);
	}

	private @Nullable Sending release(String key) {
		Sending sending = this.taken.remove(key);
		if (sending != null) {
			this.takenBytes -= sending.entry.bytes();
		}
		return sending;
	}

	/**
	 * Removes a message from the outbox, together with the next ones.
	 */
	void remove(String key) {
		this.over.put(key, false);
	}

	private void remove() {
		if (this.removing || this.over.isEmpty()) {
			return;
		}
		this.removing = true;
		Map<String, Boolean> batch = Map.copyOf(this.over);
		removeFromOutbox(batch).whenComplete((none, thrown) -> this.loop.execute(() -> {
			this.removing = false;
			if (thrown != null) {
				this.hold.failed(thrown);
				return;
			}
			batch.keySet().forEach(this.over::remove);
			if (this.life != Life.STOPPED) {
				remove();
				feed();
			}
		}));
	}

	private CompletableFuture<Void> removeFromOutbox(Map<String, Boolean> batch) {
		List<String> awaited = batch.keySet().stream().filter(batch::get).toList();
		List<String> others = batch.keySet().stream().filter(Predicate.not(batch::get)).toList();
		return CompletableFuture.allOf(
				awaited.isEmpty() ? CompletableFuture.completedFuture(null) : this.outbox.confirm(awaited),
				others.isEmpty() ? CompletableFuture.completedFuture(null) : this.outbox.remove(others));
	}

	private record Page(List<Outbox.Entry> entries, boolean full) {
	}

	private enum Life {

		OPEN, ENDING, STOPPED

	}

	/**
	 * One message in flight.
	 */
	private final class Sending implements KeptMessage {

		private final Outbox.Entry entry;

		private final OutboundPublish publish;

		private final Tenure tenure;

		private final int connections;

		/** Whether it is the one message that its blocked topic may send. */
		private final boolean retry;

		Sending(Outbox.Entry entry, OutboundPublish publish, Tenure tenure, int connections, boolean retry) {
			this.entry = entry;
			this.publish = publish;
			this.tenure = tenure;
			this.connections = connections;
			this.retry = retry;
		}

		@Override
		public OutboundPublish publish() {
			return this.publish;
		}

		@Override
		public int connections() {
			return this.connections;
		}

		@Override
		public boolean mayBeSent() {
			return this.tenure.isValid() && (this.retry || !OutboxSender.this.topics.isBlocked(this.entry.topic()));
		}

		@Override
		public void succeeded(PublishResult result) {
			OutboxSender sender = OutboxSender.this;
			sender.counts.confirmed(result, this.publish.retain());
			sender.callers.end(this.entry.record().id(), (caller) -> caller.result.succeed(result));
			ended(() -> {
				forget(this.entry.key());
				sender.refused.accepted(this.entry);
				sender.over.put(this.entry.key(),
						sender.outbox.isShared() && !sender.callers.isOwn(this.entry.record().id()));
				sender.backoff.reset();
			});
		}

		@Override
		public void failing(MqttPublishException failure) {
			// Now, or the next message would take its place in the window.
			if (RefusedMessages.pausesAllTopics(failure)) {
				this.tenure.end();
			}
			else if (RefusedTopics.isUnspecific(failure)) {
				OutboxSender.this.topics.block(this.entry.topic());
			}
		}

		@Override
		public void failed(MqttPublishException failure) {
			ended(() -> OutboxSender.this.refused.refused(this.entry, this.connections, failure));
		}

		@Override
		public void withdrawn(int connections) {
			ended(() -> {
				release(this.entry.key());
				if (connections > 0) {
					OutboxSender.this.connections.put(this.entry.key(), connections);
				}
			});
		}

	}

}
