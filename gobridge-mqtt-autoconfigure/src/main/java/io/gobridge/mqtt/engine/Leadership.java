package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.gobridge.mqtt.Runbook;
import io.gobridge.mqtt.actuate.ReplicaStatus;
import io.gobridge.mqtt.replica.InboxVolume;
import io.gobridge.mqtt.replica.Lease;
import io.gobridge.mqtt.replica.LeaseCandidate;
import io.gobridge.mqtt.replica.LeaseRow;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogText;
import io.gobridge.mqtt.runtime.Loss;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.Degradation;
import io.gobridge.mqtt.session.SessionLease;
import io.gobridge.mqtt.session.SessionSettings;
import io.gobridge.mqtt.session.SessionSnapshot;
import io.gobridge.mqtt.store.JdbcRefusal;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a replica stand by, lead, and stand by again. A thread looks at the lease, and
 * opens the inbox once it has it. A tenure that is lost ends with an ordinary stop of the
 * session, and the next one is an ordinary start. Thread-safe.
 */
public final class Leadership implements Succession, SessionLease, ReplicaStatus {

	private static final Logger logger = LoggerFactory.getLogger(Leadership.class);

	/** How long the last checkpoint may take. Without it, the journal counts. */
	private static final long CLOSE_SECONDS = 3;

	private static final String SYNTAX_OR_ACCESS = "42";

	private static final String H2_ACCESS = "90096";

	private static final String REACH_IT = "Check that the database can be reached and written to; no restart is needed.";

	private static final String DUPLICATE_PREPARED_STATEMENT = "42P05";

	private static final String OPENING = "opening";

	private static final String STANDBY = "standby";

	private final SessionEngine engine;

	private final String name;

	private final LeaseCandidate candidate;

	/**
	 * Held while the session starts or takes over, so that a stop comes before or after.
	 */
	private final Mutex lock = new Mutex();

	/** Held by the thread that uses the candidate, which may outlive its start. */
	private final Mutex looking = new Mutex();

	/** Open once the current start is withdrawn; {@code null} without one. */
	private volatile @Nullable CountDownLatch campaign;

	private volatile @Nullable Lease lease;

	/** Whether the stores of that lease are open, so that the stop hands it over. */
	private volatile boolean leading;

	/** Of the last successful look. */
	private volatile @Nullable LeaseRow seen;

	/** Its address may be wrong, so it must replace no replica that works. */
	private volatile boolean brokerUnreached;

	private volatile Precondition precondition = Precondition.NONE;

	Leadership(SessionEngine engine, String name, LeaseCandidate candidate) {
		this.engine = engine;
		this.name = name;
		this.candidate = candidate;
	}

	/** Called before the start. */
	public void require(Precondition precondition) {
		this.precondition = precondition;
	}

	@Override
	public void start(SessionEngine same) {
		CompletableFuture<Void> looked = new CompletableFuture<>();
		this.lock.run(() -> {
			if (this.campaign != null) {
				looked.complete(null);
				return;
			}
			CountDownLatch withdrawn = new CountDownLatch(1);
			this.campaign = withdrawn;
			CompletableFuture<Void> takenOver = standBy();
			Threads.daemon("gobridge-mqtt-" + this.name + "-standby", null, () -> run(withdrawn, takenOver, looked))
				.start();
		});
		looked.completeOnTimeout(null, Lease.DURATION.toMillis(), TimeUnit.MILLISECONDS).join();
		if (this.seen == null && this.engine.degradations().current().stream().noneMatch(Leadership::isOfLease)) {
			unreachable("no answer", REACH_IT);
		}
		if (this.seen != null && this.lease == null) {
			WarmUp.await(this.engine.settings());
		}
	}

	private static boolean isOfLease(Degradation problem) {
		return problem.reason() == Degradation.Reason.LEASE_LAPSED;
	}

	private CompletableFuture<Void> standBy() {
		CompletableFuture<Void> takenOver = new CompletableFuture<>();
		this.leading = false;
		this.lease = null;
		this.engine.standBy(takenOver);
		return takenOver;
	}

	private void run(CountDownLatch withdrawn, CompletableFuture<Void> first, CompletableFuture<Void> looked) {
		CompletableFuture<Void> takenOver = first;
		while (takenOver != null) {
			Lease won = this.looking.<@Nullable Lease>get(() -> awaitLease(withdrawn, looked));
			if (won == null) {
				return;
			}
			try {
				if (takeOver(won, withdrawn, looked)) {
					takenOver.complete(null);
					won.ended().join();
					takenOver = returnToStandby(withdrawn);
				}
			}
			catch (RuntimeException | Error ex) {
				logger.error("Session '{}': this replica cannot take over, and leaves the lease to another one. It is "
						+ "FAILED until it is restarted", this.name, ex);
				takenOver.completeExceptionally(ex);
				return;
			}
		}
	}

	/** Returns {@code null} once the start is withdrawn. */
	private @Nullable Lease awaitLease(CountDownLatch withdrawn, CompletableFuture<Void> looked) {
		try (LeaseCandidate standby = this.candidate) {
			while (withdrawn.getCount() > 0) {
				Lease won = attempt(standby);
				if (won != null) {
					return won;
				}
				looked.complete(null);
				SessionClock.SYSTEM.await(withdrawn, LeaseCandidate.LOOK_INTERVAL);
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		return null;
	}

	private @Nullable Lease attempt(LeaseCandidate standby) {
		reportUnreachedBroker(this.engine.isUnanswered());
		try {
			if (this.seen == null) {
				standby.tryWrites();
			}
			LeaseRow row = standby.look(() -> this.engine.parts().losses().addAndLog(Loss.LEASE_WENT_BACK, null));
			LeaseRow before = this.seen;
			this.seen = row;
			if (row.holder() != null && (before == null || !row.holder().equals(before.holder()))) {
				logger.info("Session '{}' stands by: {} leads. This replica takes over when that one stops or vanishes",
						this.name, LogText.escaped(row.holder()));
			}
			boolean fit = this.precondition.allows(row) && !this.brokerUnreached && !this.engine.isRefused();
			Lease won = fit ? standby.take(this::renewed) : null;
			this.engine.degradations().end(Degradation.Reason.LEASE_LAPSED, "");
			return won;
		}
		catch (SQLException ex) {
			logger.debug("Session '{}': the lease cannot be read", this.name, ex);
			unreachable(LeaseCandidate.describe(ex), remedy(ex));
			return null;
		}
	}

	/** The problem's events have the readiness checked. */
	private void reportUnreachedBroker(boolean unreached) {
		this.brokerUnreached = unreached;
		if (!unreached) {
			this.engine.degradations().end(Degradation.Reason.PUBLISH_CONNECTION, STANDBY);
			return;
		}
		this.engine.degradations()
			.begin(Degradation.Reason.PUBLISH_CONNECTION, STANDBY,
					"this replica has never reached the broker, so it is not ready, and does not lead",
					"Check " + SessionSettings.prefix(this.name) + "url and the network, or wait for the broker. "
							+ Runbook.PUBLISH_CONNECTION);
	}

	private void unreachable(String failure, String remedy) {
		this.engine.degradations()
			.begin(Degradation.Reason.LEASE_LAPSED, "",
					"this replica cannot use its tables in the database, so it cannot take over: " + failure,
					remedy + " " + Runbook.LEASE_LAPSED);
	}

	private static String remedy(SQLException failure) {
		JdbcRefusal refusal = JdbcRefusal.of(failure);
		if (refusal == JdbcRefusal.LOGIN) {
			return refusal.remedy() + " If the application's pool logs in, its credentials could not be copied: set "
					+ "gobridge.mqtt.jdbc.url, jdbc.username and jdbc.password, which may name the same database.";
		}
		if (refusal != null) {
			return refusal.remedy();
		}
		String sqlState = failure.getSQLState();
		if (DUPLICATE_PREPARED_STATEMENT.equals(sqlState)) {
			return "Behind PgBouncer, add prepareThreshold=0 to the JDBC URL.";
		}
		if (sqlState == null || !(sqlState.startsWith(SYNTAX_OR_ACCESS) || sqlState.equals(H2_ACCESS))) {
			return REACH_IT;
		}
		return "If the tables GOBRIDGE_SESSION_LEASE and GOBRIDGE_INBOX are missing, set "
				+ "gobridge.mqtt.jdbc.initialize-schema=always, or run the scripts in "
				+ "io/gobridge/mqtt/store/jdbc/migration. Otherwise check the user's privileges.";
	}

	private void renewed(@Nullable SQLException failure) {
		if (failure == null) {
			this.engine.degradations().end(Degradation.Reason.LEASE_LAPSED, "");
			reportBlockedTakeover();
			yieldIfRefused();
			return;
		}
		this.engine.degradations()
			.begin(Degradation.Reason.LEASE_LAPSED, "",
					"the leader cannot renew its lease in the database, so handlers wait and no message is "
							+ "acknowledged: " + LeaseCandidate.describe(failure),
					"Restore the database, and do not stop this replica meanwhile. Beyond its queue, the broker keeps "
							+ "messages only while this connection lasts, and only if it grants a wide window, which "
							+ "HiveMQ CE and MQTT 3.1.1 do not. A second database in gobridge.mqtt.jdbc.url, or a larger "
							+ "queue, avoids that limit. " + Runbook.LEASE_LAPSED);
	}

	/** An inbox reports its own stalls only once it is open. */
	private void reportBlockedTakeover() {
		Lease held = this.lease;
		String obstacle = (held != null && !this.leading) ? held.obstacle() : null;
		if (obstacle == null) {
			this.engine.degradations().end(Degradation.Reason.INBOX_BLOCKED, OPENING);
			return;
		}
		this.engine.degradations()
			.begin(Degradation.Reason.INBOX_BLOCKED, OPENING,
					"this replica has the lease but cannot open the inbox, so nobody is connected: " + obstacle,
					"Check that the database has room, and that its user may read, insert and delete in "
							+ "GOBRIDGE_INBOX. " + Runbook.LEASE_LAPSED);
	}

	/** Another replica may have credentials that work. */
	private void yieldIfRefused() {
		Lease held = this.lease;
		SessionSnapshot session = this.engine.session().snapshot();
		if (held != null && this.leading && this.engine.isRefused() && session.connAck() == null
				&& session.lastError() != null) {
			logger.warn("Session '{}': the broker refuses this replica, so it gives up its lease", this.name);
			held.release();
		}
	}

	/** Returns {@code false} if the tenure or the start has ended meanwhile. */
	private boolean takeOver(Lease won, CountDownLatch withdrawn, CompletableFuture<Void> looked) {
		return this.lock.get(() -> {
			this.lease = won;
			looked.complete(null);
			try {
				if (withdrawn.getCount() > 0) {
					open(won);
					this.leading = true;
					String former = Objects.requireNonNull(this.seen).holder();
					logger.info("Session '{}': this replica leads, with lease number {}, as {}{}", this.name,
							won.number(), this.candidate.holder(), (former != null) ? ". The lease of "
									+ LogText.escaped(former) + " had run out, so its last work may be repeated" : "");
				}
			}
			catch (IOException | RuntimeException ex) {
				if (!won.isOver() && ex instanceof RuntimeException failure) {
					throw failure;
				}
				logger.debug("Session '{}': the tenure has ended during the takeover", this.name, ex);
			}
			finally {
				this.engine.degradations().end(Degradation.Reason.INBOX_BLOCKED, OPENING);
				if (!this.leading) {
					won.release();
					this.lease = null;
					this.engine.undoStart();
				}
			}
			return this.leading;
		});
	}

	private void open(Lease won) throws IOException {
		InboxVolume volume = InboxVolume.open(won);
		this.precondition.fulfil(Objects.requireNonNull(this.seen), volume);
		this.engine.open(volume.directory());
		// A paused route must not begin with its backlog.
		while (!won.isOver() && !arePausesRead(won)) {
			won.pause(LeaseCandidate.LOOK_INTERVAL);
		}
		won.checkTenure();
		this.engine.activateRoutes();
	}

	private boolean arePausesRead(Lease won) {
		CompletableFuture<Void> read = this.engine.parts().pauses().load();
		try {
			Futures.join(CompletableFuture.anyOf(read, won.ended()));
			return read.isDone();
		}
		catch (StoreException ex) {
			if (ex.getKind() != StoreException.Kind.UNAVAILABLE) {
				throw ex;
			}
			logger.debug("Session '{}': the pauses cannot be read yet", this.name, ex);
			return false;
		}
	}

	/**
	 * Returns the signal of the next takeover, or {@code null} if there is to be none.
	 */
	private @Nullable CompletableFuture<Void> returnToStandby(CountDownLatch withdrawn) {
		CompletableFuture<Void> stopped = this.lock.<@Nullable CompletableFuture<Void>>get(() -> {
			if (withdrawn.getCount() == 0) {
				return null;
			}
			logger.warn("Session '{}': this replica has lost its lease, and stands by. The next leader handles what "
					+ "this one has stored and not finished", this.name);
			return this.engine.stopSession();
		});
		if (stopped == null) {
			return null;
		}
		stopped.join();
		return this.lock.<@Nullable CompletableFuture<Void>>get(() -> {
			if (withdrawn.getCount() == 0) {
				return null;
			}
			// Backlog, routes and pauses are the next leader's, so none is shown or kept.
			this.engine.router().start();
			this.engine.parts().pauses().abandonUnstored();
			return standBy();
		});
	}

	@Override
	public void withdraw(SessionEngine same) {
		CountDownLatch withdrawn = this.campaign;
		if (withdrawn == null) {
			return;
		}
		withdrawn.countDown();
		Lease opening = this.lease;
		if (opening != null && !this.leading) {
			// The takeover may be waiting for the database.
			opening.release();
		}
		this.lock.run(() -> this.campaign = (this.campaign == withdrawn) ? null : this.campaign);
	}

	@Override
	public CompletableFuture<Boolean> handOver() {
		Lease held = this.lease;
		if (held == null) {
			return CompletableFuture.completedFuture(false);
		}
		return this.engine.router()
			.closeInbox()
			.copy()
			.completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
			.handle((none, failure) -> held)
			.thenCompose(Lease::release);
	}

	/** The session has stopped, even if that was abandoned before the handover. */
	void stopped() {
		Lease held = this.lease;
		if (held != null) {
			held.release();
		}
		reportUnreachedBroker(false);
		this.engine.degradations().end(Degradation.Reason.LEASE_LAPSED, "");
	}

	@Override
	public boolean isHeld() {
		Lease held = this.lease;
		return held != null && !held.isOver();
	}

	@Override
	public boolean isConfirmed() {
		Lease held = this.lease;
		return held != null && this.leading && held.isConfirmed();
	}

	/**
	 * Whether it has been started, and has never been able to use its tables, could not
	 * take the lease, or has it and cannot open the inbox.
	 */
	boolean isUnproven() {
		return this.campaign != null && (this.seen == null || this.precondition.isOutOfReach() || this.brokerUnreached
				|| this.engine.degradations().current().stream().anyMatch(Leadership::isOfOpening));
	}

	private static boolean isOfOpening(Degradation problem) {
		return problem.reason() == Degradation.Reason.INBOX_BLOCKED && problem.subject().equals(OPENING);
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
	public @Nullable StoreException refusal() {
		if (this.campaign == null || (this.leading && isHeld())) {
			return null;
		}
		String leader = isHeld() ? null : leader();
		return new StoreException(StoreException.Kind.IN_USE, "of the inbox",
				((leader != null) ? "is in use by the leader " + leader : "has no leader yet")
						+ ", and this replica stands by",
				"Ask the leader, or try again after the takeover.", null);
	}

	/** Something that must have happened before any replica leads. */
	public interface Precondition {

		Precondition NONE = new Precondition() {
		};

		/** Whether it has happened, or this replica can now do it. Asked at each look. */
		default boolean allows(LeaseRow lease) {
			return true;
		}

		/**
		 * Whether it has not happened, and only another replica can do it. Any thread.
		 */
		default boolean isOutOfReach() {
			return false;
		}

		/**
		 * Does it if necessary, with the lease and before the inbox is opened.
		 * @param lease as it was before this replica took it
		 * @throws IOException if the tenure has ended
		 */
		default void fulfil(LeaseRow lease, InboxVolume volume) throws IOException {
		}

	}

}
