package io.gobridge.mqtt.application.bursts;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The application that {@link ManySessions} runs in child processes. It has a session for
 * each row of a table, with a route that inserts each message. Given the name of a state
 * on standard input, it prints the number of sessions in that state. Given
 * {@code threads}, it prints their names.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class ManySessionsApplication {

	@Bean
	MqttTopologyProvider sites(DataSource dataSource) {
		JdbcTemplate jdbc = new JdbcTemplate(dataSource);
		return (topology) -> jdbc.query("select id, url, protocol from site", (row) -> {
			String name = "site-" + row.getInt(1);
			Map<String, Object> values = Map.of("client-id", name, "url", row.getString(2), "session.protocol",
					row.getString(3));
			topology.session(name, (keys) -> keys.putAll(values));
			topology.route(name,
					(route) -> route.session(name)
						.topic(name + "/#")
						.handler(String.class, (paddedId, context) -> jdbc.update("insert into reading (id) values (?)",
								Integer.valueOf(paddedId.strip()))));
		});
	}

	public static void main(String... arguments) throws InterruptedException {
		PrintStream answers = System.out;
		System.setOut(System.err);
		if (System.getProperty("process-limit") != null) {
			answers.println(LimitedProcess.countStartableThreads());
		}
		SessionEngines engines = new SpringApplicationBuilder(ManySessionsApplication.class)
			.web(WebApplicationType.NONE)
			.run(arguments)
			.getBean(SessionEngines.class);
		new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines().forEach((command) -> {
			if (command.equals("exit")) {
				System.exit(0);
			}
			else if (command.equals("threads")) {
				answers.println(Thread.getAllStackTraces()
					.keySet()
					.stream()
					.map(Thread::getName)
					.collect(Collectors.joining("\t")));
			}
			else {
				answers.println(engines.all().stream().filter((engine) -> is(engine, command)).count());
			}
		});
		// Standard input is closed, so the test has ended without stopping this process.
		Runtime.getRuntime().halt(1);
	}

	private static boolean is(SessionEngine engine, String state) {
		return switch (state) {
			case "present" -> true;
			case "subscribed" -> engine.session().snapshot().connAck() != null
					&& engine.reconciler().snapshot().state() == ReconcileState.CONVERGED
					&& !engine.reconciler().snapshot().subscriptions().isEmpty();
			case "standing-by" -> engine.session().state() == SessionState.STANDBY;
			case "following" -> engine.leadership().leader() != null && !engine.leadership().isHeld();
			case "holding" -> engine.router().snapshot().unsettled() > 0;
			default -> throw new IllegalArgumentException(state);
		};
	}

}
