package io.gobridge.mqtt.replica;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** What the statements of an inbox lock, with a connection for each party. */
@Tag("slow")
@Timeout(120)
class FrameTableTests {

	@ParameterizedTest
	@EnumSource
	void aLeaderHoldsNoLockWhereverItFreezes(DatabaseKind kind) throws IOException {
		DataSource database = kind.create();
		StoredInbox inbox = new StoredInbox(withoutAutoCommit(database), "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		JdbcTemplate other = new JdbcTemplate(database);
		other.setQueryTimeout(10);
		AtomicInteger unhindered = new AtomicInteger();
		inbox.statements.atEachStatement(() -> assertThatNoException().isThrownBy(() -> {
			other.update("UPDATE GOBRIDGE_INBOX SET CONTENT = CONTENT");
			unhindered.addAndGet(other.update("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT + 1"));
		}));
		Path file = Files.writeString(tenure.directory().resolve("file"), "content");
		assertThat(Files.readString(file)).isEqualTo("content");
		Files.delete(file);
		tenure.writeBack();
		tenure.deleteUnneeded();

		assertThat(tenure.isOver()).isFalse();
		assertThat(unhindered).hasValueGreaterThan(10);
		assertThat(other.queryForList("SELECT FILE_ID FROM GOBRIDGE_INBOX", Long.class)).singleElement()
			.matches((number) -> number < 0, "is the listing");
	}

	private static DataSource withoutAutoCommit(DataSource database) {
		return new DelegatingDataSource(database) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				connection.setAutoCommit(false);
				return connection;
			}

		};
	}

	/** Otherwise its frame could appear after the next leader has read the sizes. */
	@ParameterizedTest
	@EnumSource
	void aFrameDoesNotOvertakeATakeoverThatIsBeingCommitted(DatabaseKind kind) throws Exception {
		DataSource database = kind.create();
		StoredInbox inbox = new StoredInbox(database, "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		Files.writeString(tenure.directory().resolve("file"), "content");
		long bytes = inbox.bytes();
		try (Connection standby = database.getConnection(); Statement take = standby.createStatement()) {
			standby.setAutoCommit(false);
			take.executeUpdate("UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = 2, HOLDER = 'standby'");
			CompletableFuture<Void> frame = CompletableFuture.runAsync(tenure::writeBack);
			assertThatExceptionOfType(TimeoutException.class).isThrownBy(() -> frame.get(300, TimeUnit.MILLISECONDS));
			standby.commit();
			frame.get();
		}
		assertThat(tenure.isOver()).isTrue();
		assertThat(inbox.bytes()).isEqualTo(bytes);
	}

}
