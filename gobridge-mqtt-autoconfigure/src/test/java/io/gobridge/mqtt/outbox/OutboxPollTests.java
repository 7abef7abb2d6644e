package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.JdbcStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests several outboxes in one database, which {@link OutboxPoll} counts, and whose
 * leases it renews, with joint statements.
 */
@Tag("slow")
class OutboxPollTests {

	private final SteppedClock clock = new SteppedClock();

	private JdbcTemplate sql;

	private List<JdbcOutbox> outboxes(DatabaseKind kind, String... names) {
		DataSource database = kind.create();
		this.sql = new JdbcTemplate(database);
		JdbcStore store = new JdbcStore(database, Runnable::run);
		OutboxPoll poll = new OutboxPoll(() -> store, this.clock);
		OutboxTable table = new OutboxTable(store.home(), this.clock);
		List<JdbcOutbox> outboxes = Stream.of(names)
			.map((name) -> new JdbcOutbox(store, poll, table, name, 10, "", this.clock))
			.toList();
		outboxes.forEach((outbox) -> assertThat(outbox.hold().join()).isTrue());
		return outboxes;
	}

	private void insert(String outbox, int state, long storedAt) {
		this.sql.update("INSERT INTO GOBRIDGE_OUTBOX (OUTBOX, MESSAGE, TOPIC, STORED_AT, STATE, CONTENT) "
				+ "VALUES (?, ?, 't', ?, ?, ?)", outbox, outbox + state, storedAt, state, new byte[1]);
	}

	@ParameterizedTest
	@EnumSource
	void oneCountFindsWhatAnotherInstanceHasStoredAndWhatHasExpired(DatabaseKind kind) {
		List<JdbcOutbox> all = outboxes(kind, "a", "b");
		for (JdbcOutbox outbox : all) {
			outbox.read(Set.of(), 1).join();
			outbox.recentSize().join();
		}
		assertThat(all).noneMatch(Outbox::isWorthReading);
		insert("a", 1, this.clock.now().minus(Duration.ofHours(2)).toEpochMilli());
		insert("b", 0, 0);

		assertThat(all.get(1).recentSize().join().records()).isOne();
		assertThat(all).extracting(Outbox::isWorthReading).containsExactly(false, true);
		assertThat(all.get(0).renew().join()).isTrue();
		assertThat(this.sql.queryForList("SELECT OUTBOX FROM GOBRIDGE_OUTBOX", String.class)).containsExactly("b");
	}

	@ParameterizedTest
	@EnumSource
	void aJointRenewalNeitherKeepsALostOutboxNorTakesAReleasedOne(DatabaseKind kind) {
		List<JdbcOutbox> all = outboxes(kind, "kept", "lost", "released");
		assertThat(all.get(0).renew().join()).isTrue();
		this.sql.update("UPDATE GOBRIDGE_OUTBOX_LEASE SET HOLDER = 'another' WHERE OUTBOX = 'lost'");

		// Because a renewal has just run, these three are delayed and combined.
		List<CompletableFuture<Boolean>> renewals = all.stream().map(Outbox::renew).toList();
		all.get(2).release().join();
		assertThat(renewals).extracting(CompletableFuture::join).startsWith(true, false);
		assertThat(this.sql.queryForList("SELECT OUTBOX FROM GOBRIDGE_OUTBOX_LEASE WHERE HOLDER IS NULL", String.class))
			.containsExactly("released");
	}

}
