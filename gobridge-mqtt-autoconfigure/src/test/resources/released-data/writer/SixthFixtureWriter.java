package io.gobridge.mqtt.router.inbox;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

import javax.sql.DataSource;

import io.gobridge.mqtt.application.replicas.LeaderFixtureWriter;
import io.gobridge.mqtt.deadletter.EscapedTextFixtureWriter;
import io.gobridge.mqtt.engine.inventory.AddressFixtureWriter;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.pause.PauseFixtureWriter;
import io.gobridge.mqtt.replica.ReplicaFixtureWriter;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.PresetFixtureWriter;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.core.io.ClassPathResource;

/** Writes the stores of 2658347e, which adds brokers, escaped text and requests to the leader. */
public class SixthFixtureWriter extends FifthFixtureWriter {

	/** Starts the database servers of the release's tests. */
	public static void main(String[] args) throws Exception {
		Path directory = Path.of(args[0]);
		SixthFixtureWriter writer = new SixthFixtureWriter();
		try (PostgreSql postgreSql = PostgreSql.start(); MariaDb mariaDb = MariaDb.start()) {
			String url = ((PGSimpleDataSource) postgreSql.dataSource()).getUrl().replaceFirst("\\?.*", "?user=app");
			writer.run(new String[] { args[0], "jdbc:h2:mem:x;DB_CLOSE_DELAY=-1", url, mariaDb.url() });
		}
		BacklogFixtureWriter.write(directory);
		PresetFixtureWriter.write(directory.resolve("preset"));
		PauseFixtureWriter.write(directory);
		for (DatabaseKind kind : DatabaseKind.values()) {
			String platform = kind.platform();
			String schema = writer.schema(platform);
			DataSource replicas = kind.create();
			Files.write(directory.resolve("replica-" + platform + ".sql"), ReplicaFixtureWriter.write(replicas, () -> dump(replicas, schema, platform)));
			DataSource brokers = kind.create();
			String seventh = seventhMigration(platform);
			Files.write(directory.resolve("brokers-" + platform + ".sql"), LeaderFixtureWriter.writeBrokers(brokers, () -> dump(brokers, seventh, platform)));
			Files.write(directory.resolve("escaped-" + platform + ".sql"), dump(EscapedTextFixtureWriter.write(kind), schema, platform));
		}
		LeaderFixtureWriter.writeRequests(directory.resolve("requests"));
		System.exit(0);
	}

	@Override
	protected String schema(String platform) throws Exception {
		return super.schema(platform) + seventhMigration(platform);
	}

	private static String seventhMigration(String platform) throws Exception {
		return new ClassPathResource("jdbc/migration/" + platform + "/R__gobridge_007.sql", JdbcStore.class).getContentAsString(StandardCharsets.UTF_8);
	}

	@Override
	protected void write(JdbcStore store) throws Exception {
		super.write(store);
		AddressFixtureWriter.write(store.call((template) -> template.getDataSource()), LedgerIdentity.of(BROKER, "billing"));
	}

}
