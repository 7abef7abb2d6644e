package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.gobridge.mqtt.route.method.SuspendingFunction;
import io.gobridge.mqtt.route.result.ReturnValues;
import kotlinx.coroutines.Dispatchers;
import kotlinx.coroutines.future.FutureKt;
import kotlinx.coroutines.reactor.MonoKt;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

import static io.gobridge.mqtt.publish.DurableFixture.assertNotStored;
import static io.gobridge.mqtt.publish.DurableFixture.handle;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Tests a handler's durable publish that cannot be stored. The incoming message must then
 * fail, unless the handler's use of the publish's futures lets it see the failure.
 */
@Timeout(30)
class HandlerPublishesTests {

	private static final List<Function<DurablePublish, CompletableFuture<?>>> FUTURES = List.of(DurablePublish::stored,
			DurablePublish::published);

	private final DurableFixture outbox = new DurableFixture();

	static Stream<Named<Consumer<CompletableFuture<?>>>> blind() {
		return Stream.of(use("nothing", CompletableFuture::isDone),
				use("thenAccept", (future) -> future.thenAccept(Objects::hashCode)),
				use("thenApply", (future) -> future.thenApply(String::valueOf)),
				use("thenRunAsync", (future) -> future.thenRunAsync(Thread::yield)),
				use("thenCompose", (future) -> future.thenCompose(CompletableFuture::completedFuture)),
				use("whenComplete", (future) -> future.whenComplete(Objects::equals)),
				use("whenCompleteAsync", (future) -> future.whenCompleteAsync(Objects::equals)),
				use("allOf", (future) -> CompletableFuture.allOf(future).thenRun(Thread::yield)),
				use("copy", CompletableFuture::copy),
				use("toCompletableFuture", CompletableFuture::toCompletableFuture),
				use("minimalCompletionStage", CompletableFuture::minimalCompletionStage),
				use("orTimeout", (future) -> future.orTimeout(1, TimeUnit.MINUTES)),
				use("Mono", (future) -> Mono.fromFuture(future).onErrorComplete().subscribe()));
	}

	static Stream<Named<Consumer<CompletableFuture<?>>>> givingUp() {
		return Stream.of(
				use("get with a timeout", (future) -> catchThrowable(() -> future.get(1, TimeUnit.NANOSECONDS))),
				use("orTimeout", (future) -> catchThrowable(future.orTimeout(1, TimeUnit.NANOSECONDS)::join)),
				use("completeOnTimeout",
						(future) -> future.completeOnTimeout(null, 1, TimeUnit.NANOSECONDS)
							.exceptionally((failure) -> null)
							.join()),
				use("getNow", (future) -> future.getNow(null)), use("cancel", (future) -> future.cancel(false)));
	}

	static Stream<Named<Consumer<CompletableFuture<?>>>> recovering() {
		return Stream.of(use("exceptionally", (future) -> future.exceptionally((failure) -> null)),
				use("exceptionallyAsync", (future) -> future.exceptionallyAsync((failure) -> null)),
				use("exceptionallyCompose", (future) -> future.exceptionallyCompose((failure) -> null)),
				use("exceptionallyComposeAsync", (future) -> future.exceptionallyComposeAsync((failure) -> null)),
				use("handle", (future) -> future.handle(Objects::equals)),
				use("handleAsync", (future) -> future.handleAsync(Objects::equals, Runnable::run)),
				use("derived", (future) -> future.copy().thenRunAsync(Thread::yield).handle(Objects::equals)),
				use("after whenComplete", (future) -> future.whenComplete(Objects::equals).handle(Objects::equals)));
	}

	static Stream<Named<Consumer<CompletableFuture<?>>>> waiting() {
		return Stream.of(use("join", (future) -> catchThrowable(future::join)),
				use("get", (future) -> catchThrowable(future::get)),
				use("get with a timeout", (future) -> catchThrowable(() -> future.get(1, TimeUnit.MINUTES))),
				use("getNow", (future) -> catchThrowable(() -> future.getNow(null))),
				use("derived", (future) -> catchThrowable(future.thenApply(String::valueOf).copy()::join)));
	}

	static Stream<Named<Function<Mono<?>, Object>>> recoveringStreams() {
		return Stream.of(returning("onErrorResume", (publish) -> publish.onErrorResume((failure) -> Mono.empty())),
				returning("flatMap", (publish) -> Flux.just(1, 2).take(1).flatMap((n) -> publish).onErrorComplete()),
				returning("when", (publish) -> Mono.when(publish, Mono.never()).onErrorComplete()),
				returning("suspending", (publish) -> SuspendingFunction.start(MonoKt.mono(Dispatchers.getUnconfined(),
						(scope, continuation) -> MonoKt.awaitSingleOrNull(publish.onErrorComplete(), continuation)))));
	}

	static Stream<Named<Function<Supplier<CompletableFuture<?>>, Mono<?>>>> blindStreams() {
		return Stream.of(stream("doOnNext", (publish) -> Mono.just(1).doOnNext((n) -> publish.get())),
				stream("thenAccept", (publish) -> Mono.fromRunnable(() -> publish.get().thenAccept(Objects::hashCode))),
				stream("subscribe",
						(publish) -> Mono.fromRunnable(() -> Mono.fromFuture(publish).onErrorComplete().subscribe())),
				stream("subscribe in context",
						(publish) -> Mono.deferContextual((context) -> Mono
							.just(Mono.fromFuture(publish).onErrorComplete().contextWrite(context).subscribe()))),
				stream("toFuture in context", (publish) -> Mono.deferContextual((context) -> Mono
					.fromRunnable(() -> Mono.fromFuture(publish).contextWrite(context).toFuture()))));
	}

	private static Named<Function<Mono<?>, Object>> returning(String name, Function<Mono<?>, Object> handler) {
		return Named.of(name, handler);
	}

	private static Named<Function<Supplier<CompletableFuture<?>>, Mono<?>>> stream(String name,
			Function<Supplier<CompletableFuture<?>>, Mono<?>> handler) {
		return Named.of(name, handler);
	}

	private static Named<Consumer<CompletableFuture<?>>> use(String name, Consumer<CompletableFuture<?>> use) {
		return Named.of(name, use);
	}

	@ParameterizedTest
	@MethodSource({ "blind", "givingUp" })
	void laterFailureThatTheHandlerCannotSeeFailsTheMessage(Consumer<CompletableFuture<?>> use) {
		for (var future : FUTURES) {
			CompletableFuture<Void> settled = handle(() -> use.accept(future.apply(publish())));
			assertThat(settled).isNotDone();
			refuse();
			assertNotStored(settled);
		}
	}

	@ParameterizedTest
	@MethodSource("blind")
	void immediateFailureThatTheHandlerCannotSeeFailsTheMessage(Consumer<CompletableFuture<?>> use) {
		FUTURES.forEach((future) -> assertNotStored(handle(() -> use.accept(future.apply(refused())))));
	}

	@ParameterizedTest
	@MethodSource({ "blind", "givingUp", "recovering" })
	void messageWaitsForTheStoreButNotForTheBroker(Consumer<CompletableFuture<?>> use) {
		for (var future : FUTURES) {
			CompletableFuture<Void> settled = handle(() -> use.accept(future.apply(publish())));
			assertThat(settled).isNotDone();
			this.outbox.store();
			assertThat(settled).isCompleted();
		}
	}

	@ParameterizedTest
	@MethodSource("recovering")
	void laterFailureThatReachesARecoveryIsTheHandlersBusiness(Consumer<CompletableFuture<?>> use) {
		for (var future : FUTURES) {
			CompletableFuture<Void> settled = handle(() -> use.accept(future.apply(publish())));
			refuse();
			assertThat(settled).isCompleted();
		}
	}

	/**
	 * The failure must be marked as seen before the task of {@code exceptionallyAsync} is
	 * submitted. That task's thread may take over the future's other stages, and would
	 * set the mark too late.
	 */
	@Test
	void aFailureIsSeenBeforeAnAsynchronousRecoveryBegins() {
		TrackedFuture<?> stored = (TrackedFuture<?>) publish().stored();
		List<Boolean> seen = new ArrayList<>();
		stored.exceptionallyAsync((failure) -> null, (task) -> seen.add(stored.outcome.isFailureSeen()));
		refuse();
		assertThat(seen).containsExactly(true);
	}

	@ParameterizedTest
	@MethodSource({ "recovering", "waiting" })
	void immediateFailureThatTheHandlerSeesIsItsBusiness(Consumer<CompletableFuture<?>> use) {
		FUTURES.forEach((future) -> assertThat(handle(() -> use.accept(future.apply(refused())))).isCompleted());
	}

	@Test
	void failureOfOnePublishDoesNotExcuseAnother() {
		assertNotStored(handle(
				() -> refused().published().thenCombine(refused().published(), List::of).handle(Objects::equals)));
	}

	@Test
	void callbacksOfTheHandlerRunFirstSoThatTheyCanSettleManually() {
		List<String> order = new ArrayList<>();
		handle(() -> publish().published().whenComplete((result, failure) -> order.add("handler")))
			.whenComplete((result, failure) -> order.add("engine"));
		refuse();
		assertThat(order).containsExactly("handler", "engine");
	}

	@ParameterizedTest
	@MethodSource("recoveringStreams")
	void failureThatTheReturnedStreamRecoversFromIsTheHandlersBusiness(Function<Mono<?>, Object> handler) {
		for (var future : FUTURES) {
			assertThat(handleReturning(() -> handler.apply(Mono.fromFuture(() -> future.apply(refused())))))
				.isCompleted();
			CompletableFuture<Void> settled = handleReturning(
					() -> handler.apply(Mono.fromFuture(() -> future.apply(publish()))));
			refuse();
			assertThat(settled).isCompleted();
		}
	}

	@Test
	void returnedStreamCanRetry() {
		Mono<Void> publish = Mono.fromFuture(() -> publish().stored());
		for (Mono<Void> retrying : List.of(publish.retry(3), publish.retryWhen(Retry.max(3)))) {
			CompletableFuture<Void> settled = handleReturning(() -> retrying);
			refuse();
			assertThat(settled).isNotDone();
			this.outbox.store();
			assertThat(settled).isCompleted();
		}
	}

	@Test
	void coroutineThatAwaitsTheFutureSeesTheFailure() {
		CompletableFuture<Void> settled = handleReturning(() -> MonoKt
			.mono(Dispatchers.getUnconfined(),
					(scope, continuation) -> FutureKt.await(publish().stored(), continuation))
			.onErrorComplete());
		refuse();
		assertThat(settled).isCompleted();
	}

	@ParameterizedTest
	@MethodSource("blindStreams")
	void failureThatTheReturnedStreamCannotSeeFailsTheMessage(
			Function<Supplier<CompletableFuture<?>>, Mono<?>> handler) {
		CompletableFuture<Void> rest = new CompletableFuture<>();
		CompletableFuture<Void> settled = handleReturning(
				() -> handler.apply(() -> publish().stored()).then(Mono.fromFuture(rest)));
		refuse();
		rest.complete(null);
		assertNotStored(settled);
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
	void failureAfterTheReturnedStreamHasGivenUpFailsTheMessage(boolean suppressCancel, boolean fallback) {
		CompletableFuture<Integer> timer = new CompletableFuture<>();
		CompletableFuture<Void> rest = new CompletableFuture<>();
		Mono<Void> publish = Mono.fromFuture(() -> publish().stored(), suppressCancel);
		CompletableFuture<Void> settled = handleReturning(
				() -> fallback ? publish.timeout(Mono.fromFuture(timer), Mono.empty())
						: publish.timeout(Mono.fromFuture(timer)).onErrorResume((failure) -> Mono.fromFuture(rest)));
		timer.complete(1);
		refuse();
		rest.complete(null);
		assertNotStored(settled);
	}

	@Test
	void failureThatReactorDropsDuringAFallbackFailsTheMessage() {
		CompletableFuture<Integer> timer = new CompletableFuture<>();
		CompletableFuture<Void> rest = new CompletableFuture<>();
		CompletableFuture<Void> settled = handleReturning(() -> Mono.fromFuture(() -> publish().stored(), true)
			.timeout(Mono.fromFuture(timer), Mono.fromFuture(rest)));
		timer.complete(1);
		refuse();
		rest.complete(null);
		assertNotStored(settled);
	}

	private static CompletableFuture<Void> handleReturning(Supplier<Object> handler) {
		HandlerPublishes handlerPublishes = HandlerPublishes.start(null);
		CompletableFuture<?> returned = ReturnValues.resolve(handler.get());
		List<DurablePublishFuture> publishes = Objects.requireNonNull(handlerPublishes.stop());
		return returned.thenCompose((done) -> HandlerPublishes.stored(publishes));
	}

	private DurablePublish publish() {
		return this.outbox.template.publishDurably("a", "x");
	}

	private DurablePublish refused() {
		DurablePublish publish = publish();
		refuse();
		return publish;
	}

	private void refuse() {
		this.outbox.refuse();
	}

}
