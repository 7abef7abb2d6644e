package io.gobridge.mqtt.deadletter;

import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import javax.sql.DataSource;

import io.gobridge.mqtt.message.UserProperties;
import io.gobridge.mqtt.outbox.JdbcOutbox;
import io.gobridge.mqtt.outbox.OutboxRecord;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.store.EnabledIfMariaDb;
import io.gobridge.mqtt.store.JdbcStore;
import io.gobridge.mqtt.store.MariaDb;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreException.Kind;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests messages around MariaDB's default {@code max_allowed_packet} of 16 MiB. MySQL's
 * is four times that.
 */
@EnabledIfMariaDb
@Tag("slow")
class MariaDbPacketLimitTests {

	/**
	 * 9 MiB of zero bytes exceed the limit too, because the driver's escaping doubles
	 * their size.
	 */
	@ParameterizedTest
	@CsvSource({ "9216, 0", "16384, 1" })
	void oversizedMessageIsNotTakenForAnOutage(int kibibytes, byte filler) {
		JdbcStore store = store("");
		DeadLetter letter = letter(MariaDb.isMySql() ? 4 * kibibytes : kibibytes, filler);
		assertFails(new JdbcDeadLetterStore(store, () -> 0, "", true).write(letter), Kind.TOO_LARGE);
		assertFails(new JdbcRetryStore(store, "app").add(letter, Instant.EPOCH), Kind.REFUSED);
		OutboundPublish publish = new OutboundPublish("t", letter.delivery().payload(), 1, false, false, null, null,
				null, null, UserProperties.empty());
		assertFails(new JdbcOutbox(store, "app", 1, "", SessionClock.SYSTEM)
			.store(new OutboxRecord("a", Instant.EPOCH, publish)), Kind.TOO_LARGE);
	}

	@ParameterizedTest
	@CsvSource({ "16382, 1, ''", "9216, 0, &useServerPrepStmts=true" })
	void messageThatFitsIsStoredWhole(int kibibytes, byte filler, String options) {
		DeadLetterStore store = new JdbcDeadLetterStore(store(options), () -> 0, "", true);
		DeadLetter letter = letter(kibibytes, filler);
		store.write(letter).join();
		assertThat(store.find(letter.id()).orElseThrow().delivery().payload().length).isEqualTo(kibibytes << 10);
	}

	private static JdbcStore store(String options) {
		DataSource database = new DriverManagerDataSource(MariaDb.start().url() + options);
		TestDatabase.create(database, MariaDb.platform());
		return new JdbcStore(database, Runnable::run);
	}

	private static DeadLetter letter(int kibibytes, byte filler) {
		byte[] payload = new byte[kibibytes << 10];
		Arrays.fill(payload, filler);
		return DeadLetter.of(DeadLetterFixture.plain("t", payload), DeadLetterCode.REJECTED, Instant.EPOCH).build();
	}

	private static void assertFails(CompletableFuture<?> write, Kind kind) {
		assertThatExceptionOfType(CompletionException.class).isThrownBy(write::join)
			.withMessageContaining("max_allowed_packet")
			.havingCause()
			.isInstanceOfSatisfying(StoreException.class, (ex) -> assertThat(ex.getKind()).isEqualTo(kind));
	}

}
