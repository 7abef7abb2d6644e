package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.gobridge.mqtt.publish.IgnoredPublishes.NotStoredException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.session.OutboundPublish;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import org.springframework.messaging.converter.SimpleMessageConverter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * What a handler may do with the futures of a durable publish before its message is
 * acknowledged.
 */
@Timeout(30)
class IgnoredPublishesTests implements DurablePublishing {

	private static final List<Function<DurablePublish, CompletableFuture<?>>> FUTURES = List.of(DurablePublish::stored,
			DurablePublish::published);

	private final List<DurableResult> results = new ArrayList<>();

	private final MqttTemplate template;

	IgnoredPublishesTests() {
		ObservationRegistry registry = ObservationRegistry.create();
		registry.observationConfig().observationHandler((context) -> true);
		this.template = new MqttTemplate(new PublishFixture().messages, null, new SimpleMessageConverter(),
				PublishObservations.observing(registry, null), this);
	}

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
			this.results.remove(0).stored();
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

	private static CompletableFuture<Void> handle(Runnable handler) {
		IgnoredPublishes ignored = IgnoredPublishes.start();
		handler.run();
		return IgnoredPublishes.stored(Objects.requireNonNull(ignored.stop()));
	}

	private static void assertNotStored(CompletableFuture<Void> settled) {
		assertThat(settled).isCompletedExceptionally();
		assertThat(catchThrowable(settled::join)).hasCauseInstanceOf(NotStoredException.class);
	}

	private DurablePublish publish() {
		return this.template.publishDurably("a", "x");
	}

	private DurablePublish refused() {
		DurablePublish publish = publish();
		refuse();
		return publish;
	}

	private void refuse() {
		this.results.remove(0).refuse(MqttPublishException.of(Kind.NOT_STORED, "a", "was not stored", false, null));
	}

	@Override
	public boolean byDefault() {
		return false;
	}

	@Override
	public void publish(OutboundPublish publish, @Nullable Duration timeout, DurableResult result) {
		this.results.add(result);
	}

	@Override
	public void refused(MqttPublishException refusal) {
	}

}
