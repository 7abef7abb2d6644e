package io.gobridge.mqtt.router.failure;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.gobridge.mqtt.message.CallDelivery;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.route.BatchRouteHandler;
import io.gobridge.mqtt.route.DefaultMqttRouteRegistry;
import io.gobridge.mqtt.route.MqttRouteDefinition;
import io.gobridge.mqtt.route.MqttRouteDefinitionBuilder;
import io.gobridge.mqtt.route.OnOutage;
import io.gobridge.mqtt.router.AckOrder;
import io.gobridge.mqtt.router.inbound.Delivered;
import io.gobridge.mqtt.router.inbound.RouterFixture;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.ProblemKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Many routes of one session in an outage.
 */
@Tag("slow")
class ManyOutagesTests extends RouterFixture {

	private static final List<String> MESSAGES = List.of("1", "2", "3");

	private final ExecutorService pool = Executors.newCachedThreadPool();

	private final AtomicInteger threads = new AtomicInteger();

	private final Queue<String> calls = new ConcurrentLinkedQueue<>();

	private final Map<String, List<String>> done = new ConcurrentHashMap<>();

	private final CountDownLatch answer = new CountDownLatch(1);

	private volatile boolean down = true;

	private int packets;

	ManyOutagesTests() {
		this.stuckAfter = Duration.ofMinutes(1);
		this.executor = (task) -> {
			this.threads.incrementAndGet();
			this.pool.execute(() -> {
				task.run();
				this.threads.decrementAndGet();
			});
		};
		this.router = router(AckOrder.RECEIVED, 64);
	}

	@AfterEach
	void stop() {
		this.answer.countDown();
		this.router.stop();
		await().until(() -> this.threads.get() == 0);
		this.pool.shutdown();
	}

	@Test
	void aThousandRoutesOfEveryKindWaitOnFewThreadsAndResumeInOrder() {
		InboundFlow.OfEpoch epoch = start(1000, (i) -> switch (i % 3) {
			case 0 -> waiting(i).handler((delivery) -> store("r" + i, List.of(text(delivery))));
			case 1 -> waiting(i).batchSize(3).asyncHandler(new Batches("r" + i, false));
			default -> waiting(i).asyncHandler((delivery, acknowledgment) -> {
				try {
					store("r" + i, List.of(text(delivery)));
					return CompletableFuture.completedFuture(null);
				}
				catch (ConnectException ex) {
					return CompletableFuture.failedFuture(ex);
				}
			});
		});
		MESSAGES.forEach((text) -> receive(epoch, "all", text));
		await().until(() -> this.calls.stream().distinct().count() == 1000 && this.threads.get() == 1);
		long start = System.nanoTime();
		int before = this.calls.size();
		await().until(() -> this.calls.size() > before + 60);
		assertThat(Duration.ofNanos(System.nanoTime() - start)).as("60 probes at 50 a second")
			.isGreaterThan(Duration.ofMillis(500));
		this.loop.advance(Duration.ofMinutes(2));
		assertThat(healthProblems()).as("no stuck handler").isEmpty();
		await().until(() -> this.degradations.current().size() == OutageReports.NAMED_ROUTES + 1);
		this.degradations.begin(ProblemKind.OUTBOX, "", "another problem", "Solve it.");
		assertThat(this.degradations.current()).as("other problems still have room")
			.hasSize(OutageReports.NAMED_ROUTES + 2);
		this.degradations.end(ProblemKind.OUTBOX, "");
		this.down = false;
		await().until(() -> this.threads.get() == 0);
		assertThat(this.done.values()).hasSize(1000).containsOnly(MESSAGES);
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void probesThatHangAreLimitedAndDoNotKeepAnotherRouteWaiting() {
		AtomicInteger hanging = new AtomicInteger();
		AtomicInteger attempts = new AtomicInteger();
		InboundFlow.OfEpoch epoch = start(200, (i) -> waiting(i).handler((delivery) -> {
			if (this.calls.contains("r" + i)) {
				hanging.incrementAndGet();
				this.answer.await();
			}
			store("r" + i, List.of(text(delivery)));
		}));
		route(MqttRouteDefinition.builder("other").topic("other").onOutage(OnOutage.WAIT).handler((delivery) -> {
			if (attempts.incrementAndGet() == 1) {
				throw new NoRouteToHostException();
			}
		}).build());
		receive(epoch, "all", "1");
		await().until(() -> hanging.get() >= 16);
		receive(epoch, "other", "1");
		await().until(() -> attempts.get() == 2);
		assertThat(hanging).as("16, and one a second").hasValueLessThan(50);
		this.down = false;
		this.answer.countDown();
		await().until(() -> this.done.size() == 200);
	}

	@Test
	void aStopLeavesEveryMessage() {
		InboundFlow.OfEpoch epoch = start(200,
				(i) -> waiting(i).handler((delivery) -> store("r" + i, List.of(text(delivery)))));
		receive(epoch, "all", "1");
		await().until(() -> this.calls.stream().distinct().count() == 200 && this.threads.get() == 1);
		assertThat(this.router.isIdle()).isFalse();
		this.router.quiesce();
		await().until(() -> this.router.isIdle() && this.threads.get() == 0);
		assertThat(this.connection.written).isEmpty();
		assertThat(this.degradations.current()).isEmpty();
	}

	@Test
	void aBatchThatCannotBeReadWaitsToo() {
		InboundFlow.OfEpoch epoch = start(1, (i) -> waiting(i).batchSize(3).asyncHandler(new Batches("r0", true)));
		MESSAGES.forEach((text) -> receive(epoch, "all", text));
		await().until(() -> this.calls.size() > 2);
		assertThat(this.calls).containsOnly("read 1");
		this.down = false;
		await().until(() -> this.threads.get() == 0);
		assertThat(this.done).containsEntry("r0", MESSAGES);
	}

	private static MqttRouteDefinitionBuilder waiting(int number) {
		return MqttRouteDefinition.builder("r" + number).topic("all").onOutage(OnOutage.WAIT);
	}

	private static String text(MqttDelivery delivery) {
		return ((Delivered) CallDelivery.originalOf(delivery)).text();
	}

	private void store(String route, List<String> values) throws ConnectException {
		boolean refused = this.down;
		this.calls.add(route);
		if (refused) {
			throw new ConnectException();
		}
		this.done.computeIfAbsent(route, (any) -> new CopyOnWriteArrayList<>()).addAll(values);
	}

	private InboundFlow.OfEpoch start(int count, IntFunction<MqttRouteDefinitionBuilder> definitions) {
		DefaultMqttRouteRegistry registry = new DefaultMqttRouteRegistry(List.of("default"), "default");
		IntStream.range(0, count).forEach((i) -> registry.register(definitions.apply(i).build()));
		this.routes.addAll(registry.routes("default"));
		useRoutes(this.routes, plan());
		return open(1, false);
	}

	private void receive(InboundFlow.OfEpoch epoch, String topic, String text) {
		epoch.accept(delivered(topic, text, 1), ++this.packets, NONE);
	}

	private final class Batches implements BatchRouteHandler {

		private final String route;

		private final boolean readsDependency;

		Batches(String route, boolean readsDependency) {
			this.route = route;
			this.readsDependency = readsDependency;
		}

		@Override
		public Object read(MqttDelivery delivery) throws ConnectException {
			if (this.readsDependency) {
				store("read " + text(delivery), List.of());
			}
			return text(delivery);
		}

		@Override
		public CompletionStage<?> handle(List<Object> elements) throws ConnectException {
			store(this.route, elements.stream().map(String.class::cast).toList());
			return CompletableFuture.completedFuture(null);
		}

	}

}
