package io.gobridge.mqtt.publish;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

import io.gobridge.mqtt.runtime.SessionLoop;
import io.gobridge.mqtt.session.KeyPrefix;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if a handler waits for the reply to a request, and the broker may be withholding
 * that reply because the session has too many unacknowledged messages. The warning comes
 * before the request times out. It is only a suspicion, since brokers do not announce how
 * many unacknowledged messages they allow, so this class never fails a request.
 * Thread-safe.
 */
final class BlockedRequestDetector {

	private static final Logger logger = LoggerFactory.getLogger(BlockedRequestDetector.class);

	private static final Duration INTERVAL = Duration.ofSeconds(1);

	private static final Duration BETWEEN_WARNINGS = Duration.ofMinutes(10);

	private final KeyPrefix keys;

	private final OpenRequests open;

	private final SessionLoop loop;

	private final BooleanSupplier backlog;

	private final AtomicBoolean scheduled = new AtomicBoolean();

	BlockedRequestDetector(KeyPrefix keys, OpenRequests open, SessionLoop loop, BooleanSupplier backlog) {
		this.keys = keys;
		this.open = open;
		this.loop = loop;
		this.backlog = backlog;
	}

	void watch(PendingRequest<?> request) {
		if (request.isFromHandlerOf(this.keys.session()) && this.scheduled.compareAndSet(false, true)) {
			this.loop.schedule(() -> check(request), INTERVAL);
		}
	}

	private void check(PendingRequest<?> request) {
		if (request.asker != null && request.published && !request.future.isDone() && this.backlog.getAsBoolean()) {
			logger.warn("Session '{}': a request of route '{}' has no reply yet and may be blocked. {}",
					this.keys.session(), request.asker.route(), PendingRequest.blockedByWindow(this.keys));
			this.loop.schedule(this::reset, BETWEEN_WARNINGS);
			return;
		}
		reset();
		this.open.all().forEach(this::watch);
	}

	void reset() {
		this.scheduled.set(false);
	}

}
