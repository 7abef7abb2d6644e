package io.gobridge.mqtt.replica.lease;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.SharedConnections;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.volume.Frames;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the leases of several sessions that share connections and statements. The clock
 * moves only when a test advances it.
 */
@Tag("slow")
@Timeout(120)
@ParameterizedClass
@EnumSource(DatabaseKind.class)
class LeaseGroupTests {

	private static final Map<DatabaseKind, DataSource> DATABASES = new EnumMap<>(DatabaseKind.class);

	private static final byte[] FRAME = { 1 };

	private final SteppedClock clock = new SteppedClock();

	private final List<Connection> opened = new CopyOnWriteArrayList<>();

	private final List<Lease> leases = new ArrayList<>();

	/**
	 * The failure of each lease whose latest report was a failed renewal, by inbox ID.
	 */
	private final Map<Long, SQLException> lapses = new ConcurrentHashMap<>();

	private final DataSource database;

	private final JdbcTemplate sql;

	private final SharedConnections connections;

	private final LeaseGroup group;

	LeaseGroupTests(DatabaseKind kind) {
		this.database = DATABASES.computeIfAbsent(kind, DatabaseKind::create);
		this.sql = new JdbcTemplate(this.database);
		this.connections = new SharedConnections(new DelegatingDataSource(this.database) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				LeaseGroupTests.this.opened.add(connection);
				return connection;
			}

		});
		this.group = new LeaseGroup(this.connections, this.clock);
	}

	@AfterEach
	void stop() {
		this.leases.forEach(Lease::release);
		this.connections.close();
	}

	@Test
	void aJointRenewalEndsOnlyTheLeasesThatFailTheirFence() throws Exception {
		List<Lease> all = lead(5);
		for (Lease lease : all) {
			new Frames(lease).insert(1, 0, FRAME);
		}
		awaitRenewals(all.get(4));
		change(all.get(0), "UPDATE GOBRIDGE_SESSION_LEASE SET LEASE_NUMBER = 2, HOLDER = 'another'");
		change(all.get(1), "UPDATE GOBRIDGE_SESSION_LEASE SET BEAT = 0");
		change(all.get(2), "DELETE FROM GOBRIDGE_INBOX");
		change(all.get(3), "DELETE FROM GOBRIDGE_SESSION_LEASE");

		await().until(() -> all.stream().filter(Lease::isOver).count() == 4);
		assertThat(all).extracting(Lease::wentBack).containsExactly(false, true, true, false, false);
		this.clock.advance(Lease.DURATION);
		await().until(all.get(4)::isConfirmed);
	}

	@Test
	void aLockedRowLetsOnlyItsOwnLeaseLapse() throws Exception {
		List<Lease> all = lead(3);
		Lease locked = all.get(1);
		try (Connection operator = lock(locked)) {
			CompletableFuture<Void> waiting = insertOnAnotherThread(new Frames(locked));
			this.clock.advance(Lease.DURATION);
			await().until(() -> all.get(0).isConfirmed() && all.get(2).isConfirmed() && !this.lapses.isEmpty()
					&& this.lapses.keySet().stream().allMatch((inbox) -> inbox == locked.identity().inbox()));
			new Frames(all.get(0)).insert(1, 0, FRAME);
			assertThat(locked.isConfirmed()).isFalse();
			assertThat(waiting).isNotDone();

			operator.rollback();
			waiting.join();
		}
		await().until(() -> locked.isConfirmed() && this.lapses.isEmpty());
		assertThat(all).noneMatch(Lease::isOver);
	}

	@Test
	void aLeaseThatWasSkippedIsRenewedBeforeItsNextFrame() throws Exception {
		StoredInbox inbox = new StoredInbox(this.database, UUID.randomUUID().toString());
		inbox.takeOver();
		Lease busy = ManualLeases.of(this.database, inbox.identity, new Fence(inbox.id(), 1, "replica 1", 0, 0, 0),
				this.clock);
		this.clock.advance(Lease.DURATION);
		try (Connection frame = lock(busy);
				StatementRunner renewals = new StatementRunner(this.database, Lease.DURATION,
						SharedConnections.Use.STATEMENT)) {
			Renewal.run(renewals, List.of(busy), true);
			frame.rollback();
		}
		assertThat(busy.isConfirmed()).isFalse();

		try (Frames table = new Frames(busy)) {
			table.insert(1, 0, FRAME);
		}
		assertThat(busy.isConfirmed()).isTrue();
	}

	@Test
	void theEndOfATenureAbortsNoStatementOfAnother() throws Exception {
		List<Lease> all = lead(2);
		Frames ending = new Frames(all.get(0));
		for (int file = 1; file <= 10; file++) {
			ending.insert(file, 0, FRAME);
		}
		try (Connection operator = lock(all.get(1))) {
			CompletableFuture<Void> waiting = insertOnAnotherThread(new Frames(all.get(1)));
			awaitRenewals(all.get(0));
			ending.abort();
			all.get(0).release().join();
			operator.rollback();
			waiting.join();
		}
		assertThat(usableConnections()).isEqualTo(5);
	}

	@Test
	void aStandbyReplacesItsConnectionsBeforeItNeedsThem() throws Exception {
		LeaseCandidate standby = candidates(30).get(0);
		standby.look(() -> {
		});
		assertThat(this.opened).hasSize(6);
		for (Connection connection : this.opened) {
			connection.close();
		}

		await().ignoreExceptionsInstanceOf(SQLException.class).until(() -> standby.look(() -> {
		}) != null && usableConnections() == 6);
		assertThat(this.opened).hasSize(12);
	}

	@Test
	void sessionsThatReplaceOneAnotherNeedTheConnectionsOfOne() throws Exception {
		for (int round = 0; round < 3; round++) {
			LeaseCandidate session = candidates(1).get(0);
			session.look(() -> {
			});
			Lease lease = session.take((lapse) -> {
			});
			awaitRenewals(lease);
			lease.release().join();
			this.group.leave(session);
		}

		assertThat(this.connections.sessions()).isEqualTo(1);
		assertThat(this.opened).hasSize(3);
	}

	@Test
	void noLeaseRunsOutWhileItsLeaderRecoversOtherSessions() throws Exception {
		List<LeaseCandidate> standbys = candidates(2);
		standbys.forEach((standby) -> ManualLeases.take(this.database, standby.identity(), 0, "leader"));
		lookFor(2, standbys);

		ManualLeases.take(this.database, standbys.get(0).identity(), 0, "leader");
		lookFor(2, standbys);
		assertThat(standbys).noneMatch(LeaseCandidate::isFree);

		lookFor(2, standbys);
		assertThat(standbys).allMatch(LeaseCandidate::isFree);
	}

	@Test
	void aSlowReportOfOneSessionDelaysNoRenewal() throws Exception {
		CompletableFuture<Void> reported = new CompletableFuture<>();
		LeaseCandidate slow = candidates(1).get(0);
		slow.look(() -> {
		});
		this.leases.add(slow.take((lapse) -> reported.join()));
		try {
			awaitRenewals(lead(1).get(1));
		}
		finally {
			reported.complete(null);
		}
	}

	@Test
	void storesCannotTakeTheConnectionThatTheInboxNeeds() throws Exception {
		Lease lease = lead(1).get(0);
		AtomicInteger lent = new AtomicInteger();
		Connection first = this.connections.getConnection();
		CompletableFuture<Connection> second = CompletableFuture
			.supplyAsync(ThrowingSupplier.of(this.connections::getConnection), (task) -> new Thread(task).start())
			.whenComplete((connection, failure) -> lent.incrementAndGet());
		awaitRenewals(lease);
		new Frames(lease).insert(1, 0, FRAME);
		assertThat(lent).hasValue(0);

		this.connections.shouldClose(first);
		this.connections.shouldClose(second.join());
		assertThat(this.opened).hasSize(3);
	}

	private List<LeaseCandidate> candidates(int sessions) {
		List<LeaseCandidate> candidates = new ArrayList<>();
		for (int i = 0; i < sessions; i++) {
			candidates.add(this.group.join(new ReplicaIdentity(UUID.randomUUID().toString(), "test")));
		}
		return candidates;
	}

	private List<Lease> lead(int sessions) throws SQLException {
		for (LeaseCandidate candidate : candidates(sessions)) {
			candidate.look(() -> {
			});
			CompletableFuture<Long> inbox = new CompletableFuture<>();
			Lease lease = candidate.take((lapse) -> this.lapses.compute(inbox.join(), (key, last) -> lapse));
			inbox.complete(lease.identity().inbox());
			this.leases.add(lease);
		}
		return this.leases;
	}

	private void lookFor(int seconds, List<LeaseCandidate> standbys) throws SQLException {
		for (int look = 0; look < 4 * seconds; look++) {
			this.clock.advance(Duration.ofMillis(250));
			for (LeaseCandidate standby : standbys) {
				standby.look(() -> {
				});
			}
		}
	}

	private static void awaitRenewals(Lease lease) {
		long before = lease.fence().beat();
		await().until(() -> lease.fence().beat() >= before + 2);
	}

	private void change(Lease lease, String statement) {
		this.sql.update(statement + " WHERE INBOX_ID = ?", lease.identity().inbox());
	}

	private Connection lock(Lease lease) throws SQLException {
		Connection connection = this.database.getConnection();
		connection.setAutoCommit(false);
		try (Statement statement = connection.createStatement()) {
			statement.execute("SELECT 1 FROM GOBRIDGE_SESSION_LEASE WHERE INBOX_ID = " + lease.identity().inbox()
					+ " FOR UPDATE");
		}
		return connection;
	}

	private static CompletableFuture<Void> insertOnAnotherThread(Frames table) {
		return CompletableFuture.runAsync(() -> {
			try {
				table.insert(1, 0, FRAME);
			}
			catch (IOException ex) {
				throw new IllegalStateException(ex);
			}
		}, (task) -> new Thread(task).start());
	}

	private int usableConnections() throws SQLException {
		int usable = 0;
		for (Connection connection : this.opened) {
			usable += connection.isClosed() ? 0 : 1;
		}
		return usable;
	}

}
