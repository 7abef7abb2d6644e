package io.gobridge.mqtt.application.inbox;

import java.util.List;
import java.util.concurrent.CountDownLatch;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.TestApplication;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * A child process that prints each payload that it gets. The payloads {@code exit},
 * {@code spring-exit} and {@code close} make the handler end the application instead.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		DataSourceTransactionManagerAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
		GoBridgeMqttAutoConfiguration.class })
class ExitingApplication {

	private final ConfigurableApplicationContext context;

	ExitingApplication(ConfigurableApplicationContext context) {
		this.context = context;
	}

	/** Returns after the start, so that closing the context ends the process. */
	public static void main(String... arguments) {
		System.setOut(System.err);
		TestApplication.of(ExitingApplication.class)
			.properties(arguments)
			.customize((builder) -> builder.registerShutdownHook(true))
			.start();
	}

	@MqttRoute(id = "single", topic = "single/+")
	void single(String payload) {
		handle(payload);
	}

	@MqttRoute(id = "batch", topic = "batch/+", batchSize = "50")
	void batch(List<String> payloads) {
		payloads.forEach(this::handle);
	}

	@MqttRoute(id = "shared", topic = "shared/+", transactionSize = "50")
	void shared(String payload) {
		handle(payload);
	}

	@MqttRoute(id = "slow", topic = "slow/+")
	void exitWhenInterrupted(String payload) {
		ChildApplication.tell(payload);
		try {
			new CountDownLatch(1).await();
		}
		catch (InterruptedException ex) {
			System.exit(1);
		}
	}

	private void handle(String payload) {
		switch (payload) {
			case "exit" -> System.exit(1);
			case "spring-exit" -> System.exit(SpringApplication.exit(this.context));
			case "close" -> this.context.close();
			default -> ChildApplication.tell(payload);
		}
	}

}
