package io.gobridge.mqtt.deadletter;

import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.ledger.EmbeddedSubscriptionLedger;
import io.gobridge.mqtt.ledger.JdbcSubscriptionLedger;
import io.gobridge.mqtt.ledger.LedgerEntry;
import io.gobridge.mqtt.ledger.LedgerIdentity;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.store.EmbeddedStore;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.topic.TopicFilter;

import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.util.ReflectionUtils;

/**
 * Writes the record kinds that all releases have, using the release on the class path.
 */
public class FixtureWriter {

	protected static final String BROKER = "mqtt://127.0.0.1";

	protected static final Instant TIME = Instant.parse("2020-05-01T10:15:30.123Z");

	protected static final UserProperties PROPERTIES = UserProperties.empty().and("b", "1").and("a", "ä€😀").and("b", "");

	public static void main(String[] args) throws Exception {
		new FixtureWriter().run(args);
	}

	protected void run(String[] args) throws Exception {
		Path directory = Path.of(args[0]);
		try (EmbeddedStore store = new EmbeddedStore(directory)) {
			write(store);
		}
		Files.deleteIfExists(directory.resolve("gobridge.lock"));
		for (String url : List.of(args).subList(1, args.length)) {
			String platform = url.split(":")[1];
			DataSource database = new DriverManagerDataSource(url);
			String script = schema(platform);
			new ResourceDatabasePopulator(new ByteArrayResource(script.getBytes(StandardCharsets.UTF_8))).execute(database);
			write(new JdbcStore(database, Runnable::run));
			Files.writeString(directory.resolve("schema-" + platform + ".sql"), script);
			Files.write(directory.resolve("data-" + platform + ".sql"), dump(database, script, platform));
		}
	}

	protected String schema(String platform) throws Exception {
		return new ClassPathResource("jdbc/schema-gobridge-" + platform + ".sql", JdbcStore.class).getContentAsString(StandardCharsets.UTF_8);
	}

	protected DeadLetterStore deadLetters(JdbcStore store) throws Exception {
		return create(JdbcDeadLetterStore.class, store, (LongSupplier) () -> 0);
	}

	protected void write(EmbeddedStore store) throws Exception {
		write(new EmbeddedSubscriptionLedger(store), create(EmbeddedDeadLetterStore.class, store, 100, ""));
	}

	protected void write(JdbcStore store) throws Exception {
		write(new JdbcSubscriptionLedger(store), deadLetters(store));
	}

	protected void write(SubscriptionLedger ledger, DeadLetterStore deadLetters) throws Exception {
		LedgerIdentity billing = LedgerIdentity.of(BROKER, "billing");
		ledger.remember(billing, List.of(entry("plant/ä/#", 268_435_455), entry("$share/g/a/+", 0), entry("gone", 2))).join();
		ledger.forget(billing, List.of(TopicFilter.of("gone"))).join();
		ledger.remember(LedgerIdentity.of(BROKER, "empty"), List.of()).join();
		ledger.remember(LedgerIdentity.of("wss://127.0.0.1/mqtt?tenant=a", "web"), List.of(entry("web", 7))).join();
		for (DeadLetterCode code : DeadLetterCode.values()) {
			deadLetters.write(withId(code.name().replace("_", "").toLowerCase(Locale.ROOT), full(code))).join();
		}
		deadLetters.write(withId("bare", bare())).join();
		deadLetters.write(withId("deleted", bare())).join();
		deadLetters.delete("deleted");
	}

	protected static DeadLetter.Builder full(DeadLetterCode code) {
		MqttDelivery delivery = new StoredDelivery("plant/ä/😀", new byte[] { 0, -1, 39, 92 }, 2, true, true, "application/json", "replies/x", new byte[] { 9, 0, 8 }, Duration.ofSeconds(4_294_967_295L), false, PROPERTIES, List.of(1, 268_435_455), "default", TIME);
		return DeadLetter.of(delivery, code, TIME.plusSeconds(1)).route("plant").removedFilter("plant/+/+").exception(new IllegalStateException("it's 5 €")).attempts(3);
	}

	protected static DeadLetter.Builder bare() {
		return DeadLetter.of(new StoredDelivery("t", new byte[0], 1, false, false, null, null, null, null, true, UserProperties.empty(), List.of(), "other", TIME), DeadLetterCode.REJECTED, TIME.plusSeconds(1));
	}

	protected static DeadLetter withId(String id, DeadLetter.Builder builder) throws Exception {
		DeadLetter letter = builder.build();
		Object[] fields = Stream.of(DeadLetterMetadata.class.getRecordComponents()).map((component) -> ReflectionUtils.invokeMethod(component.getAccessor(), letter.metadata())).toArray();
		fields[0] = id;
		return new DeadLetter(create(DeadLetterMetadata.class, fields), letter.delivery());
	}

	private static LedgerEntry entry(String filter, int identifier) {
		return new LedgerEntry(TopicFilter.of(filter), identifier);
	}

	/** Passes as many arguments as the constructor of this release takes. */
	private static <T> T create(Class<T> type, Object... arguments) throws Exception {
		Constructor<?> constructor = type.getConstructors()[0];
		return type.cast(constructor.newInstance(Arrays.copyOf(arguments, constructor.getParameterCount())));
	}

	protected static List<String> dump(DataSource database, String schema, String platform) {
		List<String> inserts = new ArrayList<>();
		Matcher tables = Pattern.compile("CREATE TABLE IF NOT EXISTS (\\w+)").matcher(schema);
		while (tables.find()) {
			String table = tables.group(1);
			if ("GOBRIDGE_SCHEMA_VERSION".equals(table)) {
				// The schema fills it.
				continue;
			}
			for (Map<String, Object> row : new JdbcTemplate(database).queryForList("SELECT * FROM " + table + " ORDER BY 1, 2")) {
				if ("GOBRIDGE_OUTBOX".equals(table)) {
					// Generated again on loading, which advances the sequence.
					row.remove("ID");
				}
				inserts.add("INSERT INTO %s (%s) VALUES (%s);".formatted(table, String.join(", ", row.keySet()), row.values().stream().map((value) -> literal(value, platform)).collect(Collectors.joining(", "))));
			}
		}
		return inserts;
	}

	private static String literal(Object value, String platform) {
		if (value instanceof byte[] bytes) {
			return ("postgresql".equals(platform) ? "'\\x" : "X'") + HexFormat.of().formatHex(bytes) + "'";
		}
		return (value == null || value instanceof Number || value instanceof Boolean) ? String.valueOf(value) : "'" + value.toString().replace("'", "''") + "'";
	}

}
