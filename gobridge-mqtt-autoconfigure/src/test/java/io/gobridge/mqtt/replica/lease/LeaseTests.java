package io.gobridge.mqtt.replica.lease;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.gobridge.mqtt.replica.FaultyStatements;
import io.gobridge.mqtt.replica.FaultyStatements.Fault;
import io.gobridge.mqtt.replica.ReplicaIdentity;
import io.gobridge.mqtt.replica.volume.InboxVolume;
import io.gobridge.mqtt.replica.volume.StoredInbox;
import io.gobridge.mqtt.session.SteppedClock;
import io.gobridge.mqtt.store.DatabaseKind;
import io.gobridge.mqtt.store.SharedVolume;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests taking, renewing and losing a lease on each database. The clock moves only when a
 * test advances it, so no lease runs out by itself.
 */
@Tag("slow")
@Timeout(120)
@ParameterizedClass
@EnumSource(DatabaseKind.class)
class LeaseTests {

	private static final Map<DatabaseKind, DataSource> DATABASES = new EnumMap<>(DatabaseKind.class);

	private final SteppedClock clock = new SteppedClock();

	private final ReplicaIdentity identity = new ReplicaIdentity(UUID.randomUUID().toString(), "test");

	private final List<LeaseCandidate> candidates = new ArrayList<>();

	private final List<Lease> leases = new CopyOnWriteArrayList<>();

	private final List<SQLException> lapses = new CopyOnWriteArrayList<>();

	private final DataSource database;

	private final FaultyStatements faults;

	private int wentBack;

	LeaseTests(DatabaseKind kind) {
		this.database = DATABASES.computeIfAbsent(kind, DatabaseKind::create);
		this.faults = new FaultyStatements(this.database);
	}

	@AfterEach
	void stop() {
		this.leases.forEach(Lease::release);
		this.candidates.forEach(LeaseCandidate::close);
	}

	@Test
	void oneOfTwoCandidatesWinsANewLeaseAndAFreedOne() throws Exception {
		List<LeaseCandidate> both = List.of(candidate(this.database), candidate(this.database));
		ExecutorService threads = Executors.newFixedThreadPool(2);
		try {
			for (int number = 1; number <= 3; number++) {
				CyclicBarrier start = new CyclicBarrier(2);
				List<Callable<Lease>> takes = new ArrayList<>();
				for (LeaseCandidate candidate : both) {
					await().until(() -> look(candidate).holder() == null);
					takes.add(() -> {
						start.await();
						return take(candidate);
					});
				}
				for (Future<Lease> take : threads.invokeAll(takes)) {
					take.get();
				}
				assertThat(this.leases).hasSize(number).last().extracting(Lease::number).isEqualTo((long) number);
				this.leases.get(number - 1).release();
			}
		}
		finally {
			threads.shutdownNow();
		}
	}

	@Test
	void aTakeoverWhoseAnswerIsLostIsCompletedAtTheNextPoll() throws SQLException {
		LeaseCandidate candidate = candidate(faulty());
		look(candidate);
		this.faults.failNext(Fault.ANSWER_LOST);
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> take(candidate));

		assertThat(lead(candidate(this.database))).isNull();
		assertThat(lead(candidate).number()).isEqualTo(2);
	}

	@Test
	void lostRenewalsAreStillReportedAfterAnUnansweredTakeAndAFailedOne() throws SQLException {
		LeaseCandidate candidate = candidate(faulty());
		ManualLeases.take(this.database, this.identity, 0, candidate.holder());
		changeLease("BEAT = 20");
		look(candidate);
		changeLease("BEAT = 5");
		for (Fault fault : List.of(Fault.ANSWER_LOST, Fault.NO_EFFECT)) {
			look(candidate);
			this.faults.failNext(fault);
			assertThatExceptionOfType(SQLException.class).isThrownBy(() -> take(candidate));
		}
		assertThat(lead(candidate)).isNotNull();
		assertThat(candidate.takeLostRenewals()).isNotNull();
	}

	@Test
	void aChangedSessionReusesNoLeaseNumberThatTheDatabaseHasLost() throws SQLException {
		LeaseCandidate previous = candidate(this.database);
		ManualLeases.take(this.database, this.identity, 1, null);
		look(previous);
		changeLease("LEASE_NUMBER = 1, HOLDER = NULL");
		LeaseCandidate next = candidate(this.database);
		next.continueFrom(previous);
		assertThat(lead(next).number()).isEqualTo(3);
	}

	private void changeLease(String assignments) {
		new JdbcTemplate(this.database)
			.update("UPDATE GOBRIDGE_SESSION_LEASE SET " + assignments + " WHERE INBOX_ID = ?", this.identity.inbox());
	}

	@Test
	void aTakeThatFailsGivesTheLeaderAWholeLeaseTimeAgain() throws SQLException {
		Semaphore awake = new Semaphore(0);
		leadUntilSecondStatementHasTakenEffect(awake);
		LeaseCandidate standby = candidate(faulty());
		for (int step = 0; step < 7; step++) {
			look(standby);
			this.clock.advance(Duration.ofMillis(500));
		}
		this.faults.failNext(Fault.NO_EFFECT);
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> take(standby));

		assertThat(lead(standby)).isNull();
		awake.release(Integer.MAX_VALUE / 2);
	}

	/**
	 * A database is read-only during a failover, until its standby is promoted. The
	 * leader must keep the lease, since it may have messages that only it can store
	 * again.
	 */
	@Test
	void timeInWhichTheDatabaseOnlyReadsIsNotHeldAgainstTheLeader() throws SQLException {
		Semaphore awake = new Semaphore(0);
		leadUntilSecondStatementHasTakenEffect(awake);
		AtomicBoolean readOnly = new AtomicBoolean(true);
		LeaseCandidate standby = candidate(this.faults.source((rows) -> {
			if (readOnly.get()) {
				throw new IllegalStateException("The database is read-only");
			}
		}));
		for (int step = 0; step < 6; step++) {
			catchThrowable(() -> look(standby));
			this.clock.advance(Duration.ofMillis(500));
		}
		readOnly.set(false);
		for (int step = 0; step < 4; step++) {
			assertThat(lead(standby)).isNull();
			this.clock.advance(Duration.ofMillis(500));
		}
		awake.release(Integer.MAX_VALUE / 2);
	}

	@Test
	void aTakeThatArrivesLateDeposesNobody() throws SQLException {
		LeaseCandidate slow = candidate(faulty());
		lead(candidate(this.database)).release();
		await().until(() -> look(slow).holder() == null);
		this.faults.failNext(Fault.LATE);
		assertThatExceptionOfType(SQLException.class).isThrownBy(() -> take(slow));
		LeaseCandidate winner = candidate(this.database);
		lead(winner);

		this.faults.deliverAll();
		assertThat(look(slow).holder()).isEqualTo(winner.holder());
	}

	@Test
	void aLeaderThatFreezesInARenewalLosesTheLeaseAndFindsOutWhenItWakes() throws SQLException {
		Semaphore awake = new Semaphore(0);
		Lease frozen = leadUntilSecondStatementHasTakenEffect(awake);
		LeaseCandidate standby = candidate(this.database);
		for (int step = 0; step < 6; step++) {
			assertThat(lead(standby)).isNull();
			this.clock.advance(Duration.ofMillis(500));
		}
		assertThat(frozen.isConfirmed()).isFalse();
		assertThat(lead(standby).number()).isEqualTo(2);

		awake.release(1000);
		frozen.ended().join();
		assertThat(frozen.release().join()).as("has a successor").isTrue();
		assertThat(look(candidate(this.database)).holder()).isEqualTo(standby.holder());
	}

	@Test
	void aRenewalAfterTheStandbysLastPollPreventsTheTakeover() throws SQLException {
		Semaphore awake = new Semaphore(0);
		Lease leader = leadUntilSecondStatementHasTakenEffect(awake);
		LeaseCandidate standby = candidate(this.database);
		for (int step = 0; step < 7; step++) {
			this.clock.advance(Duration.ofMillis(500));
			look(standby);
		}
		awake.release(1000);
		await().until(leader::isConfirmed);
		assertThat(take(standby)).isNull();
	}

	/**
	 * Takes the lease with the first statement, and freezes the leader in the second, a
	 * renewal, until the semaphore is released.
	 */
	private Lease leadUntilSecondStatementHasTakenEffect(Semaphore awake) throws SQLException {
		AtomicInteger changes = new AtomicInteger();
		Lease lease = lead(candidate(this.faults.source((rows) -> {
			if (changes.incrementAndGet() == 2) {
				awake.acquireUninterruptibly();
			}
		})));
		await().until(awake::hasQueuedThreads);
		return lease;
	}

	@Test
	void anOutageOnlyPausesTheTenure() throws SQLException {
		AtomicBoolean down = new AtomicBoolean();
		AtomicInteger failures = new AtomicInteger();
		this.faults.atEachStatement(() -> {
			if (down.get()) {
				failures.incrementAndGet();
				throw new IllegalStateException("The database is down");
			}
		});
		Lease lease = lead(candidate(faulty()));
		down.set(true);
		await().until(() -> failures.get() > 1);
		assertThat(this.lapses).as("not reported while it lasts").isEmpty();
		this.clock.advance(Lease.DURATION);
		await().until(() -> !this.lapses.isEmpty());
		assertThat(lease.isConfirmed()).isFalse();

		down.set(false);
		await().until(lease::isConfirmed);
	}

	@Test
	void aLeaseThatWentBackIsReportedAndItsNumberIsNotUsedAgain() throws SQLException {
		LeaseCandidate candidate = candidate(this.database);
		Lease first = lead(candidate);
		deleteLease();
		first.ended().join();
		assertThat(lead(candidate).number()).isEqualTo(2);
		assertThat(this.wentBack).isOne();
	}

	/**
	 * The inbox's file numbers contain the lease number, so a repeated lease number would
	 * mix up the files of two leaders.
	 */
	@Test
	void aDeletedLeaseIsRecreatedWithANumberThatItsInboxHasNotUsed() throws Exception {
		StoredInbox inbox = new StoredInbox(this.database, this.identity.clientId());
		StoredInbox.Tenure first = inbox.takeOver();
		Files.writeString(first.directory().resolve("first"), "1");
		first.writeBack();
		deleteLease();

		Path directory = InboxVolume.open(lead(candidate(this.database))).directory();
		Files.writeString(directory.resolve("second"), "2");
		SharedVolume.of(directory).flush();
		Path later = inbox.takeOver().directory();
		assertThat(Files.readString(later.resolve("first")) + Files.readString(later.resolve("second")))
			.isEqualTo("12");
	}

	private void deleteLease() {
		new JdbcTemplate(this.database).update("DELETE FROM GOBRIDGE_SESSION_LEASE WHERE INBOX_ID = ?",
				this.identity.inbox());
	}

	private DataSource faulty() {
		return this.faults.source((rows) -> {
		});
	}

	private LeaseCandidate candidate(DataSource source) {
		LeaseCandidate candidate = new LeaseCandidate(source, this.identity, this.clock);
		this.candidates.add(candidate);
		return candidate;
	}

	private LeaseRow look(LeaseCandidate candidate) throws SQLException {
		return candidate.look(() -> this.wentBack++);
	}

	private Lease lead(LeaseCandidate candidate) throws SQLException {
		look(candidate);
		return take(candidate);
	}

	private Lease take(LeaseCandidate candidate) throws SQLException {
		Lease lease = candidate.take((failure) -> Optional.ofNullable(failure).ifPresent(this.lapses::add));
		Optional.ofNullable(lease).ifPresent(this.leases::add);
		return lease;
	}

}
