package io.gobridge.mqtt.application.replicas;

import javax.sql.DataSource;

import io.gobridge.mqtt.actuate.MqttSessionParts;
import io.gobridge.mqtt.harness.ChildApplication;
import io.gobridge.mqtt.harness.RunningApplication;
import io.gobridge.mqtt.route.MqttRoute;
import io.gobridge.mqtt.runtime.Losses;

import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

/**
 * The default application of a {@link Metering}. Two routes, one of them with
 * de-duplication, insert each reading into their own tables.
 */
@Import(MeteringApplication.Routes.class)
class MeteringApplication implements ChildApplication.Answers {

	/** The number of a reading that halts the process. */
	static final int FATAL = -1;

	@Override
	public Object answer(RunningApplication application, String question) {
		MqttSessionParts parts = application.engine().parts();
		String[] words = question.split(" ");
		return switch (words[0]) {
			case "mark" -> application.bean(Routes.class).mark;
			case "query" -> application.bean(Routes.class).query();
			case "pause" ->
				parts.pauses().pausePersistently(parts.registry().find(words[1])).thenApply((none) -> true).join();
			case "resume" -> parts.pauses().resume(words[1]).thenApply((none) -> true).join();
			case "state" -> parts.registry().find(words[1]).state();
			case "losses" -> parts.losses()
				.all()
				.stream()
				.filter((tally) -> tally.kind().name().equals(words[1]))
				.mapToLong(Losses.Tally::count)
				.sum();
			default -> throw new IllegalArgumentException(words[0]);
		};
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

		/** Uses a pooled connection, as a web request would. */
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
