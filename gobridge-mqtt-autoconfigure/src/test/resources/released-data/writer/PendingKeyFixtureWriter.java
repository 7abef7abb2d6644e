package io.gobridge.mqtt.deduplication;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Fails a handler after a statement that commits on H2 and MariaDB, which leaves a
 * pending claim there.
 */
public final class PendingKeyFixtureWriter {

	public static void write(DataSource database) {
		KeyedRoutes.application(database).withPropertyValues("gobridge.mqtt.jdbc.initialize-schema=never", "gobridge.mqtt.route.deduplication-retention=36500d").run((context) -> {
			KeyedRoutes routes = new KeyedRoutes(context);
			routes.register(KeyedRoutes.route("archive").batchHandler(byte[].class, (payloads, messages) -> {
				if (new String(payloads.get(0)).contains("failed")) {
					new JdbcTemplate(database).execute("create table archive (id int)");
					throw new IllegalStateException("out of range");
				}
			}));
			routes.handle("archive", "{\"id\":\"handled\"}");
			assertThatThrownBy(() -> routes.handle("archive", "{\"id\":\"failed\"}")).hasStackTraceContaining("out of range");
		});
	}

}
