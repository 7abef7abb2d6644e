package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.publish.DurablePublishing;
import io.gobridge.mqtt.publish.DurableResult;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.publish.OutboundMessages;
import io.gobridge.mqtt.publish.OverflowPolicy;
import io.gobridge.mqtt.publish.PublishResult;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.LogLimit;
import io.gobridge.mqtt.runtime.Losses;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.ConnectionListener;
import io.gobridge.mqtt.session.OutboundFlow;
import io.gobridge.mqtt.session.OutboundPublish;
import io.gobridge.mqtt.session.ProtocolVersion;
import io.gobridge.mqtt.session.Reconciler.Outcome;
import io.gobridge.mqtt.session.lifecycle.SessionHandle;
import io.gobridge.mqtt.store.StoreException;
import io.gobridge.mqtt.transaction.DatabaseFailures;
import io.gobridge.mqtt.transaction.SqlError;
import org.jspecify.annotations.Nullable;

/**
 * Stores the durable messages of one session, and has them sent. Sits in front of
 * {@link OutboundMessages}, which send all messages, durable or not. Thread-safe.
 * <p>
 * A message is stored before {@link #publish} returns or soon after, whatever the state
 * of the session. It is sent while there is a connection and this instance holds the
 * outbox; after a stop or a crash, by the next process. Stopping does not wait for unsent
 * messages.
 */
public final class DurableOutbox implements OutboundFlow, DurablePublishing, OutboxStatistics {

	static final Duration LOOK_INTERVAL = Duration.ofSeconds(1);

	private static final int ASKED = 500;

	/** A write with its futures and its caller, without message and context. */
	private static final int WRITE_BYTES = 768;

	private final String session;

	private final Outbox outbox;

	private final OutboxSettings settings;

	private final OutboundMessages messages;

	private final OutboxCounts counts;

	private final WaitingCallers callers;

	private final OutboxSender sender;

	private final WriteBuffer writeBuffer;

	private final HeldWrites held;

	private final SessionLoop loop;

	private final SessionClock clock;

	private final SessionHandle handle;

	private volatile Outbox.Size size = Outbox.Size.EMPTY;

	private volatile boolean stopped;

	private boolean looking;

	private SessionLoop.@Nullable Cancellable timer;

	/**
	 * Creates it.
	 * @param session the name of the session
	 * @param outbox where messages are stored
	 * @param settings how it is used
	 * @param messages sends them
	 * @param unsent keeps what the broker will never accept
	 * @param loop the loop of the session
	 * @param clock the time
	 * @param handle knows what the session speaks, and is told about trouble with the
	 * outbox
	 * @param completions completes the futures
	 */
	public DurableOutbox(String session, Outbox outbox, OutboxSettings settings, OutboundMessages messages,
			UnsentMessages unsent, SessionLoop loop, SessionClock clock, SessionHandle handle, Executor completions) {
		this.session = session;
		this.counts = new OutboxCounts(session, new LogLimit(clock, loop::scheduleAtLatestOnClose));
		this.writeBuffer = new WriteBuffer(settings.bufferMemory());
		this.held = new HeldWrites(session, outbox, loop, clock);
		this.outbox = outbox;
		this.settings = settings;
		this.messages = messages;
		this.callers = new WaitingCallers(loop, clock, completions, messages, settings.callerMemory());
		this.loop = loop;
		this.clock = clock;
		this.handle = handle;
		this.sender = new OutboxSender(session, settings, outbox, messages, unsent, this.callers, this.counts, loop,
				clock, handle);
	}

	/** Sets where lost messages are reported. Called before the start. */
	public void reportTo(Losses losses) {
		this.counts.reportTo(losses);
	}

	@Override
	public boolean byDefault() {
		return this.settings.byDefault();
	}

	@Override
	public void publish(OutboundPublish publish, @Nullable Duration timeout, DurableResult result) {
		MqttPublishException refusal = refusal(publish);
		if (refusal != null) {
			refused(refusal, result);
			result.refuse(refusal);
			return;
		}
		String id = this.callers.newId();
		OutboundPublish traced = result.traced(publish);
		Duration maxWait = (timeout != null) ? timeout : this.settings.timeout();
		// A held write has its own timeout, after which it is certain that it is not
		// sent.
		boolean timed = !this.outbox.storesOnCaller() && !this.held.isHolding();
		WaitingCallers.Caller caller = this.callers.add(id, traced, result, maxWait, timed);
		CompletableFuture<Void> storing = store(new OutboxRecord(id, this.clock.now(), traced), caller, maxWait);
		// The callback may live until a commit, and must not retain the payload.
		String topic = publish.topic();
		boolean atOnce = storing.isDone();
		storing.whenComplete((none, thrown) -> {
			if (thrown != null) {
				MqttPublishException failure = notStored(topic, thrown);
				if (failure.getKind() != Kind.ROLLED_BACK || failure.isOutcomeUnknown()) {
					this.counts.storeFailed();
					result.ifLost(() -> this.counts.notStored(failure));
				}
				if (atOnce) {
					this.outbox.refused(failure);
					// On the caller's thread, or refusals could queue up without limit.
					if (this.callers.forget(id)) {
						result.refuse(failure);
					}
				}
				else {
					this.callers.end(id, (waiting) -> waiting.result.refuse(failure));
				}
				return;
			}
			this.callers.stored(id, result);
			this.sender.wake();
			if (this.stopped) {
				this.callers.stop(this::stopped);
			}
		});
		if (this.outbox.storesOnCaller()) {
			this.callers.enableTimeout(caller);
		}
	}

	private CompletableFuture<Void> store(OutboxRecord record, WaitingCallers.Caller caller, Duration maxWait) {
		if (this.outbox.storesOnCaller()) {
			return this.outbox.store(record, maxWait);
		}
		long bytes = WRITE_BYTES + record.publish().memorySize() + caller.result.contextSize();
		boolean rejects = this.settings.onOverflow() == OverflowPolicy.REJECT;
		if (!this.writeBuffer.reserve(bytes, (!rejects && this.messages.mayWait()) ? maxWait : Duration.ZERO)) {
			return CompletableFuture.failedFuture(MqttPublishException.of(rejects ? Kind.BUFFER_FULL : Kind.NOT_STORED,
					record.publish().topic(),
					"was not stored: too many messages wait for the disk. Wait for stored() before publishing more, or raise "
							+ this.messages.keys().common() + "publish.buffer-memory",
					false, null));
		}
		return this.held.store(record, caller.deadline, () -> this.callers.enableTimeout(caller))
			.whenComplete((none, thrown) -> this.writeBuffer.release(bytes));
	}

	/** Lets messages wait within their timeout, since the store is not ours yet. */
	public void holdWrites() {
		this.held.hold();
	}

	/** Gives the messages that have waited to the store, in order. */
	public void releaseWrites() {
		this.held.release();
	}

	private @Nullable MqttPublishException refusal(OutboundPublish publish) {
		String absent = (this.handle.protocol() == ProtocolVersion.MQTT_5) ? null : publish.onlyInMqtt5();
		if (absent != null) {
			return MqttPublishException.onlyInMqtt5(publish.topic(), absent);
		}
		if (this.outbox.storesOnCaller() && !this.messages.mayWait()) {
			return MqttPublishException.of(Kind.NOT_STORED, publish.topic(),
					"was not stored: this thread must not wait for the database; publish it on another one", false,
					null);
		}
		StoreException unreadable = this.sender.unreadable();
		return (unreadable != null) ? notStored(publish.topic(), unreadable)
				: this.messages.refusalOfErased(publish.topic());
	}

	static MqttPublishException notStored(String topic, Throwable thrown) {
		Throwable failure = Futures.unwrap(thrown);
		if (failure instanceof MqttPublishException refusal) {
			return refusal;
		}
		if (failure instanceof OutboxFullException full) {
			return MqttPublishException.of(Kind.OUTBOX_FULL, topic, "was not stored: the outbox " + full.getMessage(),
					false, null);
		}
		if (failure instanceof OutboxRolledBackException rolledBack) {
			return MqttPublishException.of(Kind.ROLLED_BACK, topic, "is not sent: " + rolledBack.getMessage(),
					rolledBack.isUnknown(), null);
		}
		if (DatabaseFailures.has(failure, SqlError.TRANSACTION_ABORTED::is)) {
			return MqttPublishException.of(Kind.ROLLED_BACK, topic,
					"is not sent: an earlier SQL error has undone its transaction", false, failure);
		}
		// Whether a failed commit took effect in the database is unknown.
		boolean unknown = failure instanceof StoreException known && known.getKind() == StoreException.Kind.UNAVAILABLE;
		return MqttPublishException.of(Kind.NOT_STORED, topic, "was not stored: " + failure.getMessage(), unknown,
				failure);
	}

	private MqttPublishException stopped(WaitingCallers.Caller caller) {
		return MqttPublishException.of(Kind.STOPPED, caller.topic, "is in the outbox of session '" + this.session
				+ "', which was stopped; it is sent after the next start", true, null);
	}

	@Override
	public void refused(MqttPublishException refusal) {
		this.counts.notStored(refusal);
		this.outbox.refused(refusal);
	}

	@Override
	public void refused(MqttPublishException refusal, DurableResult result) {
		result.ifLost(() -> this.counts.notStored(refusal));
		this.outbox.refused(refusal);
	}

	/**
	 * Starts sending stored messages once there is a connection. The loop of the session
	 * must be open.
	 */
	public void start() {
		this.stopped = false;
		this.callers.resumeTimeouts();
		this.messages.start();
		this.loop.execute(() -> {
			this.sender.start();
			if (this.timer == null) {
				look();
			}
		});
	}

	/**
	 * Counts, and asks what other instances have done with our messages.
	 */
	private void look() {
		if (this.stopped) {
			return;
		}
		this.timer = this.loop.schedule(this::look, LOOK_INTERVAL);
		if (this.looking) {
			return;
		}
		this.looking = true;
		CompletableFuture<?> counted = this.outbox.recentSize().thenAccept((size) -> {
			if (this.outbox.isShared() && size.records() > 0 && this.size.records() == 0) {
				this.sender.wake();
			}
			this.size = size;
		});
		// An outcome is told once, so two questions must not overlap.
		CompletableFuture<?> told = this.outbox.isShared() ? askForOutcomes() : counted;
		CompletableFuture.allOf(counted, told)
			.whenComplete((none, thrown) -> this.loop.execute(() -> this.looking = false));
	}

	/** Keeps up with the sender, whose receipts are not kept for long. */
	private CompletableFuture<Void> askForOutcomes() {
		return this.outbox.outcomes(this.callers.oldest(ASKED)).thenCompose((over) -> {
			over.forEach(this::ended);
			return (over.size() == ASKED) ? askForOutcomes() : CompletableFuture.completedFuture(null);
		});
	}

	private void ended(String id, String failure) {
		this.callers.end(id, (caller) -> {
			if (failure.isEmpty()) {
				caller.result.succeed(new PublishResult(caller.topic, caller.qos, 0, null));
			}
			else {
				caller.result.fail(StoredFailure.decode(caller.topic, failure));
			}
		});
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void opened(ConnectionEpoch epoch) {
		this.counts.connected();
		this.messages.opened(epoch);
		this.sender.opened();
	}

	@Override
	public void answered(ConnectionListener.PublishAnswer kind, int packetId, int reasonCode,
			@Nullable String reasonString) {
		this.messages.answered(kind, packetId, reasonCode, reasonString);
	}

	@Override
	public void writable() {
		this.messages.writable();
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void retired(ConnectionEpoch epoch) {
		this.messages.retired(epoch);
		this.sender.retired();
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void quiesce() {
		this.sender.quiesce();
		this.messages.quiesce();
	}

	@Override
	public boolean isIdle() {
		return this.messages.isIdle();
	}

	@Override
	@RunsOn(RunsOn.Kind.SESSION)
	public void stop() {
		this.messages.stop();
		this.sender.stop();
		this.stopped = true;
		if (this.timer != null) {
			this.timer.cancel();
			this.timer = null;
		}
		this.looking = false;
		this.callers.stop(this::stopped);
	}

	@Override
	public long records() {
		return this.size.records();
	}

	@Override
	public @Nullable Instant oldest() {
		return this.size.oldest();
	}

	@Override
	public boolean isSending() {
		return this.sender.isSending();
	}

	@Override
	public long storeFailures() {
		return this.counts.storeFailures();
	}

	@Override
	public long count(Outcome outcome) {
		return this.counts.get(outcome);
	}

}
