package io.gobridge.mqtt.application.failures;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.deadletter.DeadLetterFilter;
import io.gobridge.mqtt.deadletter.MqttDeadLetters;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.route.MqttRoute;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;

import static org.awaitility.Awaitility.await;

/**
 * The process of {@link StoredWorkKillTests}. Its handler fails every job once, then
 * handles and prints a few, and then hangs until the process is killed.
 */
@ImportAutoConfiguration({ DataSourceAutoConfiguration.class, MqttJdbcAutoConfiguration.class,
		GoBridgeMqttAutoConfiguration.class })
class StoredWorkProcess implements ChildApplication.Answers {

	static final int JOBS = 60;

	static final int HANDLED = 10;

	static final String HANGS = "hangs";

	private final Set<String> failed = ConcurrentHashMap.newKeySet();

	private final AtomicInteger handled = new AtomicInteger();

	/** Redrives the jobs once all are dead letters. */
	@Override
	public Object answer(RunningApplication application, String question) {
		MqttDeadLetters letters = application.bean(MqttDeadLetters.class);
		await().forever().until(() -> letters.count() == JOBS);
		letters.redriveAll(DeadLetterFilter.ALL, 1000);
		return null;
	}

	@MqttRoute(id = "jobs", topic = "jobs")
	void job(String number) throws InterruptedException {
		if (this.failed.add(number) || this.failed.size() < JOBS) {
			throw new IllegalStateException("not yet");
		}
		if (this.handled.incrementAndGet() > HANDLED) {
			ChildApplication.tell(HANGS);
			new CountDownLatch(1).await();
		}
		ChildApplication.tell(number);
	}

}
