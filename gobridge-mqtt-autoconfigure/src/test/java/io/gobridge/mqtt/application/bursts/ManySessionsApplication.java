package io.gobridge.mqtt.application.bursts;

import java.util.Map;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngine;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The application that {@link ManySessions} runs in child processes. It has a session for
 * each row of a table, with a route that inserts each message. It answers the name of a
 * state with the number of sessions in it, and {@code threads} with their names.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, DataSourceAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class ManySessionsApplication implements ChildApplication.Answers {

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

	@Override
	public Object answer(RunningApplication application, String question) {
		if (question.equals("threads")) {
			return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).collect(Collectors.joining("\t"));
		}
		return application.bean(SessionEngines.class).all().stream().filter((engine) -> is(engine, question)).count();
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
