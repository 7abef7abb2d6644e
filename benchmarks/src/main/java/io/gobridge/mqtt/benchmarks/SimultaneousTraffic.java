package io.gobridge.mqtt.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.IntStream;

/**
 * Lets all devices of a fleet publish at the same moment, each on its own connection and
 * without waiting for the broker.
 */
final class SimultaneousTraffic {

	private SimultaneousTraffic() {
	}

	/**
	 * Publishes readings with consecutive ids, and returns once the broker has
	 * acknowledged all of them.
	 */
	static void publish(int port, Fleet fleet, long firstId, long readings) throws Exception {
		List<ReadingPublisher> publishers = new ArrayList<>();
		try {
			for (int device = 0; device < fleet.devices(); device++) {
				publishers.add(new ReadingPublisher(port, "device-" + device));
			}
			CyclicBarrier moment = new CyclicBarrier(fleet.devices());
			Await.all(IntStream.range(0, fleet.devices()).boxed().toList(), (device) -> {
				ReadingPublisher publisher = publishers.get(device);
				moment.await();
				for (long id = firstId + device; id < firstId + readings; id += fleet.devices()) {
					publisher.reading(fleet, id);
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
