package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

import io.gobridge.mqtt.actuate.ReplicaStatus;
import io.gobridge.mqtt.deadletter.Redrive;
import io.gobridge.mqtt.engine.election.ElectionCoordinator;
import io.gobridge.mqtt.engine.election.ElectionFacts;
import io.gobridge.mqtt.engine.election.LeaderTracker;
import io.gobridge.mqtt.engine.election.ReplicaRole;
import io.gobridge.mqtt.ledger.ExclusiveLedger;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.pause.PauseStores;
import io.gobridge.mqtt.replica.StatementRunner;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.lease.LostRenewals;
import io.gobridge.mqtt.replica.request.RequestRelay;
import io.gobridge.mqtt.replica.volume.InboxVolume;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SerialQueue;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.InboundFlow;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.session.SessionState;
import io.gobridge.mqtt.session.lifecycle.ManagedSession;
import io.gobridge.mqtt.store.JdbcFailures;
import io.gobridge.mqtt.store.JdbcRefusal;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.UnansweredRequestException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link Leadership} of a replicated session. The leader is the replica that holds
 * the lease, a database row that it keeps renewing. This {@link GrantSource} polls the
 * lease, takes it when it is free and this replica is fit to lead, and reports any
 * obstacle. Thread-safe.
 */
public final class LeaseLeadership implements Leadership, GrantSource, ReplicaStatus {

	private static final Logger logger = LoggerFactory.getLogger(Leadership.class);

	/**
	 * How long a stopping leader, before it releases the lease, waits for the inbox to
	 * write its last checkpoint. Without that checkpoint, the next leader relies on the
	 * inbox's journal.
	 */
	private static final long CLOSE_SECONDS = 3;

	private static final String REACH_IT = "Check that the database can be reached and written to; no restart is needed.";

	private static final String DUPLICATE_PREPARED_STATEMENT = "42P05";

	private static final String OPENING = "opening";

	private final ElectionCoordinator coordinator;

	private final Degradations degradations;

	private final Losses losses;

	private final boolean provided;

	private final String session;

	private final LeaseCandidate candidate;

	private final RequestRelay requests;

	private final LeaderTracker leaderTracker;

	private final SharedInboxCheck ownership;

	/**
	 * Whether this replica wants to lead: true from the session's start until its stop,
	 * however often the lease is won or lost.
	 */
	private volatile boolean wanted;

	/** Completes after the first attempt to read the lease since the session started. */
	private volatile CompletableFuture<Void> looked = new CompletableFuture<>();

	/**
	 * The grant from the last time that this replica won the lease, which may have ended.
	 * {@code null} before the first win, and after {@link #stopped}.
	 */
	private volatile @Nullable LeaseGrant grant;

	/** The lease's row as it was last read, or {@code null} until a read succeeds. */
	private volatile @Nullable LeaseRow seen;

	private volatile boolean last;

	private volatile Precondition precondition = Precondition.NONE;

	LeaseLeadership(EngineSettings settings, SessionStore stores, LeaseCandidate candidate,
			ElectionCoordinator coordinator, Degradations degradations, Losses losses) {
		this.session = settings.session().name();
		this.provided = settings.provided();
		this.candidate = candidate;
		this.coordinator = coordinator;
		this.degradations = degradations;
		this.losses = losses;
		this.ownership = new SharedInboxCheck(settings, stores, candidate, degradations);
		this.requests = new RequestRelay(candidate);
		this.leaderTracker = new LeaderTracker(coordinator, candidate.brokers(), candidate.holder(), settings.broker());
	}

	@Override
	public GrantSource grants() {
		return this;
	}

	@Override
	public Object inboxStore(StoreSettings stores) {
		return this.candidate.dataSource();
	}

	@Override
	public SubscriptionLedger fence(SubscriptionLedger ledger, BooleanSupplier ours) {
		return new ExclusiveLedger(ledger, ours);
	}

	@Override
	public PauseStores fence(PauseStores pauses) {
		return pauses.fencedBy(this.candidate::isConfirmed);
	}

	@Override
	public void serve(ManagedSession session) {
		this.coordinator.followFailures(session);
		if (this.provided) {
			this.requests
				.shareLastError(() -> this.degradations.customerView().forStandby(session.fullSnapshot().lastError()));
		}
	}

	/** Sets a precondition for leading. Called before the session starts. */
	public void require(Precondition precondition) {
		this.precondition = precondition;
	}

	@Override
	public void provided(@Nullable Leadership previous, Supplier<CompletableFuture<Boolean>> declared) {
		if (previous instanceof LeaseLeadership earlier) {
			// Its record of renewals is needed to detect that the database has lost
			// commits.
			this.candidate.continueFrom(earlier.candidate);
		}
		this.candidate.guard().askWith(declared);
	}

	@Override
	public boolean mayBeErased() {
		return this.candidate.guard().isInDoubt();
	}

	@Override
	public void standBy(String session) {
		if (!this.wanted) {
			this.looked = new CompletableFuture<>();
			this.wanted = true;
		}
	}

	@Override
	public boolean isTakenByAnother() {
		this.looked.completeOnTimeout(null, Lease.DURATION.toMillis(), TimeUnit.MILLISECONDS).join();
		if (this.seen == null && !this.degradations.has(ProblemKind.LEASE_LAPSED, "")) {
			unreachable("no answer", REACH_IT);
			this.coordinator.report(ElectionFacts::leaseReadFailed);
		}
		return this.seen != null && !isHeld();
	}

	@Override
	public CompletableFuture<?> nextChance(CompletableFuture<?> withdrawn) {
		return this.candidate.pollUntil(this::poll);
	}

	/**
	 * Polls the lease once, and completes with {@code true} if the lease is won or no
	 * longer wanted. A stopping leader waits only briefly for a successor. A free lease
	 * is therefore taken on a separate thread, where the statement does not queue behind
	 * the statements of other sessions.
	 */
	private CompletableFuture<Boolean> poll() {
		if (!this.wanted) {
			this.leaderTracker.stopTracking(this.wanted);
			return CompletableFuture.completedFuture(true);
		}
		LeaseRow row = look(this.candidate);
		return CompletableFuture
			.supplyAsync(() -> row != null && attempt(this.candidate, row),
					this.candidate.isFree() ? newQueue() : Runnable::run)
			.whenComplete((won, failure) -> this.looked.complete(null));
	}

	private Executor newQueue() {
		return new SerialQueue("gobridge-mqtt-" + this.session + "-standby", GrantSource.THREADS);
	}

	private synchronized void keep(Lease won) {
		if (!this.wanted) {
			won.release();
			return;
		}
		LeaseGrant held = new LeaseGrant(won, Objects.requireNonNull(this.seen), this.precondition,
				this.leaderTracker.tookLease(newQueue()),
				(cancelled) -> this.candidate.takeAgain(this::renewed, cancelled));
		held.activation.thenRun(() -> reportLead(held));
		held.ended().thenRun(() -> reportEnd(held));
		this.grant = held;
		held.renewalReporter.renewed(won.number(), held::release);
	}

	private void reportLead(LeaseGrant held) {
		this.degradations.end(ProblemKind.INBOX_NOT_OPEN, OPENING);
		String former = held.before.holder();
		logger.info("Session '{}': this replica leads, with lease number {}, as {}{}", this.session,
				held.lease().number(), this.candidate.holder(),
				(former != null)
						? ". The lease of " + LogText.escaped(former) + " had run out, so its last work may be repeated"
						: "");
	}

	private void reportEnd(LeaseGrant held) {
		this.degradations.end(ProblemKind.INBOX_NOT_OPEN, OPENING);
		if (held.isLeading() && this.wanted && !held.handedOver) {
			logger.warn("Session '{}': this replica has lost its lease, and stands by. The next leader handles "
					+ "what this one has stored and not finished", this.session);
		}
	}

	@Override
	public @Nullable Grant take() {
		return isHeld() ? this.grant : null;
	}

	/**
	 * Reads the lease. Returns {@code null} if that fails, or the session may have been
	 * erased.
	 */
	private @Nullable LeaseRow look(LeaseCandidate standby) {
		try {
			if (this.seen == null) {
				standby.tryWrites();
			}
			LeaseRow row = standby.look(() -> this.losses.addAndLog(Loss.LEASE_WENT_BACK, null));
			// Before the row counts as seen, which would let this replica be ready.
			this.ownership.polled(row);
			LeaseRow before = this.seen;
			this.seen = row;
			if (standby.isInDoubt()) {
				this.degradations.end(ProblemKind.LEASE_LAPSED, "");
				return null;
			}
			if (row.holder() != null && (before == null || !row.holder().equals(before.holder()))) {
				logger.info("Session '{}' stands by: {} leads. This replica takes over when that one stops or vanishes",
						this.session, LogText.escaped(row.holder()));
			}
			return row;
		}
		catch (SQLException ex) {
			pollFailed(ex);
			return null;
		}
	}

	private boolean attempt(LeaseCandidate standby, LeaseRow row) {
		try {
			boolean fit = this.leaderTracker.leaseRead(standby.isFree() ? null : row.holder(),
					!this.ownership.keepsFromLease() && this.precondition.allows(row),
					(wanted) -> standby.guard().allowsWrite(row, wanted));
			Lease won = fit ? standby.take(this::renewed) : null;
			this.degradations.end(ProblemKind.LEASE_LAPSED, "");
			if (won != null) {
				report(standby.takeLostRenewals());
				this.leaderTracker.stopTracking(this.wanted);
				keep(won);
			}
			return won != null;
		}
		catch (SQLException ex) {
			pollFailed(ex);
			return false;
		}
	}

	private void pollFailed(SQLException failure) {
		this.ownership.pollFailed();
		logger.debug("Session '{}': the lease cannot be read", this.session, failure);
		unreachable(LeaseCandidate.describe(failure), remedy(failure));
		this.coordinator.report(ElectionFacts::leaseReadFailed);
	}

	private void report(@Nullable LostRenewals lost) {
		if (lost != null) {
			this.losses.add(Loss.LEASE_WENT_BACK, 1, lost.first(), lost.last());
			logger.warn("Session '{}': the database has lost the commits from about {} to {}, as in a failover, and "
					+ "the former leader has not stored them again. Messages that it acknowledged in that time may "
					+ "be lost. {}", this.session, lost.first(), lost.last(), Loss.LEASE_WENT_BACK.remedy());
		}
	}

	private void unreachable(String failure, String remedy) {
		this.degradations.begin(new Problem(ProblemKind.LEASE_LAPSED, "",
				"this replica cannot use its tables in the database, so it cannot take over",
				remedy + ((leader() != null) ? " While the database is down, do not stop the leader." : ""))
			.withDetail(failure));
	}

	private String remedy(SQLException failure) {
		JdbcRefusal refusal = JdbcRefusal.of(failure);
		if (refusal == JdbcRefusal.LOGIN) {
			return refusal.remedy() + " If the application's pool logs in, its credentials could not be copied: set "
					+ "gobridge.mqtt.jdbc.url, jdbc.username and jdbc.password, which may name the same database.";
		}
		if (refusal != null) {
			return refusal.remedy();
		}
		if (DUPLICATE_PREPARED_STATEMENT.equals(failure.getSQLState())) {
			return "Behind PgBouncer, add prepareThreshold=0 to the JDBC URL.";
		}
		if (!JdbcFailures.isMissingOrForbidden(failure)) {
			return REACH_IT;
		}
		return StatementRunner.schemaAdvice(this.candidate.dataSource()) + "If tables are missing, set "
				+ "gobridge.mqtt.jdbc.initialize-schema=always, or run the scripts in "
				+ "io/gobridge/mqtt/store/jdbc/migration. Otherwise check the user's privileges.";
	}

	private void renewed(@Nullable SQLException failure) {
		if (failure == null) {
			this.degradations.end(ProblemKind.LEASE_LAPSED, "");
			reportBlockedTakeover();
			LeaseGrant held = this.grant;
			if (held != null) {
				// Record the renewal, so that a loss of commits in a database failover
				// can be detected later. Such a loss matters only once this replica
				// leads, because it acknowledges no message before that.
				if (held.isLeading()) {
					this.candidate.recordRenewal(held.lease());
				}
				held.renewalReporter.renewed(held.lease().number(), held::release);
			}
			return;
		}
		this.degradations.begin(new Problem(ProblemKind.LEASE_LAPSED, "",
				"the leader cannot renew its lease in the database, so handlers wait and no message is acknowledged",
				"Restore the database, and do not stop this replica meanwhile. Beyond its queue, the broker keeps "
						+ "messages only while this connection lasts, and only if it grants a wide window, which "
						+ "HiveMQ CE and MQTT 3.1.1 do not. A second database in gobridge.mqtt.jdbc.url, or a larger "
						+ "queue, avoids that limit.")
			.withDetail(LeaseCandidate.describe(failure)));
	}

	/**
	 * Reports a problem if this replica has the lease but cannot open the inbox. The
	 * inbox cannot report blocked writes itself until it is open.
	 */
	private void reportBlockedTakeover() {
		LeaseGrant held = this.grant;
		String obstacle = (held != null && !held.isLeading()) ? held.lease().obstacle() : null;
		if (obstacle == null) {
			this.degradations.end(ProblemKind.INBOX_NOT_OPEN, OPENING);
			return;
		}
		this.degradations.begin(new Problem(ProblemKind.INBOX_NOT_OPEN, OPENING,
				"this replica has the lease but cannot open the inbox, so nobody is connected",
				"Check that the database has room, and that its user may read, insert and delete in "
						+ "GOBRIDGE_INBOX.")
			.withDetail(obstacle));
	}

	@Override
	public synchronized void withdraw() {
		this.wanted = false;
		LeaseGrant held = this.grant;
		if (held != null && !held.isLeading()) {
			held.release();
		}
	}

	@Override
	public void giveUp(Throwable failure) {
		logger.error("Session '{}': this replica cannot take over, and leaves the lease to another one. It is "
				+ "FAILED until it is restarted", this.session, failure);
	}

	@Override
	public String takeoverSubject() {
		return "the inbox";
	}

	@Override
	public boolean handsOver() {
		return true;
	}

	@Override
	public CompletableFuture<Boolean> handOver(InboundFlow inbound) {
		LeaseGrant held = this.grant;
		if (held == null || !held.isLeading()) {
			return CompletableFuture.completedFuture(false);
		}
		return inbound.closeInbox()
			.exceptionally((failure) -> null)
			.thenCompose((none) -> held.whenWhole())
			.completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
			.thenCompose((none) -> {
				held.handedOver = true;
				held.release();
				return held.lease().release().thenApply((taken) -> taken && !this.last);
			});
	}

	/** Releases the lease, in case the stop was cut short before {@link #handOver}. */
	@Override
	public void stopped() {
		LeaseGrant held = this.grant;
		this.grant = null;
		if (held != null) {
			held.release();
		}
		this.leaderTracker.stopTracking(this.wanted);
		this.degradations.end(ProblemKind.LEASE_LAPSED, "");
	}

	@Override
	public void expectNoSuccessor() {
		this.last = true;
	}

	/** Removes this session from the lease polling that all sessions share. */
	@Override
	public void close() {
		this.candidate.leaveGroup();
	}

	@Override
	public int sessions() {
		return this.candidate.sessionsInGroup();
	}

	@Override
	public boolean isHeld() {
		LeaseGrant held = this.grant;
		return held != null && !held.isOver();
	}

	@Override
	public boolean isConfirmed() {
		return role() == ReplicaRole.LEADER;
	}

	@Override
	public ReplicaRole role() {
		LeaseGrant held = this.grant;
		return (held == null || !held.isLeading()) ? ReplicaRole.STANDBY
				: held.lease().isConfirmed() ? ReplicaRole.LEADER : ReplicaRole.LAPSED;
	}

	@Override
	public Redrive.Role redriveRole(SessionState state) {
		return leads() ? Redrive.Role.LEADER : Redrive.Role.FOLLOWER;
	}

	/**
	 * A started replica is unproven if it has never been able to use its tables, finds
	 * them owned by another, cannot fulfil the {@link Precondition}, or has the lease but
	 * cannot open the inbox.
	 */
	@Override
	public boolean isUnproven(boolean starting) {
		return starting || (this.wanted && (this.seen == null || this.ownership.isRefused()
				|| this.precondition.isOutOfReach() || this.degradations.has(ProblemKind.INBOX_NOT_OPEN, OPENING)));
	}

	@Override
	public Boolean isLeader(SessionSnapshot session) {
		return session.isLeader();
	}

	@Override
	public boolean isVacant() {
		return leader() == null;
	}

	@Override
	public boolean mayBeDeposed(boolean holds) {
		return !(isConfirmed() && holds);
	}

	@Override
	public @Nullable String drainRefusal(boolean lastReplica) {
		return lastReplica ? null
				: "The session belongs to all replicas, and the next leader would subscribe again. "
						+ "To remove the whole service, stop all other replicas, and add \"lastReplica\": true to this "
						+ "request. A replica needs no drain if others keep running";
	}

	@Override
	public String purgeRefusal() {
		return "Another replica would take the session over. Let the inbox run empty, stop all replicas, and name "
				+ "the client identifier in gobridge.mqtt.retired[0].client-id of an application that continues";
	}

	@Override
	public @Nullable String leader() {
		if (isHeld()) {
			return this.candidate.holder();
		}
		LeaseRow row = this.seen;
		return (row != null && !this.candidate.holder().equals(row.holder())) ? row.holder() : null;
	}

	@Override
	public String name() {
		return this.candidate.holder();
	}

	@Override
	public boolean leads() {
		LeaseGrant held = this.grant;
		return held != null && held.isLeading() && !held.isOver();
	}

	@Override
	public InputStream askLeader(boolean write, byte[] request) throws UnansweredRequestException {
		if (this.degradations.has(ProblemKind.LEASE_LAPSED, "")) {
			String leader = leader();
			throw new UnansweredRequestException("this replica cannot use the database"
					+ ((leader != null) ? ", and last saw the leader " + LogText.escaped(leader) : ""), false);
		}
		return this.requests.askLeader(write, request);
	}

	@Override
	public @Nullable String askLeaderForError() {
		try (InputStream answer = askLeader(false, RequestRelay.errorRequest())) {
			String error = RequestRelay.readError(answer);
			return (error != null) ? this.degradations.customerView().fromLeader(error) : null;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	@Override
	public void answerWith(Function<byte[], InputStream> operations) {
		this.requests.answerWith(operations);
	}

	@Override
	public boolean blocksStores() {
		return false;
	}

	@Override
	public @Nullable StoreException refusal() {
		if (!this.wanted || leads()) {
			return null;
		}
		String leader = isHeld() ? null : leader();
		return new StoreException(StoreException.Kind.IN_USE, "of the inbox",
				((leader != null) ? "is in use by the leader " + leader : "has no leader yet")
						+ ", and this replica stands by",
				"Ask the leader, or try again after the takeover.", null);
	}

	/**
	 * Work that must be done before any replica leads, such as an import of old records.
	 */
	public interface Precondition {

		Precondition NONE = new Precondition() {
		};

		/**
		 * Whether the work is done, or this replica can do it now. Called each time the
		 * lease is polled.
		 */
		default boolean allows(LeaseRow lease) {
			return true;
		}

		/**
		 * Whether the work is still to be done, and only another replica can do it. May
		 * be called from any thread.
		 */
		default boolean isOutOfReach() {
			return false;
		}

		/**
		 * Does the work if necessary, after the lease is taken and before the inbox is
		 * opened.
		 * @param lease the lease's row as it was before this replica took it
		 * @throws IOException if the work was cut short, as by the loss of the lease
		 */
		default void fulfil(LeaseRow lease, InboxVolume volume) throws IOException {
		}

	}

}
