package io.gobridge.mqtt.replica.volume;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.FaultyStatements;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.EnabledIfPostgreSql;
import io.gobridge.mqtt.store.SharedVolume;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

/**
 * Tests which rows an inbox's statements store and which locks they hold, with separate
 * connections for the leader and its rival. A frame is a batch of messages that is
 * appended in one write.
 */
@Tag("slow")
@Timeout(120)
class FrameTableTests {

	private static final int ROW = 256 << 10;

	@Test
	void aStopWaitsForADeletionInTheBackground() throws Exception {
		StoredInbox inbox = new StoredInbox(DatabaseKind.H2);
		StoredInbox.Tenure tenure = inbox.takeOver();
		for (int number = 0; number < 12; number++) {
			Files.writeString(tenure.directory().resolve("file-" + number), "content");
		}
		tenure.writeBack();
		for (int number = 0; number < 12; number += 2) {
			Files.delete(tenure.directory().resolve("file-" + number));
		}
		tenure.writeBack();
		Thread stop = Thread.ofPlatform().unstarted(SharedVolume.of(tenure.directory())::flush);
		AtomicInteger afterTheStop = new AtomicInteger();
		inbox.statements.atEachStatement(() -> {
			if (stop.getState() == Thread.State.NEW) {
				stop.start();
			}
			await().until(() -> stop.getState() == Thread.State.WAITING || !stop.isAlive());
			afterTheStop.addAndGet(stop.isAlive() ? 0 : 1);
		});

		tenure.deleteUnneeded();
		stop.join();

		assertThat(afterTheStop).as("deletions that would have ended with the lease").hasValue(0);
		assertThat(inbox.unnamedFiles()).isEmpty();
	}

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

	@ParameterizedTest
	@EnumSource
	void aLargeFrameIsStoredOnceInSmallRows(DatabaseKind kind) throws IOException {
		StoredInbox inbox = new StoredInbox(kind.create(), "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		byte[] frame = new byte[9 * ROW + 5];
		new Random(1).nextBytes(frame);
		storeAndDeleteALargeFile(tenure);
		Files.write(tenure.directory().resolve("file"), frame);
		inbox.statements.failNext(FaultyStatements.Fault.ANSWER_LOST);
		tenure.writeBack();

		assertThat(inbox.sql.queryForList(
				"SELECT OCTET_LENGTH(CONTENT) FROM GOBRIDGE_INBOX WHERE FILE_ID > 0 ORDER BY START_AT", Integer.class))
			.containsExactly(ROW, ROW, ROW, ROW, ROW, ROW, ROW, ROW, ROW, 5);
		assertThat(Files.readAllBytes(inbox.takeOver().directory().resolve("file"))).isEqualTo(frame);
	}

	@Test
	@EnabledIfPostgreSql
	void aFrameOfSeveralRowsTakesNoMoreStatementsOnPostgreSql() throws IOException {
		StoredInbox inbox = new StoredInbox(DatabaseKind.POSTGRESQL.create(), "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		Path directory = tenure.directory();
		storeAndDeleteALargeFile(tenure);
		AtomicInteger steps = new AtomicInteger();
		inbox.statements.atEachStatement(steps::incrementAndGet);
		Files.write(directory.resolve("small"), new byte[ROW]);
		tenure.writeBack();
		int small = steps.getAndSet(0);
		Files.write(directory.resolve("large"), new byte[4 * ROW + 1]);
		tenure.writeBack();

		assertThat(steps.get()).isPositive().isEqualTo(small);
	}

	/**
	 * Gets the question about LZ4 out of the way, which precedes a tenure's first large
	 * row.
	 */
	private static void storeAndDeleteALargeFile(StoredInbox.Tenure tenure) throws IOException {
		Path file = Files.write(tenure.directory().resolve("first"), new byte[ROW]);
		tenure.writeBack();
		Files.delete(file);
		tenure.writeBack();
		tenure.deleteUnneeded();
	}

	@ParameterizedTest
	@ValueSource(ints = { 5000, 2 * ROW })
	@EnabledIfPostgreSql
	void postgreSqlCompressesLargeRowsWithLz4(int size) throws IOException {
		assertThat(compressionOfAFile(DatabaseKind.POSTGRESQL.create(), size)).containsOnly("lz4");
	}

	@Test
	@EnabledIfPostgreSql
	void aCompressionMethodOnTheColumnWins() throws IOException {
		DataSource database = DatabaseKind.POSTGRESQL.create();
		new JdbcTemplate(database).execute("ALTER TABLE GOBRIDGE_INBOX ALTER CONTENT SET COMPRESSION pglz");
		assertThat(compressionOfAFile(database, 5000)).containsOnly("pglz");
	}

	@Test
	@EnabledIfPostgreSql
	void aServerThatRefusesLz4StillStoresLargeRows() throws IOException {
		DataSource database = new DelegatingDataSource(DatabaseKind.POSTGRESQL.create()) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				// An unknown method gets the error that LZ4 gets from a build without it.
				return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
						new Class<?>[] { Connection.class }, (proxy, method, arguments) -> {
							if (method.getName().equals("prepareStatement")) {
								arguments[0] = ((String) arguments[0]).replace("'lz4'", "'unknown'");
							}
							return AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
						});
			}

		};
		assertThat(compressionOfAFile(database, 5000)).containsOnly("pglz");
	}

	private static List<String> compressionOfAFile(DataSource database, int size) throws IOException {
		StoredInbox inbox = new StoredInbox(database, "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		Files.write(tenure.directory().resolve("file"), new byte[size]);
		tenure.writeBack();
		assertThat(Files.readAllBytes(inbox.takeOver().directory().resolve("file"))).isEqualTo(new byte[size]);
		return inbox.sql.queryForList("SELECT pg_column_compression(CONTENT) FROM GOBRIDGE_INBOX WHERE FILE_ID > 0",
				String.class);
	}

	@ParameterizedTest
	@EnumSource
	void aReaderThatFollowsAWriterNeedsOneQueryForEachFrame(DatabaseKind kind) throws IOException {
		StoredInbox inbox = new StoredInbox(kind.create(), "client");
		Path file = inbox.takeOver().directory().resolve("file");
		AtomicInteger beginsAndEnds = new AtomicInteger();
		try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ,
				StandardOpenOption.WRITE)) {
			inbox.statements.atEachStatement(beginsAndEnds::incrementAndGet);
			for (int frame = 0; frame < 10; frame++) {
				channel.write(ByteBuffer.allocate(16).putLong(frame).putLong(frame + 1).flip(), 16L * frame);
				channel.force(false);
				// Each read ends within the newest row, and the next read continues
				// there.
				for (long at = Math.max(0, 16 * frame - 8); at <= 16 * frame; at += 8) {
					ByteBuffer read = ByteBuffer.allocate(8);
					channel.read(read, at);
					assertThat(read.getLong(0)).isEqualTo(frame);
				}
			}
		}
		assertThat(beginsAndEnds.get() / 2).as("an insert and a query for each frame").isEqualTo(20);
	}

	/**
	 * The old leader's write must wait for the takeover, or its rows could appear after
	 * the next leader has read the sizes of the files.
	 */
	@ParameterizedTest
	@EnumSource
	void aFrameDoesNotOvertakeATakeoverThatIsBeingCommitted(DatabaseKind kind) throws Exception {
		assertDoesNotOvertake(kind, 7);
	}

	@ParameterizedTest
	@EnumSource
	void aFrameOfSeveralRowsDoesNotOvertakeATakeoverThatIsBeingCommitted(DatabaseKind kind) throws Exception {
		assertDoesNotOvertake(kind, 2 * ROW);
	}

	/**
	 * After the wait, PostgreSQL checks the fence again for each row of the statement.
	 */
	@Test
	@EnabledIfPostgreSql
	void piecesThatShareACommitAreAllStoredAfterWaitingForARenewal() throws Exception {
		DataSource database = DatabaseKind.POSTGRESQL.create();
		StoredInbox inbox = new StoredInbox(database, "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		Files.writeString(tenure.directory().resolve("a"), "first");
		Files.writeString(tenure.directory().resolve("b"), "second");

		try (Connection renewal = database.getConnection(); Statement renew = renewal.createStatement()) {
			renewal.setAutoCommit(false);
			renew.executeUpdate("UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = BEAT + 1");
			CompletableFuture<Void> pieces = CompletableFuture.runAsync(tenure::writeBack);
			await().until(() -> !inbox.sql.queryForList("SELECT 1 FROM pg_locks WHERE NOT granted").isEmpty());
			renewal.commit();
			pieces.get();
		}

		Path next = inbox.takeOver().directory();
		assertThat(Files.readString(next.resolve("a"))).isEqualTo("first");
		assertThat(Files.readString(next.resolve("b"))).isEqualTo("second");
	}

	private static void assertDoesNotOvertake(DatabaseKind kind, int size) throws Exception {
		DataSource database = kind.create();
		StoredInbox inbox = new StoredInbox(database, "client");
		StoredInbox.Tenure tenure = inbox.takeOver();
		Files.write(tenure.directory().resolve("file"), new byte[size]);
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
