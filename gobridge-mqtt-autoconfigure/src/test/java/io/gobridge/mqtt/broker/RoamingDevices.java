package io.gobridge.mqtt.broker;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import static org.awaitility.Awaitility.await;

/**
 * Devices that keep publishing to {@code readings/<device>} at QoS 1, each over its own
 * connection to a node of a cluster. After a failure, a device moves to the next node.
 */
public final class RoamingDevices implements AutoCloseable {

	private static final Duration INTERVAL = Duration.ofMillis(500);

	private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

	private final AtomicInteger numbers = new AtomicInteger();

	private final ExecutorService threads;

	public RoamingDevices(List<TestBroker> nodes, int count) {
		this.threads = Executors.newFixedThreadPool(count);
		IntStream.range(0, count).forEach((device) -> this.threads.execute(() -> roam(device, nodes)));
	}

	private void roam(int device, List<TestBroker> nodes) {
		for (int node = device; !this.threads.isShutdown(); node++) {
			try (TestClient client = TestClient.connect(nodes.get(node % nodes.size()).port())) {
				while (!this.threads.isShutdown()) {
					String payload = "reading-" + this.numbers.incrementAndGet();
					client.publish("readings/" + device, 1, payload);
					this.confirmed.add(payload);
					LockSupport.parkNanos(INTERVAL.toNanos());
				}
			}
			catch (IllegalStateException ex) {
				// The node is down, silent or refusing, and has promised nothing.
				LockSupport.parkNanos(INTERVAL.toNanos());
			}
		}
	}

	/** Returns the payloads that the broker has confirmed so far. Each is unique. */
	public Set<String> confirmed() {
		return Set.copyOf(this.confirmed);
	}

	public void stop() {
		this.threads.shutdown();
		await().atMost(Duration.ofMinutes(1)).until(this.threads::isTerminated);
	}

	@Override
	public void close() {
		stop();
	}

}
