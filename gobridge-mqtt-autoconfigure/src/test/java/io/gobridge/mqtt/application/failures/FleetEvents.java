package io.gobridge.mqtt.application.failures;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.gobridge.mqtt.application.failures.MeterFleet.Setup;
import io.gobridge.mqtt.broker.MosquittoBroker;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.junit.jupiter.api.DynamicTest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs test scenarios, called events, in parallel, each with its own {@link MeterFleet},
 * and logs their statistics. {@code -Dfleet.events} selects the events whose names
 * contain a match of a regular expression.
 */
final class FleetEvents implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(FleetEvents.class);

	private static final Pattern SELECTED = Pattern.compile(System.getProperty("fleet.events", ""));

	private final MosquittoBroker broker = MosquittoBroker.run();

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private final List<MeterFleet> fleets = new ArrayList<>();

	private final List<DynamicTest> tests = new ArrayList<>();

	private final Path stores;

	private final Duration timeout;

	FleetEvents(Path stores, Duration timeout) {
		this.stores = stores;
		this.timeout = timeout;
	}

	void start(String name, Setup setup, Event event) throws MqttException {
		if (!SELECTED.matcher(name).find()) {
			return;
		}
		MeterFleet fleet = new MeterFleet("fleet" + this.fleets.size(), setup, this.broker, this.stores);
		this.fleets.add(fleet);
		Future<?> outcome = this.threads.submit(() -> {
			fleet.begin();
			try {
				event.run(fleet);
			}
			finally {
				logger.info("Event \"{}\": {}", name, fleet.figures());
			}
			return null;
		});
		this.tests.add(DynamicTest.dynamicTest(name, () -> {
			try {
				outcome.get(this.timeout.toSeconds(), TimeUnit.SECONDS);
			}
			catch (ExecutionException ex) {
				throw new AssertionError(name, ex.getCause());
			}
		}));
	}

	/**
	 * Returns a dynamic test for each started event, which waits for that event's result.
	 */
	List<DynamicTest> tests() {
		return this.tests;
	}

	@Override
	public void close() throws MqttException {
		this.threads.shutdownNow();
		try (this.broker) {
			for (MeterFleet fleet : this.fleets) {
				fleet.close();
			}
		}
	}

	interface Event {

		void run(MeterFleet fleet) throws MqttException;

	}

}
