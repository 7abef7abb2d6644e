package io.gobridge.mqtt.router.inbox;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.gobridge.mqtt.deadletter.DeadLetter;
import io.gobridge.mqtt.deadletter.DeadLetterStore;
import io.gobridge.mqtt.deadletter.EmbeddedRetryStore;
import io.gobridge.mqtt.deadletter.JdbcRetryStore;
import io.gobridge.mqtt.deduplication.PendingKeyFixtureWriter;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.pause.PauseFixtureWriter;
import io.gobridge.mqtt.replica.ReplicaFixtureWriter;
import io.gobridge.mqtt.route.MqttConversionException;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.PostgreSql;
import io.gobridge.mqtt.store.PresetFixtureWriter;
import org.postgresql.ds.PGSimpleDataSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Writes the stores of c43941ba, which adds causes, pauses, pending claims and replicas. */
public class FifthFixtureWriter extends FourthFixtureWriter {

	/** Starts the database servers of the release's tests. */
	public static void main(String[] args) throws Exception {
		Path directory = Path.of(args[0]);
		FifthFixtureWriter writer = new FifthFixtureWriter();
		try (PostgreSql postgreSql = PostgreSql.start(); MariaDb mariaDb = MariaDb.start()) {
			String url = ((PGSimpleDataSource) postgreSql.dataSource()).getUrl().replaceFirst("\\?.*", "?user=app");
			writer.run(new String[] { args[0], "jdbc:h2:mem:x;DB_CLOSE_DELAY=-1", url, mariaDb.url() });
		}
		BacklogFixtureWriter.write(directory);
		PresetFixtureWriter.write(directory.resolve("preset"));
		PauseFixtureWriter.write(directory);
		for (DatabaseKind kind : DatabaseKind.values()) {
			DataSource database = kind.create();
			String schema = writer.schema(kind.platform());
			Files.write(directory.resolve("replica-" + kind.platform() + ".sql"), ReplicaFixtureWriter.write(database, () -> dump(database, schema, kind.platform())));
		}
		System.exit(0);
	}

	@Override
	protected void run(String[] args) throws Exception {
		super.run(args);
		for (String url : List.of(args).subList(1, args.length)) {
			String platform = url.split(":")[1];
			DataSource database = new DriverManagerDataSource(url);
			PendingKeyFixtureWriter.write(database);
			String script = script("deduplication/" + platform + "/R__gobridge_deduplication_001.sql");
			Files.writeString(Path.of(args[0], "keys-" + platform + ".sql"), script + "\n" + String.join("\n", dump(database, script, platform)) + "\n");
		}
	}

	@Override
	protected String schema(String platform) throws Exception {
		return super.schema(platform) + script("migration/" + platform + "/R__gobridge_006.sql");
	}

	private static String script(String path) throws Exception {
		return new ClassPathResource("jdbc/" + path, JdbcStore.class).getContentAsString(StandardCharsets.UTF_8);
	}

	@Override
	protected void write(SubscriptionLedger ledger, DeadLetterStore deadLetters) throws Exception {
		super.write(ledger, deadLetters);
		PauseFixtureWriter.write(ledger);
		deadLetters.write(withCauses("caused", bare())).join();
		deadLetters.write(withCauses("causedoutbound", bare().outbound())).join();
	}

	@Override
	protected void write(EmbeddedStore store) throws Exception {
		super.write(store);
		new EmbeddedRetryStore(store, "billing/caused").add(withCauses("retry", bare()), TIME).join();
	}

	@Override
	protected void write(JdbcStore store) throws Exception {
		super.write(store);
		new JdbcRetryStore(store, "billing/caused").add(withCauses("retry", bare()), TIME).join();
	}

	private static DeadLetter withCauses(String id, DeadLetter.Builder builder) throws Exception {
		Exception root = new NumberFormatException();
		root.setStackTrace(IntStream.rangeClosed(1, 100).mapToObj((line) -> new StackTraceElement("com.example.A", "b", "A.java", line)).toArray(StackTraceElement[]::new));
		Throwable failure = ValueFreeText.mark(new MqttConversionException("No valid Zähler")).initCause(root);
		failure.setStackTrace(new StackTraceElement[0]);
		DeadLetter letter = withId(id, builder.exception(failure));
		return new DeadLetter(letter.metadata(), letter.delivery(), builder.build().causes());
	}

}
