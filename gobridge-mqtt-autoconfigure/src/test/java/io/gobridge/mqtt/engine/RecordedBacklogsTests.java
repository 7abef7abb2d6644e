package io.gobridge.mqtt.engine;

import java.sql.SQLException;
import java.time.Instant;
import java.util.Set;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.lease.ArrivalTable;
import io.gobridge.mqtt.replica.lease.ArrivalTable.Arrival;
import io.gobridge.mqtt.store.ExpiryHold;
import io.gobridge.mqtt.store.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests how the backlog that a leading replica records in the database delays the expiry
 * of de-duplication keys. Each test begins with a record in format 1, from a leader that
 * stopped with a backlog.
 */
class RecordedBacklogsTests {

	private static final Instant OLDEST = Instant.parse("2026-01-01T00:00:00Z");

	private static final Instant READ = OLDEST.plusSeconds(3600);

	private static final Instant LATER = READ.plus(RecordedBacklogs.LONGEST_ABSENCE);

	private final DataSource database = TestDatabase.h2();

	private final ArrivalTable table = new ArrivalTable(this.database);

	@BeforeEach
	void load() {
		new ResourceDatabasePopulator(new ClassPathResource("released-data/arrival-1/rows.sql")).execute(this.database);
	}

	@Test
	void aRecordCountsOnlyInItsTenure() throws SQLException {
		assertThat(at(LATER).of("s", "meters", false).map(ExpiryHold::since)).contains(OLDEST);
		new JdbcTemplate(this.database).update("UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = 8");
		assertThat(at(READ).of("s", "meters", false).map(ExpiryHold::since)).contains(Instant.EPOCH);
	}

	@Test
	void aSessionThatNobodyHasLedKeepsAllKeysUnlessItIsStopped() throws SQLException {
		assertThat(at(READ).of("s", "new", false).map(ExpiryHold::since)).contains(Instant.EPOCH);
		assertThat(at(READ).of("s", "new", true)).isEmpty();
	}

	@Test
	void aSessionThatStaysStoppedKeepsKeysOnlyForABacklog() throws SQLException {
		assertThat(at(LATER).of("s", "meters", true).map(ExpiryHold::since)).contains(OLDEST);
		this.table.write(new ReplicaIdentity("meters", "fleet"), new Arrival(7, READ, READ));
		assertThat(at(READ).of("s", "meters", true).map(ExpiryHold::since)).contains(READ);
		assertThat(at(LATER).of("s", "meters", true)).isEmpty();
	}

	@Test
	void aRemovedSessionKeepsTheKeysOfItsApplicationForADay() throws SQLException {
		assertThat(at(READ).ofOthers("fleet", Set.of())).extracting(ExpiryHold::since).containsExactly(OLDEST);
		assertThat(at(READ).ofOthers("another", Set.of())).isEmpty();
		assertThat(at(LATER).ofOthers("fleet", Set.of())).isEmpty();
	}

	private RecordedBacklogs at(Instant now) throws SQLException {
		return new RecordedBacklogs(this.table.read(), now);
	}

}
