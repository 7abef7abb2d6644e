package io.gobridge.mqtt.replica.request;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseGroup;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.lease.ManualLeases;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

/**
 * Tests the standby's and the leader's side of a forwarded request. The test plays the
 * opposite side, and resets rows as a database failover would. The clock moves only when
 * a test advances it.
 */
@Tag("slow")
@Timeout(120)
@ParameterizedClass
@EnumSource(DatabaseKind.class)
class RequestTableTests {

	private static final Map<DatabaseKind, DataSource> DATABASES = new EnumMap<>(DatabaseKind.class);

	private static final byte[] PAUSE = "pause".getBytes(StandardCharsets.UTF_8);

	private static final long ID = 7;

	private final SteppedClock clock = new SteppedClock();

	private final ReplicaIdentity identity = new ReplicaIdentity(UUID.randomUUID().toString(), "");

	private final List<String> ran = new CopyOnWriteArrayList<>();

	private final JdbcTemplate sql;

	private final SharedConnections connections;

	private final LeaseGroup group;

	private final RequestTable table;

	private Lease lease;

	private volatile CompletableFuture<Void> work = CompletableFuture.completedFuture(null);

	private volatile byte[] answer = { 1 };

	RequestTableTests(DatabaseKind kind) {
		DataSource database = DATABASES.computeIfAbsent(kind, DatabaseKind::create);
		this.sql = new JdbcTemplate(database);
		this.connections = new SharedConnections(database);
		this.group = new LeaseGroup(this.connections, this.clock);
		this.table = new RequestTable(this.connections, this.identity);
	}

	@AfterEach
	void stop() {
		this.lease.release();
		this.connections.close();
	}

	private void lead(boolean answers) throws SQLException {
		LeaseCandidate candidate = this.group.join(this.identity);
		if (answers) {
			new RequestRelay(candidate).answerWith((request) -> {
				this.ran.add(new String(request, StandardCharsets.UTF_8));
				this.work.join();
				return new ByteArrayInputStream(this.answer);
			});
		}
		candidate.brokers().read();
		candidate.look(() -> {
		});
		this.lease = candidate.take((lapse) -> {
		});
	}

	private ForwardedRequest request() {
		return new ForwardedRequest(this.table, new LeaseRow(1, 0, "north", null), this.clock);
	}

	private byte[] awaitStep(long id, int step) {
		return await("step " + step).until(() -> this.table.read(id, step), (row) -> row.step() == step).content();
	}

	private void goBack(long id, int step, byte[] content) {
		this.sql.update(
				"UPDATE GOBRIDGE_OPERATOR_REQUEST SET STEP = ?, CONTENT = ? WHERE INBOX_ID = ? AND REQUEST_ID = ?",
				step, content, this.identity.inbox(), id);
	}

	/**
	 * Asserts which requests have run. It first sends another request and waits for the
	 * answer, which proves that the leader has polled all rows.
	 */
	private void assertOnlyRan(String... requests) throws Exception {
		request().send(false, "later".getBytes(StandardCharsets.UTF_8));
		assertThat(this.ran).filteredOn((request) -> !request.equals("later")).containsExactly(requests);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aSleepingLeaderWakesForARequestAndAnswersInParts(boolean severalSessions) throws Exception {
		if (severalSessions) {
			this.group.join(new ReplicaIdentity("other", ""));
		}
		lead(true);
		for (int size : new int[] { 0, RequestTable.PART_BYTES, 2 * RequestTable.PART_BYTES + 1 }) {
			this.answer = new byte[size];
			new Random(size).nextBytes(this.answer);
			await().until(() -> {
				this.clock.advance(Lease.RENEWAL_INTERVAL);
				return ManualLeases.requestsOf(this.lease).isAsleep() && this.lease.isConfirmed();
			});
			ForwardedRequest request = request();
			request.send(true, PAUSE);
			assertThat(request.readAllBytes()).isEqualTo(this.answer);
		}
		assertThat(this.ran).hasSize(3);
		await().until(() -> this.table.list().isEmpty());
		assertThat(this.lease.isOver()).isFalse();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aLeaderSaysThatItIsStillAtWork(boolean write) throws Exception {
		lead(true);
		this.work = new CompletableFuture<>();
		ForwardedRequest request = request();
		CompletableFuture<byte[]> whole = inBackground(() -> {
			request.send(write, PAUSE);
			return request.readAllBytes();
		});
		for (int step = 2; step <= 6; step += 2) {
			int awaited = step;
			await().until(() -> !this.ran.isEmpty() && this.table.list().get(0).step() >= awaited);
			await().until(() -> {
				this.clock.advance(Lease.RENEWAL_INTERVAL);
				return this.table.list().get(0).step() > awaited;
			});
		}
		this.work.complete(null);
		assertThat(whole.join()).isEqualTo(this.answer);
		assertThat(this.ran).containsExactly("pause");
	}

	@Test
	void aRequestThatHasRunIsNotRunAgainAtAnyEarlierStep() throws Exception {
		lead(true);
		this.table.insert(ID, 1, true, PAUSE);
		byte[] token = awaitStep(ID, 1);
		this.table.advance(ID, 2, token);
		awaitStep(ID, 3);
		for (int step = 2; step >= 0; step--) {
			goBack(ID, step, (step == 0) ? PAUSE : token);
			assertOnlyRan("pause");
		}

		// The old token does not run the request again, even after the leader has
		// forgotten the request and claimed it with a new token.
		this.table.delete(ID);
		assertOnlyRan("pause");
		this.table.insert(ID, 1, true, PAUSE);
		awaitStep(ID, 1);
		goBack(ID, 2, token);
		assertOnlyRan("pause");
	}

	@Test
	void aRequestThatIsUnconfirmedOrForAnotherTenureIsDeletedWithoutRunning() throws Exception {
		lead(true);
		this.table.insert(ID, 1, true, PAUSE);
		this.table.insert(ID + 1, 2, true, PAUSE);
		awaitStep(ID, 1);
		assertOnlyRan();
		assertThat(this.table.read(ID + 1, 0).step()).isZero();

		this.clock.advance(RequestTable.LONGEST_STEP.plusSeconds(1));
		await().until(() -> this.table.list().isEmpty());
		assertThat(this.ran).doesNotContain("pause");
	}

	@Test
	void readsLeaveRoomForWritesAndBothAreBounded() throws Exception {
		lead(false);
		for (boolean write : new boolean[] { false, true }) {
			for (int row = 0; row <= RequestTable.MAX_ROWS; row++) {
				assertThat(this.table.insert(write ? -1 - row : row, 1, write, PAUSE))
					.isEqualTo(row < RequestTable.MAX_ROWS);
			}
		}
		assertThat(failureOf(send()).mayHaveRun()).isFalse();
		assertThatIllegalArgumentException()
			.isThrownBy(() -> request().send(true, new byte[RequestTable.MAX_REQUEST_BYTES + 1]))
			.withMessageContaining("north");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void theOutcomeIsUnknownOnlyAfterTheConfirmation(boolean claimed) throws Exception {
		lead(false);
		List<Runnable> ends = List.of(
				() -> this.clock.advance(RequestTable.LONGEST_STEP), () -> this.sql
					.update("DELETE FROM GOBRIDGE_OPERATOR_REQUEST WHERE INBOX_ID = ?", this.identity.inbox()),
				this.lease::release);
		for (Runnable end : ends) {
			CompletableFuture<InputStream> sent = send();
			long id = await().until(this.table::list, (rows) -> !rows.isEmpty()).get(0).id();
			if (claimed) {
				this.table.advance(id, 1, PAUSE);
				awaitStep(id, 2);
			}
			await().until(() -> {
				end.run();
				return sent.isDone();
			});
			assertThat(failureOf(sent).mayHaveRun()).isEqualTo(claimed);
			await().until(() -> this.table.list().isEmpty());
		}
	}

	@Test
	void aStandbyConfirmsOnlyOnceAndRepeatsNoPart() throws Exception {
		lead(false);
		CompletableFuture<InputStream> sent = send();
		long id = await().until(this.table::list, (rows) -> !rows.isEmpty()).get(0).id();
		this.table.advance(id, 1, PAUSE);
		awaitStep(id, 2);
		goBack(id, 1, PAUSE);
		assertThat(failureOf(sent).mayHaveRun()).isTrue();
		await().until(() -> this.table.list().isEmpty());

		CompletableFuture<InputStream> export = send();
		id = await().until(this.table::list, (rows) -> !rows.isEmpty()).get(0).id();
		this.table.advance(id, 1, PAUSE);
		awaitStep(id, 2);
		byte[] first = { 1, 'a' };
		this.table.advance(id, 3, first);
		CompletableFuture<byte[]> whole = inBackground(export.join()::readAllBytes);
		awaitStep(id, 4);
		goBack(id, 3, first);
		assertThat(failureOf(whole)).hasMessageContaining("the database has lost it");
	}

	private CompletableFuture<InputStream> send() {
		return inBackground(() -> {
			ForwardedRequest request = request();
			request.send(true, PAUSE);
			return request;
		});
	}

	private static <T> CompletableFuture<T> inBackground(Callable<T> task) {
		CompletableFuture<T> result = new CompletableFuture<>();
		new Thread(() -> {
			try {
				result.complete(task.call());
			}
			catch (Exception ex) {
				result.completeExceptionally(ex);
			}
		}).start();
		return result;
	}

	private static UnansweredRequestException failureOf(CompletableFuture<?> request) {
		return (UnansweredRequestException) Objects.requireNonNull(request.handle((answer, ex) -> ex).join());
	}

}
