package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterCodec;
import io.gobridge.mqtt.deadletter.DeadLetterMetadata;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.InboxReader;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.Replayable.LeftOut;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.support.InboundMemory;
import io.gobridge.mqtt.router.support.RouterContext;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.topic.TopicNames;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves a backlog from the inbox to the dead-letter store. A session with such a store
 * has one general feed. That feed moves the dead letters that were buffered in the inbox,
 * and the messages that no route could get. An additional feed is created when an
 * operator turns the backlog of a missing route into dead letters. Only the session's
 * thread changes the state of a feed.
 */
final class DeadLetterFeed {

	private static final Logger logger = LoggerFactory.getLogger(DeadLetterFeed.class);

	private static final int AT_A_TIME = 64;

	private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

	private final DeadLetterWriter writer;

	private final RouterContext context;

	private final InboxRouting routing;

	private final LogLimit limit;

	private final String route;

	private final InboxReader reader;

	/** Completes with the number of written dead letters, once the backlog is empty. */
	private final CompletableFuture<Long> done = new CompletableFuture<>();

	private int writing;

	/**
	 * The heap bytes of the dead letters that are being written. Each dead letter is a
	 * copy of its inbox entry.
	 */
	private long writingBytes;

	private long written;

	/**
	 * The entries whose write has failed. They count towards {@link #AT_A_TIME}, so that
	 * the rest of the backlog stays on disk.
	 */
	private final List<InboxEntry> refused = new ArrayList<>();

	private boolean watching;

	private long answers;

	private int writtenWhileStopping;

	DeadLetterFeed(RouterContext context, InboxRouting routing, QueueKey key, DeadLetterWriter writer, LogLimit limit) {
		this.context = context;
		this.writer = writer;
		this.limit = limit;
		this.route = key.route();
		this.routing = routing;
		this.reader = routing.inbox()
			.reader(key, context.settings().routeWindow().least(), () -> context.loop().execute(this::pump));
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void pump() {
		while (mayWrite() && this.writing + this.refused.size() < AT_A_TIME
				&& this.writingBytes <= this.context.settings().memory().copyLimit()) {
			InboxEntry entry = this.reader.poll();
			if (entry == null) {
				break;
			}
			this.writtenWhileStopping += isStopping() ? 1 : 0;
			write(entry);
		}
		if (this.writing == 0 && this.reader.isExhausted()) {
			this.done.complete(this.written);
		}
		watch();
	}

	/**
	 * Whether another write may begin. During a stop, only the session's general feed
	 * writes, and at most one route window of dead letters. That is enough for the dead
	 * letters of the last handler calls, and keeps a long backlog from delaying the stop.
	 */
	private boolean mayWrite() {
		boolean flushing = this.route.isEmpty()
				&& this.writtenWhileStopping < this.context.settings().routeWindow().least();
		return !isStopping() || (flushing && this.routing.isOpen());
	}

	/**
	 * Reports a dead-letter store that does not answer. No route waits for these writes,
	 * so the hang would otherwise go unnoticed.
	 */
	private void watch() {
		if (this.watching || this.writing == 0) {
			return;
		}
		this.watching = true;
		long before = this.answers;
		Duration patience = this.context.settings().stuckAfter();
		this.context.loop().schedule(() -> {
			this.watching = false;
			if (this.answers == before && this.routing.isOpen()) {
				this.writer.unanswered(patience);
			}
			watch();
		}, patience);
	}

	private void write(InboxEntry entry) {
		int bytes = InboundMemory.weight(entry.delivery());
		this.writing++;
		this.writingBytes += bytes;
		this.writer.writeToStore(() -> letter(entry), this.routing::isOpen, null)
			.whenComplete((metadata, failure) -> this.context.loop().execute(() -> {
				this.writingBytes -= bytes;
				written(entry, metadata, failure);
			}));
	}

	private void retryRefused() {
		this.refused.forEach(isStopping() ? this.reader::release : this::write);
		this.refused.clear();
		pump();
	}

	private void written(InboxEntry entry, @Nullable DeadLetterMetadata letter, @Nullable Throwable failure) {
		this.answers++;
		if (letter != null) {
			this.written++;
			if (entry.key().kind() == QueueKey.Kind.ROUTE) {
				entry.leaveOutOfReplays(LeftOut.MOVED);
			}
			this.reader.settle(entry);
			this.routing.inbox().flushJournalSoon();
			// A buffered dead letter was already logged when its message was given up.
			if (entry.key().kind() != QueueKey.Kind.DEAD_LETTER) {
				log(letter);
			}
		}
		else {
			// The writer has already reported the failure, so only a retry is needed.
			if (this.refused.isEmpty()) {
				this.context.loop().schedule(this::retryRefused, RETRY_DELAY);
			}
			this.refused.add(entry);
			this.done.completeExceptionally(Objects.requireNonNull(failure));
		}
		this.writing--;
		pump();
	}

	private void log(DeadLetterMetadata letter) {
		String session = this.context.settings().session();
		String source = source(letter);
		this.limit.log(List.of("given up", source),
				(first) -> logger.warn(
						"Session '{}': messages of {} become dead letters: the one on {} is {}. "
								+ "The endpoint 'mqttdeadletters' can give them to a route again",
						session, source, TopicNames.printable(letter.topic()), letter.id()),
				(rest) -> logger.warn("Session '{}': {} more messages of {} became dead letters in the last {} s",
						session, rest, source, LogLimit.WINDOW.toSeconds()));
	}

	private static String source(DeadLetterMetadata letter) {
		if (letter.route() != null) {
			return "the missing route '" + letter.route() + "'";
		}
		String filter = letter.removedFilter();
		return (filter != null) ? "the removed filter '" + filter + "'" : "a removed filter";
	}

	/** Encodes a dead letter as a message, so that the inbox can buffer it. */
	static MqttDelivery wrap(DeadLetter record, Instant now) {
		return new StoredDelivery(record.id(), DeadLetterCodec.encode(record), 1, false, false, null, null, null, null,
				false, UserProperties.empty(), List.of(), record.metadata().session(), now);
	}

	private DeadLetter letter(InboxEntry entry) {
		QueueKey key = entry.key();
		if (key.kind() == QueueKey.Kind.DEAD_LETTER) {
			DeadLetter letter = DeadLetterCodec.decode(entry.delivery().topic(), entry.delivery().payload());
			// Sets the current session name. The session may have been renamed, and a
			// dead letter with the old name could never be redriven.
			return letter.reassign(this.context.settings().session(), letter.metadata().route());
		}
		Instant now = this.context.clock().now();
		return (key.kind() == QueueKey.Kind.ROUTE)
				? DeadLetter.of(entry.delivery(), DeadLetterCode.ROUTE_MISSING, now).route(key.route()).build()
				: DeadLetter.of(entry.delivery(), DeadLetterCode.SUBSCRIPTION_REMOVED, now)
					.removedFilter(key.filters().isEmpty() ? null : key.filters().get(0))
					.build();
	}

	CompletableFuture<Long> done() {
		return this.done;
	}

	/**
	 * The id of the missing route whose backlog becomes dead letters, or empty for the
	 * session's general feed.
	 */
	String route() {
		return this.route;
	}

	/**
	 * Whether a stop need not wait for this feed. Unwritten dead letters stay in the
	 * inbox.
	 */
	@RunsOn(RunsOn.Kind.SESSION)
	boolean isIdle() {
		boolean drained = this.reader.isHeld() || this.reader.isStarved()
				|| (!this.reader.isExpecting() && this.reader.isExhausted());
		return this.writer.isFailing() || (this.writing == 0 && (drained || !mayWrite() || !this.refused.isEmpty()));
	}

	/**
	 * Whether this feed is ending. Every feed ends when the session stops. The feed of a
	 * missing route also ends once {@link #done} has completed.
	 */
	private boolean isStopping() {
		return this.routing.isStopping() || (!this.route.isEmpty() && this.done.isDone());
	}

	void close() {
		this.reader.close();
	}

}
