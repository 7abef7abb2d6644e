package io.gobridge.mqtt.application.publishing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.broker.EnabledIfMosquitto;
import io.gobridge.mqtt.broker.MosquittoBroker;
import io.gobridge.mqtt.broker.TestClient;
import io.gobridge.mqtt.harness.TestEngine;
import io.gobridge.mqtt.publish.PublishOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Eight threads publish while the broker restarts. {@code -Dpublish.restarts=20} makes
 * the long run.
 */
@Timeout(600)
class PublishThroughRestartsTests {

	private static final int RESTARTS = Integer.getInteger("publish.restarts", 2);

	private static final int THREADS = 8;

	@Test
	@EnabledIfMosquitto
	void everyFutureEndsAndWhatIsConfirmedHasArrived() throws InterruptedException {
		PublishOptions options = PublishOptions.builder().timeout(Duration.ofMinutes(5)).build();
		AtomicBoolean publishing = new AtomicBoolean(true);
		AtomicInteger published = new AtomicInteger();
		AtomicInteger ended = new AtomicInteger();
		Set<String> arrived = new HashSet<>();
		Queue<String> confirmed = new ConcurrentLinkedQueue<>();
		try (MosquittoBroker broker = MosquittoBroker.builder().persistent().config("max_queued_messages 0").start();
				TestEngine engine = TestEngine.start(broker.url(), "restarts")) {
			TestClient consumer = consume(broker);
			List<Thread> threads = new ArrayList<>();
			for (int i = 0; i < THREADS; i++) {
				String name = "restarts/" + i;
				threads.add(new Thread(() -> {
					Semaphore room = new Semaphore(50);
					for (int number = 0; publishing.get(); number++) {
						String payload = name + "/" + number;
						room.acquireUninterruptibly();
						published.incrementAndGet();
						CompletableFuture<?> future = engine.template().publish(name, payload, options);
						future.whenComplete((result, failure) -> {
							if (failure == null) {
								confirmed.add(payload);
							}
							ended.incrementAndGet();
							room.release();
						});
					}
				}));
			}
			threads.forEach(Thread::start);
			for (int restart = 0; restart < RESTARTS; restart++) {
				int before = confirmed.size();
				await().atMost(Duration.ofSeconds(60)).until(() -> confirmed.size() > before + 500);
				broker.restart();
				arrived.addAll(payloads(consumer));
				consumer = consume(broker);
			}
			publishing.set(false);
			for (Thread thread : threads) {
				thread.join();
			}
			await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> assertThat(ended).hasValue(published.get()));
			TestClient last = consumer;
			await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
				arrived.addAll(payloads(last));
				assertThat(arrived).hasSize(published.get());
			});
			consumer.close();
			assertThat(confirmed).hasSize(published.get()).doesNotHaveDuplicates();
			assertThat(engine.session().snapshot().takeovers()).isZero();
			assertThat(broker.log()).doesNotContain("already connected");
			assertThat(engine.session().snapshot().reconnects()).isGreaterThanOrEqualTo(RESTARTS);
			System.out.printf("%d messages of %d threads through %d restarts%n", published.get(), THREADS, RESTARTS);
		}
	}

	private static List<String> payloads(TestClient consumer) {
		return consumer.messages().stream().map(TestClient.Received::payload).toList();
	}

	private static TestClient consume(MosquittoBroker broker) {
		TestClient consumer = TestClient.connect(broker.port(), "consumer",
				(connect) -> connect.cleanStart(false).sessionExpiryInterval(3600));
		consumer.subscribe("restarts/#", 1);
		return consumer;
	}

}
