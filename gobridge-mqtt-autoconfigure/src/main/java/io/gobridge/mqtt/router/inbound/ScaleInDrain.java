package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.message.MqttDelivery;
import io.gobridge.mqtt.router.settlement.InboundActivity;
import io.gobridge.mqtt.router.settlement.InboundActivity.Load;
import io.gobridge.mqtt.router.support.ReplyIntake;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;

/**
 * Drains a session whose instance is about to be removed. The drain lasts until it is
 * cancelled or the session restarts. The session unsubscribes, since a broker may keep
 * queueing messages of a shared subscription for a member that has disconnected. The
 * routes stay, and receive the messages that the broker has already queued. One lock
 * guards every change; the connection's reader thread reads the request without it.
 */
public final class ScaleInDrain {

	private static final Duration CHECK = Duration.ofMillis(500);

	/**
	 * How many checks in a row must find no traffic. One check is not enough, since the
	 * connection may be so new that no message could arrive yet.
	 */
	private static final int QUIET_CHECKS = 4;

	private final SessionLoop loop;

	private final Supplier<InboundActivity> activity;

	private final ReplyIntake replies;

	private final Mutex lock = new Mutex();

	private @Nullable Supplier<CompletableFuture<Void>> planning;

	private volatile @Nullable Request request;

	ScaleInDrain(SessionLoop loop, Supplier<InboundActivity> activity, ReplyIntake replies) {
		this.loop = loop;
		this.activity = activity;
		this.replies = replies;
	}

	/**
	 * Called when the session starts, which ends any earlier drain.
	 * @param planning recomputes the subscriptions; completes when the broker has
	 * answered the changes
	 */
	void plannedBy(Supplier<CompletableFuture<Void>> planning) {
		this.lock.run(() -> {
			this.planning = planning;
			this.request = null;
		});
	}

	/**
	 * Begins the drain by unsubscribing. Returns {@code false} if a drain is under way or
	 * the session was never started.
	 */
	public boolean begin() {
		return this.lock.get(() -> {
			if (this.planning == null || this.request != null) {
				return false;
			}
			Request request = new Request();
			this.request = request;
			this.planning.get().thenRun(() -> this.loop.execute(() -> check(request)));
			return true;
		});
	}

	/** Ends the drain and subscribes again. Returns whether a drain was under way. */
	public boolean cancel() {
		return this.lock.get(() -> {
			if (this.planning == null || this.request == null) {
				return false;
			}
			this.request = null;
			this.planning.get();
			return true;
		});
	}

	public boolean isRequested() {
		return this.request != null;
	}

	/**
	 * Whether the broker has answered the UNSUBSCRIBE, and has since had nothing more to
	 * deliver.
	 */
	public boolean isBrokerQuiet() {
		return this.lock.get(() -> this.request != null && this.request.quietChecks == QUIET_CHECKS);
	}

	/**
	 * Notes a message of any QoS. Replies are ignored: they do not show that the broker
	 * has queued messages, and they keep coming as long as the application sends
	 * requests.
	 */
	@RunsOn(RunsOn.Kind.WIRE)
	void arrived(MqttDelivery delivery) {
		Request request = this.request;
		if (request != null && !this.replies.isReply(delivery)) {
			request.arrived.set(true);
		}
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void check(Request request) {
		if (request == this.request) {
			InboundActivity activity = this.activity.get();
			boolean quiet = !request.arrived.getAndSet(false) && activity.inFlight() == 0
					&& activity.load() != Load.BLOCKED;
			this.lock.run(() -> request.quietChecks = quiet ? Math.min(request.quietChecks + 1, QUIET_CHECKS) : 0);
			this.loop.schedule(() -> check(request), CHECK);
		}
	}

	/** One drain. Compared by identity, so that the checks of a cancelled drain end. */
	private static final class Request {

		private final AtomicBoolean arrived = new AtomicBoolean();

		private int quietChecks;

	}

}
