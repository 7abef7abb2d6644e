package io.gobridge.mqtt.route.result;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.publish.StreamResult;
import io.gobridge.mqtt.transaction.UnreadableFailure;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.core.ReactiveAdapter;

/**
 * Subscribes to a reactive return value. Only loaded if Reactor is on the classpath.
 * <p>
 * Replies are held until the stream has succeeded, so that a retry does not repeat them.
 * A stream that outgrows the buffer is published in parts, with backpressure.
 */
final class ReactiveResult {

	/** Small, because every message in the window can have a stream. */
	private static final int BUFFER_BYTES = 64 * 1024;

	private final ReplySink sink;

	private List<@Nullable Object> held = new ArrayList<>();

	private long heldBytes;

	private volatile boolean streaming;

	private ReactiveResult(ReplySink sink) {
		this.sink = sink;
	}

	static CompletableFuture<@Nullable Object> subscribe(ReactiveAdapter adapter, Object value,
			@Nullable ReplySink sink) {
		Flux<Object> elements = Flux.from(adapter.toPublisher(value))
			.filter((element) -> !ReturnValues.isReceipt(element));
		if (sink != null && adapter.isMultiValue()) {
			ReactiveResult result = new ReactiveResult(sink);
			return run(elements.concatMapDelayError((element) -> Mono.fromFuture(result.next(element), true), false, 0))
				.thenCompose((done) -> result.finish());
		}
		List<CompletableFuture<@Nullable Object>> parts = new ArrayList<>();
		return run(elements.doOnNext((element) -> {
			// The first element shows that there is a result; no other value is kept.
			if (parts.isEmpty()) {
				parts.add(ReturnValues.resolve(element, sink));
			}
			else if (ReturnValues.isWork(element)) {
				parts.add(ReturnValues.resolve(element).thenApply((ignored) -> null));
			}
		})).thenCompose((done) -> (adapter.isMultiValue() || parts.isEmpty()) ? ReturnValues.all(parts) : parts.get(0));
	}

	private static CompletableFuture<?> run(Flux<?> stream) {
		// Carries the observation of the handler; Reactor would clear it otherwise.
		return stream.then().onErrorMap(UnreadableFailure::replace).contextCapture().subscribeWith(new StreamResult());
	}

	private CompletableFuture<Boolean> next(Object element) {
		return ReturnValues.resolve(element, this.sink.nested(this::takeHeldAnd))
			.thenCompose((value) -> hold(value, this.sink.sizer().applyAsLong(value))
					? flush().thenApply((sent) -> true) : CompletableFuture.completedFuture(false));
	}

	/** Returns whether the buffer has to be published now. */
	private synchronized boolean hold(@Nullable Object value, long bytes) {
		this.held.add(value);
		this.heldBytes += bytes;
		return this.heldBytes >= BUFFER_BYTES && (this.streaming || !this.sink.mayMatchBatch(this.held.size()));
	}

	private synchronized List<?> takeHeldAnd(List<?> following) {
		List<@Nullable Object> taken = this.held;
		taken.addAll(following);
		this.held = new ArrayList<>();
		this.heldBytes = 0;
		this.streaming = true;
		return taken;
	}

	private CompletableFuture<?> flush() {
		return this.sink.publish(takeHeldAnd(List.of()));
	}

	private CompletableFuture<@Nullable Object> finish() {
		return this.streaming ? flush().thenApply((sent) -> null)
				: CompletableFuture.completedFuture(new ReturnValues.Elements(this.held));
	}

}
