package io.gobridge.mqtt.router.failure;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.gobridge.mqtt.publish.MqttTemplate;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.Reply;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.store.StoreException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

/**
 * A reply that cannot be sent, while the dead-letter store fails.
 */
class ReplyDeadLetterTests extends RouterFixture {

	private final HeldDeadLetters store = new HeldDeadLetters();

	/**
	 * The router's pending tasks. The queue is concurrent, because a timer thread submits
	 * the retries of a reply.
	 */
	private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

	ReplyDeadLetterTests() {
		this.deadLetters = this.store;
		this.executor = this.tasks::add;
		this.router = router(AckOrder.RECEIVED, 8);
		MqttTemplate unusable = mock();
		route(MqttRouteDefinition.builder("answer").topic("a").asyncHandler((delivery, acknowledgment) -> {
			this.handled.add("answer");
			return CompletableFuture
				.completedFuture(new PendingReplies(unusable, List.of(new Reply(delivery, "b", "reply", null))));
		}).build());
		open(1, false).accept(delivered("a", "request", 1), 1, NONE);
		await().pollInSameThread().pollInterval(Duration.ofMillis(2)).until(() -> {
			runTasks();
			return !this.store.writes.isEmpty();
		});
	}

	@ParameterizedTest
	@EnumSource(names = { "FULL", "REFUSED" })
	void theWriteIsRetriedWithoutTheHandler(StoreException.Kind kind) {
		this.store.writes.get(0).completeExceptionally(new StoreException(kind, "here", "says no", "Ask again.", null));
		assertThat(this.connection.written).isEmpty();
		this.loop.advance(Duration.ofSeconds(2));
		assertThat(this.store.writes).hasSize(2);
		this.store.complete(1);
		runTasks();
		assertThat(this.connection.written).containsExactly("PUBACK 1");
		assertThat(this.handled).hasSize(1);
		assertThat(this.recoveries).isEmpty();
	}

	@Test
	void aStopEndsTheWaitWithoutAnAcknowledgment() {
		this.store.fail(0);
		assertThat(this.router.watch().activities().get("answer").active()).isOne();
		this.router.stop();
		runTasks();
		assertThat(this.router.watch().activities().get("answer").active()).isZero();
		this.loop.advance(Duration.ofMinutes(1));
		assertThat(this.store.writes).hasSize(1);
		assertThat(this.connection.written).isEmpty();
	}

	private void runTasks() {
		while (!this.tasks.isEmpty()) {
			this.tasks.remove().run();
		}
	}

}
