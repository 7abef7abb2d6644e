package io.gobridge.mqtt.session.lifecycle;

import java.time.Duration;

import io.gobridge.mqtt.runtime.SessionClock;
import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.ConnectionEpoch;
import io.gobridge.mqtt.session.RecoveryRequests;
import org.jspecify.annotations.Nullable;

/**
 * Reconnects so that the broker redelivers what was left to it. Requests that come close
 * together are combined: a handler that always fails would otherwise turn one bad message
 * into a storm of connections.
 */
public final class RecoveryReconnect implements RecoveryRequests {

	private final SessionLoop loop;

	private final SessionClock clock;

	private final Runnable reconnect;

	/**
	 * One that is put off; touched by the session's thread only, like everything below.
	 */
	private SessionLoop.@Nullable Cancellable scheduled;

	/** When that one is due. */
	private long due;

	/** The connection that it would end. */
	private long scheduledEpoch;

	private boolean before;

	private long last;

	/**
	 * Creates it.
	 * @param loop the thread of the session
	 * @param clock the time
	 * @param reconnect reconnects
	 */
	public RecoveryReconnect(SessionLoop loop, SessionClock clock, Runnable reconnect) {
		this.loop = loop;
		this.clock = clock;
		this.reconnect = reconnect;
	}

	/**
	 * The session starts: what the previous stop cut off is no longer waited for. Called
	 * while the session has no thread.
	 */
	public void started() {
		this.scheduled = null;
	}

	@Override
	public void request(ConnectionEpoch epoch, Duration spacing) {
		this.loop.execute(() -> requestInLoop(epoch, spacing));
	}

	private void requestInLoop(ConnectionEpoch epoch, Duration spacing) {
		if (epoch.isRetired()) {
			return;
		}
		long now = this.clock.nanoTime();
		long wait = this.before ? spacing.toNanos() - (now - this.last) : 0;
		SessionLoop.Cancellable waiting = this.scheduled;
		if (waiting != null) {
			if (this.scheduledEpoch == epoch.number() && this.due - now <= wait) {
				return;
			}
			waiting.cancel();
			this.scheduled = null;
		}
		if (wait > 0) {
			this.due = now + wait;
			this.scheduledEpoch = epoch.number();
			this.scheduled = this.loop.schedule(() -> recover(epoch), Duration.ofNanos(wait));
		}
		else {
			recover(epoch);
		}
	}

	private void recover(ConnectionEpoch epoch) {
		this.scheduled = null;
		if (epoch.isRetired()) {
			// The connection has ended by itself in the meantime.
			return;
		}
		this.before = true;
		this.last = this.clock.nanoTime();
		this.reconnect.run();
	}

}
