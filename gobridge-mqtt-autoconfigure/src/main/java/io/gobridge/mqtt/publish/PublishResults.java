package io.gobridge.mqtt.publish;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;

import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.runtime.ValueFreeText;
import io.gobridge.mqtt.session.ReasonCodes;
import org.jspecify.annotations.Nullable;

/**
 * Decides the result of each publish, once, counts it, and completes the futures on
 * application threads. Guarded by the lock of {@link OutboundMessages}, except for
 * counting and {@link #deliver}, which runs outside it because dependent stages may run
 * any code.
 */
final class PublishResults {

	static final String EXPIRED = "its message expiry passed before it could be sent";

	private final Map<PublishOutcome, LongAdder> counts = new EnumMap<>(PublishOutcome.class);

	private final Executor executor;

	private List<Ending> decided = new ArrayList<>();

	/** Ends the text of a failure that may be due to the broker's access rules. */
	private volatile String accessAdvice = "";

	PublishResults(Executor executor) {
		this.executor = executor;
		for (PublishOutcome outcome : PublishOutcome.values()) {
			this.counts.put(outcome, new LongAdder());
		}
	}

	void succeed(PendingPublish pending, int reasonCode, @Nullable String reasonString) {
		if (!pending.ended) {
			PublishResult result = new PublishResult(pending.topic(), pending.qos(), reasonCode, reasonString);
			KeptMessage kept = pending.kept;
			if (kept != null) {
				decide(pending, () -> kept.succeeded(result));
				return;
			}
			decide(pending, PublishOutcome.of(result), () -> pending.complete(result));
		}
	}

	void fail(PendingPublish pending, Kind kind, String why) {
		if (!pending.ended) {
			fail(pending, failure(pending, kind, why));
		}
	}

	void fail(PendingPublish pending, MqttPublishException failure) {
		if (!pending.ended) {
			KeptMessage kept = pending.kept;
			if (kept != null) {
				kept.failing(failure);
				decide(pending, () -> kept.failed(failure));
				return;
			}
			decide(pending, PublishOutcome.of(failure.getKind()), () -> pending.fail(failure));
		}
	}

	void adviseOnAccess(String advice) {
		this.accessAdvice = ". " + advice;
	}

	void refused(PendingPublish pending, int reasonCode, @Nullable String reasonString) {
		boolean mayBeAccess = reasonCode == ReasonCodes.NOT_AUTHORIZED || reasonCode == ReasonCodes.UNSPECIFIED_ERROR
				|| reasonCode == ReasonCodes.IMPLEMENTATION_SPECIFIC_ERROR;
		fail(pending, MqttPublishException.refused(pending.topic(), reasonCode, reasonString,
				mayBeAccess ? this.accessAdvice : "", pending.connections > 1));
	}

	/** Each connection on which it was sent has ended without an answer. */
	void unanswered(PendingPublish pending) {
		fail(pending, Kind.UNCERTAIN,
				pending.connections + " connections ended before the broker answered, and it is not sent again. "
						+ "Some brokers refuse a message by closing the connection: see the broker's log, and check "
						+ "that it allows this topic, size and QoS. A large payload can also take longer than the link "
						+ "stays up" + this.accessAdvice);
	}

	void expired(PendingPublish pending) {
		fail(pending, Kind.EXPIRED, EXPIRED);
	}

	/**
	 * Nothing waits for the message any more, and it was not sent.
	 */
	void discard(PendingPublish pending) {
		if (!pending.ended) {
			pending.ended = true;
			count(PublishOutcome.CANCELLED);
		}
	}

	/**
	 * A request has ended before its message was sent.
	 */
	void cancel(PendingPublish pending) {
		if (!pending.ended) {
			decide(pending, PublishOutcome.CANCELLED, () -> pending.future.cancel(false));
		}
	}

	/**
	 * Withdraws a message that is stored elsewhere, where it stays.
	 */
	void withdraw(PendingPublish pending) {
		KeptMessage kept = pending.kept;
		if (kept != null && !pending.ended) {
			// At least 1 once it was sent, as the broker may have it.
			int connections = Math.max(pending.lostConnections, Math.min(pending.connections, 1));
			decide(pending, () -> kept.withdrawn(connections));
		}
	}

	private void decide(PendingPublish pending, Runnable ending) {
		pending.ended = true;
		this.decided.add(new Ending(ending, true));
	}

	private void decide(PendingPublish pending, PublishOutcome outcome, Runnable ending) {
		pending.ended = true;
		pending.releaseContent();
		count(pending.future.isDone() ? PublishOutcome.CANCELLED : outcome);
		this.decided.add(new Ending(ending, false));
	}

	static MqttPublishException failure(PendingPublish pending, Kind kind, String why) {
		return ValueFreeText
			.mark(MqttPublishException.of(kind, pending.topic(), "failed: " + why, pending.connections > 0, null));
	}

	void count(PublishOutcome outcome) {
		counter(outcome).increment();
	}

	long value(PublishOutcome outcome) {
		return counter(outcome).sum();
	}

	private LongAdder counter(PublishOutcome outcome) {
		return Objects.requireNonNull(this.counts.get(outcome));
	}

	/**
	 * Takes the results that were decided since the last call.
	 */
	List<Ending> take() {
		if (this.decided.isEmpty()) {
			return List.of();
		}
		List<Ending> taken = this.decided;
		this.decided = new ArrayList<>();
		return taken;
	}

	void deliver(List<Ending> endings) {
		for (Ending ending : endings) {
			if (ending.here()) {
				ending.action().run();
			}
			else {
				this.executor.execute(ending.action());
			}
		}
	}

	/**
	 * The end of a publish.
	 *
	 * @param action completes it
	 * @param here whether it is code of the engine, which can run on any thread
	 */
	record Ending(Runnable action, boolean here) {
	}

}
