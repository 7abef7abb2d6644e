package io.gobridge.mqtt.publish;

import java.lang.reflect.Type;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.DeliveryContext;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.publish.MqttRequestException.Kind;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.MemoryBudget;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.runtime.TimeoutSweep;
import org.jspecify.annotations.Nullable;

/**
 * The requests that are waiting for a reply, or to be sent. Each completes once: whoever
 * removes it from here completes it, on an application thread. Thread-safe.
 */
final class OpenRequests {

	private static final String STOPPED = "the session was stopped";

	/**
	 * A reply up to this size weighs about as much as the failure that would replace it.
	 */
	private static final int SMALL_REPLY = 1024;

	private final OutboundMessages messages;

	private final PublishSettings settings;

	private final ReplyConverter converter;

	private final SessionClock clock;

	private final Executor completions;

	private final Correlations correlations = new Correlations();

	private final Map<Long, PendingRequest<?>> open = new ConcurrentHashMap<>();

	private final RequestStatistics statistics = new RequestStatistics(this.open::size);

	/** Guards the sweep of timeouts. */
	private final Mutex lock = new Mutex();

	private final TimeoutSweep timeouts;

	/** The size of the replies whose callbacks have not returned. */
	private final MemoryBudget.Share replyBytes;

	private volatile boolean stopped;

	OpenRequests(OutboundMessages messages, PublishSettings settings, ReplyConverter converter, SessionLoop loop,
			SessionClock clock, Executor completions) {
		this.messages = messages;
		this.settings = settings;
		this.replyBytes = settings.bufferMemory().newShare();
		this.converter = converter;
		this.clock = clock;
		this.completions = completions;
		this.timeouts = new TimeoutSweep(loop, clock, this::sweep);
	}

	RequestStatistics statistics() {
		return this.statistics;
	}

	Collection<PendingRequest<?>> all() {
		return this.open.values();
	}

	boolean isEmpty() {
		return this.open.isEmpty();
	}

	<T> PendingRequest<T> begin(String topic, Type type, @Nullable Duration timeout, @Nullable PublishWatch watch) {
		PendingRequest<T> request = new PendingRequest<>(topic, type, this.correlations.next(DeliveryContext.current()),
				this.clock.nanoTime() + this.settings.nanos(timeout), watch);
		this.open.put(request.number, request);
		request.future.whenComplete((value, failure) -> cancelled(request));
		return request;
	}

	/**
	 * Fails a request with invalid options.
	 */
	<T> CompletableFuture<T> refuse(String topic, String why) {
		this.statistics.ended(RequestOutcome.INVALID);
		return CompletableFuture.failedFuture(MqttRequestException.of(Kind.INVALID, topic, why, false));
	}

	/**
	 * The message of a request was published, or failed.
	 */
	void published(PendingRequest<?> request, @Nullable Throwable thrown) {
		Throwable failure = (thrown != null) ? Futures.unwrap(thrown) : null;
		if (failure == null) {
			request.published = true;
			if (this.stopped) {
				// The stop expected its message to fail, as this thread had not marked it
				// as published yet.
				fail(List.of(request), Kind.STOPPED, STOPPED);
			}
			else if (isOpen(request)) {
				this.lock.run(() -> this.timeouts.cover(request.deadline));
			}
		}
		else if (!(failure instanceof CancellationException)) {
			// Already on an application thread.
			MqttRequestException exception = MqttRequestException.notPublished(request.topic, failure);
			if (close(request, RequestOutcome.of(exception.getKind()))) {
				request.future.completeExceptionally(exception);
			}
		}
	}

	private void cancelled(PendingRequest<?> request) {
		if (close(request, RequestOutcome.CANCELLED)) {
			PendingPublish message = request.message;
			if (message != null) {
				message.future.cancel(false);
			}
		}
	}

	/**
	 * Hands a message on a reply topic to the request that is waiting for it.
	 * @return whether there was one
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	boolean take(MqttDelivery reply) {
		byte[] data = reply.correlationData();
		if (data == null || !this.correlations.isOurs(data)) {
			return false;
		}
		PendingRequest<?> request = this.open.get(Correlations.number(data));
		if (request == null || !MessageDigest.isEqual(data, request.correlationData)
				|| !this.open.remove(request.number, request)) {
			return false;
		}
		this.statistics.came(RequestStatistics.Reply.TAKEN);
		handOver(request, reply);
		return true;
	}

	/** The reader cannot wait for room: a callback may itself wait for a later packet. */
	private void handOver(PendingRequest<?> request, MqttDelivery reply) {
		int bytes = reply.estimatedSize();
		if (bytes <= SMALL_REPLY) {
			onCompletions(request, () -> answer(request, reply));
		}
		else if (this.replyBytes.free() > 0) {
			this.replyBytes.add(bytes);
			onCompletions(request, () -> {
				try {
					answer(request, reply);
				}
				finally {
					this.replyBytes.add(-bytes);
				}
			});
		}
		else {
			this.statistics.ended(RequestOutcome.UNREADABLE_REPLY);
			onCompletions(request,
					() -> request.future
						.completeExceptionally(MqttRequestException.of(Kind.UNREADABLE_REPLY, request.topic,
								"its reply was discarded, because earlier replies still wait for their callbacks. "
										+ "Send fewer requests at a time, or raise " + this.messages.keys().common()
										+ "publish.buffer-memory",
								true)));
		}
	}

	/**
	 * Counts a message on a reply topic that no request is waiting for.
	 */
	void ignored(MqttDelivery reply) {
		this.statistics.came(this.correlations.isOurs(reply.correlationData()) ? RequestStatistics.Reply.LATE
				: RequestStatistics.Reply.FOREIGN);
	}

	private <T> void answer(PendingRequest<T> request, MqttDelivery reply) {
		String error = reply.userProperties().first(MqttRequestException.ERROR_PROPERTY);
		if (error != null) {
			this.statistics.ended(RequestOutcome.ERROR_REPLY);
			request.future.completeExceptionally(MqttRequestException.errorReply(request.topic, error));
			return;
		}
		T value;
		try {
			@SuppressWarnings("unchecked")
			T converted = (T) this.converter.convert(reply, request.type);
			value = converted;
		}
		catch (Throwable ex) {
			this.statistics.ended(RequestOutcome.UNREADABLE_REPLY);
			request.future.completeExceptionally(MqttRequestException.unreadable(request.topic, ex));
			return;
		}
		this.statistics.ended(RequestOutcome.SUCCESS);
		request.future.complete(value);
	}

	private void sweep() {
		long now = this.clock.nanoTime();
		waiting().filter((request) -> request.deadline - now <= 0)
			.forEach((request) -> fail(request, timeout(request)));
		this.lock.run(() -> this.timeouts.next(waiting().mapToLong((request) -> request.deadline)));
	}

	private MqttRequestException timeout(PendingRequest<?> request) {
		MqttRequestException failure = MqttRequestException.of(Kind.TIMEOUT, request.topic,
				request.withoutReply(this.messages.keys()), true);
		PendingPublish message = request.message;
		failure.offline = message != null && this.messages.wasOfflineSince(message.accepted);
		return failure;
	}

	/** The published requests. Before that, a request times out with its message. */
	private Stream<PendingRequest<?>> waiting() {
		return this.open.values().stream().filter((request) -> request.published);
	}

	void fail(Collection<PendingRequest<?>> requests, Kind kind, String why) {
		requests.forEach(
				(request) -> fail(request, MqttRequestException.of(kind, request.topic, why, kind != Kind.INVALID)));
	}

	void fail(PendingRequest<?> request, MqttRequestException failure) {
		if (close(request, RequestOutcome.of(failure.getKind()))) {
			onCompletions(request, () -> request.future.completeExceptionally(failure));
		}
	}

	/** There is a connection, so replies can arrive. */
	void started() {
		this.stopped = false;
	}

	/** Until the next start no reply arrives and no timeout is checked. */
	void stop(Supplier<List<PendingRequest<?>>> published) {
		this.stopped = true;
		this.lock.run(this.timeouts::cancel);
		fail(published.get(), Kind.STOPPED, STOPPED);
	}

	private boolean isOpen(PendingRequest<?> request) {
		return this.open.containsKey(request.number);
	}

	private boolean close(PendingRequest<?> request, RequestOutcome outcome) {
		boolean closed = this.open.remove(request.number, request);
		if (closed) {
			this.statistics.ended(outcome);
		}
		return closed;
	}

	private void onCompletions(PendingRequest<?> request, Runnable ending) {
		this.completions.execute(() -> request.inContext(ending));
	}

}
