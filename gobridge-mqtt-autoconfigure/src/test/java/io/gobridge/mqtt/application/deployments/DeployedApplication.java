package io.gobridge.mqtt.application.deployments;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import org.awaitility.Awaitility;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The child process of {@link DeploymentTests}: one route with a plain insert. It answers
 * each command on its standard input with the state of its session.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class DeployedApplication {

	public static void main(String... arguments) throws IOException, InterruptedException {
		PrintStream answers = System.out;
		System.setOut(System.err);
		ApplicationContext context = new SpringApplicationBuilder(DeployedApplication.class, Readings.class)
			.web(WebApplicationType.NONE)
			.run(arguments);
		ManagedSession session = context.getBean(SessionEngines.class).session("default");
		Readings readings = context.getBean(Readings.class);
		BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String command = commands.readLine(); command != null; command = commands.readLine()) {
			readings.obey(command, session);
			answers.println(session.state());
		}
		// Standard input is closed, so the test has ended without stopping this process.
		Runtime.getRuntime().halt(1);
	}

	static class Readings {

		private final JdbcTemplate jdbc;

		private final String member;

		private final int life;

		private final Semaphore turn = new Semaphore(1, true);

		private volatile Callable<Boolean> mayInsert = () -> true;

		Readings(DataSource dataSource, Environment environment) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.member = environment.getRequiredProperty("spring.application.name");
			this.life = environment.getRequiredProperty("life", Integer.class);
		}

		void obey(String command, ManagedSession session) throws InterruptedException {
			switch (command) {
				// Blocks the handler until the session stops, so that the stop finds a
				// backlog, and a handler that ends without an interrupt.
				case "lag" -> this.mayInsert = () -> !session.isRunning();
				case "hold" -> this.turn.acquire();
				case "await-held" -> await(this.turn::hasQueuedThreads);
				case "release" -> this.turn.release();
				default -> {
				}
			}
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

}
