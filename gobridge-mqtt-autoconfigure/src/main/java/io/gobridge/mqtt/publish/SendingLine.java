package io.gobridge.mqtt.publish;

import java.util.List;

import io.gobridge.mqtt.publish.MqttPublishException.Kind;
import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.session.BrokerConnection;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.OutboundPublish;
import org.jspecify.annotations.Nullable;

/**
 * Hands messages to the connection, in order, until one has to wait. Guarded by the lock
 * of {@link OutboundMessages}.
 */
final class SendingLine {

	private final PublishQueue queue;

	private final InFlight inFlight;

	private final PublishResults results;

	private final SessionClock clock;

	private final Birth birth;

	private final PublishRateLimiter limiter;

	private final SubscriptionBarrier subscriptions;

	private @Nullable BrokerLimits connected;

	/** Whether the connection refused a packet and is not writable again yet. */
	private boolean blocked;

	SendingLine(SubscriptionBarrier subscriptions, PublishQueue queue, InFlight inFlight, PublishResults results,
			SessionClock clock, @Nullable OutboundPublish birth, PublishRateLimiter limiter) {
		this.limiter = limiter;
		this.subscriptions = subscriptions;
		this.queue = queue;
		this.inFlight = inFlight;
		this.results = results;
		this.clock = clock;
		this.birth = new Birth(birth);
	}

	@Nullable BrokerLimits connected() {
		return this.connected;
	}

	/**
	 * A connection is up: unanswered messages go before all others.
	 */
	void open(ConnectionEpoch epoch) {
		BrokerLimits limits = new BrokerLimits(epoch.connection(), epoch.connAck());
		this.connected = limits;
		this.blocked = false;
		if (epoch.isResumed()) {
			this.inFlight.resume(limits.connection(), epoch.connAck().receiveMaximum())
				.forEach(this.results::unanswered);
		}
		else {
			requeue(this.inFlight.restart(epoch.connAck()));
		}
		this.birth.announce(this.queue, this.clock.nanoTime());
		drain();
	}

	/**
	 * Puts messages before all others. Those that nothing waits for any more are not sent
	 * to a new session.
	 */
	private void requeue(List<PendingPublish> unfinished) {
		for (int i = unfinished.size() - 1; i >= 0; i--) {
			PendingPublish pending = unfinished.get(i);
			if (pending.isExhausted()) {
				this.results.unanswered(pending);
			}
			else if (pending.isOver()) {
				this.results.discard(pending);
			}
			else {
				this.queue.putBack(pending);
			}
		}
	}

	void unblock() {
		this.blocked = false;
		drain();
	}

	/**
	 * A connection has ended.
	 * @param lost whether the broker or the network has ended it
	 */
	void retire(ConnectionEpoch epoch, boolean lost) {
		if (this.connected != null && this.connected.connection() == epoch.connection()) {
			this.connected = null;
			this.inFlight.disconnected(epoch, lost);
		}
	}

	/**
	 * Stops sending, and forgets unanswered messages.
	 */
	void close() {
		this.connected = null;
		this.limiter.cancel();
		this.inFlight.clear();
		this.queue.clear();
	}

	/**
	 * Sends messages, in order, until one has to wait.
	 */
	void drain() {
		while (true) {
			PendingPublish queued = this.queue.peek();
			PendingPublish again = this.inFlight.nextToResend();
			PendingPublish next = (again != null) ? again : queued;
			BrokerLimits target = this.connected;
			if (next == null || target == null || this.blocked) {
				return;
			}
			if (again == null && next.isOver()) {
				this.queue.remove();
				this.results.discard(next);
				continue;
			}
			if (!next.mayBeSent()) {
				// Another process sends it, or this one does later.
				skip(next);
				this.results.withdraw(next);
				continue;
			}
			long now = next.expires() ? this.clock.nanoTime() : 0;
			if (next.isExpired(now)) {
				skip(next);
				this.results.expired(next);
				continue;
			}
			if (again == null && !this.birth.is(next) && this.subscriptions.holds(next)) {
				return;
			}
			MqttPublishException tooMuch = target.check(next);
			if (tooMuch != null) {
				drop(next);
				this.results.fail(next, tooMuch);
				continue;
			}
			if (!this.limiter.permits(next.qos()) || !this.inFlight.admits(next, target.connection())
					|| !write(next, next.packet(now), target.connection())) {
				return;
			}
		}
	}

	/**
	 * Removes the first message, which nothing is wrong with, so its identifier is free.
	 */
	private void skip(PendingPublish next) {
		if (this.queue.isNext(next)) {
			drop(next);
		}
		else {
			this.inFlight.expire(next);
		}
	}

	private boolean write(PendingPublish next, OutboundPublish packet, BrokerConnection connection) {
		boolean first = this.queue.isNext(next);
		try {
			if (!this.inFlight.send(next, packet, connection)) {
				this.blocked = true;
				return false;
			}
		}
		catch (RuntimeException ex) {
			// A message that cannot be encoded must not block the line.
			drop(next);
			this.results.fail(next, MqttPublishException.of(Kind.INVALID, next.topic(), "could not be encoded",
					next.connections > 0, ex));
			return true;
		}
		this.limiter.sent(next.qos());
		if (first) {
			this.queue.remove();
		}
		if (next.qos() == 0) {
			this.results.succeed(next, 0, null);
		}
		return true;
	}

	/**
	 * Removes the first message of the line.
	 */
	private void drop(PendingPublish pending) {
		if (this.queue.isNext(pending)) {
			this.queue.remove();
			this.inFlight.giveBack(pending);
		}
		else {
			this.inFlight.abandon(pending);
		}
	}

}
