package io.gobridge.mqtt.route.result;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.gobridge.mqtt.message.SettlementResult;
import io.gobridge.mqtt.publish.DurablePublish;
import io.gobridge.mqtt.publish.DurablePublishFuture;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.publish.PublishStage;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.CallerThreads;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.transaction.UnreadableFailure;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.util.ClassUtils;

/**
 * Waits for the asynchronous work that a handler returns: futures, reactive streams and
 * other values that may be unfinished or have failed. These values may be nested, as in a
 * future that yields a stream. Each value is recognized by its runtime type. Internal.
 * <p>
 * Returning a function is a failure, since nothing would call it. That applies to a
 * {@code Callable}, a Kotlin function, and a {@code Runnable} or {@code Supplier} lambda.
 * A {@code Thread} is awaited, but cannot report a failure.
 */
public final class ReturnValues {

	private static final boolean KOTLIN_PRESENT = isPresent("kotlin.Result");

	private static final boolean COROUTINES_PRESENT = isPresent("kotlinx.coroutines.Job");

	private static final boolean REACTOR_PRESENT = isPresent("reactor.core.publisher.Flux");

	/**
	 * Reactive types that are recognized even if Spring has no adapter for them, so that
	 * returning one fails instead of being treated as a plain value.
	 */
	private static final List<Class<?>> REACTIVE_TYPES = Stream
		.of("java.util.concurrent.Flow$Publisher", "org.reactivestreams.Publisher", "kotlinx.coroutines.flow.Flow")
		.filter(ReturnValues::isPresent)
		.<Class<?>>map((name) -> ClassUtils.resolveClassName(name, ReturnValues.class.getClassLoader()))
		.toList();

	private static final ClassValue<Boolean> REACTIVE = new ClassValue<>() {

		@Override
		protected Boolean computeValue(Class<?> type) {
			return REACTIVE_TYPES.stream().anyMatch((reactive) -> reactive.isAssignableFrom(type))
					|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
		}

	};

	/**
	 * How deep nested containers are searched for work. A cyclic container would
	 * otherwise be searched forever.
	 */
	private static final int MAX_CONTAINER_DEPTH = 4;

	private static final Duration FIRST_POLL = Duration.ofMillis(1);

	private static final Duration LAST_POLL = Duration.ofMillis(100);

	private ReturnValues() {
	}

	private static boolean isPresent(String name) {
		return ClassUtils.isPresent(name, ReturnValues.class.getClassLoader());
	}

	/**
	 * Waits, without blocking, for all asynchronous work that a value is or contains.
	 * @param returned the value
	 * @return completes with what the work produced, or fails if any of it failed
	 */
	public static CompletableFuture<@Nullable Object> resolve(@Nullable Object returned) {
		return resolve(returned, null);
	}

	/**
	 * Waits, without blocking, for all asynchronous work that a value is or contains.
	 * Elements of a reactive stream may be published early through the sink, and are then
	 * left out of the result.
	 */
	public static CompletableFuture<@Nullable Object> resolve(@Nullable Object returned, @Nullable ReplySink sink) {
		try {
			if (returned instanceof CompletionStage<?> stage) {
				return follow(stage, sink);
			}
			Object value = unwrap(returned);
			return (value != null && isWork(value)) ? await(value, sink) : CompletableFuture.completedFuture(value);
		}
		catch (Throwable ex) {
			return failed(ex);
		}
	}

	/**
	 * Waits for a stage as {@link #resolve} does, and then for the work that its result
	 * leads to.
	 * @param next need not be called if the stage yields nothing
	 */
	public static CompletableFuture<?> thenCompose(CompletionStage<?> stage,
			Function<@Nullable Object, CompletableFuture<Void>> next) {
		// Of the handler's own kind of future, as a dependent stage would be.
		CompletableFuture<@Nullable Void> end = stage.toCompletableFuture().newIncompleteFuture();
		// Most work yields nothing, and is spared the further stages.
		stage.handle((value, failure) -> (value == null && failure == null) ? end.complete(null)
				: resolve(stage).thenCompose(next).whenComplete((none, thrown) -> Futures.complete(end, none, thrown)));
		return end;
	}

	/**
	 * Unwraps synchronous results: a {@code Stream} or Kotlin {@code Sequence} becomes a
	 * list, and a Kotlin {@code Result} becomes its value. For a failed {@code Result},
	 * its exception is thrown.
	 */
	public static @Nullable Object unwrap(@Nullable Object returned) {
		Object value = KOTLIN_PRESENT ? KotlinReturnValues.unwrap(returned) : returned;
		if (value instanceof Stream<?> stream) {
			try (stream) {
				return stream.toList();
			}
		}
		return value;
	}

	/**
	 * Returns whether a value is or contains work that may be unfinished or have failed.
	 */
	public static boolean isWork(Object value) {
		return isWork(value, MAX_CONTAINER_DEPTH);
	}

	/**
	 * Makes a stage a {@link PublishStage}, if the value that it waits for contains
	 * nothing but publishes.
	 */
	public static CompletionStage<?> markPublishes(Object value, CompletionStage<?> stage) {
		if (value == stage || stage instanceof PublishStage || !isOnlyPublishes(value, MAX_CONTAINER_DEPTH)) {
			return stage;
		}
		Publishes marked = new Publishes();
		stage.whenComplete((result, failure) -> Futures.complete(marked, result, failure));
		return marked;
	}

	private static boolean isOnlyPublishes(@Nullable Object value, int depth) {
		if (value instanceof PublishStage || value instanceof DurablePublish) {
			return true;
		}
		Collection<?> contents = (value != null && depth > 0) ? contents(value) : List.of();
		return !contents.isEmpty() && contents.stream().allMatch((element) -> isOnlyPublishes(element, depth - 1));
	}

	/**
	 * Returns whether a declared type is or contains work that continues after the call.
	 */
	public static boolean mayBeUnfinished(ResolvableType type) {
		return mayBeUnfinished(type, MAX_CONTAINER_DEPTH);
	}

	private static boolean mayBeUnfinished(ResolvableType type, int depth) {
		Class<?> raw = type.toClass();
		if (Stream.of(CompletionStage.class, Future.class, Thread.class, DurablePublish.class)
			.anyMatch((work) -> work.isAssignableFrom(raw))
				|| (COROUTINES_PRESENT && KotlinReturnValues.Jobs.isJobType(raw)) || REACTIVE.get(raw)) {
			return true;
		}
		return depth > 0 && (type.isArray() ? Stream.of(type.getComponentType()) : Stream.of(type.getGenerics()))
			.anyMatch((content) -> mayBeUnfinished(content, depth - 1));
	}

	private static boolean isWork(@Nullable Object value, int depth) {
		if (value == null || value instanceof String || value instanceof Number || value instanceof PublishResult) {
			return false;
		}
		if (value instanceof CompletionStage || value instanceof Future || value instanceof Thread
				|| value instanceof DurablePublish || (KOTLIN_PRESENT && KotlinReturnValues.isResult(value))
				|| isJob(value) || isLambda(value) || REACTIVE.get(value.getClass())) {
			return true;
		}
		try {
			for (Object element : (depth > 0) ? contents(value) : List.of()) {
				if (isWork(element, depth - 1)) {
					return true;
				}
			}
		}
		catch (RuntimeException ex) {
			// A collection that cannot be iterated, such as a detached lazy JPA
			// collection, is treated as a plain value. The error recurs when the reply is
			// converted, and then counts as a failed reply instead of a failed handler.
		}
		return false;
	}

	private static boolean isJob(Object value) {
		return COROUTINES_PRESENT && KotlinReturnValues.Jobs.isJob(value);
	}

	private static boolean isLambda(Object value) {
		return (KOTLIN_PRESENT && KotlinReturnValues.isFunction(value)) || value instanceof Callable
				|| ((value instanceof Runnable || value instanceof Supplier) && value.getClass().isSynthetic());
	}

	private static Collection<?> contents(Object value) {
		if (value instanceof Collection<?> collection) {
			return collection;
		}
		if (value instanceof Object[] array) {
			return Arrays.asList(array);
		}
		if (value instanceof Map<?, ?> map) {
			return map.values();
		}
		if (value instanceof Optional<?> optional) {
			return optional.stream().toList();
		}
		return (value instanceof Message<?> message) ? List.of(message.getPayload()) : List.of();
	}

	private static CompletableFuture<@Nullable Object> await(Object work, @Nullable ReplySink sink) {
		if (work instanceof CompletionStage<?> stage) {
			return follow(stage, sink);
		}
		if (work instanceof DurablePublish publish) {
			return follow(publish.stored(), sink);
		}
		if (work instanceof Future<?> future) {
			return follow(poll(future::isDone, new CompletableFuture<>(), 0).thenCompose((done) -> resultOf(future)),
					sink);
		}
		if (work instanceof Thread thread) {
			return poll(() -> thread.getState() == Thread.State.TERMINATED, new CompletableFuture<>(), 0);
		}
		if (isJob(work)) {
			return follow(KotlinReturnValues.Jobs.toFuture(work), sink);
		}
		if (REACTIVE.get(work.getClass())) {
			ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(work.getClass());
			if (adapter == null || !REACTOR_PRESENT) {
				throw new IllegalStateException("Cannot subscribe to the returned " + work.getClass().getName()
						+ ". Add io.projectreactor:reactor-core or, for Kotlin, kotlinx-coroutines-reactor.");
			}
			return ReactiveResult.subscribe(adapter, work, sink);
		}
		if (isLambda(work)) {
			throw new IllegalStateException(
					"The handler returned a function that nothing calls. Call it in the handler.");
		}
		if (work instanceof Optional<?> optional) {
			return resolve(optional.orElse(null), sink);
		}
		if (work instanceof Message<?> message) {
			return resolve(message.getPayload(), (sink != null) ? sink.mapping(
					(elements) -> elements.stream().map((each) -> withHeaders(each, message.getHeaders())).toList())
					: null)
				.thenApply((payload) -> withHeaders(payload, message.getHeaders()));
		}
		List<?> elements = new ArrayList<>(contents(work));
		return all(IntStream.range(0, elements.size())
			.mapToObj((i) -> resolve(elements.get(i), (sink != null) ? sink.forElement(i, elements.size()) : null))
			.toList());
	}

	private static @Nullable Object withHeaders(@Nullable Object payload, MessageHeaders headers) {
		if (payload instanceof Elements elements) {
			return new Elements(elements.values().stream().map((each) -> withHeaders(each, headers)).toList());
		}
		return (payload != null) ? new GenericMessage<>(payload, headers) : null;
	}

	private static CompletableFuture<@Nullable Object> follow(CompletionStage<?> stage, @Nullable ReplySink sink) {
		if (stage instanceof DurablePublishFuture publish) {
			return publish.handle((result, failure) -> {
				if (failure != null && !publish.isTimeoutAfterStoring(failure)) {
					throw (failure instanceof CompletionException ex) ? ex : new CompletionException(failure);
				}
				return null;
			});
		}
		return stage
			.handle((value, failure) -> (failure != null) ? failed(failure)
					: resolve(isReceipt(value) ? null : value, sink))
			.thenCompose((result) -> result)
			.toCompletableFuture();
	}

	private static CompletableFuture<@Nullable Object> failed(Throwable failure) {
		return CompletableFuture.failedFuture(UnreadableFailure.replace(failure));
	}

	/**
	 * Whether a value is the result of a publish or an acknowledgement. Such a value only
	 * confirms work, and is never sent as a reply.
	 */
	public static boolean isReceipt(@Nullable Object value) {
		return value instanceof PublishResult || value instanceof SettlementResult;
	}

	/**
	 * Polls work that has no completion callback, such as a plain {@link Future}.
	 * Blocking instead could occupy the thread that has to do the work.
	 */
	private static CompletableFuture<@Nullable Object> poll(BooleanSupplier done,
			CompletableFuture<@Nullable Object> result, int polls) {
		if (done.getAsBoolean()) {
			// Every poll but the first runs on a thread that all sessions share. In that
			// case, complete the result on a new thread, because its callbacks run the
			// application's converters.
			Executor thread = (polls == 0) ? Runnable::run : CallerThreads.SINGLE_USE;
			thread.execute(() -> result.complete(null));
		}
		else {
			long delay = Backoff.delay(FIRST_POLL, 2, polls, LAST_POLL).toMillis();
			CompletableFuture.delayedExecutor(delay, TimeUnit.MILLISECONDS, CallerThreads.SHARED)
				.execute(() -> poll(done, result, polls + 1));
		}
		return result;
	}

	private static CompletableFuture<@Nullable Object> resultOf(Future<?> completed) {
		try {
			return CompletableFuture.completedFuture(completed.get());
		}
		catch (ExecutionException ex) {
			return failed(Objects.requireNonNullElse(ex.getCause(), ex));
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return CompletableFuture.failedFuture(ex);
		}
	}

	/**
	 * Combines several results. If a part fails, the combined future still waits for all
	 * parts, so that a retry does not overlap with them.
	 */
	static CompletableFuture<@Nullable Object> all(List<CompletableFuture<@Nullable Object>> parts) {
		return CompletableFuture.allOf(parts.toArray(CompletableFuture[]::new))
			.thenApply((done) -> new Elements(parts.stream().map(CompletableFuture::join).toList()));
	}

	private static final class Publishes extends CompletableFuture<@Nullable Object> implements PublishStage {

	}

	/** The separate results of a reactive stream or of a container of work. */
	public record Elements(List<?> values) {
	}

}
