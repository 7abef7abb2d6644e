package io.gobridge.mqtt.application.replicas;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.autoconfigure.GoBridgeMqttAutoConfiguration;
import io.gobridge.mqtt.autoconfigure.MqttJdbcAutoConfiguration;
import io.gobridge.mqtt.engine.SessionEngines;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.route.RouteRegistration;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.MqttSession;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The application that a {@link Machine} runs by default. Two routes, one of them with
 * de-duplication, insert each reading into their own tables. It answers each command on
 * its standard input with one line.
 */
@ImportAutoConfiguration({ LifecycleAutoConfiguration.class, ApplicationAvailabilityAutoConfiguration.class,
		DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
		MqttJdbcAutoConfiguration.class, GoBridgeMqttAutoConfiguration.class })
class MachineApplication {

	/** The number of a reading that halts the process. */
	static final int FATAL = -1;

	public static void main(String... arguments) throws IOException {
		PrintStream answers = System.out;
		System.setOut(System.err);
		ApplicationContext context = new SpringApplicationBuilder(MachineApplication.class, Routes.class)
			.web(WebApplicationType.NONE)
			.run(arguments);
		MqttSession session = context.getBean(MqttSession.class);
		ApplicationAvailability availability = context.getBean(ApplicationAvailability.class);
		Routes routes = context.getBean(Routes.class);
		BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
		for (String question = questions.readLine(); question != null; question = questions.readLine()) {
			answers.println(switch (question) {
				case "state" -> session.state();
				case "readiness" -> availability.getReadinessState();
				case "problems" -> session.snapshot().degradations().stream().map(Degradation::reason).toList();
				case "mark" -> routes.mark;
				case "query" -> routes.query();
				default -> operate(context.getBean(SessionEngines.class).parts().get(0), question.split(" "));
			});
		}
		// Standard input is closed, so the test has ended without stopping this process.
		Runtime.getRuntime().halt(1);
	}

	/** Runs a command of two words, such as {@code pause plain}. */
	private static Object operate(MqttSessionParts parts, String[] words) {
		return switch (words[0]) {
			case "pause" -> parts.pauses().pausePersistently(route(parts, words[1])).join();
			case "resume" -> parts.pauses().resume(words[1]).join();
			case "state" -> route(parts, words[1]).state();
			case "losses" -> parts.losses()
				.all()
				.stream()
				.filter((tally) -> tally.kind().name().equals(words[1]))
				.mapToLong(Losses.Tally::count)
				.sum();
			default -> throw new IllegalArgumentException(words[0]);
		};
	}

	private static RouteRegistration route(MqttSessionParts parts, String id) {
		return parts.registry().find(id);
	}

	record Reading(int device, int number) {
	}

	static class Routes {

		private final JdbcTemplate jdbc;

		private final String member;

		private volatile String mark = "";

		Routes(DataSource dataSource, Environment environment) {
			this.jdbc = new JdbcTemplate(dataSource);
			this.member = environment.getRequiredProperty("member");
		}

		@MqttRoute(id = "plain", topic = "readings/+", group = "${group}")
		void plain(Reading reading) {
			if (reading.number() == FATAL) {
				Runtime.getRuntime().halt(1);
			}
			insert("plain", reading);
		}

		@MqttRoute(id = "deduplicated", topic = "readings/+", group = "${group}", deduplicateBy = "payload.number")
		void deduplicated(Reading reading) {
			insert("deduplicated", reading);
		}

		/**
		 * Remembers the latest marker message, which tells a test that the earlier
		 * readings have reached the inbox. Works while the handlers' database is down.
		 */
		@MqttRoute(id = "marks", topic = "marks")
		void mark(String mark) {
			this.mark = mark;
		}

		private boolean query() {
			try {
				this.jdbc.execute("select 1");
				return true;
			}
			catch (DataAccessException ex) {
				return false;
			}
		}

		private void insert(String table, Reading reading) {
			this.jdbc.update("insert into " + table + " (member, device, number) values (?, ?, ?)", this.member,
					reading.device(), reading.number());
		}

	}

}
