package io.gobridge.mqtt.application.failures;

import java.io.PrintStream;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ApplicationContext;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.MqttSession;
import io.gobridge.mqtt.session.SessionState;

import static org.awaitility.Awaitility.await;

/**
 * The process of {@link StoredWorkKillTests}. Its handler fails every job once, then
 * handles and prints a few, and then hangs until the process is killed.
 */
@ImportAutoConfiguration({ DataSourceAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
		GoBridgeMqttAutoConfiguration.class })
class StoredWorkProcess {

	static final int JOBS = 60;

	static final int HANDLED = 10;

	static final String READY = "ready";

	static final String HANGS = "hangs";

	private static final PrintStream report = System.out;

	private final Set<String> failed = ConcurrentHashMap.newKeySet();

	private final AtomicInteger handled = new AtomicInteger();

	public static void main(String... arguments) {
		System.setOut(System.err);
		ApplicationContext context = new SpringApplicationBuilder(StoredWorkProcess.class).web(WebApplicationType.NONE)
			.run(arguments);
		await().forever().until(() -> context.getBean(MqttSession.class).state() == SessionState.ACTIVE);
		report.println(READY);
		if (context.getEnvironment().containsProperty("redrive")) {
			MqttDeadLetters letters = context.getBean(MqttDeadLetters.class);
			await().forever().until(() -> letters.count() == JOBS);
			letters.redriveAll(DeadLetterFilter.ALL, 1000);
		}
	}

	@MqttRoute(id = "jobs", topic = "jobs")
	void job(String number) throws InterruptedException {
		if (this.failed.add(number) || this.failed.size() < JOBS) {
			throw new IllegalStateException("not yet");
		}
		if (this.handled.incrementAndGet() > HANDLED) {
			report.println(HANGS);
			new CountDownLatch(1).await();
		}
		report.println(number);
	}

}
