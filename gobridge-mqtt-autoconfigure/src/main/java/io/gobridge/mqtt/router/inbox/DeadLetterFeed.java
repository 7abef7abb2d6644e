package io.gobridge.mqtt.router.inbox;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterCode;
import io.gobridge.mqtt.deadletter.DeadLetterCodec;
import io.gobridge.mqtt.deadletter.StoredDelivery;
import io.gobridge.mqtt.inbox.Inbox;
import io.gobridge.mqtt.inbox.queue.InboxEntry;
import io.gobridge.mqtt.inbox.queue.InboxReader;
import io.gobridge.mqtt.inbox.queue.QueueKey;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.router.failure.DeadLetterWriter;
import io.gobridge.mqtt.router.support.RouterContext;
import org.jspecify.annotations.Nullable;

/**
 * Turns a backlog into dead letters: messages that no route could get, or that of a
 * missing route when an operator asks for it.
 */
final class DeadLetterFeed {

	private static final int AT_A_TIME = 64;

	private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

	private final DeadLetterWriter writer;

	private final RouterContext context;

	private final BooleanSupplier open;

	private final InboxReader reader;

	/** Completes with the number of dead letters once nothing is left. */
	private final CompletableFuture<Long> done = new CompletableFuture<>();

	/** Only for the session's thread, like the two fields below. */
	private int writing;

	private long written;

	/** They keep their places, so that the rest of the backlog stays on disk. */
	private final List<InboxEntry> refused = new ArrayList<>();

	private volatile boolean idle = true;

	private volatile boolean stopping;

	DeadLetterFeed(RouterContext context, Inbox inbox, QueueKey key, DeadLetterWriter writer, BooleanSupplier open) {
		this.context = context;
		this.writer = writer;
		this.open = open;
		this.reader = inbox.reader(key, () -> context.loop().execute(this::pump));
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void pump() {
		while (!this.stopping && this.writing + this.refused.size() < AT_A_TIME) {
			InboxEntry entry = this.reader.poll();
			if (entry == null) {
				break;
			}
			write(entry);
		}
		this.idle = this.writing == 0;
		if (this.idle && this.reader.isExhausted()) {
			this.done.complete(this.written);
		}
	}

	private void write(InboxEntry entry) {
		this.writing++;
		this.writer.write(() -> letter(entry), this.open, null)
			.whenComplete((metadata, failure) -> this.context.loop().execute(() -> written(entry, failure)));
	}

	private void retryRefused() {
		this.refused.forEach(this.stopping ? this.reader::release : this::write);
		this.refused.clear();
		pump();
	}

	private void written(InboxEntry entry, @Nullable Throwable failure) {
		this.writing--;
		if (failure == null) {
			this.written++;
			this.reader.settle(entry);
		}
		else {
			// The writer has reported why.
			if (this.refused.isEmpty()) {
				this.context.loop().schedule(this::retryRefused, RETRY_DELAY);
			}
			this.refused.add(entry);
			this.done.completeExceptionally(failure);
		}
		pump();
	}

	/** The form in which a finished dead letter passes through the inbox. */
	static MqttDelivery wrap(DeadLetter record, Instant now) {
		return new StoredDelivery(record.id(), DeadLetterCodec.encode(record), 1, false, false, null, null, null, null,
				false, UserProperties.empty(), List.of(), record.metadata().session(), now);
	}

	private DeadLetter letter(InboxEntry entry) {
		QueueKey key = entry.key();
		if (key.kind() == QueueKey.Kind.DEAD_LETTER) {
			return DeadLetterCodec.decode(entry.delivery().topic(), entry.delivery().payload());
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

	boolean isIdle() {
		return this.idle;
	}

	void stop() {
		this.stopping = true;
	}

	void close() {
		this.stopping = true;
		this.reader.close();
	}

}
