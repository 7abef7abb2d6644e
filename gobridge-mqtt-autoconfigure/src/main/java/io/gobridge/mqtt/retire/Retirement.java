package io.gobridge.mqtt.retire;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.gobridge.mqtt.ledger.LedgerHistory;
import io.gobridge.mqtt.ledger.SubscriptionLedger;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerAddress;
import io.gobridge.mqtt.session.BrokerConnector;
import io.gobridge.mqtt.session.ConnectRequest;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.event.MqttSessionEvent;
import io.gobridge.mqtt.session.event.MqttSessionRetiredEvent;
import io.gobridge.mqtt.store.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Ends one session:
 * <ol>
 * <li>ask whether the broker has it;
 * <li>if so, remove its subscriptions and keep what waits in it as dead letters, by an
 * ordinary session without routes;
 * <li>DISCONNECT with a session expiry of 0;
 * <li>prove it: a connection without Clean Start finds Session Present = 0;
 * <li>record it.
 * </ol>
 * Each step can be repeated, so whatever interrupts it, a crash included, only makes it
 * begin again. What may not be repeated is taking the session away from another client:
 * if one takes it back, this is recorded too, and nothing more is done.
 */
public final class Retirement {

	private static final Logger logger = LoggerFactory.getLogger(Retirement.class);

	private static final Duration LOOK = Duration.ofMillis(100);

	/** How long an emptied session is watched before it is ended. */
	private static final Duration LAST_LOOK = Duration.ofSeconds(1);

	private static final int PROOFS = 3;

	/**
	 * Brokers that do not send 0x8E cut the connection when another client takes the
	 * session. So does a bad network, but not each time.
	 */
	private static final int CUTS = 3;

	/** After so many windows without an end, somebody should have a look. */
	private static final int WINDOWS = 10;

	private static final String MORE = "messages still come, although all that is recorded is unsubscribed, so it has "
			+ "subscribed more. ";

	private final RetiredSession retired;

	private final RetirementRecord record;

	private final Emptying.Factory sessions;

	private final Supplier<Claim> claims;

	private final BrokerConnector connector;

	private final SessionClock clock;

	private final Consumer<MqttSessionEvent> events;

	private final Supplier<@Nullable StoredWork> storedWork;

	private volatile RetirementStatus status;

	private ProtocolVersion protocol;

	/** The index of the address that is dialled: the one that answered last. */
	private int address;

	private boolean warned;

	private volatile boolean outage;

	/** How often in a row the connection was cut before anything was achieved. */
	private int cuts;

	/**
	 * Creates it. Does nothing yet.
	 * @param retired what is to be ended
	 * @param ledger where its history is
	 * @param claims asks for the right to end it, and may wait for a database
	 * @param sessions creates sessions that empty it
	 * @param connector connects as it
	 * @param clock the time
	 * @param events takes the event of its end, on a thread that may block
	 * @param storedWork counts what its end leaves waiting; gives {@code null} for an old
	 * client identifier, whose stores are those of a session that continues
	 */
	public Retirement(RetiredSession retired, SubscriptionLedger ledger, Supplier<Claim> claims,
			Emptying.Factory sessions, BrokerConnector connector, SessionClock clock, Consumer<MqttSessionEvent> events,
			Supplier<@Nullable StoredWork> storedWork) {
		this.retired = retired;
		this.record = new RetirementRecord(ledger, retired, clock);
		this.claims = claims;
		this.sessions = sessions;
		this.connector = connector;
		this.clock = clock;
		this.events = events;
		this.storedWork = storedWork;
		this.protocol = Objects.requireNonNullElse(retired.settings().protocol().version(), ProtocolVersion.MQTT_5);
		this.status = new RetirementStatus(retired.session(), retired.settings().clientId(),
				BrokerAddress.shown(retired.settings().addresses().get(0)), RetirementState.WAITING, clock.now(), 0,
				List.of(), 0, null, null);
	}

	/** What is known about it. Any thread. */
	public RetirementStatus status() {
		return this.status;
	}

	/**
	 * Tries to end it, which may take minutes. One thread at a time.
	 * @param requested whether an operator has asked for it: then what was recorded does
	 * not count
	 * @return whether it is settled; otherwise it is to be tried again
	 * @throws InterruptedException if the application stops
	 */
	boolean attempt(boolean requested) throws InterruptedException {
		this.outage = false;
		try (Claim claim = this.claims.get()) {
			return isHeld(claim) && attempt(requested, claim);
		}
		catch (RuntimeException ex) {
			this.outage = Futures.unwrap(ex) instanceof StoreException failure
					&& failure.getKind() == StoreException.Kind.UNAVAILABLE;
			return failed(String.valueOf(ex.getMessage()));
		}
	}

	/** Whether the last attempt failed because the broker or the store was away. */
	boolean isInOutage() {
		return this.outage;
	}

	private boolean attempt(boolean requested, Claim claim) throws InterruptedException {
		try {
			if (!isDue(requested)) {
				return true;
			}
			this.status = this.status.begun();
			end(claim);
			this.record.ended();
		}
		catch (LostException ex) {
			if (!isTakenBack(ex)) {
				this.outage = ex.isOutage();
				return failed(ex.getMessage() + (ex.isRefused()
						? ". Check url, username, password and ssl under " + this.retired.key() : ""));
			}
			if (isHeld(claim)) {
				inUse();
			}
			return claim.isHeld();
		}
		reportEnd();
		return true;
	}

	private void reportEnd() {
		StoredWork remaining = this.storedWork.get();
		this.status = this.status.ended(remaining, this.clock.now());
		logger.info("Session '{}' has ended: {} does not have it any more, and {} of its messages are dead letters",
				this.retired.name(), this.status.broker(), this.status.deadLetters());
		if (remaining != null && !remaining.isNone()) {
			logger.warn("Session '{}' has ended at the broker only. {}", this.retired.session(), remaining.advice());
		}
		this.events.accept(new MqttSessionRetiredEvent(this, this.retired.session(), this.status.clientId(),
				this.status.broker()));
	}

	private boolean isTakenBack(LostException ex) {
		this.cuts = ex.isCut() ? this.cuts + 1 : 0;
		return ex.isTakeover() || this.cuts == CUTS;
	}

	private boolean isHeld(Claim claim) {
		boolean held = claim.isHeld();
		if (!held) {
			move(RetirementState.WAITING, "another instance is ending it");
		}
		return held;
	}

	private boolean isDue(boolean requested) throws InterruptedException {
		Optional<LedgerHistory> history = this.record.history();
		if (history.filter((known) -> known.protocolLevel() == LedgerHistory.MQTT_3_1_1).isPresent()) {
			this.protocol = ProtocolVersion.MQTT_3_1_1;
		}
		if (requested) {
			this.record.notInUse();
			return true;
		}
		if (history.filter(RetirementRecord::isEnded).isPresent()) {
			move(RetirementState.ENDED, null);
			return false;
		}
		if (this.record.isInUse()) {
			undecided(RetirementState.IN_USE, "another client used it when it was to be ended. " + again());
			return false;
		}
		if (history.isEmpty() && this.retired.filters().isEmpty() && !this.retired.discard()) {
			undecided(RetirementState.UNDECIDED, "nothing is recorded of its subscriptions, so it is not touched. "
					+ this.retired.remedy() + " If the client identifier is wrong, correct it");
			return false;
		}
		return true;
	}

	private String again() {
		return "If it is not needed, stop that client, and POST {\"confirm\": \"" + this.status.clientId()
				+ "\", \"broker\": \"" + this.status.broker() + "\"} to mqtt/" + this.retired.session()
				+ "/purge of the actuator";
	}

	private void inUse() throws InterruptedException {
		undecided(RetirementState.IN_USE, "another client uses it, and has taken it back. " + again());
		if (this.retired.used()) {
			// Nothing is done at the next start anyway.
			return;
		}
		try {
			this.record.inUse();
		}
		catch (RuntimeException ex) {
			logger.warn("Session '{}': it cannot be recorded that another client uses it, so the next start tries to "
					+ "end it again: {}", this.retired.name(), ex.getMessage());
		}
	}

	private void undecided(RetirementState state, String problem) {
		move(state, problem);
		logger.warn("Session '{}' is not ended: {}", this.retired.name(), problem);
	}

	/** A broker may be away for days. */
	private boolean failed(String problem) {
		move(RetirementState.WAITING, problem);
		logger.atLevel(this.warned ? Level.DEBUG : Level.WARN)
			.log("Session '{}' cannot be ended yet, which is tried again from time to time: {}", this.retired.name(),
					problem);
		this.warned = true;
		return false;
	}

	private void end(Claim claim) throws LostException, InterruptedException {
		boolean emptied = this.retired.discard();
		while (!isEnded(emptied)) {
			empty(claim);
			emptied = true;
		}
		move(RetirementState.ENDING, null);
		prove();
	}

	/**
	 * Ends it if there is nothing in it that counts.
	 */
	private boolean isEnded(boolean emptied) throws LostException, InterruptedException {
		try (Visit visit = visit(false)) {
			if (emptied || !visit.isPresent()) {
				// Also a client without a durable session wants its connection back.
				visit.stay(this.clock.realTime(this.retired.discard() ? this.retired.window() : LAST_LOOK));
			}
			if (visit.isPresent() && (!emptied || visit.isDelivered() && !this.retired.discard())) {
				visit.leave();
				return false;
			}
			end(visit);
			return true;
		}
	}

	private void end(Visit visit) throws LostException, InterruptedException {
		if (this.protocol == ProtocolVersion.MQTT_5) {
			visit.endSession();
			return;
		}
		// There is no expiry. A clean session ends the old one, and itself (MQTT 3.1.1,
		// section 3.1.2.4).
		visit.leave();
		try (Visit clean = visit(true)) {
			clean.leave();
		}
	}

	private ConnectRequest request(boolean clean) {
		return ConnectRequest.of(this.retired.settings(), address(), this.protocol, clean);
	}

	private String address() {
		return this.retired.settings().addresses().get(this.address);
	}

	/** Any node of a cluster will do. */
	private Visit visit(boolean clean) throws LostException, InterruptedException {
		int addresses = this.retired.settings().addresses().size();
		for (int tried = 1;; tried++) {
			try {
				return visitAddress(clean);
			}
			catch (LostException ex) {
				if (ex.wasConnected() || tried == addresses) {
					throw ex;
				}
				this.address = (this.address + 1) % addresses;
			}
		}
	}

	private Visit visitAddress(boolean clean) throws LostException, InterruptedException {
		try {
			return Visit.begin(this.connector, request(clean));
		}
		catch (LostException ex) {
			if (!ex.isOfProtocol()) {
				throw ex;
			}
			// It may be another broker than that of the configured session.
			this.protocol = (this.protocol == ProtocolVersion.MQTT_5) ? ProtocolVersion.MQTT_3_1_1
					: ProtocolVersion.MQTT_5;
			return Visit.begin(this.connector, request(clean));
		}
	}

	private void empty(Claim claim) throws LostException, InterruptedException {
		long before = this.status.deadLetters();
		WatchedConnector watched = new WatchedConnector(this.connector);
		try (Emptying session = this.sessions.create(watched, address(), this.protocol)) {
			session.begin();
			Emptying.Progress progress = session.progress();
			long begin = this.clock.nanoTime();
			while (!progress.empty()) {
				boolean unknown = EmptyingLedger.isUnknown(progress.filters())
						&& this.clock.nanoTime() - begin > WINDOWS * this.retired.window().toNanos();
				emptying(unknown ? progress.with(MORE + this.retired.remedy()) : progress, before);
				if (!claim.isHeld()) {
					throw new IllegalStateException("another instance may have begun to end it");
				}
				try {
					throw watched.lost().get(this.clock.realTime(LOOK).toMillis(), TimeUnit.MILLISECONDS);
				}
				catch (TimeoutException ex) {
					progress = session.progress();
				}
			}
			emptying(progress, before);
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private void emptying(Emptying.Progress progress, long before) {
		if (progress.deadLetters() > 0) {
			// Another client would not have let it come that far.
			this.cuts = 0;
		}
		this.status = this.status.emptying(progress, before, this.clock.now());
	}

	/**
	 * If there is a session again, another client may have made it a moment ago, so it is
	 * not ended.
	 */
	private void prove() throws LostException, InterruptedException {
		for (int i = 0; i < PROOFS; i++) {
			try (Visit visit = visit(false)) {
				if (!visit.isPresent()) {
					end(visit);
					return;
				}
				visit.stay(this.clock.realTime(LAST_LOOK));
				visit.leave();
			}
		}
		throw new IllegalStateException("the broker keeps it (Session Present = 1) although it was told to end it. "
				+ "Remove it by the administration of the broker");
	}

	private void move(RetirementState state, @Nullable String problem) {
		this.status = this.status.moved(state, problem, this.clock.now());
	}

}
