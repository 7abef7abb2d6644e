package io.gobridge.mqtt.application.deployments;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.awaitility.Awaitility;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The child process of {@link DeploymentTests}: one route with a plain insert, which the
 * test can hold up.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class DeployedApplication implements ChildApplication.Answers {

	private final JdbcTemplate jdbc;

	private final String member;

	private final int life;

	private final Semaphore turn = new Semaphore(1, true);

	private volatile Callable<Boolean> mayInsert = () -> true;

	DeployedApplication(DataSource dataSource, Environment environment) {
		this.jdbc = new JdbcTemplate(dataSource);
		this.member = environment.getRequiredProperty("spring.application.name");
		this.life = environment.getRequiredProperty("life", Integer.class);
	}

	@Override
	public Object answer(RunningApplication application, String command) throws InterruptedException {
		ManagedSession session = application.bean(SessionEngines.class).session("default");
		switch (command) {
			// Blocks the handler until the session stops, so that the stop finds a
			// backlog, and a handler that ends without an interrupt.
			case "lag" -> this.mayInsert = () -> !session.isRunning();
			case "hold" -> this.turn.acquire();
			case "await-held" -> await(this.turn::hasQueuedThreads);
			case "release" -> this.turn.release();
			default -> throw new IllegalArgumentException(command);
		}
		return "done";
	}

	private static void await(Callable<Boolean> condition) {
		Awaitility.await()
			.atMost(Duration.ofMinutes(3))
			.pollDelay(Duration.ZERO)
			.pollInSameThread()
			.dontCatchUncaughtExceptions()
			.until(condition);
	}

	@MqttRoute(id = "${route}", topic = "readings/+", group = "${group}")
	void store(String number) throws InterruptedException {
		this.turn.acquire();
		try {
			await(this.mayInsert);
			this.jdbc.update("insert into stored (id, member, life) values (?, ?, ?)", Integer.valueOf(number),
					this.member, this.life);
		}
		finally {
			this.turn.release();
		}
	}

}
