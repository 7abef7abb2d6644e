package io.gobridge.mqtt.benchmarks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.topology.MqttTopology;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/**
 * Provides one busy session of {@link ReadingsApplication} with many routes, and a few
 * quiet sessions with one route each.
 */
@ConditionalOnProperty("busy-routes")
final class CustomerSessions implements MqttTopologyProvider {

	static final String BUSY = "busy";

	static final String QUIET = "quiet";

	static final int QUIET_SESSIONS = 5;

	private final Readings readings;

	private final String url;

	private final int routes;

	private final AtomicInteger calls = new AtomicInteger();

	private final AtomicInteger mostCalls = new AtomicInteger();

	private volatile CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);

	CustomerSessions(Readings readings, @Value("${gobridge.mqtt.url}") String url,
			@Value("${busy-routes}") int routes) {
		this.readings = readings;
		this.url = url;
		this.routes = routes;
	}

	@Override
	public void provide(MqttTopology topology) {
		session(topology, BUSY);
		for (int device = 0; device < this.routes; device++) {
			String name = BUSY + device;
			topology.route(name,
					(route) -> route.session(BUSY)
						.topic(name)
						.handler(Readings.Reading.class, (reading, context) -> storeBusy(reading)));
		}
		for (int customer = 0; customer < QUIET_SESSIONS; customer++) {
			String name = QUIET + customer;
			session(topology, name);
			topology.route(name,
					(route) -> route.session(name)
						.topic(name)
						.handler(Readings.Reading.class, (reading, context) -> this.readings.store(name, reading)));
		}
	}

	private void session(MqttTopology topology, String name) {
		topology.session(name, (keys) -> {
			keys.put("url", this.url);
			keys.put("client-id", name);
		});
	}

	private void storeBusy(Readings.Reading reading) throws InterruptedException {
		this.mostCalls.accumulateAndGet(this.calls.incrementAndGet(), Math::max);
		try {
			this.released.join();
			this.readings.store(BUSY, reading);
		}
		finally {
			this.calls.decrementAndGet();
		}
	}

	/** Makes the busy session's handlers hang before they take a connection. */
	void hang() {
		this.released = new CompletableFuture<>();
	}

	void release() {
		this.released.complete(true);
	}

	/** The most handlers that the busy session has run at once since the last call. */
	int takeMostCalls() {
		return this.mostCalls.getAndSet(this.calls.get());
	}

}
