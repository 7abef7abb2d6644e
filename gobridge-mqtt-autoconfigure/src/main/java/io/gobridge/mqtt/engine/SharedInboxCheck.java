package io.gobridge.mqtt.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.gobridge.mqtt.outbox.Outbox;
import io.gobridge.mqtt.replica.lease.BrokerRow;
import io.gobridge.mqtt.replica.lease.Lease;
import io.gobridge.mqtt.replica.lease.LeaseCandidate;
import io.gobridge.mqtt.replica.lease.LeaseRow;
import io.gobridge.mqtt.replica.volume.InboxCatalog;
import io.gobridge.mqtt.router.support.RetryLater;
import io.gobridge.mqtt.runtime.Backoff;
import io.gobridge.mqtt.runtime.Threads;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.store.BrokerName;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.store.StoreRule;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link StoreRule} to a replica's inbox, by keeping the replica from the
 * lease of another application or broker. The owner is what the last leader has recorded.
 * Only the thread that polls the lease may call a method, except {@link #isRefused}.
 */
final class SharedInboxCheck {

	private static final Logger logger = LoggerFactory.getLogger(Leadership.class);

	/**
	 * How long the lease must stay unchanged before its owner counts as gone. A replica
	 * that runs takes it sooner, even after it has expired or was yielded.
	 */
	private static final Duration SILENCE = Lease.DURATION.multipliedBy(2);

	private static final String SUBJECT = "inbox";

	private final EngineSettings settings;

	private final SessionStore stores;

	private final LeaseCandidate candidate;

	private final Degradations degradations;

	private final Backoff readPauses = new Backoff(LeaseCandidate.LOOK_INTERVAL, Duration.ofMinutes(1));

	private final Backoff countPauses = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));

	/** The owner that the database has recorded, if that is another. */
	private @Nullable Owner other;

	/** The lease as it was when the owner was read. */
	private @Nullable LeaseRow readFor;

	/** Whether the leader of that tenure had yet to record its broker. */
	private boolean provisional;

	private long nextRead;

	/** The lease at the last poll, or {@code null} if that has failed. */
	private @Nullable LeaseRow last;

	private long unchangedSince;

	private boolean ownerRan;

	/** Whether messages wait, as found while the lease was {@link #last}. */
	private @Nullable CompletableFuture<Boolean> count;

	private boolean waits;

	private long nextCount;

	private volatile boolean refused;

	SharedInboxCheck(EngineSettings settings, SessionStore stores, LeaseCandidate candidate,
			Degradations degradations) {
		this.settings = settings;
		this.stores = stores;
		this.candidate = candidate;
		this.degradations = degradations;
	}

	/** Whether the last poll has found that this replica must not lead. */
	boolean keepsFromLease() {
		return this.refused;
	}

	/** Whether the inbox or the outbox has another owner. */
	boolean isRefused() {
		StoreRule rule = this.stores.rule();
		return this.refused || (rule != null && rule.refusal() != null);
	}

	/** Restarts the wait, since the owner's replicas may have failed to poll too. */
	void pollFailed() {
		this.last = null;
	}

	/** Judges the lease after each poll. */
	void polled(LeaseRow lease) throws SQLException {
		StoreRule rule = this.stores.rule();
		if (rule == null || !rule.guardsLease()) {
			return;
		}
		long now = this.candidate.clock().nanoTime();
		if (isReadDue(lease, now)) {
			read(rule, lease, now);
		}
		Owner owner = this.other;
		if (owner == null || rule.imports(owner.application())) {
			allow(rule, owner);
			this.last = null;
			this.ownerRan = false;
			this.waits = false;
		}
		else if (isAbandoned(rule, owner, lease, now)) {
			allow(rule, owner);
		}
		else {
			refuse(rule, owner);
		}
	}

	/** Reads once for each tenure, and again until its leader has recorded a broker. */
	private boolean isReadDue(LeaseRow lease, long now) {
		LeaseRow before = this.readFor;
		if (before == null || before.number() != lease.number()) {
			this.readPauses.reset();
			return true;
		}
		return this.provisional && (this.candidate.isFree() || now - this.nextRead >= 0);
	}

	private void read(StoreRule rule, LeaseRow lease, long now) throws SQLException {
		BrokerRow row = null;
		this.other = null;
		this.readFor = null;
		if (lease.number() != 0) {
			String application = this.candidate.lastApplication();
			row = this.candidate.brokers().read();
			// An address that was never reached, such as a mistyped one, owns nothing.
			Owner owner = new Owner(
					application.equals(this.candidate.identity().application()) ? rule.application() : application,
					(row != null && row.reached()) ? row.broker() : rule.broker());
			this.other = rule.owns(owner.application(), owner.broker()) ? null : owner;
		}
		this.readFor = lease;
		this.provisional = !this.candidate.isFree()
				&& !(row != null && row.reached() && row.holder().equals(lease.holder()));
		this.nextRead = now + this.readPauses.next().toNanos();
	}

	private boolean isAbandoned(StoreRule rule, Owner owner, LeaseRow lease, long now) {
		if (!lease.equals(this.last)) {
			this.ownerRan |= this.last != null;
			this.last = lease;
			this.unchangedSince = now;
			this.count = null;
			this.countPauses.reset();
		}
		if (!this.candidate.isFree()) {
			return false;
		}
		CompletableFuture<Boolean> counted = this.count;
		if (counted != null && counted.isDone()) {
			this.waits = counted.join();
		}
		if (counted == null || (counted.isDone() && this.waits && now - this.nextCount >= 0)) {
			this.nextCount = now + this.countPauses.next().toNanos();
			this.count = CompletableFuture
				.supplyAsync(() -> hasWaitingMessages(rule, owner),
						(task) -> Threads.start("gobridge-mqtt-store-owner", null, task))
				.exceptionally(this::uncounted);
			return false;
		}
		return counted.isDone() && !counted.join() && now - this.unchangedSince >= SILENCE.toNanos();
	}

	private boolean hasWaitingMessages(StoreRule rule, Owner owner) {
		// Another application has an outbox and retries under its own name.
		if (owner.application().equals(rule.application())) {
			Outbox outbox = this.stores.outbox();
			RetryLater retries = this.stores.retries();
			if ((outbox != null && outbox.size().join().records() > 0)
					|| (retries != null && retries.store().oldestArrival().join().isPresent())) {
				return true;
			}
		}
		try {
			return new InboxCatalog(this.candidate.dataSource(), this.candidate.dataSource(), this.candidate.clock())
				.read(this.candidate.identity(), (inbox) -> DiskInboxCheck.backlog(this.settings, inbox)) > 0;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private boolean uncounted(Throwable failure) {
		logger.debug("Session '{}': its stores cannot be counted, so messages may wait there",
				this.settings.session().name(), failure);
		return true;
	}

	private void allow(StoreRule rule, @Nullable Owner owner) {
		if (owner != null) {
			rule.leave(owner.broker());
		}
		if (this.refused) {
			this.refused = false;
			rule.refuseInbox(null);
			this.degradations.end(ProblemKind.OTHER_BROKER, SUBJECT);
		}
	}

	private void refuse(StoreRule rule, Owner owner) {
		StoreException refusal = rule.refusal("session '" + this.settings.session().name() + "' in the database",
				"client-id", owner.application(), owner.broker());
		// Durable publishes wait while the stores may yet prove to be abandoned.
		rule.refuseInbox((this.ownerRan || this.waits) ? refusal : null);
		this.refused = true;
		this.degradations.begin(ProblemKind.OTHER_BROKER, SUBJECT, refusal.getProblem(), refusal.getRemedy());
	}

	private record Owner(String application, BrokerName broker) {
	}

}
