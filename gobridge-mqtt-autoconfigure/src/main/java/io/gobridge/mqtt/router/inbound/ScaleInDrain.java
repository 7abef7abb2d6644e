package io.gobridge.mqtt.router.inbound;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.gobridge.mqtt.RunsOn;
import io.gobridge.mqtt.router.support.InboundActivity;
import io.gobridge.mqtt.runtime.Mutex;
import io.gobridge.mqtt.runtime.SessionLoop;
import org.jspecify.annotations.Nullable;

/**
 * Ends the intake of an instance that is about to be removed, until it is resumed or
 * restarted. The session unsubscribes, since a broker may keep giving an absent member of
 * a shared subscription its share. Its routes stay, and receive what the broker has
 * queued. Safe for any thread.
 */
public final class ScaleInDrain {

	private static final Duration CHECK = Duration.ofMillis(500);

	/** The first check may find a connection on which nothing could arrive yet. */
	private static final int QUIET_CHECKS = 3;

	private final SessionLoop loop;

	private final Supplier<InboundActivity> activity;

	private final Mutex lock = new Mutex();

	private @Nullable Supplier<CompletableFuture<Void>> planning;

	private volatile @Nullable Request request;

	ScaleInDrain(SessionLoop loop, Supplier<InboundActivity> activity) {
		this.loop = loop;
		this.activity = activity;
	}

	/**
	 * Begins a life of the session, which subscribes.
	 * @param planning makes a new plan; completes when the broker has answered for it
	 */
	void plannedBy(Supplier<CompletableFuture<Void>> planning) {
		this.lock.run(() -> {
			this.planning = planning;
			this.request = null;
		});
	}

	/** Returns whether this call began it. */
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

	/** Subscribes again. Returns whether it was draining. */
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

	/** Whether the broker has answered, and has since had nothing more to deliver. */
	public boolean isBrokerQuiet() {
		Request request = this.request;
		return request != null && request.quietChecks == QUIET_CHECKS;
	}

	@RunsOn(RunsOn.Kind.SESSION)
	private void check(Request request) {
		if (request == this.request) {
			request.quietChecks = this.activity.get().isIdle() ? Math.min(request.quietChecks + 1, QUIET_CHECKS) : 0;
			this.loop.schedule(() -> check(request), CHECK);
		}
	}

	/** Compared by identity, so that the checks of a cancelled one end. */
	private static final class Request {

		private volatile int quietChecks;

	}

}
