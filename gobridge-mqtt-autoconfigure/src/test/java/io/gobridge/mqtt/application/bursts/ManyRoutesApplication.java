package io.gobridge.mqtt.application.bursts;

import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.reconcile.ReconcileSnapshot;
import io.gobridge.mqtt.reconcile.ReconcileState;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * The web application that {@link ManyRoutes} runs in a child process. It has a route for
 * each row of a table, whose insert holds a pooled connection for 20 ms.
 */
@EnableAutoConfiguration
class ManyRoutesApplication {

	@Bean
	MqttTopologyProvider devices(JdbcTemplate jdbc) {
		return (topology) -> jdbc.queryForList("select id from device", Integer.class)
			.forEach((device) -> topology.route("device-" + device,
					(route) -> route.topic("devices/" + device)
						.handler(String.class, (id, context) -> jdbc
							.update("insert into reading select ? from pg_sleep(0.02)", Integer.valueOf(id)))));
	}

	@Bean
	RouterFunction<ServerResponse> pages(JdbcTemplate jdbc, SessionEngines engines) {
		return RouterFunctions.route()
			.GET("/devices",
					(request) -> ServerResponse.ok()
						.body(jdbc.queryForObject("select count(*) from device", String.class)))
			.GET("/subscriptions", (request) -> {
				ReconcileSnapshot now = engines.get("default").reconciler().snapshot();
				int confirmed = (now.state() == ReconcileState.CONVERGED) ? now.subscriptions().size() : 0;
				return ServerResponse.ok().body(Integer.toString(confirmed));
			})
			.build();
	}

}
