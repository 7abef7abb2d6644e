package io.gobridge.mqtt.benchmarks;

import java.time.Duration;

import io.gobridge.mqtt.test.MqttRouteResult;
import io.gobridge.mqtt.test.MqttRouteTester;
import io.gobridge.mqtt.test.MqttTest;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.util.Assert;

/** Starts a test slice in a new JVM, for {@link StartupCost}. */
final class TestStart {

	private TestStart() {
	}

	public static void main(String[] args) throws Exception {
		long start = System.nanoTime();
		Runnable test = Boolean.parseBoolean(args[0]) ? new Routes() : new Json();
		new TestContextManager(test.getClass()).prepareTestInstance(test);
		test.run();
		StartupCost.print(Duration.ofNanos(System.nanoTime() - start));
		System.exit(0);
	}

	@JsonTest
	@ContextConfiguration(classes = StartupCost.Application.class)
	@SuppressWarnings("NullAway.Init")
	static class Json implements Runnable {

		@Autowired
		JsonMapper json;

		@Override
		public void run() {
			this.json.readValue("{\"celsius\": 1}", StartupCost.Handlers.Reading.class);
		}

	}

	@MqttTest
	@ContextConfiguration(classes = StartupCost.Application.class)
	@SuppressWarnings("NullAway.Init")
	static class Routes implements Runnable {

		@Autowired
		MqttRouteTester mqtt;

		@Override
		public void run() {
			MqttRouteResult result = this.mqtt.send("startup/roof/temperature", "{\"celsius\": 1}");
			Assert.state(result.outcome() == MqttRouteResult.Outcome.HANDLED, result::toString);
		}

	}

}
