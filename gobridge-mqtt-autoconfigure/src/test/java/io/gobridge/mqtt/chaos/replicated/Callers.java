package io.gobridge.mqtt.chaos.replicated;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.gobridge.mqtt.chaos.replicated.MeterApplication.Work;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.publish.MqttOperations;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The code of a {@link MeterApplication} that publishes outside handlers. Durable and
 * ordinary publishes each need a thread, so that a blocked database stops only the
 * former. The beginning and the outcome of each publish are reported.
 */
final class Callers {

	private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(100);

	private static final Duration IN_A_BURST = Duration.ofMillis(5);

	private static final Duration BETWEEN_ORDINARY_PUBLISHES = Duration.ofMillis(33);

	private final ConfigurableApplicationContext context;

	private volatile String pace = "steady";

	Callers(ConfigurableApplicationContext context) {
		this.context = context;
	}

	/** Takes one of the paces of {@link ReplicaProcess#order(String)}. */
	void setPace(String pace) {
		this.pace = pace;
	}

	/** Simulates users' requests, which each insert a row and publish durably. */
	void publishDurably() {
		Work work = this.context.getBean(Work.class);
		TransactionTemplate transaction = this.context.getBean(TransactionTemplate.class);
		for (int number = 0; isRunning(); number++) {
			if (!this.pace.equals("quiet")) {
				report("durable", "request-" + number,
						() -> transaction.execute((status) -> work.request()).published());
			}
			LockSupport.parkNanos((this.pace.equals("burst") ? IN_A_BURST : BETWEEN_REQUESTS).toNanos());
		}
		ChildApplication.tell("finished");
	}

	void publishOrdinarily() {
		MqttOperations template = this.context.getBean(SessionEngines.class).get("default").template();
		String process = this.context.getEnvironment().getRequiredProperty("member");
		for (int number = 0; isRunning(); number++) {
			String token = process + "-ordinary-" + number;
			report("ordinary", token, () -> template.publish("out/ordinary", token)
				.thenRun(() -> ChildApplication.tell("published " + token)));
			LockSupport.parkNanos(BETWEEN_ORDINARY_PUBLISHES.toNanos());
		}
		ChildApplication.tell("finished");
	}

	private boolean isRunning() {
		return !this.pace.equals("finish") && this.context.isRunning();
	}

	private void report(String kind, String name, Supplier<CompletableFuture<?>> publish) {
		ChildApplication.tell("began " + name + " " + kind + " " + System.currentTimeMillis());
		try {
			publish.get().whenComplete((result, failure) -> ended(name, failure));
		}
		catch (RuntimeException ex) {
			ended(name, ex);
		}
	}

	private void ended(String name, Throwable failure) {
		String outcome = (failure != null) ? failure.toString().replaceAll("\\s+", " ") : History.Publish.SUCCEEDED;
		ChildApplication.tell("ended " + name + " " + outcome);
	}

}
