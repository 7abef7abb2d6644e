package io.gobridge.mqtt.deduplication;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.DatabaseKind;

import org.springframework.jdbc.core.JdbcTemplate;

/** Writes the keys of {@code RereadKeys}, one file for each format. */
public class RereadKeyFixtureWriter {

	public static void main(String[] args) {
		for (String format : List.of("digest", "sorted")) {
			DataSource database = DatabaseKind.H2.createEmpty();
			KeyedRoutes.application(database)
				.withPropertyValues("gobridge.mqtt.route.deduplication-keys=" + format)
				.run((context) -> {
					KeyedRoutes routes = new KeyedRoutes(context);
					List<String> lines = new ArrayList<>();
					List<RereadKeys.Case> cases = new ArrayList<>(RereadKeys.TIMES);
					cases.add(RereadKeys.INEXACT);
					if (args[0].endsWith("1f792a52")) {
						cases.addAll(RereadKeys.NAMES);
					}
					for (RereadKeys.Case message : cases) {
						message.register(routes, new ArrayList<>());
						message.send(routes);
						RereadKeys.rows(database).forEach((row) -> lines.add(message.id() + "," + row));
						new JdbcTemplate(database).update("delete from GOBRIDGE_MESSAGE_KEY");
					}
					Files.write(Path.of(args[0], "reread-keys-" + format + ".csv"), lines);
				});
		}
	}

}
