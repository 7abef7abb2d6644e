package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/**
 * Publishes at QoS 1 over many connections at the same moment, without waiting for the
 * broker.
 */
final class SimultaneousTraffic {

	static final int CONNECTIONS = 100;

	private SimultaneousTraffic() {
	}

	/**
	 * Publishes readings with consecutive ids, and returns once the broker has
	 * acknowledged all of them.
	 */
	static void publish(int port, LongFunction<String> topics, long firstId, long readings) throws Exception {
		List<ReadingPublisher> publishers = new ArrayList<>();
		try {
			for (int device = 0; device < CONNECTIONS; device++) {
				publishers.add(new ReadingPublisher(port, "device-" + device));
			}
			CyclicBarrier moment = new CyclicBarrier(CONNECTIONS);
			Await.all(IntStream.range(0, CONNECTIONS).boxed().toList(), (device) -> {
				ReadingPublisher publisher = publishers.get(device);
				moment.await();
				for (long id = firstId + device; id < firstId + readings; id += CONNECTIONS) {
					publisher.reading(topics.apply(id), id);
				}
				publisher.awaitConfirmations();
			});
		}
		finally {
			for (ReadingPublisher publisher : publishers) {
				publisher.close();
			}
		}
	}

}
