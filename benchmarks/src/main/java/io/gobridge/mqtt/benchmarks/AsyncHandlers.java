package io.gobridge.mqtt.benchmarks;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;

import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.gobridge.mqtt.route.MqttRoute;
import reactor.core.publisher.Mono;

import org.springframework.util.ClassUtils;

/** Handlers whose work ends on another thread. */
final class AsyncHandlers {

	private static final ExecutorService OTHER_THREAD = Executors
		.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());

	private AsyncHandlers() {
	}

	static List<Contender> contenders() {
		// The Kotlin class is compiled after this one.
		Class<?> suspending = ClassUtils.resolveClassName(AsyncHandlers.class.getPackageName() + ".SuspendingRoute",
				null);
		return List.of(HandWrittenClient.contender((client, tally) -> inOrder(new Work(tally))),
				BootContender.of("future", Work.class, FutureRoute.class),
				BootContender.of("mono", Work.class, MonoRoute.class),
				BootContender.of("suspend", Work.class, suspending));
	}

	/** Begins a message's work when that of its topic's previous message has ended. */
	private static Consumer<Mqtt5Publish> inOrder(Work work) {
		Map<Object, CompletableFuture<?>> last = new ConcurrentHashMap<>();
		return (message) -> last.compute(message.getTopic(),
				(topic, previous) -> ((previous != null) ? previous : CompletableFuture.completedFuture(null))
					.thenCompose((none) -> work.apply(message.getPayloadAsBytes()))
					.thenRun(message::acknowledge));
	}

	record Work(Tally tally) implements Function<byte[], CompletableFuture<?>> {

		@Override
		public CompletableFuture<?> apply(byte[] payload) {
			return CompletableFuture.runAsync(() -> this.tally.received(payload), OTHER_THREAD);
		}

	}

	record FutureRoute(Work work) {

		@MqttRoute(Workload.FILTER)
		CompletableFuture<?> reading(byte[] payload) {
			return this.work.apply(payload);
		}

	}

	record MonoRoute(Work work) {

		@MqttRoute(Workload.FILTER)
		Mono<Void> reading(byte[] payload) {
			return Mono.fromFuture(() -> this.work.apply(payload)).then();
		}

	}

}
