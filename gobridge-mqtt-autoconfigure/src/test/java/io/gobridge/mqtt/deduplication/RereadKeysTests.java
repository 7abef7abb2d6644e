package io.gobridge.mqtt.deduplication;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.route.key.MessageKeys.Verdict;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a message that a release has handled is still a duplicate, although its
 * de-duplication key is a value that the handler now gets differently.
 */
class RereadKeysTests {

	private final DataSource database = DatabaseKind.H2.createEmpty();

	private final JdbcTemplate jdbc = new JdbcTemplate(this.database);

	private final List<Object> handled = new ArrayList<>();

	@ParameterizedTest
	@ValueSource(strings = { "digest", "sorted" })
	void storedKeysStillMatch(String format) throws IOException {
		Map<String, String> released = released("cf3a79a6", format);
		KeyedRoutes.application(this.database)
			.withPropertyValues("gobridge.mqtt.route.deduplication-keys=" + format)
			.run((context) -> {
				KeyedRoutes routes = new KeyedRoutes(context);
				assertThatTimesAreStoredAsBefore(routes, released);
				this.handled.clear();
				released.values().forEach(this::insert);
				for (RereadKeys.Case message : RereadKeys.TIMES) {
					assertThat(message.send(routes)).as(message.id()).isEqualTo(Verdict.DUPLICATE);
				}
				assertThat(this.handled).isEmpty();
				assertThatAFormerKeyIsOnlyAnAlias(routes);
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "digest", "sorted" })
	void keysFromInexactNamesStillMatch(String format) throws IOException {
		Map<String, String> released = released("1f792a52", format);
		KeyedRoutes.application(this.database)
			.withPropertyValues("gobridge.mqtt.route.deduplication-keys=" + format)
			.run((context) -> {
				KeyedRoutes routes = new KeyedRoutes(context);
				List<RereadKeys.Case> messages = Stream.concat(RereadKeys.TIMES.stream(), RereadKeys.NAMES.stream())
					.toList();
				messages.forEach((message) -> message.register(routes, this.handled));
				RereadKeys.INEXACT.register(routes, this.handled);
				assertThat(RereadKeys.INEXACT.send(routes, "{'seq':1}")).as("creates the table").isEqualTo(Verdict.NEW);
				released.values().forEach(this::insert);
				for (RereadKeys.Case message : messages) {
					assertThat(message.send(routes)).as(message.id()).isEqualTo(Verdict.DUPLICATE);
				}
				RereadKeys.Case renamed = RereadKeys.NAMES.getFirst();
				assertThat(renamed.send(routes, "{'SEQ':8,'Seq_':'x','at':1}")).isEqualTo(Verdict.NEW);
				assertThat(renamed.send(routes, "{'SEQ':8,'Seq_':'x','at':1}")).isEqualTo(Verdict.DUPLICATE);
				assertThat(this.handled).extracting("seq").containsExactly(1L, 8L);
			});
	}

	/** An instance of the release, or a rollback, must find the keys of this build. */
	private void assertThatTimesAreStoredAsBefore(KeyedRoutes routes, Map<String, String> released) throws Exception {
		Map<String, String> stored = new HashMap<>();
		for (RereadKeys.Case message : RereadKeys.TIMES) {
			message.register(routes, this.handled);
			assertThat(message.send(routes)).as(message.id()).isEqualTo(Verdict.NEW);
			stored.put(message.id(), String.join(" ", RereadKeys.rows(this.database)));
			this.jdbc.update("delete from GOBRIDGE_MESSAGE_KEY");
		}
		assertThat(released).containsAllEntriesOf(stored);
		Instant time = Instant.parse("2026-03-01T10:00:00.123Z");
		assertThat(this.handled).as("the handlers get the right values")
			.contains(time, new RereadKeys.Times(null, time, null, null, null), new RereadKeys.Envelope<>(time),
					new RereadKeys.Times(null, null, null, OffsetDateTime.parse("2026-03-01T20:48:29-05:00"), null));
	}

	private void assertThatAFormerKeyIsOnlyAnAlias(KeyedRoutes routes) throws Exception {
		RereadKeys.Case route = RereadKeys.INEXACT;
		route.register(routes, this.handled);
		assertThat(route.send(routes)).isEqualTo(Verdict.DUPLICATE);
		assertThat(route.send(routes, "{'Seq':8}")).isEqualTo(Verdict.NEW);
		assertThat(route.send(routes, "{'Seq':9}")).isEqualTo(Verdict.NEW);
		assertThat(route.send(routes, "{'Seq':8}")).isEqualTo(Verdict.DUPLICATE);
		assertThat(route.send(routes, "{'seq':8}")).as("the stored key is 8").isEqualTo(Verdict.REUSED);
		assertThat(this.handled).extracting("seq").containsExactly(8L, 9L);
	}

	private void insert(String row) {
		String[] hashes = row.split(",");
		this.jdbc.update("insert into GOBRIDGE_MESSAGE_KEY values (?, ?, 1, ?)", HexFormat.of().parseHex(hashes[0]),
				HexFormat.of().parseHex(hashes[1]), Long.MAX_VALUE);
	}

	private static Map<String, String> released(String release, String format) throws IOException {
		return new ClassPathResource("released-data/" + release + "/reread-keys-" + format + ".csv")
			.getContentAsString(StandardCharsets.US_ASCII)
			.lines()
			.map((line) -> line.split(",", 2))
			.collect(Collectors.toMap((line) -> line[0], (line) -> line[1]));
	}

}
