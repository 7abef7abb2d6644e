package io.gobridge.mqtt.outbox;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.outbox.OutboxStatistics.Outcome;
import io.gobridge.mqtt.publish.MqttPublishException;
import io.gobridge.mqtt.runtime.Futures;
import io.gobridge.mqtt.runtime.Remedies;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.Degradations;
import io.gobridge.mqtt.session.Problem;
import io.gobridge.mqtt.session.ProblemKind;
import io.gobridge.mqtt.session.ReasonCodes;
import io.gobridge.mqtt.store.StoreException;

/**
 * Decides about a message that the broker has not accepted: it is retried, or given up
 * and made a dead letter, or stays in the outbox if it cannot become one. Later messages
 * do not wait for one that was given up.
 */
@RunsOn(RunsOn.Kind.SESSION)
final class RefusedMessages {

	/** How long to hold messages that could not become dead letters. */
	private static final Duration HELD = Duration.ofSeconds(30);

	private final Outbox outbox;

	private final UnsentMessages unsent;

	private final WaitingCallers callers;

	private final OutboxCounts counts;

	private final SessionLoop loop;

	private final Degradations degradations;

	private final OutboxHold hold;

	private final OutboxSender sender;

	private final CredentialRenewal renewal;

	private final RefusedTopics topics;

	private final Map<String, Integer> refusals = new HashMap<>();

	/** Messages that stay in the outbox because they could not become dead letters. */
	private final Set<String> held = new HashSet<>();

	/**
	 * Messages that were given up, until that is recorded for the instance that published
	 * them.
	 */
	private final Set<String> told = new HashSet<>();

	RefusedMessages(Outbox outbox, UnsentMessages unsent, WaitingCallers callers, OutboxCounts counts, SessionLoop loop,
			Degradations degradations, OutboxHold hold, OutboxSender sender, CredentialRenewal renewal,
			RefusedTopics topics) {
		this.topics = topics;
		this.renewal = renewal;
		this.outbox = outbox;
		this.unsent = unsent;
		this.callers = callers;
		this.counts = counts;
		this.loop = loop;
		this.degradations = degradations;
		this.hold = hold;
		this.sender = sender;
	}

	/**
	 * Adds the keys that must not be read again.
	 */
	void addTo(Set<String> keys) {
		keys.addAll(this.held);
		keys.addAll(this.told);
	}

	/**
	 * A tenure begins: held messages are tried again.
	 */
	void renew() {
		this.held.clear();
	}

	void clear() {
		this.held.clear();
		this.told.clear();
		this.refusals.clear();
	}

	/**
	 * The broker has it.
	 */
	void accepted(Outbox.Entry entry) {
		this.refusals.remove(entry.key());
		this.renewal.accepted(entry);
		this.topics.accepted(entry);
	}

	/**
	 * Decides.
	 * @param entry the message
	 * @param connections on how many connections it was sent
	 * @param failure why it was not accepted
	 */
	void refused(Outbox.Entry entry, int connections, MqttPublishException failure) {
		if (RefusedTopics.isUnspecific(failure)) {
			if (this.topics.refused(entry, failure)) {
				this.sender.postpone(entry.key());
			}
			else {
				giveUp(entry, connections, failure);
			}
			return;
		}
		this.refusals.merge(entry.key(), 1, Integer::sum);
		if (pausesAllTopics(failure)) {
			this.sender.again(entry.key(), failure);
		}
		else if (failure.getReasonCode() == ReasonCodes.NOT_AUTHORIZED
				&& this.renewal.shouldRetry(entry, !this.sender.isConnected())) {
			this.sender.againOnNewConnection(entry.key());
		}
		else {
			giveUp(entry, connections, failure);
		}
	}

	private void giveUp(Outbox.Entry entry, int connections, MqttPublishException failure) {
		int times = this.refusals.getOrDefault(entry.key(), 0) + this.topics.attempts(entry);
		this.topics.givenUp(entry, failure);
		if (failure.getKind() == MqttPublishException.Kind.EXPIRED) {
			over(entry, Outcome.EXPIRED, failure);
		}
		else if (this.unsent.keeps()) {
			keep(entry, Math.max(times, connections), failure);
		}
		else {
			holdBack(entry, failure, "there is no store of dead letters",
					"It stays in the outbox and is tried again at the next start. Set dead-letter.store to embedded or "
							+ "jdbc" + Remedies.UNLESS_SHARED + ", and it becomes a dead letter.");
		}
	}

	/** Whether a refusal is temporary, and concerns the whole session. */
	static boolean pausesAllTopics(MqttPublishException failure) {
		return failure.getReasonCode() == ReasonCodes.QUOTA_EXCEEDED
				|| failure.getReasonCode() == ReasonCodes.PACKET_IDENTIFIER_IN_USE;
	}

	private void keep(Outbox.Entry entry, int attempts, MqttPublishException failure) {
		this.unsent.keep(entry.record(), failure, attempts).whenComplete((none, thrown) -> this.sender.ended(() -> {
			if (thrown == null) {
				over(entry, Outcome.DEAD_LETTERED, failure);
				this.degradations.end(ProblemKind.OUTBOX, "held");
				return;
			}
			holdBack(entry, failure, "its dead letter could not be written (" + describe(Futures.unwrap(thrown)) + ")",
					"It is tried again in " + HELD.toSeconds() + " s.");
			this.loop.schedule(this.hold::end, HELD);
		}));
	}

	private void over(Outbox.Entry entry, Outcome outcome, MqttPublishException failure) {
		this.counts.givenUp(outcome, failure);
		String key = entry.key();
		boolean ours = this.callers.end(entry.record().id(), (caller) -> caller.result.fail(failure));
		this.refusals.remove(key);
		this.sender.forget(key);
		if (ours || !this.outbox.isShared()) {
			this.sender.remove(key);
			return;
		}
		this.told.add(key);
		this.outbox.fail(entry, failure).whenComplete((none, thrown) -> this.loop.execute(() -> {
			this.told.remove(key);
			if (thrown != null) {
				this.sender.remove(key);
			}
		}));
	}

	private void holdBack(Outbox.Entry entry, MqttPublishException failure, String why, String then) {
		this.counts.add(Outcome.HELD);
		this.held.add(entry.key());
		this.refusals.remove(entry.key());
		this.sender.forget(entry.key());
		this.callers.end(entry.record().id(), (caller) -> caller.result.fail(failure));
		this.degradations.begin(
				new Problem(ProblemKind.OUTBOX, "held", "the broker does not take a durable message, and " + why, then)
					.withDetail(withoutReasonString(failure))
					.withExceptionText(failure.getReasonString()));
	}

	/** A broker that validates payloads may quote them in its reason string. */
	static String withoutReasonString(MqttPublishException failure) {
		MqttPublishException shown = (failure.getReasonString() != null)
				? MqttPublishException.refused(failure.getTopic(), failure.getReasonCode(), null) : failure;
		return String.valueOf(shown.getMessage());
	}

	/** The exceptions of a custom store may quote what it was to write. */
	private static String describe(Throwable failure) {
		return (failure instanceof StoreException known) ? known.getProblem() : failure.getClass().getName();
	}

}
