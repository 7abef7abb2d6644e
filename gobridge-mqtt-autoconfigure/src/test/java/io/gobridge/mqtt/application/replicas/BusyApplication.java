package io.gobridge.mqtt.application.replicas;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

import javax.sql.DataSource;

import com.sun.net.httpserver.HttpServer;
import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.application.replicas.MeteringApplication.Reading;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.topology.MqttTopologyManager;
import io.gobridge.mqtt.topology.MqttTopologyProvider;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * The application of a {@link BusyService}. Each customer has a session, whose handler
 * stores a reading and publishes a command in one transaction. A web page uses the same
 * pool.
 */
@EnableTransactionManagement
@Import(BusyApplication.Readings.class)
class BusyApplication implements ChildApplication.Answers {

	static final int LANES = 5;

	@Bean
	MqttTopologyProvider customers(DataSource dataSource, Readings readings) {
		return (topology) -> new JdbcTemplate(dataSource).query("select id, url from customer order by id", (row) -> {
			String name = "customer-" + row.getInt(1);
			String filter = "readings/" + row.getInt(1) + "/+";
			String url = row.getString(2);
			topology.session(name, (keys) -> keys.put("url", url));
			topology.route(name,
					(route) -> route.session(name)
						.topic(filter)
						.concurrency(LANES)
						.deduplicateBy("payload.number")
						.handler(Reading.class, (reading, context) -> readings.store(name, reading)));
		});
	}

	@Bean
	HttpServer page(DataSource dataSource) throws IOException {
		HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
		server.createContext("/", (exchange) -> {
			try (exchange) {
				new JdbcTemplate(dataSource).queryForObject("select max(number) from deduplicated", Integer.class);
				exchange.sendResponseHeaders(204, -1);
			}
		});
		server.setExecutor(Executors.newFixedThreadPool(4));
		server.start();
		return server;
	}

	@Override
	public Object answer(RunningApplication application, String question) {
		SessionEngines engines = application.bean(SessionEngines.class);
		return switch (question) {
			case "page port" -> application.bean(HttpServer.class).getAddress().getPort();
			case "subscribed" -> engines.parts().stream().filter(BusyApplication::isSubscribed).count();
			case "backlog" -> engines.parts().stream().mapToLong((parts) -> parts.router().backlog()).sum();
			case "all problems" -> engines.parts()
				.stream()
				.flatMap((parts) -> parts.session().snapshot().degradations().stream())
				.map((problem) -> problem.reason().name())
				.collect(Collectors.joining("\t"));
			case "threads" ->
				Thread.getAllStackTraces().keySet().stream().map(Thread::getName).collect(Collectors.joining("\t"));
			default -> throw new IllegalArgumentException(question);
		};
	}

	private static boolean isSubscribed(MqttSessionParts parts) {
		return parts.session().snapshot().connAck() != null
				&& parts.reconciler().snapshot().subscriptions().stream().anyMatch((one) -> one.grantedQos() != null);
	}

	static class Readings {

		private final JdbcTemplate jdbc;

		private final MqttTopologyManager manager;

		Readings(DataSource dataSource, MqttTopologyManager manager) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.manager = manager;
		}

		@Transactional(rollbackFor = Exception.class)
		void store(String customer, Reading reading) {
			this.jdbc.update("insert into deduplicated (member, device, number) values (?, ?, ?)", customer,
					reading.device(), reading.number());
			this.manager.template(customer)
				.publishDurably("commands/" + customer + "/" + reading.device(), Integer.toString(reading.number()));
		}

	}

}
